public import ClusterModel
public import Primitives
public import ReplicatedState

/// Everything about a cluster at one moment, as one node sees it.
public struct StatusView: Hashable, Codable, Sendable {
    /// The cluster's name.
    public var cluster: String
    /// The node that answered.
    public var answeredBy: NodeName
    /// The configuration's version on that node.
    public var version: ConfigurationVersion
    /// The configuration's digest on that node, in hexadecimal.
    public var digest: String
    /// Votes and leader.
    public var quorum: QuorumView
    /// The cluster's level of the protocol; nil from an older agent.
    public var level: UInt8?
    /// The machines, in the order of their numbers.
    public var nodes: [NodeView] = []
    /// Whether lost nodes are powered off.
    public var stonithEnabled = true
    /// What is started, stopped and monitored, in the order of creation.
    public var resources: [ResourceView] = []
    /// How nodes are powered off, in the order of creation.
    public var fenceDevices: [FenceDeviceView] = []
    /// The newest fence of each node, newest first.
    public var fences: [FenceView] = []
    /// Listeners and servers, as the answering node's proxy sees them, in the order of creation.
    public var listeners: [ListenerView] = []
    /// The links of the node that was asked; nil from an older agent.
    public var links: [LinkView]?
    /// What the operator should know.
    public var warnings: [String] = []
    /// Those warnings that report a current fault which no other field shows; nil from an older agent.
    public var faults: [String]?
    /// The problems that no other field shows, including `faults`; nil for none, and from an older agent.
    public var findings: [Finding]?
    /// The leader's latest forecast of losses; nil if it has none.
    public var survival: SurvivalView?
    /// The property `maintenance-mode`; nil for false.
    public var maintenanceMode: Bool?
    /// `refuse-unsafe-stop` as it applies; nil from an older agent.
    public var refusesUnsafeStop: Bool?
    /// The agent of the node on which the command was typed, whoever answered the rest.
    public var agent: AgentView?

    /// `refuse-unsafe-stop` with any agent; the release of protocol level 5 always refused.
    public var effectiveRefusesUnsafeStop: Bool { refusesUnsafeStop ?? (level == 5) }

    /// Starts a view; the lists are filled in afterwards.
    public init(
        cluster: String,
        answeredBy: NodeName,
        version: ConfigurationVersion,
        digest: String,
        quorum: QuorumView
    ) {
        self.cluster = cluster
        self.answeredBy = answeredBy
        self.version = version
        self.digest = digest
        self.quorum = quorum
    }

    /// Adds the findings that are not listed yet; scripts read those of the kind `agent` in `warnings` and `faults`.
    public mutating func add(_ new: [Finding]) {
        var known: Set<Finding> = Set(findings ?? [])
        let added: [Finding] = new.filter { known.insert($0).inserted }
        let texts: [String] = added.filter { $0.kind == .agent }.map(\.message)
        if !added.isEmpty { findings = (findings ?? []) + added }
        warnings += texts
        faults = (faults ?? []) + texts
    }
}

/// Votes and leader.
public struct QuorumView: Hashable, Codable, Sendable {
    /// Whether the answering node is part of a quorum.
    public var isQuorate: Bool
    /// The leader, where one is known.
    public var leader: NodeName?
    /// Its term.
    public var term: Term
    /// Votes needed.
    public var needed: Int
    /// The voters with what is known of them, in the order of their numbers.
    public var voters: [Voter]
    /// Whether half of the voters answers and the others are not proven dead: leases are renewed, nothing starts.
    public var isHalf: Bool?
    /// Whether the answering node holds a lease; half of the voters renews none that has ended.
    public var holdsLease: Bool?
    /// The virtual IPs that the node serves without a leader's instruction; nil for none.
    public var claimed: [ResourceName]?
    /// Whether the answering node runs the start that is listed for it; only then it may count half of the voters.
    public var isListed: Bool?
    /// Whom half of the voters has to see dead before it decides.
    public var wantedDead: [NodeName]?
    /// Why these could not be powered off so far.
    public var fencingFailure: String?
    /// Whether a node with another history of the cluster is heard: until one has given way, nothing is started or changed.
    public var meetsOtherHistory: Bool?
    /// The addresses of the property `arbiter`; nil where it is not set.
    public var arbiter: ArbiterView?
    /// The configured nodes that have no vote now, such as a fenced one; nil from an older agent.
    public var nonVoters: [NodeView]?
    /// Without quorum: a reachable voter with a newer log, whose voter set is the one that counts; nil for none.
    public var newerLogOn: NodeName?
    /// The answering node; nil from an older agent.
    public var node: NodeName?
    /// Its evidence of why it exchanges no heartbeats with other nodes; nil for none.
    public var peerFaults: [NodeName: PeerFault]?
    /// Whether it is one of two unfenced nodes, and waits because the other answers for a virtual IP; nil for no.
    public var isPeerServing: Bool?
    /// Whether it is the last node of a pair from keepalived, which serves and takes changes alone; nil for no.
    public var isLastOfPair: Bool?
    /// The nodes that may have continued without it before it booted; nil unless it waits for that reason.
    public var mayHaveContinued: [NodeName]?
    /// The nodes without which its majority is about to continue; nil for none.
    public var bypassing: [NodeName]?
    /// The nodes for which `haven stonith confirm` would restore the quorum or release resources; nil for none.
    public var confirmable: [NodeName]?

