public import ClusterModel
public import Consensus
public import Placement
public import Primitives
public import Recovery
public import ReplicatedState

/// Why a node keeps the cluster's protocol level below this node's own.
public enum LevelHold: Hashable, Sendable {
    /// Its session with this node uses this lower protocol level.
    case speaks(NodeID, UInt8)
    /// It is not heard, so its protocol level is unknown.
    case isSilent(NodeID)
}

/// What the agent and the simulator can ask a node.
extension NodeCore {
    /// The most operators' requests in flight on a leader.
    public static var mostRequests: Int { ProposalTracker.limit }

    /// The highest protocol level that this node supports.
    public var level: UInt8 { levelGate.supported }
    /// Whether this node must stop because the cluster's protocol level is above its own.
    public var isTooOld: Bool { levelGate.isTooOld }
    /// The last log entry in `state`.
    @inlinable public var appliedIndex: LogIndex { applier.appliedIndex }
    /// The latest report from the current session of each node, this one included.
    @inlinable public var reports: [NodeID: NodeReport] { peers.reports }
    /// Whether this node leads and has applied everything that earlier leaders committed.
    public var isLeading: Bool { leadership.isEstablished }
    /// The conditions that an operator should know of; empty on followers.
    public var notices: [RecoveryNotice] { recovery?.conditions ?? [] }
    /// Where everything should run and why; nil on followers.
    public var plan: PlacementPlan? { recovery?.plan }
    /// The number of plans made in this term; 0 on followers.
    public var plansMade: UInt64 { recovery?.plansMade ?? 0 }
    /// What the leader has begun and not finished; nil on followers.
    public var recoveryProgress: RecoveryProgress? { recovery?.progress }
    /// The resources on this node that wait for an operation, or are in one other than a monitor.
    public var busyResources: [ResourceName] { executor.busyResources }
    /// The state of a resource on this node for notify scripts; nil while it is unknown, changing or unmanaged.
    public func notifyState(of resource: ResourceName, now: Instant) -> NotifyState? {
        executor.notifyState(of: resource, now: now)
    }

    /// When server drains expire.
    public var drains: DrainWatch { timers.drains }
    /// When temporary bans and moves expire.
    public var standingOrders: TimedOrders<StandingOrder> { timers.bans }
    /// Why this node cannot write its log; nil while it can.
    public var storageFault: String? { disk.fault }
    /// How long this node's writes have taken.
    public var diskStatistics: DiskStatistics { disk.statistics }
    /// Why this half of the voters cannot fence the other half; nil if it need not or has not tried.
    public var quorumFencingFailure: String? { quorumFencing.failure }
    /// The voters that must be proven dead before this half has quorum.
    public var wantedDead: [Voter] { quorumFencing.targets }
    /// Whether this half of the voters still waits for the other half to return.
    public var awaitsOtherHalf: Bool { quorumFencing.isWaiting }
    /// This node's wall clock, for date rules.
    public var wallTime: WallTime { WallTime(seconds: wallClock / 1000, offset: utcOffset) }
    /// Whether the applied configuration is known to name all members; until then it may be older than the disk's.
    public var knowsItsPeers: Bool { contacts.nodes.isEmpty }
    /// Whether the applied state is at least as new as that of every earlier incarnation of this node.
    public var hasReplayedLog: Bool { knowsItsPeers || isPastStoredLog || claims.usesStoredState }
    /// The virtual IPs that this node serves without an instruction of a leader.
    public var claimedAddresses: Set<ResourceName> { claims.advice.addresses }
    /// Whether the silent peer of a pair still answers for a virtual IP, which keeps this node from continuing alone.
    public var isPeerServing: Bool { claims.peer == .serving }
    /// What must happen before each virtual IP moves away from a lost node.
    public var addressRules: AddressRules { recovery?.addressRules ?? addresses.rules }

    /// Whether a unit is a virtual IP that this node does not answer for.
    public func isSilenced(_ unit: ResourceName) -> Bool {
        let address: IPAddress? = state.configuration.resource(named: unit)?.virtualAddress
        return address.flatMap { addresses.table.states[$0] }.map { $0 != .foreign && $0.ground == nil } ?? false
    }

    /// Whether the leader still plans as if a disturbed node kept its resources.
    public func isSpared(_ node: NodeID) -> Bool { recovery?.sparedNodes.contains(node) ?? false }

    /// Whether a node is alive or suspect; true for this node.
    public func isHeard(_ node: NodeID) -> Bool { consensus.isHeard(node) }

    /// Whether this node has been applying entries as they are committed, and is not catching up.
    public func isKeepingUp(now: Instant) -> Bool { isLeading || replay.isKeepingUp(now: now) }

