public import ClusterModel
public import Primitives

/// An entry of the replicated log: one change of `ClusterState`, the same on every node.
public struct Command: Hashable, Codable, Sendable {
    /// The change.
    public var change: Change
    /// Who asked, for history and for recognising repetition; nil for the leader's own decisions.
    public var request: RequestOrigin?
    /// When the leader proposed it, in milliseconds since 1970 by its wall clock; display and expiry only.
    public var proposedAt: Int64

    /// Builds an entry.
    public init(change: Change, request: RequestOrigin? = nil, proposedAt: Int64) {
        self.change = change
        self.request = request
        self.proposedAt = proposedAt
    }
}

/// Who asked for a change.
public struct RequestOrigin: Hashable, Codable, Sendable {
    /// Drawn by the node that took the request.
    public var id: Random128
    /// That node.
    public var node: NodeID
    /// The Unix user, from the peer credentials of the agent's socket.
    public var uid: UInt32

    /// States all three.
    public init(id: Random128, node: NodeID, uid: UInt32) {
        self.id = id
        self.node = node
        self.uid = uid
    }
}

/// What an entry changes.
public enum Change: Hashable, Codable, Sendable {
    /// Replaces the configuration if its version is still `expected`.
    indirect case configure(expected: ConfigurationVersion, ClusterConfiguration)
    /// The same, where only what is new is written down.
    indirect case amend(expected: ConfigurationVersion, ConfigurationAmendment)
    /// Gives resources to nodes under fresh epochs; each must be unassigned or assigned to the same node and incarnation.
    case assign([NewAssignment])
    /// Takes a resource from its node: its stop was acknowledged, or its node cannot run it any more.
    case release(resource: ResourceName, epoch: Epoch)
    /// Announces a node's newest incarnation.
    case announce(node: NodeID, incarnation: Incarnation)
    /// Records a clean leave: that incarnation runs nothing any more and never will again.
    case left(node: NodeID, incarnation: Incarnation)
    /// Opens a fence of the given incarnation.
    case fenceOrdered(node: NodeID, incarnation: Incarnation, reason: String)
    /// Records the end of an attempt; no failure means verified off, by these means where it was not proven otherwise.
    case fenceEnded(node: NodeID, incarnation: Incarnation, failure: String?, means: FenceMeans? = nil)
    /// An operator says that the given incarnation of a node is off, in the place of a fence device.
    case fenceConfirmed(node: NodeID, incarnation: Incarnation)
    /// Ends the agents of all nodes, as they run now.
    case stopAll
    /// A node runs anew after all were stopped.
    case stopAllEnded
    /// Records that another history of the cluster gave way to this one.
    case historyGaveWay(UInt64)
    /// Raises the cluster's level: every node speaks that one by now. A level that is not above the present changes
    /// nothing.
    case raiseLevel(UInt8)
    /// Records that a start of a node has armed its watchdog, or (nil) that it has none.
    case watchdog(node: NodeID, incarnation: Incarnation, ArmedWatchdog?)
    /// Records what resource agents of a node have said, all of it or nothing, unless a later batch is known.
    case attributes([AttributeChange], AttributeBatch)
    /// Sets initial attributes for resources that are about to be created.
    indirect case seedAttributes(AgentState, resources: [ResourceName])
    /// Sets, renews or removes a node's `StandbyLimit`.
    case limitStandby(node: NodeID, isLimited: Bool)
    /// A replica has missed writes, or has caught up.
    case promotionBars(PromotionBar.Update)
    /// Counts a failure of a resource on a node: the `number`th under that epoch, so that it is counted once however
    /// often and by however many leaders it is proposed. Epoch 0 counts always.
    case failure(
        resource: ResourceName,
        node: NodeID,
        reason: String,
        stopFailed: Bool,
        epoch: Epoch = 0,
        number: Int = 0,
        response: FailureResponse? = nil,
        cause: FailureCause? = nil
    )
    /// Forgets failures of a resource, on one node or on all.
    case cleanup(resource: ResourceName, node: NodeID?)
    /// Records once per start of an agent that it found a resource running without an order, and on which other node that
    /// one was active then, if on any.
    case found(resource: ResourceName, node: NodeID, incarnation: Incarnation, besides: NodeID?)
    /// Orders a move; the resource prefers `to` until it runs there or cannot, and then until that end if one is given.
    case move(resource: ResourceName, to: NodeID, for: OrderEnd? = nil)
    /// Ends a move; with a score, the resource then prefers the node where it has arrived.
    case moveEnded(resource: ResourceName, score: Score? = nil)
    /// Keeps a resource from a node, until that end or `clear`.
    case ban(resource: ResourceName, node: NodeID, for: OrderEnd?)
    /// Ends what operators ordered about a resource and a node, or all nodes.
    case clear(resource: ResourceName, node: NodeID?)
    /// Hands a new generation of the cluster's secret to every node; it opens datagrams from then on.
    case installKey(generation: UInt32, secret: Secret, leavesAbsentBehind: Bool)
    /// Seals with an installed generation; proposed once every node has it.
    case useKey(generation: UInt32)
    /// Ends every generation before the one in use.
    case retireKeys
    /// Adds or replaces a certificate, which the sender has verified.
    indirect case storeCertificate(StoredCertificate)
    /// Removes a stored certificate; without `force`, only if no `crt` covers its path.
    case removeCertificate(path: String, force: Bool)
    /// Records a node's own addresses.
    case addresses(node: NodeID, [IPAddress])
    /// Begins the drain before a planned stop, or (nil) cancels it.
    case drain(resource: ResourceName, epoch: Epoch, scope: AssignmentDrain.Scope?)
    /// Restarts a resource, or its instances, on one node or wherever it runs.
    case restart(resource: ResourceName, node: NodeID?)
    /// Passes resources that a restarted agent found running on to its incarnation, if the configuration still has that
    /// version.
    case adopt(node: NodeID, incarnation: Incarnation, version: ConfigurationVersion, [RunOrder])
    /// Records which nodes a fence device controls, if the configuration still has that version.
    case fenceHosts(device: String, version: ConfigurationVersion, FenceHosts)
    /// Records what a fence device read for a running node.
    case liveReading(LiveReading)
    /// Replaces the DMI UUIDs of the nodes.
    case systemUUIDs([NodeID: String])
    /// Replaces the list of the ports that nodes have reached.
    case portsReached([ReachedPort])
    /// Closes a fence that no operator requested, because its node has returned.
    case fenceCancelled(node: NodeID, incarnation: Incarnation, reason: String)
    /// Records that every node with resources has applied that version of the configuration.
    case policyAcknowledged(ConfigurationVersion)
    /// Updates what holders of virtual IPs may be relying on.
    case addressRecords(AddressRecords)
    /// Begins the branch of a majority that has fenced these nodes, or of the survivor of a pair.
    case bypass([NodeID])
    /// Records that such a node has returned with its data.
    case bypassEnded(NodeID)
    /// Counts an operator's branch as a change, because clients write to its database and must not lose that to one edit.
    case branchForced
    /// Hands over what the agents had recorded on the branch of such a node.
    indirect case attributesReturned(NodeID, PermanentAttributes)
    /// Records where a clone is promoted, and on which nodes its instances run meanwhile.
    indirect case replicas(ResourceName, ReplicaRecord.Update)
    /// Probes these resources, or (nil) all, again on every node.
    case refresh([ResourceName]?)
    /// Assigns units to the nodes on which probes found them, if the configuration still has that version.
    case adoptFound([Adoption], version: ConfigurationVersion)
    /// Like `stopAll`, but the resources keep running.
    case stopAllLeavingResources
}