    /// Whether the node can tell what runs in the cluster.
    public var knowsResources: Bool { isQuorate || isLastOfPair == true }

    /// One that votes.
    public struct Voter: Hashable, Codable, Sendable {
        /// The node.
        public var node: NodeName
        /// The incarnation that is listed in the voter set; nil where the set lists none.
        public var incarnation: Incarnation?
        /// Whether it is heard now.
        public var isHeard: Bool
        /// How long ago it was heard last; nil for never since this agent started.
        public var lastHeard: Milliseconds?
        /// Whether the listed incarnation is known to be dead for ever: powered off, or gone cleanly.
        public var isProvenDead: Bool?
        /// Whether it is heard and has lost its disk: its vote counts for nothing until the others have listed it anew.
        public var isForgetful: Bool?
        /// Whether it is heard, but its running incarnation is not a committed voter yet; nil for no.
        public var isPending: Bool?

        /// States a voter.
        public init(node: NodeName, incarnation: Incarnation?, isHeard: Bool, lastHeard: Milliseconds?) {
            self.node = node
            self.incarnation = incarnation
            self.isHeard = isHeard
            self.lastHeard = lastHeard
        }
    }

    /// States votes and leader.
    public init(isQuorate: Bool, leader: NodeName?, term: Term, needed: Int, voters: [Voter]) {
        self.isQuorate = isQuorate
        self.leader = leader
        self.term = term
        self.needed = needed
        self.voters = voters
    }
}

/// A machine.
public struct NodeView: Hashable, Codable, Sendable {
    /// How a machine is.
    public enum State: String, Codable, Sendable {
        /// Heard, and part of the cluster.
        case online
        /// Silent for a moment.
        case suspect
        /// Offline: stopped, or silent for too long.
        case lost
        /// A fence of it is under way.
        case fencing
        /// Powered off and verified.
        case fenced
        /// Not joined yet, or the answering agent started too recently to know.
        case pending
    }

    /// Its name.
    public var name: NodeName
    /// Its number.
    public var id: NodeID
    /// Its heartbeat addresses.
    public var addresses: [IPAddress]
    /// How it is.
    public var state: State
    /// Whether it runs no resources for now.
    public var standby: Bool
    /// Whether the cluster does nothing on it for now.
    public var maintenance = false
    /// Whether its standby or maintenance has lasted for a day; nil for no.
    public var isLongInactive: Bool?
    /// Whether it has reached `stonith-loop-limit`, so that the cluster leaves it off; nil for no.
    public var isKeptOff: Bool?
    /// Whether it votes, runs resources, or both; nil from an older agent.
    public var role: NodeRole?
    /// Its newest incarnation; nil where unknown.
    public var incarnation: Incarnation?
    /// The level of the protocol that the answering node speaks with it, and for itself the newest that it speaks; nil where
    /// unknown.
    public var level: UInt8?
    /// The digest of the configuration that it has, in hexadecimal; nil where unknown.
    public var digest: String?
    /// What is left of its lease; known for the answering node itself alone.
    public var leaseRemaining: Milliseconds?
    /// How long ago it was heard last; nil for itself and for never.
    public var lastHeard: Milliseconds?
    /// When the answering node gave it up, in milliseconds since 1970: from then on its servers get no requests there;
    /// nil while it is not lost.
    public var lostAt: Int64?
    /// Whether it must be fenced before its resources can be recovered; nil from an older agent.
    public var isUnclean: Bool?
    /// Whether it is offline because its agent was stopped cleanly; nil for no.
    public var isStopped: Bool?
    /// Whether it counts as fenced only because an operator confirmed that it is off; nil for no.
    public var isConfirmedOff: Bool?

    /// Whether it is down or unreachable, fenced or not.
    public var isOffline: Bool {
        state == .lost || state == .fenced || (state == .fencing && (lostAt != nil || lastHeard == nil))
    }

    /// Describes a machine.
    public init(name: NodeName, id: NodeID, addresses: [IPAddress], state: State, standby: Bool = false) {
        self.name = name
        self.id = id
        self.addresses = addresses
        self.state = state
        self.standby = standby
        incarnation = nil
        digest = nil
        leaseRemaining = nil
        lastHeard = nil
    }
}
