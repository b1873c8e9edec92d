public import ClusterModel
public import Consensus
public import Primitives
public import Recovery
public import ReplicatedState

/// What one node's core is told.
///
/// Here and below, what is large is held by reference: inputs, messages and effects change hands many times.
public enum NodeInput: Sendable {
    /// The deadline asked for has come.
    case tick
    /// A message of a peer's present session.
    case message(PeerMessage, from: NodeID)
    /// A peer's new session was established; both speak that level of the protocol in it.
    case peerSession(NodeID, Incarnation, SessionID, level: UInt8)
    /// A peer without a level in common with this node says what the level of its cluster is.
    case clusterLevel(UInt8)
    /// A batch of writes is on the disk.
    case persisted(PersistReceipt)
    /// The state of `NodeEffect.snapshot` as bytes.
    case snapshot(upTo: LogIndex, data: [UInt8])
    /// A write failed in a way that may pass, such as a full disk; it is repeated until `persisted` follows.
    case writeFailed(String)
    /// Why this node cannot run these resources at present; replaces the earlier list.
    case obstacles([ResourceName: String])
    /// The faults and the readiness of this node; replaces the earlier report.
    case health(HealthReport)
    /// Something happened to a resource that its monitor should see now.
    case check(ResourceName)
    /// The answer to `probeAddresses`.
    indirect case addressesProbed(ProbeRound)
    /// The guard has not renewed the kernel's timer of the rule `silence`, as when the whole host hangs.
    case overtimeEnded
    /// These foreign or expired addresses of the `addressTable` are on no interface.
    case addressesMissing(Set<IPAddress>)
    /// This node's own addresses.
    case addresses([IPAddress])
    /// The resources that another cluster manager on this node manages, with its name.
    case managers([ResourceName: String])
    /// This node's proxy has finished all drains up to this id.
    case drained(through: UInt64)
    /// The next planned stops of the target are made without a drain. Only the leader takes it.
    case skipDrain(DrainTarget)
    /// An operator confirms that a node is off, while there is no quorum.
    case confirmedOff(NodeID, RequestOrigin)
    /// This process itself did not run for so long.
    case stalled(Duration)
    /// An operation of the runner ended.
    case operationEnded(ResourceName, operation: UInt64, OperationOutcome)
    /// A supervised process ended by itself.
    case processExited(ResourceName, startedBy: UInt64, reason: String)
    /// An operator may have started a resource here without the cluster.
    case touched(ResourceName)
    /// An attempt to power a node off ended; no failure means verified off, by these devices, and at some time after
    /// `offAfter`.
    case fenceEnded(
        node: NodeID,
        incarnation: Incarnation,
        failure: String?,
        devices: [String] = [],
        offAfter: Instant? = nil,
        timeToOff: Milliseconds? = nil
    )
    /// The answer to `NodeEffect.readPower`; nil if the power could not be read.
    case powerRead(PowerQuery, isOff: Bool?)
    /// The devices of a `checkFenceDevices` were all asked; nil: each answered.
    case fenceDevicesChecked(number: UInt64, failure: String?)
    /// The results of this node's device checks, and its DMI UUID.
    indirect case deviceChecks(DeviceChecks)
    /// A device check has read the power of some nodes.
    indirect case powerReadings(PowerReadings)
    /// A fence device with this definition has named its nodes.
    indirect case fenceHosts(FenceDevice, FenceHosts)
    /// This node's watchdog was armed, or (nil) is not any more.
    case watchdog(ArmedWatchdog?)
    /// An address that may veto going on alone answered what was sent to it at that moment.
    case arbiterAnswered(IPAddress, sent: Instant)
    /// An operator's change; answered by `NodeEffect.answer`. Only the leader takes it.
    indirect case change(Change, RequestOrigin)
    /// An operator says that these starts of voters are dead, and that this node shall go on alone.
    case actAlone([Voter], branchID: UInt64)
    /// An operator's change waits for a quorum: start a branch if `NodeCore.isLastOfPair`.
    case continueAlone
    /// The node shall leave: its resources go to others, then `NodeEffect.left` follows.
    case leave
}