/// One resource for one node.
public struct NewAssignment: Hashable, Codable, Sendable {
    /// The resource.
    public var resource: ResourceName
    /// The node.
    public var node: NodeID
    /// The node's incarnation.
    public var incarnation: Incarnation

    /// States all three.
    public init(resource: ResourceName, node: NodeID, incarnation: Incarnation) {
        self.resource = resource
        self.node = node
        self.incarnation = incarnation
    }
}

extension Change {
    /// The lowest level of a cluster in whose log this entry may stand.
    public var level: UInt8 {
        switch self {
        case .attributesReturned: PermanentAttributes.protocolLevel
        case .branchForced: ClusterState.dataAwareLevel
        case .replicas: ReplicaRecord.protocolLevel
        case .addressRecords: AddressRecords.protocolLevel
        case .bypass, .bypassEnded: ClusterState.bypassLevel
        case .liveReading: LiveReading.protocolLevel
        case .moveEnded(_, _?): StandingOrder.scoreLevel
        case .promotionBars: PromotionBar.protocolLevel
        case .portsReached: ReachedPort.protocolLevel
        case .systemUUIDs: 5
        case .fenceCancelled, .policyAcknowledged, .refresh, .adoptFound, .stopAllLeavingResources: 4
        case .addresses, .drain, .restart, .adopt, .fenceHosts: 3
        case .historyGaveWay, .amend, .watchdog, .attributes: 2
        case .configure(_, let configuration): configuration.level
        case .storeCertificate, .removeCertificate: StoredCertificate.protocolLevel
        case .failure(_, _, _, _, _, _, _, _?): FailureCause.protocolLevel
        case .failure(_, _, _, _, _, _, _?, _), .move(_, _, _?), .ban, .clear: 2
        case .seedAttributes, .limitStandby: 4
        default: ProtocolLevel.first
        }
    }
}
