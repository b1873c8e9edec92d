import ArgumentParser
import Dispatch
import Foundation
import PacemakerCIB
import RandomClusters
import Synchronization

/// Asks both schedulers about random clusters.
struct CompareCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare",
        abstract:
            "Compares what runs where, for random clusters and what happens to them; ends with 1 if anything differs."
    )

    @Argument(help: "The chains: FIRST..+COUNT, or one.")
    var seeds: String

    @Option(help: "A file for the simulator's decisions, which the tests compare with.")
    var save: String?

    @Option(help: "A file written by --save; the simulator runs only for decisions that it lacks.")
    var reuse: String?

    /// What is known of all chains so far.
    private struct Sum {
        var next: UInt64
        var chains: [UInt64: [String]] = [:]
        var differences = 0
        var verdicts: [ClusterVerdict: Int] = [:]
        var failures = 0
        var error: (any Error)?
    }

    private static let maximumTransitions: Int = 3

    func run() throws {
        let range: Range<UInt64> = try Range(seeds: seeds)
        let simulator = try Simulator()
        defer { simulator.remove() }
        let stored: StoredOutcomes? = try reuse.flatMap {
            StoredOutcomes(text: try String(contentsOfFile: $0, encoding: .utf8))
        }
        let sum = Mutex(Sum(next: range.lowerBound))
        DispatchQueue.concurrentPerform(iterations: ProcessInfo.processInfo.activeProcessorCount) { _ in
            while let seed = sum.withLock({ sum in Self.take(&sum, range) }) {
                do {
                    try Self.judge(seed, simulator, stored?.words(of: seed) ?? [], sum)
                } catch {
                    sum.withLock { $0.error = error }
                }
            }
        }
        try finish(sum.withLock { $0 }, range)
    }

    private static func take(_ sum: inout Sum, _ range: Range<UInt64>) -> UInt64? {
        guard sum.error == nil, sum.next < range.upperBound else { return nil }
        sum.next += 1
        return sum.next - 1
    }

    private static func judge(
        _ seed: UInt64,
        _ simulator: Simulator,
        _ stored: [String],
        _ sum: borrowing Mutex<Sum>
    ) throws {
        var codes: [String] = []
        let verdicts = try ClusterChain.compare(seed: seed) { chain, decided in
            var answers: [ClusterOutcome] =
                codes.count < stored.count ? StoredOutcomes.answers(stored[codes.count]) : []
            if answers.isEmpty { answers = try simulator.decide(chain.cluster).map { [$0] } ?? [] }
            // Haven runs until it is at rest, for which Pacemaker may need further transitions.
            var later: ClusterChain = answers.reduce(chain) { $0.settled(after: $1) }
            while let last: ClusterOutcome = answers.last, answers.count < maximumTransitions,
                !answers.contains(where: { $0.isSame(as: decided, in: chain.cluster) }),
                !answers.dropLast().contains(last),
                let next: ClusterOutcome = try simulator.decide(later.cluster)
            {
                answers.append(next.after(last))
                later = later.settled(after: next)
            }
            codes.append(answers.isEmpty ? "-" : StoredOutcomes.word(answers))
            return answers
        }
        sum.withLock {
            $0.chains[seed] = codes
            for verdict in verdicts {
                guard case .unexplained(let story) = verdict else {
                    $0.verdicts[verdict, default: 0] += 1
                    continue
                }
                $0.differences += 1
                print(story)
                fflush(nil)
            }
            $0.failures += codes.contains("-") ? 1 : 0
        }
    }

    private func finish(_ sum: Sum, _ range: Range<UInt64>) throws {
        if let error = sum.error { throw error }
        let decisions = sum.chains.values.reduce(0) { $0 + $1.count } - sum.failures
        print("\(range.count) chains, \(decisions) decisions, \(sum.differences) unexplained differences")
        if sum.failures > 0 { print("crm_simulate failed \(sum.failures) times, which ends a chain") }
        print("\(sum.verdicts[.same, default: 0]) with the same outcome")
        for cause in KnownDifference.allCases {
            if let count: Int = sum.verdicts[.listed(cause)] {
                print("\(count) differ as the import lists: \(cause.rawValue)")
            }
        }
        print("\(sum.verdicts[.importedWithLoss, default: 0]) chains end at a cluster that is imported with a loss")
        if let save {
            let stored = StoredOutcomes(
                firstSeed: range.lowerBound,
                digest: StoredOutcomes.digest(of: range),
                chains: range.compactMap { sum.chains[$0] }
            )
            try Data(stored.text.utf8).write(to: URL(filePath: save), options: .atomic)
        }
        if sum.differences > 0 { throw ExitCode(1) }
    }
}
