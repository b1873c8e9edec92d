import Primitives
import ReplicatedState
import Timing

/// The permanent attributes of the branch that this node has yielded, for a majority that has bypassed it.
struct FormerAttributes: Sendable {
    var saved: PermanentAttributes?
    private var sentAt: Instant?

    /// What to send to the leader now, if anything.
    mutating func takeDue(from node: NodeID, _ state: ClusterState, now: Instant) -> PermanentAttributes? {
        guard state.protocolLevel >= PermanentAttributes.protocolLevel, state.awaitsAttributes(from: node),
            sentAt.map({ now - $0 >= CoreTimes.reportInterval }) ?? true
        else { return nil }
        sentAt = now
        return saved
    }
}
