import ClusterModel
import Consensus
import Primitives
import ReplicatedState

/// The settings that this node derives for its consensus core.
///
/// Each `update` returns whether the value changed, so that consensus gets an input only then.
struct ConsensusSettings: Sendable {
    /// The nodes that get no lease from this node.
    private(set) var deniedLeases: Set<NodeID> = []
    /// Whether this side of a split lets the other side win.
    private(set) var yields: Bool = false
    private var service: (serves: Bool, primary: PrimaryStanding) = (false, .none)
    private var fenceable: NodeSet = NodeSet()
    private var profile: TimingProfile
    /// A node that applies two changes at once may end with its old profile while leases of the other one remain.
    private var formerProfile: TimingProfile?

    init(profile: TimingProfile, formerProfile: TimingProfile?) {
        self.profile = profile
        self.formerProfile = formerProfile
    }

    var timing: ConsensusTiming { ConsensusTiming(profile) }
    var formerTiming: ConsensusTiming? { formerProfile.map(ConsensusTiming.init) }

    mutating func update(profile: TimingProfile, formerProfile: TimingProfile?) -> Bool {
        guard profile != self.profile || formerProfile != self.formerProfile else { return false }
        self.profile = profile
        self.formerProfile = formerProfile
        return true
    }

    mutating func update(fenceable nodes: NodeSet) -> Bool {
        guard nodes != fenceable else { return false }
        fenceable = nodes
        return true
    }

    mutating func update(serves: Bool, primary: PrimaryStanding) -> Bool {
        exchange(&service, with: (serves, primary)) != (serves, primary)
    }

    mutating func update(deniedLeases nodes: Set<NodeID>) -> Bool {
        guard nodes != deniedLeases else { return false }
        deniedLeases = nodes
        return true
    }

    /// A side yields if none of its nodes can serve clients.
    ///
    /// That lasts until it has a quorum, because a switch port may forward nothing for a while after its carrier returns.
    mutating func updateYielding(isQuorate: Bool, canServe: Bool) -> Bool {
        let former: Bool = yields
        yields = !isQuorate && (former || !canServe)
        return yields != former
    }

    /// What heartbeats carry about the applied state.
    static func ownStatus(of state: ClusterState, digest: UInt64) -> Input {
        .ownStatus(configurationDigest: digest, changes: state.operatorChanges ?? 0, gaveWay: state.historiesGone ?? [])
    }

    /// The voting rules that follow from the applied state.
    func quorum(for state: ClusterState, contacts: NodeSet, arbiters: [IPAddress]) -> QuorumSettings {
        // One of two nodes without fencing continues alone or not at all: it must not keep leases as a half.
        let isUnfencedPair: Bool = state.configuration.pair?.kind == .unfenced
        var settings: QuorumSettings = QuorumSettings(
            members: NodeSet(state.configuration.nodes.map(\.id)).union(contacts),
            eligible: NodeSet(state.configuration.voters.map(\.id)),
            // A device that must not be used proves nothing.
            fenceable: state.configuration.properties.stonithEnabled ? fenceable : NodeSet(),
            holdsByHalf: !isUnfencedPair
        )
        settings.keepsVoters = state.stopped != nil
        settings.actsAlone = isUnfencedPair && state.stopped == nil
        settings.arbiters = arbiters
        settings.yields = yields
        settings.serves = state.configuration.pair?.ranksBranchesByService == true ? service.serves && !yields : nil
        settings.primary = service.primary
        settings.branchGrace = state.graceTimes.branchGrace(in: state.configuration)
        return settings
    }
}

extension QuorumSettings {
    init(_ core: NodeCore) {
        self = core.settings.quorum(for: core.state, contacts: core.contacts.nodes, arbiters: core.arbitersToAsk)
        usesPledges = core.state.protocolLevel >= Pledge.protocolLevel
        // Without a leader, only the end of its lease stops the resources of a node that leaves.
        extendsLease = usesPledges && !core.departure.hasBegun
        // Claims serve such a site without making a later quorum wait for a confirmation.
        pledgesOnLeave = usesPledges && !keepsVoters && core.state.configuration.properties.lastNodeServes != true
        departed = NodeSet(core.state.departures.filter { $1 >= core.newestIncarnation(of: $0) }.keys)
        (holdsBack, isFounding) = (core.coldStart.holdsBack, core.coldStart.isFounding)
        (startsAlone, isPeerServing) = (core.claims.peer == .absent, core.claims.peer == .serving)
        // Its peer claims the addresses of a node without carrier, which must probe before it answers for them again.
        if yields, core.retainsAddresses, AddressClaims.replaceLease(in: core.state.configuration) {
            holdsByHalf = false
        }
    }
}
