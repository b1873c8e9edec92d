import Primitives
import Recovery

/// Decides how long virtual IPs stay configured without a lease, and when their announcements are repeated.
struct VirtualIPRetention: Sendable {
    /// Whether the kernel silences virtual IPs without a lease.
    ///
    /// If not, they must go when the lease ends.
    var isEnabled: Bool = true
    /// The end of the latest lease, even if it has passed.
    private var leaseEnd: Instant?
    private var isAnnouncing: Bool = false

    /// How long virtual IPs stay after the end of a lease: as long as a failover may take.
    func period(longestFailover: Duration) -> Duration { isEnabled ? longestFailover : .zero }

    mutating func leaseRenewed(until end: Instant, longestFailover: Duration, into effects: inout [NodeEffect]) {
        leaseEnd = end
        if isEnabled { effects.append(.retain(until: end + longestFailover)) }
    }

    /// The later end of retention for a node in one half of the voters; nil if `end` is late enough.
    ///
    /// The other half can take the addresses only by fencing this node.
    func extended(from end: Instant) -> Instant? {
        guard let leaseEnd else { return nil }
        let until: Instant = leaseEnd + ExecutorLimits.noQuorumPatience
        return end < until ? until : nil
    }

    /// Repeats announcements for as long as a node that is being fenced may still answer for the same addresses.
    mutating func setContended(_ isContended: Bool, into effects: inout [NodeEffect]) {
        guard isContended != isAnnouncing else { return }
        isAnnouncing = isContended
        effects.append(.keepAnnouncing(isContended))
    }
}
