import ArgumentParser
import Simulation

struct RegressionsCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "regressions",
        abstract: "Runs the seeds that once violated an invariant; exits with 1 if one does again."
    )

    func run() throws {
        let (trials, tally): ([Trial], Tally) = (RegressionSeeds.trials, Tally())
        Workers.forEach(0...UInt64(trials.count - 1)) { index in
            _ = tally.add(trials[Int(index)].run(), of: trials[Int(index)])
            return true
        }
        let sum: Tally.Sum = tally.value
        for (trial, failure) in sum.failures { say("seed \(trial.seed), \(trial.nodes) nodes: \(failure.reason)") }
        say("regression seeds: \(sum.runs), violations: \(sum.failures.count)")
        if !sum.failures.isEmpty { throw ExitCode(1) }
    }
}
