public import LoadBalancerModel
public import Primitives
public import RuleLanguage

/// Everything an operator decides about a cluster; the whole of it is replicated, versioned and changed by compare-and-swap.
public struct ClusterConfiguration: Hashable, Codable, Sendable {
    /// The cluster's name, shown in `status`; a name by `NameRule`.
    public var name: String
    /// The machines, in the order of their numbers.
    public var nodes: [Node]
    /// Cluster-wide settings.
    public var properties: ClusterProperties
    /// What the cluster starts, stops and monitors, in the order of creation.
    public var resources: [Resource]
    /// What runs together in order, in the order of creation; nil for no group.
    public var groups: [ResourceGroup]?
    /// What runs on many nodes at once, in the order of creation; nil for no clone.
    public var clones: [ResourceClone]?
    /// Preferences for nodes, in the order of creation.
    public var locations: [LocationConstraint]
    /// Preferences for nodes with certain attributes, in the order of creation; nil for none.
    public var locationRules: [LocationRule]?
    /// What must or should run together or apart, in the order of creation.
    public var colocations: [ColocationConstraint]
    /// What starts before what, in the order of creation; nil for none.
    public var orders: [OrderConstraint]?
    /// The same of more than two each, in the order of creation; nil for none.
    public var orderSets: [OrderSet]?
    /// What must or should run together or apart, of more than two each, in the order of creation; nil for none.
    public var colocationSets: [ColocationSet]?
    /// How nodes are powered off, in the order of creation.
    public var fenceDevices: [FenceDevice]
    /// In which order devices are tried, for nodes where that was said; nil for none.
    public var fencingLevels: [FencingLevel]?
    /// What clients connect to, in the order of creation.
    public var listeners: [Listener]
    /// The files that rules read; nil for none.
    public var ruleFiles: [RuleFile]?
    /// The user lists of `http_auth`; nil for none.
    public var userLists: [UserList]?
    /// Where events are reported, in the order of creation; nil for none.
    public var alerts: [Alert]?
    /// The node checks, in the order of creation; nil for none.
    public var checks: [NodeCheck]?
    /// The notify scripts, in the order of creation; nil for none.
    public var notifyScripts: [NotifyScript]?
    /// What `haven lb sync` manages; nil before the first sync.
    public var sync: SyncRecord?

    /// A configuration with default properties and nothing in it but nodes.
    public init(name: String, nodes: [Node]) {
        self.name = name
        self.nodes = nodes
        properties = ClusterProperties()
        resources = []
        locations = []
        colocations = []
        fenceDevices = []
        listeners = []
    }

    /// The node of that number.
    public func node(_ id: NodeID) -> Node? { place(of: id).map { nodes[$0] } }

    /// The nodes whose votes count.
    public var voters: [Node] { nodes.filter(\.role.votes) }

    /// The node of that name.
    public func node(named name: NodeName) -> Node? { nodes.first { $0.name == name } }

    /// The resource of that name, which may be that of a copy.
    public func resource(named name: ResourceName) -> Resource? {
        resources.firstIndex { $0.name == name }.map { resources[$0] } ?? copy(named: name)
    }

    /// Where in `nodes` a node is: who wants to know one thing of it looks there, for a copy of the whole is not cheap.
    func place(of id: NodeID) -> Int? { nodes.firstIndex { $0.id == id } }

    /// Where in `resources` a resource is, or the one that a copy is of.
    func place(of name: ResourceName) -> Int? {
        resources.firstIndex { $0.name == name } ?? place(ofCopy: name)
    }

    /// What is done when a resource is active twice; nil for one that is not configured.
    public func multipleActive(of name: ResourceName) -> MultipleActive? {
        place(of: name) { $0.multipleActive != nil }.flatMap { resources[$0].multipleActive }
    }

    /// The addresses of all virtual IPs.
    public var virtualAddresses: Set<IPAddress> {
        Set(
            resources.compactMap { resource in
                if case .virtualIP(let specification) = resource.kind { specification.address } else { nil }
            }
        )
    }

