public import ClusterModel
public import Primitives
public import ReplicatedState

/// What the leader's core wants done, in this order.
public enum RecoveryEffect: Hashable, Sendable {
    /// Append to the log. A proposal that is lost is made again after a while.
    case propose(Change)
    /// Send a node its orders.
    case send(OrderSheet, to: NodeID)
    /// Power a node off and verify it; answered by one `fenceResult`.
    case fence(node: NodeID, incarnation: Incarnation, FencingPlan)
    /// Send no further "off" for a running fence, because its node has returned.
    case withdrawFence(node: NodeID, incarnation: Incarnation)
    /// Read a node's power state; answered by one `powerRead`.
    case readPower(PowerQuery, FencingPlan)
    /// Grant these nodes no lease from now on; replaces the set before.
    case denyLease(Set<NodeID>)
    /// Give leadership to another node: this one must be fenced itself.
    case stepDown(StepDownReason)
    /// Tell the operator.
    case notice(RecoveryNotice)
    /// A new plan moves a unit for this fault of its node; only the leader knows that no other node shares it.
    case unready(ResourceName, Assignment, reason: String)
}

/// Why a leader should hand over.
public enum StepDownReason: Hashable, Sendable {
    /// The leader's own node must be fenced, which another has to do.
    ///
    /// The stop of this resource failed here, or it failed and has on-fail=fence, or (nil) an operator or an earlier leader
    /// ordered the fence.
    case mustBeFenced(because: ResourceName?)
}

/// Something that an operator should know.
public enum RecoveryNotice: Hashable, Sendable {
    /// `stonith-enabled=false`: what requires fencing is recovered when the lost node's lease is over.
    case fencingDisabled
    /// The node must be fenced and no device can do it.
    case noFenceDevice(NodeID)
    /// The newest attempt to fence the node failed; it is tried again.
    case fenceFailing(NodeID, reason: String)
    /// The node is lost here and heard by another voter: it is not powered off for that until leadership has moved
    /// there or failed to (RULE 4.3-c).
    case fencePostponed(NodeID)
    /// The node is lost, and is fenced unless it returns within its grace.
    case fenceAwaitsReturn(NodeID)
    /// Resources stay away from the node until it is steady.
    case flapping(NodeID)
    /// The resource cannot be started, or started elsewhere, for now.
    case blocked(ResourceName, BlockReason)
    /// The move cannot be carried out and was given up.
    case moveAbandoned(ResourceName, to: NodeID)
    /// The agent of the resource's copy on that node did not take what it was told of others; the cluster has gone on.
    case notificationFailed(ResourceName, NodeID, reason: String)
    /// The fence was called off: the node was back before anything was done to it.
    case fenceCalledOff(NodeID)
}

extension RecoveryNotice {
    /// Whether it should be told when it begins; the short waits of every move are only shown while they last.
    var isRemarkable: Bool {
        if case .fencePostponed = self { return false }
        guard case .blocked(_, let reason) = self else { return true }
        switch reason {
        case .waitsForStop, .waitsForResource, .waitsForOrder, .waitsForProbe, .waitsForNotification, .waitsForDrain,
            .waitsForAdoption:
            return false
        case .multipleActive, .waitsForFence, .needsFenceDevice, .needsConfirmation, .waitsForLease, .stopFailed,
            .probeFailed, .strays, .pausesAfterFailure, .leftAfterFailure, .leftRunning, .managedElsewhere, .mayBeKept,
            .mayBeStale, .stillAnswers:
            return true
        }
    }
}

/// Why a resource waits.
public enum BlockReason: Hashable, Sendable {
    /// It may be active on a lost node until that is verified off.
    case waitsForFence(NodeID)
    /// It may be active on a lost node that no device can power off.
    case needsFenceDevice(NodeID)
    /// It may be active on a lost node that nobody powers off, since fencing is switched off.
    case needsConfirmation(NodeID)
    /// It may be active on a lost node until that node's lease and grace are over.
    case waitsForLease(NodeID)
    /// A lost node may keep its lease with pledges, such as those of voters that left; only its death ends the wait.
    case mayBeKept(NodeID)
    /// The majority has continued without that node, which may have newer data.
    case mayBeStale(NodeID)
    /// It is a virtual IP that another host serves.
    case stillAnswers
    /// It is being stopped there first.
    case waitsForStop(NodeID)
    /// Its stop there waits for requests in flight.
    case waitsForDrain(NodeID)
    /// Its stop failed there and whether it runs is not known.
    case stopFailed(NodeID)
    /// It was never started or found there, but its probe and its stop failed for that reason.
    case probeFailed(NodeID, reason: String)
    /// Its probe on that node has not answered.
    case waitsForProbe(NodeID)
    /// It was found running there and is about to be adopted.
    case waitsForAdoption(NodeID)
    /// That node stopped with `--leave-running` and has not returned.
    case leftRunning(NodeID)
    /// Another cluster manager on that node manages it.
    case managedElsewhere(NodeID, by: String)
    /// Another resource has to be moved, started or stopped first.
    case waitsForResource(ResourceName)
    /// By the order of that id, another resource has to be started or stopped first.
    case waitsForOrder(String, order: String)
    /// All copies of that resource are told first.
    case waitsForNotification(ResourceName)
    /// It runs there without having been ordered to, and is being stopped.
    case strays(NodeID)
    /// It was found running there while another node had it, and `multiple-active` leaves the rest to the operator.
    case multipleActive(NodeID)
    /// A start failed; the next follows after a pause.
    case pausesAfterFailure(NodeID)
    /// It failed there, and `on-fail=block` leaves the rest to the operator.
    case leftAfterFailure(NodeID)
}
