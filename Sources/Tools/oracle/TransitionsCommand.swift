import ArgumentParser
import CIBReplay
import Dispatch
import RandomClusters
import Synchronization

/// Compares what both cluster managers ask of resource agents.
struct TransitionsCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "transitions",
        abstract: "Compares actions, notifications and their variables; ends with 1 if a difference is unexplained."
    )

    @Argument(help: "FIRST..+COUNT, or one seed. Each gives the recovery of a clone and a chain.")
    var seeds: String

    @Flag(help: "Leave out the chains.")
    var recoveriesOnly: Bool = false

    func run() throws {
        let range: Range<UInt64> = try Range(seeds: seeds)
        let simulator: Simulator = try Simulator()
        defer { simulator.remove() }
        let results: Mutex<[Int: Result<TransitionTally, any Error>]> = Mutex([:])
        DispatchQueue.concurrentPerform(iterations: range.count) { [recoveriesOnly] index in
            let seed: UInt64 = range.lowerBound + UInt64(index)
            let result: Result<TransitionTally, any Error> = Result {
                var tally: TransitionTally = try RandomTransitions.recovery(seed: seed, with: simulator.transition)
                if !recoveriesOnly { tally.merge(try RandomTransitions.chain(seed: seed, with: simulator.transition)) }
                return tally
            }
            results.withLock { $0[index] = result }
        }
        var sum: TransitionTally = TransitionTally()
        for (_, result) in results.withLock({ $0 }).sorted(by: { $0.key < $1.key }) { sum.merge(try result.get()) }
        print(sum.text)
        if !sum.unexplained.isEmpty || sum.equal == 0 && sum.explained.isEmpty { throw ExitCode(1) }
    }
}