    /// The listener of that name.
    public func listener(named name: String) -> Listener? {
        // By index, because a closure would get a copy of each listener.
        listeners.indices.first { listeners[$0].name == name }.map { listeners[$0] }
    }
}

/// A machine with an agent.
public struct Node: Hashable, Codable, Sendable {
    /// Its number.
    public var id: NodeID
    /// Its name; unique.
    public var name: NodeName
    /// Where its agent listens for heartbeats, one per link: the nth addresses of two nodes are the ends of one.
    public var addresses: [IPAddress]
    /// Whether it runs no resources for now; it still votes.
    public var standby: Bool
    /// Whether the cluster starts, stops and monitors nothing on it for now, and does not power it off.
    public var maintenance = false
    /// What it does for the cluster.
    public var role: NodeRole
    /// Whether its watchdog did not reset it when it should have, so that it proves nothing; nil for no.
    ///
    /// Until somebody has looked at it and sets `self-fence` anew.
    public var watchdogFailed: Bool?
    /// What rules look at, as operators set it; nil for nothing.
    public var attributes: [String: String]?
    /// Pacemaker's utilization: how much room it has for resources, by kind, such as memory; nil for none.
    public var utilization: [String: Int]?

    /// Names a machine.
    public init(
        id: NodeID,
        name: NodeName,
        addresses: [IPAddress],
        standby: Bool = false,
        role: NodeRole = .member
    ) {
        self.id = id
        self.name = name
        self.addresses = addresses
        self.standby = standby
        self.role = role
    }

    /// Reads what an older version wrote too: what is missing has its default.
    public init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        id = try container.decode(NodeID.self, forKey: .id)
        name = try container.decode(NodeName.self, forKey: .name)
        addresses = try container.decode([IPAddress].self, forKey: .addresses)
        standby = try container.decode(Bool.self, forKey: .standby)
        maintenance = try container.decodeIfPresent(Bool.self, forKey: .maintenance) ?? false
        role = try container.decodeIfPresent(NodeRole.self, forKey: .role) ?? .member
        watchdogFailed = try container.decodeIfPresent(Bool.self, forKey: .watchdogFailed)
        attributes = try container.decodeIfPresent([String: String].self, forKey: .attributes)
        utilization = try container.decodeIfPresent([String: Int].self, forKey: .utilization)
    }
}

/// Cluster-wide settings, with Pacemaker's names.
public struct ClusterProperties: Hashable, Codable, Sendable {
    /// `stonith-enabled`: whether lost nodes are powered off before what `requires fencing` is recovered; default true.
    @Defaulted<StoredDefaults.True> public var stonithEnabled: Bool
    /// `maintenance-mode`: whether the cluster starts, stops, monitors and powers off nothing; default false.
    @Defaulted<StoredDefaults.False> public var maintenanceMode: Bool
    /// `stonith-timeout`: how long one fence may take in all; default 60 s; 5 s to 10 min.
    @Defaulted<StoredDefaults.StonithTimeout> public var stonithTimeout: Milliseconds
    /// `stonith-action`: what becomes of a node after it was powered off and verified; nil: the default, it is powered on
    /// again.
    public var fencedNodes: FencedNodes?
    /// `stonith-loop-limit`: how often a node may be powered off within `FencingLoop.window` before it stays off; nil: the
    /// default, 3; 1 to 100.
    public var fencingLoopLimit: Int?
    /// `priority-fencing-delay`: how long half of the voters waits before it powers off the other half while that runs
    /// more of what matters; nil for not at all; up to 5 min.
    public var priorityFencingDelay: Milliseconds?
    /// `stonith-check-interval`: how often each node asks every fence device for real; nil: the default, 60 s; 5 s to 1 h.
    public var checkInterval: Milliseconds?
    /// `resource-stickiness`: how much a running resource prefers to stay; default 100; 0 to INFINITY.
    @Defaulted<StoredDefaults.Stickiness> public var resourceStickiness: Score
    /// `migration-threshold`: how many failures of a resource ban a node for it, where the resource does not say; 0 for no
    /// number, nil: the default, 3.
    public var migrationThreshold: Int?
    /// `failure-timeout`: how long after the newest failure all are forgotten, where the resource does not say; 0 for
    /// never, nil: the default, 10 min.
    public var failureTimeout: Milliseconds?
    /// `on-fail`: what is done when a monitor fails, where the resource does not say; nil: the default, `restart`.
    public var onFail: OnFail?
    /// `start-failure-is-fatal`: whether one failed start bans a node; nil: the default, false.
    public var startFailureIsFatal: Bool?
    /// `placement-strategy`: whether nodes must have room for what they run; nil: the default, `default`.
    public var placementStrategy: PlacementStrategy?
    /// `symmetric-cluster`: whether resources may run on nodes that no location constraint names; nil: the default, true.
    public var symmetricCluster: Bool?
    /// `node-health-…`: how the health of nodes bears on what runs there; nil: not at all.
    public var nodeHealth: NodeHealthPolicy?
    /// `no-quorum-policy`: what becomes of a node without a quorum and of what runs there; nil: the default, `demote`.
    public var withoutQuorum: WithoutQuorum?
    /// `self-fence`: what ends a node that has lost its lease and does not get rid of what ran under it; nil: nobody has
    /// said.
    public var selfFence: SelfFence?
    /// `stonith-watchdog-timeout`: after how long without a lease a watchdog resets the node; nil: the default, 5 s; 2 s
    /// to 5 min, whole seconds.
    public var watchdogTimeout: Milliseconds?