    /// The protocol level of the current session with a peer; nil without a session.
    public func level(with peer: NodeID) -> UInt8? { peers.session(of: peer)?.level }

    /// The nodes that keep the cluster's protocol level from being raised, as this node sees them.
    public var levelHolds: [LevelHold] {
        guard state.protocolLevel < level else { return [] }
        return otherLogReaders.compactMap { node in
            guard isHeard(node), let used: UInt8 = level(with: node) else { return .isSilent(node) }
            return used > state.protocolLevel ? nil : .speaks(node, used)
        }
    }

    /// Why a change is refused at the cluster's protocol level; nil if it is allowed.
    public func objection(to change: Change) -> String? {
        if faults.ignoreClusterLevel { return nil }
        return ProtocolLevelGate.objection(to: change, current: state.configuration, clusterLevel: state.protocolLevel)
    }

    /// The latest known incarnation of a node, running or dead; 0 if none is known.
    public func newestIncarnation(of node: NodeID) -> Incarnation {
        let heard: Incarnation = max(consensus.peer(node)?.incarnation ?? 0, state.incarnations[node] ?? 0)
        let recorded: Incarnation = max(state.departures[node] ?? 0, state.fences[node]?.incarnation ?? 0)
        let dead: Incarnation = consensus.deathFacts.list.lazy.filter { $0.node == node }.map(\.incarnation).max() ?? 0
        let listed: Incarnation = consensus.activeVoterSets.lazy.compactMap { $0.incarnation(of: node) }.max() ?? 0
        return max(max(heard, recorded), max(dead, listed))
    }

    /// The number above which a node's incarnations must begin when it joins with an empty disk; nil for a new node.
    ///
    /// It is well above the latest one known here: other nodes may have seen later ones, and would reject the node.
    public func incarnationFloor(ofNextLifeOf node: NodeID) -> Incarnation? {
        let newest: Incarnation = newestIncarnation(of: node)
        return newest == 0 ? nil : newest + ClusterState.unseenRestarts
    }

    /// Whether this is one of two voters without quorum, which must go on treating a reverted peer as lost.
    ///
    /// A learner could not restore the quorum, but its heartbeats would prevent a branch, a claim or a confirmation.
    public var defersRevertedPeers: Bool {
        !consensus.isQuorate && !consensus.isNewcomer
            && consensus.activeVoterSets.allSatisfy { $0.voters.count == 2 && $0.incarnation(of: id) != nil }
    }

    /// The arbiters that this node must probe in case it has to continue alone; empty if it has no vote.
    public var arbitersToAsk: [IPAddress] {
        guard state.configuration.pair?.kind == .unfenced else { return [] }
        // A demoted voter keeps its vote until the next voter set is committed.
        let hasVote: Bool =
            state.configuration.node(id)?.role.votes == true
            || consensus.activeVoterSets.contains { $0.incarnation(of: id) != nil }
        return hasVote ? state.configuration.properties.arbiter ?? [] : []
    }

    /// Whether this node should not continue alone, because that would commit its own removal from the cluster.
    ///
    /// False if all other voters are heard and have lost their disks: then it must hand the log over to them.
    public mutating func leavesGoingOnToOthers() -> Bool {
        !newestNodes().contains { $0.id == id } && !consensus.isLastWithLog
    }

    /// The members according to the latest configuration in the log, committed or not.
    mutating func newestNodes() -> [Node] {
        var newest: [Node] = state.configuration.nodes
        var index: LogIndex = applier.appliedIndex + 1
        while index <= consensus.lastIndex {
            newest = consensus.entryInLog(at: index).flatMap(codec.nodes) ?? newest
            index += 1
        }
        return newest
    }

    /// The other nodes that may have to read the next entry, including voters that are being removed.
    var otherLogReaders: [NodeID] {
        var nodes: NodeSet = NodeSet(state.configuration.nodes.map(\.id)).union(consensus.votingNodes)
        nodes.remove(id)
        return nodes.nodes
    }

    /// Whether the applied configuration is current, and not an old one from a log that is still arriving.
    ///
    /// It must name the leader: the founder of a branch may have been removed, and leads until it finds a successor.
    public var hasCaughtUp: Bool {
        guard let leader: NodeID = consensus.leader, state.configuration.node(leader) != nil else { return false }
        return applier.appliedIndex >= contacts.requiredIndex && !consensus.isMeeting && isPastStoredLog
    }

    var isPastStoredLog: Bool { consensus.leader != nil && applier.hasReplayed(in: consensus.term) }
}
