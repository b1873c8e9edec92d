import ClusterModel
import Primitives
import ReplicatedState

/// When the cluster powered nodes off, by this node's own clock: who sets a wall clock must not hide that a node is powered
/// off again and again.
struct FencingMemory: Sendable {
    private var times: [NodeID: [Instant]] = [:]

    /// More never matter: the highest `stonith-loop-limit`.
    private static let most = 100

    mutating func note(_ node: NodeID, now: Instant) { times[node] = (times[node] ?? []).suffix(Self.most - 1) + [now] }

    func count(_ node: NodeID, now: Instant) -> Int {
        times[node]?.count { now - $0 < .milliseconds(FencingLoop.window) } ?? 0
    }
}

extension NodeCore {
    /// Remembers a fence that has ended well just now, unless an operator ordered it; called before the entry is applied.
    mutating func remember(_ change: Change, now: Instant) {
        guard case .fenceEnded(let node, let incarnation, failure: nil, _) = change, let record = state.fences[node],
            record.incarnation == incarnation, record.outcome != .verified, record.request == nil
        else { return }
        recentFences.note(node, now: now)
    }

    /// By what a node is powered off; it stays off if that has happened too often of late, by the log's times or by this
    /// node's clock.
    func breakingLoops(_ plan: FencingPlan, of node: NodeID, now: Instant) -> FencingPlan {
        let limit = state.configuration.properties.fencingLoopLimit ?? ClusterProperties.defaultFencingLoopLimit
        guard recentFences.count(node, now: now) >= limit else { return plan }
        var plan = plan
        plan.fencedNodes = .off
        return plan
    }
}
