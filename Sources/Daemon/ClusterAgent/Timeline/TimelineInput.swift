import NodeCore
import Primitives
import Recovery
import ReplicatedState
import Timeline

/// The cluster as the core thread saw it when it handed something to the timeline.
struct TimelineContext: Sendable {
    let node: NodeID
    let state: ClusterState
    let leader: NodeID?
    let isQuorate: Bool
    /// In milliseconds since 1970.
    let time: Int64
}

/// What the core thread has seen happen; `LocalEvents` turns it into events on the timeline's thread.
enum Happening: Sendable {
    case entry(AppliedEntry)
    case operationBegan(Operation)
    case operationEnded(ResourceName, operation: UInt64, OperationOutcome, exitCode: Int32?)
    case virtualIPsSuspended
    /// The leader moves a resource away from a node that is not ready for it.
    case unready(ResourceName, Assignment, reason: String)
    /// This node's own report has changed.
    case report(NodeReport)
    /// The leader's view of all nodes, or this node's own departure.
    case members([MemberState])
    case quorum(QuorumWatch.Transition, unreachable: [NodeName])
    case elected(Term)
    /// An operator declared nodes off while this node had no quorum.
    case quorumForced(dead: [NodeName], uid: UInt32)
    /// Why this node cannot write its log; nil when it can again.
    case storage(fault: String?)
    /// This node begins to fence another one in order to regain quorum.
    case quorumFenceBegan(NodeID, Incarnation)
    case quorumFenceFailed(NodeID, Incarnation, reason: String)
    case fenceVerified(NodeID, Incarnation, devices: [String])
}

/// Work for the timeline's thread.
enum TimelineInput: Sendable {
    case happening(Happening, TimelineContext)
    /// An encoded `TimelineMessage`.
    case message([UInt8], from: NodeID)
    /// The peers that can be reached and keep a timeline.
    case peers([NodeID])
    /// This node's own view of all nodes, which is not recorded.
    case observed([MemberState])
    /// The leader's findings.
    case findings([Finding], TimelineContext)
    /// About once a second.
    case tick(TimelineContext)
}