/// What nodes say to each other besides the transport's own words.
public enum PeerMessage: Hashable, Sendable {
    /// Membership, elections and the log.
    case consensus(Message)
    /// A leader's orders.
    indirect case sheet(OrderSheet)
    /// A node's report to the leader.
    indirect case report(NodeReport)
    /// Who is part of the cluster, for a node that was away when that changed.
    indirect case contacts(ContactList)
    /// The delegation of a fence.
    indirect case fence(FenceMessage)
    /// What a bypassed node has kept of its branch, for the leader.
    indirect case attributes(PermanentAttributes)
}

extension PeerMessage {
    /// The lowest level of a session in which `contacts` can be sent.
    static let contactsLevel: UInt8 = 2

    /// The lowest level of a session in which it can be sent.
    public var level: UInt8 {
        switch self {
        case .contacts: Self.contactsLevel
        case .fence: FenceMessage.protocolLevel
        case .attributes: PermanentAttributes.protocolLevel
        case .consensus, .sheet, .report: ProtocolLevel.first
        }
    }
}

/// Who is part of a cluster, as a node has applied it.
public struct ContactList: Hashable, Codable, Sendable {
    /// All nodes; a list of more than `ConfigurationLimits.nodes` is not taken.
    public var nodes: [Node]
    /// The last log entry that is applied in it.
    public var appliedIndex: LogIndex

    /// States both.
    public init(nodes: [Node], appliedIndex: LogIndex) {
        self.nodes = nodes
        self.appliedIndex = appliedIndex
    }
}

/// What a node's core wants done, in this order.
public enum NodeEffect: Sendable {
    /// Send a message; heartbeats must not queue behind others.
    case send(PeerMessage, to: NodeID)
    /// Write a batch to the disk, in order, and hand the receipt back.
    indirect case persist(PersistBatch)
    /// Write this state, which holds the log up to there, as the codec does, and hand the bytes back: not on the thread that
    /// says to others that this node lives.
    indirect case snapshot(upTo: LogIndex, ClusterState)
    /// The lease now ends then; nil: there is none. Write it where the data plane reads it.
    case lease(until: Instant?)
    /// Talk to these nodes as well: they are said to be part of the cluster, and the log that says so has not come yet.
    indirect case contacts([Node])
    /// Replaces the table of virtual IPs; the kernel must have its rules before any later effect.
    indirect case addressTable(AddressTable)
    /// Probe the networks of these virtual IPs for other owners, and answer by `addressesProbed`.
    case probeAddresses([Resource])
    /// Until then the guard kills no leased process, even if the lease is over.
    case deferKills(until: Instant)
    /// For the timeline: see `RecoveryEffect.unready`.
    indirect case unready(ResourceName, Assignment, reason: String)
    /// Run an operation.
    indirect case run(Operation)
    /// End an operation.
    case cancel(operation: UInt64)
    /// Drop a stop that still waits for its drain, which then ends as `cancelled`; any other stop continues.
    case abortStop(operation: UInt64)
    /// Power a node off and verify it.
    indirect case fence(node: NodeID, incarnation: Incarnation, FencingPlan)
    /// Read whether all devices of one of a node's fencing levels report it off, and answer by `powerRead`.
    indirect case readPower(PowerQuery, FencingPlan)
    /// Power a node on by all of these devices, which have powered it off: the node that was to do it is gone.
    case powerOn(node: NodeID, [FenceDevice])
    /// Send no "off" any more to a node that this node was powering off: it does not lead any more, or the node is back.
    case withdrawFence(node: NodeID, incarnation: Incarnation)
    /// End a fence now and do not power the node on: an operator confirmed that it is off. `fenceEnded` follows.
    case abortFence(node: NodeID, incarnation: Incarnation)
    /// Log in to the devices of each of these nodes, and answer by `fenceDevicesChecked`: none is powered off unless all
    /// can be.
    case checkFenceDevices(number: UInt64, [FenceCheck])
    /// As `fence`; half of the voters needs it to decide, so nothing can be committed before it.
    indirect case fenceForQuorum(node: NodeID, incarnation: Incarnation, FencingPlan)
    /// What became of an operator's request.
    indirect case answer(request: Random128, ChangeOutcome)
    /// `state` or what is known of peers changed: whatever is derived from it is to be derived again.
    case changed
    /// Something for the log and the history.
    case event(NodeEvent)
    /// End the guard and disarm the watchdog: nothing runs here, and `left` follows.
    case releaseGuard
    /// The node has left: it runs nothing that it started, votes for nobody, and may end.
    ///
    /// Only a departure in the replicated state proves that it runs nothing at all: one that left before it learned the
    /// configuration does not know what an earlier agent ran.
    case left
    /// The agent must end and start again: what the disk holds now is for a new start. Resources run on meanwhile.
    case beginAnew
    /// As `left`, but then the store is put aside, and the agent starts with an empty one as a newcomer of that branch.
    case rejoin(BranchMark)
    /// The node must end at once, and an operator must look: what it knows or holds cannot be relied on.
    case mustStop(String)
    /// The agent must end, so that its peer can take over; its disk has this fault.
    case handOver(String)
}