    /// `arbiter`: addresses of which one must answer a node before it goes on alone; 1 to 4, nil for none, and without
    /// effect except in an unfenced `Pair`.
    public var arbiter: [IPAddress]?
    /// `drain-timeout`: the longest wait for requests in flight before a planned stop; 0 for none, nil: the default.
    public var drainTimeout: Milliseconds?
    /// `stats-socket`: further paths at which each agent serves the stats socket; nil for none.
    public var statsSockets: [String]?
    /// `nbthread`; nil to follow the number of processors.
    public var proxyThreads: Int?
    /// `hard-stop-after`; nil for no limit.
    public var hardStopAfter: Milliseconds?
    /// `default-action-timeout`: replaces the timeouts of the resource classes; nil: each class has its own.
    public var actionTimeout: Milliseconds?
    /// `fence-grace`: how long a lost node may take to return; nil: the profile's default.
    public var fenceGrace: Milliseconds?
    /// `startup-fence-grace`: the same for a node that is absent when quorum is gained; nil: the default.
    public var startupFenceGrace: Milliseconds?
    /// `heartbeat-fallback`; nil means false.
    public var heartbeatFallback: Bool?
    /// `last-node-serves`; nil means false.
    public var lastNodeServes: Bool?
    /// `standby-cuts-sessions`; nil means true.
    public var standbyCutsSessions: Bool?
    /// `refuse-unsafe-stop`; nil for the default, which depends on the cluster's past.
    public var refusesUnsafeStop: Bool?

    /// Whether a node that stays without a lease fences itself.
    public var resetsWithoutQuorum: Bool { withoutQuorum == .fence || selfFence == .watchdog }
    /// `fence-grace` as it is used.
    public var effectiveFenceGrace: Milliseconds { fenceGrace ?? (profile == .wan ? 15_000 : 5000) }
    /// `startup-fence-grace` as it is used.
    public var effectiveStartupFenceGrace: Milliseconds { startupFenceGrace ?? (fenceGrace == 0 ? 0 : 20_000) }

    /// See `drainTimeout`.
    public static let defaultDrainTimeout: Milliseconds = 30_000
    /// `drain-timeout` as it is used.
    public var effectiveDrainTimeout: Milliseconds { drainTimeout ?? Self.defaultDrainTimeout }

    /// See `migrationThreshold`.
    public static let defaultMigrationThreshold = 3
    /// See `failureTimeout`.
    public static let defaultFailureTimeout: Milliseconds = 600_000
    /// See `watchdogTimeout`.
    public static let defaultWatchdogTimeout: Milliseconds = 5000
    /// The default of `stonith-loop-limit`.
    public static let defaultFencingLoopLimit: Int = 3
    /// See `checkInterval`.
    public static let defaultCheckInterval: Milliseconds = 60_000

