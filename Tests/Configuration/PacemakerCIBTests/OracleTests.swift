import Dispatch
import Foundation
import PacemakerCIB
import RandomClusters
import Synchronization
import Testing

/// What Pacemaker's simulator made of random clusters, stored by `make oracle SAVE=1`.
@Suite
struct OracleTests {
    static let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Oracle/outcomes.txt")

    private static let isLongRun = ProcessInfo.processInfo.environment["HAVEN_LONG_TESTS"] != nil
    private static let shortRunChains = 100

    @Test(.enabled(if: isLongRun, "runs in make test-long"))
    func `Random clusters and what happens to them are decided as Pacemaker decides`() throws {
        let stored = try Self.stored()
        Self.replay(stored.chains.count, of: stored)
    }

    @Test
    func `The stored outcomes are those of today's generator`() throws {
        let stored = try Self.stored()
        let digest = StoredOutcomes.digest(of: stored.firstSeed..<stored.firstSeed + UInt64(stored.chains.count))
        #expect(digest == stored.digest, "run make oracle SAVE=1")
    }

    @Test
    func `The first random clusters are decided as Pacemaker decides`() throws {
        Self.replay(Self.shortRunChains, of: try Self.stored())
    }

    @Test
    func `The import lists that a replica waits if it was stopped beside the lost primary`() throws {
        #expect(try Self.verdicts(on: 2403, Self.stored()).contains(.listed(.staleReplica)))
    }

    private static func stored() throws -> StoredOutcomes {
        let text = try String(contentsOf: Self.file, encoding: .utf8)
        let stored = try #require(StoredOutcomes(text: text))
        try #require(stored.chains.count >= 1000)
        return stored
    }

    /// Records an issue for each difference in the first `count` chains.
    private static func replay(_ count: Int, of stored: StoredOutcomes) {
        let problems = Mutex<[String]>([])
        DispatchQueue.concurrentPerform(iterations: count) { chain in
            let found = Self.compare(stored.firstSeed + UInt64(chain), stored)
            problems.withLock { $0 += found }
        }
        for problem in problems.withLock({ $0 }) { Issue.record("\(problem)") }
    }

    /// The differences in a chain that the import does not list.
    private static func compare(_ seed: UInt64, _ stored: StoredOutcomes) -> [String] {
        do {
            return try verdicts(on: seed, stored).compactMap {
                if case .unexplained(let story) = $0 { story } else { nil }
            }
        } catch {
            return ["seed \(seed): \(error)"]
        }
    }

    private static func verdicts(on seed: UInt64, _ stored: StoredOutcomes) throws -> [ClusterVerdict] {
        var rest = stored.words(of: seed).makeIterator()
        return try ClusterChain.compare(seed: seed) { _, _ in rest.next().map(StoredOutcomes.answers) ?? [] }
    }

    @Test
    func `An outcome survives its code`() throws {
        for seed in 1...10 as ClosedRange<UInt64> {
            _ = try ClusterChain.compare(seed: seed) { _, outcome in
                #expect(StoredOutcomes.answers(StoredOutcomes.word([outcome, outcome])) == [outcome, outcome])
                return [outcome]
            }
        }
        #expect(ClusterOutcome(code: "") == nil)
        #expect(ClusterOutcome(code: "01*") == nil)
    }
}
