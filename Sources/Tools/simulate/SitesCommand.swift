import ArgumentParser
import Simulation
import Synchronization

/// Runs the events of a site against the guarantees of the quorum guide.
struct SitesCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "sites",
        abstract: "Runs power cuts, switch restarts and recoveries, and judges them by what clients keep.",
        subcommands: [Run.self, Replay.self],
        defaultSubcommand: Run.self
    )

    struct Run: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Runs every pair of steps, and a sequence for each seed; ends with 1 after a violation."
        )

        @Option(help: "A..+N, A..B or A; the first also seeds the pairs.")
        var seeds: SeedRange = SeedRange(1...100)

        @Option(help: "The percentage of the pairs to run.")
        var pairs: Int = 100

        @Option(help: "Run only the scenarios whose description contains this text.")
        var only: String?

        func validate() throws {
            if !(0...100).contains(pairs) { throw ValidationError("--pairs takes 0 to 100") }
        }

        func run() throws {
            let all: [SiteScenario] = SiteScenario.pairs(from: seeds.seeds.lowerBound)
            // 37 shares no factor with 100, so the sample is spread over the steps.
            let scenarios: [SiteScenario] =
                (all.filter { $0.seed &* 37 % 100 < pairs } + seeds.seeds.map(SiteScenario.init))
                .filter { scenario in only.map(scenario.description.contains) ?? true }
            guard !scenarios.isEmpty else { throw ValidationError("no scenario contains that text") }
            let sum: Mutex<(time: Duration, violations: Int)> = Mutex((.zero, 0))
            Workers.forEach(0...UInt64(scenarios.count - 1)) { number in
                let scenario: SiteScenario = scenarios[Int(number)]
                do throws(SimulationFailure) {
                    let time: Duration = try scenario.run()
                    sum.withLock { $0.time += time }
                } catch {
                    sum.withLock { $0.violations += 1 }
                    say("\(scenario): \(error.reason)")
                }
                return true
            }
            let (time, violations): (Duration, Int) = sum.withLock { $0 }
            let sequences: Int = scenarios.count { $0.steps.count > 2 }
            say(
                "pairs: \(scenarios.count - sequences), sequences: \(sequences), "
                    + "simulated hours: \(Int(time.seconds / 3600)), violations: \(violations)"
            )
            if violations > 0 { throw ExitCode(1) }
        }
    }

    struct Replay: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Runs one scenario, as a violation names it, and prints the trace of a violation."
        )

        private static let traceLines: Int = 100_000

        @Option(help: "The seed.")
        var seed: UInt64 = 1

        @Argument(help: "The set-up and the steps.")
        var names: [String]

        func run() throws {
            guard let scenario: SiteScenario = SiteScenario(parsing: names, seed: seed) else {
                let setups: String = SiteSetup.all.map(\.description).joined(separator: " ")
                let steps: String = SiteStep.all(nodes: 3).map(\.description).joined(separator: " ")
                throw ValidationError("name one set-up, and then steps\nset-ups: \(setups)\nsteps: \(steps)")
            }
            do {
                say("no violation in \(try scenario.run(traceLines: Self.traceLines))")
            } catch {
                say((error.transcript + [error.reason]).joined(separator: "\n"))
                throw ExitCode(1)
            }
        }
    }
}
