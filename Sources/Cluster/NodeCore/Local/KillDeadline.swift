import Primitives
import ReplicatedState

/// Decides how long the guard lets leased processes outlast a lease.
struct KillDeadline: Sendable {
    /// Until the stored log is replayed, the applied `fence-grace` may be longer than the one that the leader allows for.
    var hasReplayedLog: Bool = false
    /// The end of the latest lease, even if it has passed.
    private var leaseEnd: Instant?
    private var deadline: Instant?

    mutating func leaseRenewed(until end: Instant, times: GraceTimes, into effects: inout [NodeEffect]) {
        leaseEnd = end
        set(hasReplayedLog && times.killDelay > .zero ? end + times.killDelay : .zero, into: &effects)
    }

    /// Applies a shorter grace at once, because the node is about to confirm it to the leader.
    mutating func timesChanged(to times: GraceTimes, into effects: inout [NodeEffect]) {
        guard let leaseEnd, let deadline else { return }
        set(min(deadline, leaseEnd + times.killDelay), into: &effects)
    }

    private mutating func set(_ new: Instant, into effects: inout [NodeEffect]) {
        if exchange(&deadline, with: new) != new { effects.append(.deferKills(until: new)) }
    }
}
