import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import Recovery
import RequestCore
import ResourceRunner
import Supervision

/// What other threads tell the core thread.
enum AgentNews: Sendable {
    /// An operator's request.
    case request(AdminRequest, uid: UInt32, reply: AdminReply)
    /// It is written down that all nodes stop; now each is asked to, and then the operator is answered.
    case stopRecorded(uid: UInt32, reply: AdminReply)
    /// The leader has carried out an operator's change; the reply waits until it is in force.
    case changeDone(ChangeBarrier.Result, reply: AdminReply)
    /// The response to a peer's query, which another thread may have produced.
    case peerResponse(AdminResponse, id: Random128, to: NodeID)
    /// News of the disk.
    case disk(DiskWorker.Outcome)
    /// A result that goes to the core as it is.
    case input(NodeInput)
    /// An operation of the runner ended.
    case operationEnded(ResourceName, operation: UInt64, OperationOutcome, exitCode: Int32? = nil)
    /// A device that `FenceWatch` wanted asked was asked.
    case deviceChecked(number: UInt64, CheckResult)
    /// An operator had a device asked.
    case deviceAsked(FenceDevice, CheckResult)
    /// A fence device was asked for its nodes.
    case fenceHosts(device: String, FenceHosts)
    /// Something about this node's network or its virtual IPs.
    case network(NetworkEvent)
    /// The proxy has said something new of where clients go.
    case sticks
    /// Messages of the cluster feed that are ready to be sent.
    case summaries([OutgoingSummary])
    /// A drain has begun or finished.
    case drainProgress
    /// What Pacemaker and keepalived manage on this node has changed.
    case managerClaims(ManagerClaims)
    /// An operator wants a resource started here without the cluster, and this is how the cluster is.
    case debugStart(ResourceName, AdminResponse, reply: AdminReply)
    /// What this node decided when it led, for those who asked.
    case recalled(AdminResponse, for: DecisionHistory.Requester)
    /// What resource agents have said was written down, or not.
    case attributesRecorded(AttributeDesk.End)
    /// An encoded message of the timeline, to be sent.
    case timelineMessage([UInt8], to: [NodeID])
    /// A worker's warning for the log.
    case warning(String)
    /// The alert thread has messages for peers.
    case alertMessages
    /// This node's part of an alert test has ended.
    case alertTestEnded(Random128, AlertTestReport)
    /// Something of a worker for the log.
    case remark(String)

    /// Whether nothing waits for this event, or its sender handles a refusal.
    var isDroppable: Bool {
        switch self {
        // Refused, repeated, polled, or only for the log.
        case .request, .summaries, .timelineMessage, .network(.connections), .network(.conflict), .sticks,
            .drainProgress, .warning, .remark, .network(.warning):
            true
        default: false
        }
    }
}

extension Mailbox where Message == AgentNews {
    /// Adds an event; false if it is droppable and the mailbox is full.
    @discardableResult
    func put(_ event: AgentNews) -> Bool {
        if event.isDroppable { return post(event) }
        deliver(event)
        return true
    }
}
