import ArgumentParser
import Simulation
import Synchronization

/// `simulate readiness`.
struct ReadinessCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "readiness",
        abstract: "Checks L10 and L11 for every fault of the service; exits with 1 on a violation."
    )

    @Option(help: "The runs for each fault, shared and local.")
    var runs: UInt64 = 300
    @Flag(help: "Print the trace of the first violation of each kind.")
    var verbose: Bool = false

    func run() throws {
        guard runs > 0 else { throw ValidationError("--runs must be at least 1") }
        var total: Int = 0
        for (fault, isShared) in ServiceFault.allCases.flatMap({ [($0, true), ($0, false)] }) {
            let found: Mutex<[SimulationFailure]> = Mutex([])
            Workers.forEach(1...runs) { seed in
                do throws(SimulationFailure) { try ReadinessCheck(fault, isShared: isShared).run(seed: seed) } catch {
                    found.withLock { $0.append(error) }
                }
                return true
            }
            let failures: [SimulationFailure] = found.withLock { $0.sorted { $0.seed < $1.seed } }
            total += failures.count
            guard let first: SimulationFailure = failures.first else { continue }
            say("\(failures.count) of \(runs), first seed \(first.seed): \(verbose ? first.description : first.reason)")
        }
        say("\(total) violations")
        if total > 0 { throw ExitCode(1) }
    }
}
