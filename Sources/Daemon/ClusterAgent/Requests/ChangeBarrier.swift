import AdminAPI
import ClusterModel
import Primitives

/// Decides when a committed change is in force on every reachable node: applied by the agent, and served by its proxy.
struct ChangeBarrier {
    /// The leader's answer to the change.
    struct Result: Sendable {
        let version: ConfigurationVersion
        let notes: [String]
    }

    /// The longest wait; the change has succeeded in any case.
    static let timeout: Duration = .seconds(5)
    /// The interval between two queries doubles within this range.
    private static let intervals: ClosedRange<Duration> = .milliseconds(2) ... .milliseconds(100)

    private(set) var nextQuery: Instant
    private let result: Result
    private let deadline: Instant
    private var interval: Duration = Self.intervals.lowerBound
    private var progress: [NodeID: NodeProgress] = [:]
    /// The highest applied index among the first answers.
    ///
    /// The leader's covers the change, even one that leaves the configuration's version as it is.
    private var index: UInt64 = 0

    init(_ result: Result, now: Instant) { (self.result, nextQuery, deadline) = (result, now, now + Self.timeout) }

    mutating func take(_ answer: NodeProgress, from node: NodeID) {
        if progress.updateValue(answer, forKey: node) == nil { index = max(index, answer.log?.applied ?? 0) }
    }

    /// Those of the nodes on which the change is not known to be in force.
    func lagging(of nodes: [NodeID]) -> [NodeID] {
        // A node below protocol level 4 reports no index. If it is the leader, `index` may not cover the change.
        let isMixed: Bool = progress.values.contains { $0.log == nil }
        return nodes.filter { node in
            guard let known: NodeProgress = progress[node] else { return true }
            if let log: NodeProgress.Log = known.log, log.inForce < index { return true }
            guard isMixed else { return false }
            return known.version.map { $0 < result.version } ?? known.proxyRuns
        }
    }

    /// Returns whether the lagging nodes are to be asked now.
    mutating func takeQuery(now: Instant) -> Bool {
        guard now >= nextQuery else { return false }
        nextQuery = now + interval
        interval = min(interval * 2, Self.intervals.upperBound)
        return true
    }

    func hasTimedOut(now: Instant) -> Bool { now >= deadline }

    func response(lagging names: [NodeName]) -> AdminResponse {
        let note: String = "the change is not yet in force on \(names.joined(separator: ", ")); see haven status"
        return .done(version: result.version, notes: result.notes + (names.isEmpty ? [] : [note]))
    }
}
