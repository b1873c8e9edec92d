import ArgumentParser
import Dispatch
import Foundation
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

    /// What is known of all chains so far.
    private struct Sum {
        var next: UInt64
        var digest: UInt64 = 0
        var chains: [UInt64: [String]] = [:]
        var differences = 0
        /// How many differences are explained by each rule.
        var rules: [BetterRule: Int] = [:]
        var failures = 0
        var error: (any Error)?
    }

    private func range() throws -> Range<UInt64> {
        let parts = seeds.split(separator: "..+").map { UInt64($0) }
        guard (1...2).contains(parts.count), let first = parts[0], let count = parts.count == 1 ? 1 : parts[1],
            (1...1_000_000).contains(count), first < 1 << 60
        else { throw ValidationError("seeds are FIRST..+COUNT, such as 1..+500, with at most a million") }
        return first..<first + count
    }

    func run() throws {
        let range = try range()
        let simulator = try Simulator()
        defer { simulator.remove() }
        let sum = Mutex(Sum(next: range.lowerBound))
        DispatchQueue.concurrentPerform(iterations: ProcessInfo.processInfo.activeProcessorCount) { _ in
            while let seed = sum.withLock({ sum in Self.take(&sum, range) }) {
                do {
                    try Self.judge(seed, simulator, sum)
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

    private static func judge(_ seed: UInt64, _ simulator: Simulator, _ sum: borrowing Mutex<Sum>) throws {
        var codes: [String] = []
        var digest: UInt64 = 0
        let differences = try ClusterChain.compare(seed: seed) { chain, decided in
            digest ^= StoredOutcomes.digest(of: chain.cluster.cib)
            guard let outcome = try simulator.decide(chain.cluster) else {
                codes.append("-")
                return []
            }
            var answers = [outcome]
            if !outcome.isSame(as: decided, in: chain.cluster),
                let later = try simulator.decide(chain.settled(after: outcome).cluster)
            {
                answers.append(later.after(outcome))
            }
            codes.append(StoredOutcomes.word(answers))
            return answers
        }
        sum.withLock {
            $0.chains[seed] = codes
            $0.digest ^= digest
            for difference in differences {
                if let rule = difference.rule {
                    $0.rules[rule, default: 0] += 1
                } else {
                    $0.differences += 1
                    print(difference)
                    fflush(nil)
                }
            }
            $0.failures += codes.contains("-") ? 1 : 0
        }
    }

    private func finish(_ sum: Sum, _ range: Range<UInt64>) throws {
        if let error = sum.error { throw error }
        let decisions = sum.chains.values.reduce(0) { $0 + $1.count } - sum.failures
        print("\(range.count) chains, \(decisions) decisions, \(sum.differences) unexplained differences")
        if sum.failures > 0 { print("crm_simulate failed \(sum.failures) times, which ends a chain") }
        for (rule, count) in sum.rules.sorted(by: { $0.key.rawValue < $1.key.rawValue }) {
            print("\(count) times another decision, since \(rule.rawValue)")
        }
        if let save {
            let stored = StoredOutcomes(
                firstSeed: range.lowerBound,
                digest: sum.digest,
                chains: range.compactMap { sum.chains[$0] }
            )
            try Data(stored.text.utf8).write(to: URL(filePath: save), options: .atomic)
        }
        if sum.differences > 0 { throw ExitCode(1) }
    }
}
