import ClusterModel
import Primitives
import ReplicatedState

/// Keeps a node off that was fenced too often in a short time (`stonith-loop-limit`).
///
/// The replicated state counts fences by wall clock. This type counts by the monotonic clock as well, so that setting
/// the wall clock cannot hide a loop.
struct FenceLoopGuard: Sendable {
    /// The highest `stonith-loop-limit`; older fences never matter.
    private static let fencesKept: Int = 100

    private var times: [NodeID: [Instant]] = [:]

    /// Counts a fence that a change verifies, unless an operator requested it; `fences` is from before the change.
    mutating func willApply(_ change: Change, fences: [NodeID: FenceRecord], now: Instant) {
        guard case .fenceEnded(let node, let incarnation, failure: nil, _) = change,
            let record: FenceRecord = fences[node],
            record.incarnation == incarnation, record.outcome != .verified, record.request == nil
        else { return }
        times[node] = (times[node] ?? []).suffix(Self.fencesKept - 1) + [now]
    }

    /// The plan, changed to leave the node off if it has reached the limit (nil: the default).
    func restricting(_ plan: FencingPlan, of node: NodeID, limit: Int?, now: Instant) -> FencingPlan {
        let recent: Int = times[node]?.count { now - $0 < .milliseconds(FencingLoop.window) } ?? 0
        guard recent >= limit ?? ClusterProperties.defaultFencingLoopLimit else { return plan }
        var restricted: FencingPlan = plan
        restricted.fencedNodes = .off
        return restricted
    }
}