/// A node whose power half of the voters needs to control, with what can switch it.
public struct FenceCheck: Hashable, Sendable {
    /// The node.
    public let node: NodeID
    /// All devices of one of its levels have to answer.
    public let plan: FencingPlan
}

/// What became of an operator's change.
public enum ChangeOutcome: Hashable, Sendable {
    /// Committed and applied, with this result.
    case applied(RequestAnswer)
    /// Not taken: somebody else leads, or nobody.
    case notLeader(NodeID?)
    /// Not taken, for another reason; nothing was changed.
    case refused(String)
}

/// Something for the log and the history.
public enum NodeEvent: Hashable, Sendable {
    /// Whom this node follows now.
    case leader(NodeID?, Term)
    /// This node leads.
    case elected(Term)
    /// This node does not lead any more.
    case deposed(Term)
    /// A peer's state changed.
    case peer(NodeID, PeerState)
    /// A peer's agent was started again.
    case peerRestarted(NodeID, Incarnation)
    /// The leader's core has something to say.
    indirect case notice(RecoveryNotice)
    /// Leader: whether a quorum answers.
    case quorum(Bool)
    /// A start of a node can never act again.
    case provenDead(DeathFact)
    /// Who votes by the newest entry of the log.
    indirect case voters(ListedVoters, isCommitted: Bool)
    /// A start of a node runs that was reported powered off: the devices that did so, if the cluster knows them, are not used
    /// any more until an operator enables them.
    case deathDisproved(NodeID, Incarnation, devices: [String])
    /// Half of the voters cannot get proof that the others are dead, for this reason.
    case quorumFencingFails(String)
    /// This process did not run for so long.
    case stalled(Duration)
    /// An operator stopped all nodes, this one with them.
    case stopsWithAll
    /// Another history of the cluster goes on; this node gives its own up.
    case branchLost(to: BranchMark)
    /// This node continues alone on a new branch, without a restart.
    case branchBegan
    /// It serves a virtual IP without a quorum, because no other host answers for it.
    case claimed(ResourceName)
    /// It has removed such an address; `isYielded` if another host answers for it.
    case claimEnded(ResourceName, isYielded: Bool)
    /// Why the node cannot write its log and steps aside; nil when it takes part again.
    case storage(fault: String?)
    /// The lease ended without being renewed.
    case leaseLost
    /// An entry of the log was applied. It may be an old one, or have changed nothing: report `committed` instead.
    indirect case applied(Change)
    /// An entry that is new, not replayed, has taken effect.
    indirect case committed(AppliedEntry)
}