    /// After how long without a lease each node's watchdog resets it; nil for no watchdogs.
    public var watchdog: Milliseconds? {
        selfFence == .watchdog ? watchdogTimeout ?? Self.defaultWatchdogTimeout : nil
    }

    /// `stonith-check-interval` as it is used.
    public var stonithCheckInterval: Milliseconds { checkInterval ?? Self.defaultCheckInterval }

    /// `profile`: how fast a silent node counts as lost; default `lan`.
    @Defaulted<StoredDefaults.Profile> public var profile: TimingProfile

    /// The defaults.
    public init() {}
}

/// What becomes of a node without a quorum: Pacemaker's `no-quorum-policy`, without `ignore`.
///
/// Virtual IPs and what `requires=lease` are given up at once whatever it is.
public enum WithoutQuorum: String, Hashable, Codable, Sendable, CaseIterable {
    /// What runs on one node at a time is stopped after a while; copies of clones run on, and none is promoted.
    case demote
    /// Everything is stopped after a while.
    case stop
    /// What others take only from a node that is powered off runs on.
    case freeze
    /// After a while the node ends itself, as `self-fence` says.
    case fence
}

/// The last resort of a node without a lease.
public enum SelfFence: String, Hashable, Codable, Sendable, CaseIterable {
    /// There is none: what cannot be killed runs on.
    case nothing = "none"
    /// A hardware watchdog that is fed only while the lease holds.
    case watchdog
    /// The kernel reboots at once.
    case reboot
    /// The program `/etc/haven/self-fence` of the node does something.
    case command
}

/// A preference: integers up to ±1,000,000, where the ends mean "must" and "must not" (Pacemaker's semantics).
public struct Score: Hashable, Comparable, Codable, Sendable, CustomStringConvertible {
    /// -1,000,000 to 1,000,000.
    public let value: Int32

    /// Clamps to the range.
    public init(_ value: Int) { self.value = Int32(max(-1_000_000, min(1_000_000, value))) }

    /// "Must".
    public static let infinity = Score(1_000_000)
    /// "Must not".
    public static let minusInfinity = Score(-1_000_000)

    /// Reads an integer, `INFINITY`, `+INFINITY` or `-INFINITY`; nil for anything else.
    public init?(_ text: String) {
        switch text.uppercased() {
        case "INFINITY", "+INFINITY": self = .infinity
        case "-INFINITY": self = .minusInfinity
        default:
            guard let number = Int(text) else { return nil }
            self.init(number)
        }
    }

    /// Decodes a bare number.
    public init(from decoder: any Decoder) throws { self.init(try decoder.singleValueContainer().decode(Int.self)) }

    /// Encodes a bare number.
    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(value)
    }

    /// Pacemaker's addition: -INFINITY wins over everything, then INFINITY, otherwise the clamped sum.
    public static func + (left: Score, right: Score) -> Score {
        if left == .minusInfinity || right == .minusInfinity { return .minusInfinity }
        if left == .infinity || right == .infinity { return .infinity }
        return Score(Int(left.value) + Int(right.value))
    }

    /// Orders by preference.
    public static func < (left: Score, right: Score) -> Bool { left.value < right.value }

    /// The text form.
    public var description: String {
        switch self {
        case .infinity: "INFINITY"
        case .minusInfinity: "-INFINITY"
        default: String(value)
        }
    }
}

/// How much a resource wants, or must or must not have, a node.
public struct LocationConstraint: Hashable, Codable, Sendable {
    /// Its unique name.
    public var id: String
    /// The resource.
    public var resource: ResourceName
    /// The group that `resource` stands for; nil if the constraint names the resource itself.
    public var group: ResourceName?
    /// The node.
    public var node: NodeName
    /// The preference.
    public var score: Score
    /// Pacemaker's resource-discovery; nil for `always`: every node is asked what runs there.
    public var discovery: ResourceDiscovery?

    /// States a preference.
    public init(id: String, resource: ResourceName, node: NodeName, score: Score) {
        self.id = id
        self.resource = resource
        self.node = node
        self.score = score
    }
}
