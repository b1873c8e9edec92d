import Primitives
import ReplicatedState

/// Decides how long virtual IPs and leased processes outlast a lease, and when announcements are repeated.
struct VirtualIPRetention: Sendable {
    /// Whether the kernel silences virtual IPs without a lease.
    ///
    /// If not, they must go when the lease ends.
    var isEnabled: Bool = true
    /// The end of the latest lease, even if it has passed.
    private var leaseEnd: Instant?
    private var killDeadline: Instant?
    private var isAnnouncing: Bool = false
    /// Until the stored log is replayed, the applied `fence-grace` may be longer than the one that the leader allows for.
    var hasReplayedLog: Bool = false

    mutating func leaseRenewed(until end: Instant, times: GraceTimes, into effects: inout [NodeEffect]) {
        leaseEnd = end
        if isEnabled { effects.append(.retain(until: end + times.noQuorumTimeout)) }
        setKillDeadline(hasReplayedLog && times.killDelay > .zero ? end + times.killDelay : .zero, into: &effects)
    }

    /// Applies a shorter grace at once, because the node is about to confirm it to the leader.
    mutating func timesChanged(to times: GraceTimes, into effects: inout [NodeEffect]) {
        guard let leaseEnd, let killDeadline else { return }
        setKillDeadline(min(killDeadline, leaseEnd + times.killDelay), into: &effects)
    }

    private mutating func setKillDeadline(_ deadline: Instant, into effects: inout [NodeEffect]) {
        guard deadline != killDeadline else { return }
        killDeadline = deadline
        effects.append(.deferKills(until: deadline))
    }

    /// Repeats announcements for as long as a node that is being fenced may still answer for the same addresses.
    mutating func setContended(_ isContended: Bool, into effects: inout [NodeEffect]) {
        guard isContended != isAnnouncing else { return }
        isAnnouncing = isContended
        effects.append(.keepAnnouncing(isContended))
    }
}
