public import LoadBalancerModel
public import Primitives

/// One change of the configuration by an operator; the whole change is made or none of it.
public enum ConfigurationEdit: Hashable, Codable, Sendable {
    /// Sets a cluster-wide setting.
    case setProperty(ClusterProperty)
    /// Sends nodes into standby or brings them back.
    case setStandby(nodes: [NodeName], standby: Bool)
    /// Takes nodes into maintenance or ends it.
    case setMaintenance(nodes: [NodeName], maintenance: Bool)
    /// Adds a machine, which joins afterwards; number 0 asks for the next one that nobody had.
    case addNode(Node)
    /// Takes a machine out of the cluster, with the constraints that name it; fence devices forget it.
    case removeNode(NodeName)
    /// Says whether a machine votes, runs resources, or both.
    case setRole(node: NodeName, NodeRole)
    /// Replaces the heartbeat addresses of nodes.
    case setAddresses([NodeName: [IPAddress]])
    /// Sets attributes of a machine; an empty value takes one away.
    case setAttributes(node: NodeName, [String: String])
    /// Says how much room a machine has, by kind; 0 takes a kind away, which is the same as none.
    case setNodeUtilization(node: NodeName, [String: Int])

    /// Adds a resource.
    case createResource(Resource)
    /// Changes a resource of the same name.
    case replaceResource(Resource)
    /// Changes several resources, and how they are cloned if that is given.
    case replaceResources([Resource], ResourceClone?)
    /// Deletes a resource and the constraints that name it.
    case deleteResource(ResourceName)
    /// Lets resources run, or keeps them stopped.
    case setEnabled(resources: [ResourceName], enabled: Bool)
    /// Lets the cluster act on resources, or leaves them to the operator.
    case setManaged(resources: [ResourceName], managed: Bool)
    /// Says how much room a resource needs on its node, by kind; 0 takes a kind away.
    case setResourceUtilization(resource: ResourceName, [String: Int])

    /// Puts resources into a group, which may be new, and takes them out of the one that they were in.
    case addToGroup(group: ResourceName, resources: [ResourceName], place: GroupPlace)
    /// Takes resources out of a group, all where none is named.
    case removeFromGroup(group: ResourceName, resources: [ResourceName])

    /// Runs copies of a resource on many nodes; takes the place of an earlier clone of it.
    case cloneResource(ResourceClone)
    /// Adds a resource of which copies run on many nodes.
    case createClone(Resource, ResourceClone)
    /// Runs a resource on one node at a time again, by its own name or that of its clone.
    case uncloneResource(ResourceName)

    /// States how much a resource wants a node; replaces an earlier statement about the same two.
    case addLocation(
        resource: ResourceName,
        node: NodeName,
        score: Score,
        id: String?,
        discovery: ResourceDiscovery? = nil
    )
    /// States how much a resource wants to be where another is; each of them may be about a role.
    case addColocation(
        resource: ResourceName,
        with: ResourceName,
        score: Score,
        id: String?,
        withRole: FollowedRole? = nil,
        influence: Bool? = nil,
        role: ConstraintRole? = nil
    )
    /// States which of two resources is acted on first.
    case addOrder(
        first: ResourceName,
        then: ResourceName,
        OrderKind,
        symmetrical: Bool,
        id: String?,
        firstAction: OrderAction = .start,
        thenAction: OrderAction = .start
    )
    /// States how much a resource wants the nodes whose attributes match a rule; one without an id gets one.
    case addLocationRule(LocationRule)
    /// States in which order several resources start; one without an id gets one.
    case addOrderSet(OrderSet)
    /// States that several resources run together or apart; one without an id gets one.
    case addColocationSet(ColocationSet)
    /// Deletes a location, colocation or order constraint by its id.
    case deleteConstraint(id: String)

    /// Adds a fence device.
    case createFenceDevice(FenceDevice)
    /// Changes a fence device of the same name; a masked secret keeps what is there.
    case replaceFenceDevice(FenceDevice)
    /// Deletes a fence device.
    case deleteFenceDevice(String)
    /// Uses fence devices, or does not.
    case setFenceDevices([String], enabled: Bool)
    /// Says which devices power a node off together, and when they are tried; the level must be new.
    case addFencingLevel(FencingLevel)
    /// Forgets the levels of a node or of all, of one number or of all.
    case removeFencingLevels(node: NodeName?, number: Int?)

    /// Adds a listener.
    case createListener(Listener)
    /// Changes a listener of the same name.
    case replaceListener(Listener)
    /// Deletes a listener with its servers.
    case deleteListener(String)
    /// Adds a server behind a listener.
    case addServer(listener: String, Server)
    /// Changes a server of the same name.
    case replaceServer(listener: String, Server)
    /// Removes a server.
    case removeServer(listener: String, server: String)
    /// Changes a server's weight, its state, or both.
    case setServer(listener: String, server: String, weight: Int?, state: ServerAdminState?)
    /// Sends a server no new clients, and after a time none at all.
    case drainServer(listener: String, server: String, ServerDrain)
    /// Sends the servers of a name no new clients, behind these listeners or behind all that have one; with a drain,
    /// after a time none at all. Those in maintenance stay there.
    case drainServers(named: String, listeners: [String], ServerDrain?)
    /// Calls drains off, also those that have ended; likewise.
    case undrainServers(named: String, listeners: [String])

    /// Makes the whole configuration this one: `apply`. Nodes stay as they are where the file names none, and can only
    /// be named, not added or removed; masked secrets keep what is there.
    case replaceAll(ClusterConfiguration)
}

/// A cluster-wide setting with its value.
public enum ClusterProperty: Hashable, Codable, Sendable {
    /// `stonith-enabled`.
    case stonithEnabled(Bool)
    /// `stonith-timeout`.
    case stonithTimeout(Milliseconds)
    /// `stonith-action`; nil: the default.
    case fencedNodes(FencedNodes?)
    /// `stonith-loop-limit`; nil: the default.
    case fencingLoopLimit(Int?)
    /// `priority-fencing-delay`; nil: none.
    case priorityFencingDelay(Milliseconds?)
    /// `stonith-check-interval`; nil: the default.
    case checkInterval(Milliseconds?)
    /// `drain-timeout`; nil: the default.
    case drainTimeout(Milliseconds?)
    /// `maintenance-mode`.
    case maintenanceMode(Bool)
    /// `resource-stickiness`.
    case resourceStickiness(Score)
    /// `migration-threshold`; nil: the default.
    case migrationThreshold(Int?)
    /// `failure-timeout`; nil: the default.
    case failureTimeout(Milliseconds?)
    /// `on-fail`; nil: the default.
    case onFail(OnFail?)
    /// `start-failure-is-fatal`.
    case startFailureIsFatal(Bool)
    /// `no-quorum-policy`; nil: the default.
    case withoutQuorum(WithoutQuorum?)
    /// `self-fence`; nil: nobody has said.
    case selfFence(SelfFence?)
    /// `stonith-watchdog-timeout`; nil: the default.
    case watchdogTimeout(Milliseconds?)
    /// `profile`.
    case profile(TimingProfile)
    /// `arbiter`; nil: none.
    case arbiter([IPAddress]?)
    /// `placement-strategy`; nil: the default.
    case placementStrategy(PlacementStrategy?)
    /// `symmetric-cluster`.
    case symmetricCluster(Bool)
    /// `node-health-strategy`; nil: the default.
    case nodeHealthStrategy(NodeHealthStrategy?)
    /// `node-health-green` and the like; nil: the default.
    case nodeHealthScore(HealthScore, Score?)

    /// The names, as Pacemaker spells them where it has them.
    public static let names = [
        "arbiter", "drain-timeout", "failure-timeout", "maintenance-mode", "migration-threshold", "no-quorum-policy",
        "node-health-base", "node-health-green", "node-health-red", "node-health-strategy", "node-health-yellow",
        "on-fail", "placement-strategy", "priority-fencing-delay", "profile", "resource-stickiness", "self-fence",
        "start-failure-is-fatal", "stonith-action", "stonith-check-interval", "stonith-enabled", "stonith-loop-limit",
        "stonith-timeout", "stonith-watchdog-timeout", "symmetric-cluster",
    ]

    /// Those that hold for resources which do not say otherwise: `haven resource defaults`.
    public static let resourceDefaults = ["failure-timeout", "migration-threshold", "on-fail", "resource-stickiness"]

    /// Reads `name=value` as operators write it; an empty value means the default.
    public init(name: String, value: String) throws(EditError) {
        let defaults = ClusterProperties()
        switch name {
        case "stonith-enabled":
            self = .stonithEnabled(value.isEmpty ? defaults.stonithEnabled : try Self.boolean(name, value))
        case "maintenance-mode":
            self = .maintenanceMode(value.isEmpty ? defaults.maintenanceMode : try Self.boolean(name, value))
        case "stonith-timeout":
            guard let time = value.isEmpty ? defaults.stonithTimeout : Milliseconds(value, bare: .seconds) else {
                throw .badValue(what: name, value: value, expected: "a time such as 60s")
            }
            self = .stonithTimeout(time)
        case "resource-stickiness":
            guard let score = value.isEmpty ? defaults.resourceStickiness : Score(value) else {
                throw .badValue(what: name, value: value, expected: "a number from 0 to 1000000, or INFINITY")
            }
            self = .resourceStickiness(score)
        case "migration-threshold":
            let threshold = Int(failures: value)
            if threshold == nil, !value.isEmpty {
                throw .badValue(what: name, value: value, expected: "a number of failures, or INFINITY")
            }
            self = .migrationThreshold(threshold)
        case "drain-timeout": self = .drainTimeout(try Self.time(name, value, example: "30s"))
        case "failure-timeout": self = .failureTimeout(try Self.time(name, value, example: "10m"))
        case "on-fail":
            let wanted = OnFail(rawValue: value)
            if wanted == nil, !value.isEmpty {
                let known = OnFail.allCases.map(\.rawValue).joined(separator: ", ")
                throw .badValue(what: name, value: value, expected: "one of \(known)")
            }
            self = .onFail(wanted)
        case "start-failure-is-fatal":
            self = .startFailureIsFatal(value.isEmpty ? false : try Self.boolean(name, value))
        case "no-quorum-policy": self = .withoutQuorum(try Self.withoutQuorum(name, value))
        case "self-fence": self = .selfFence(value.isEmpty ? nil : try Self.selfFence(value))
        case "stonith-watchdog-timeout": self = .watchdogTimeout(try Self.time(name, value, example: "5s"))
        case "priority-fencing-delay": self = .priorityFencingDelay(try Self.time(name, value, example: "10s"))
        case "stonith-action":
            let wanted = FencedNodes(rawValue: value)
            if wanted == nil, !value.isEmpty { throw .badValue(what: name, value: value, expected: "reboot or off") }
            self = .fencedNodes(wanted)
        case "stonith-loop-limit":
            let limit = Int(value)
            if limit == nil, !value.isEmpty { throw .badValue(what: name, value: value, expected: "a number") }
            self = .fencingLoopLimit(limit)
        case "stonith-check-interval": self = .checkInterval(try Self.time(name, value, example: "60s"))
        case "profile":
            guard let profile = value.isEmpty ? defaults.profile : TimingProfile(rawValue: value.lowercased()) else {
                throw .badValue(what: name, value: value, expected: "fast, lan or wan")
            }
            self = .profile(profile)
        case "arbiter": self = .arbiter(value.isEmpty ? nil : try Self.addresses(name, value))
        case "placement-strategy": self = .placementStrategy(try Self.word(name, value))
        case "node-health-strategy": self = .nodeHealthStrategy(try Self.word(name, value))
        case "node-health-base", "node-health-green", "node-health-red", "node-health-yellow":
            self = try Self.healthScore(name, value)
        case "symmetric-cluster": self = .symmetricCluster(value.isEmpty ? true : try Self.boolean(name, value))
        default: throw .unknown(.property, name, known: Self.names)
        }
    }

    /// One of a few words; nil where the default is asked for.
    private static func word<Word: RawRepresentable<String> & CaseIterable>(
        _ name: String,
        _ text: String
    ) throws(EditError) -> Word? {
        if text.isEmpty { return nil }
        guard let word = Word(rawValue: text.lowercased()) else {
            let known = Word.allCases.map(\.rawValue).joined(separator: ", ")
            throw .badValue(what: name, value: text, expected: "one of \(known)")
        }
        return word
    }

    private static func healthScore(_ name: String, _ text: String) throws(EditError) -> ClusterProperty {
        let score = Score(text)
        guard let word = HealthScore(rawValue: String(name.dropFirst("node-health-".count))),
            text.isEmpty || score != nil
        else { throw .badValue(what: name, value: text, expected: "a number up to 1000000, INFINITY or -INFINITY") }
        return .nodeHealthScore(word, score)
    }

    /// A time; nil where the default is asked for.
    private static func time(_ name: String, _ text: String, example: String) throws(EditError) -> Milliseconds? {
        if text.isEmpty { return nil }
        guard let time = Milliseconds(text, bare: .seconds) else {
            throw .badValue(what: name, value: text, expected: "a time such as \(example)")
        }
        return time
    }

    /// Addresses between commas, or between spaces as in the `host_list` of Pacemaker's `ping`.
    private static func addresses(_ name: String, _ text: String) throws(EditError) -> [IPAddress] {
        var addresses: [IPAddress] = []
        for word in text.split(omittingEmptySubsequences: false, whereSeparator: { $0 == "," || $0 == " " }) {
            guard let address = IPAddress(String(word)) else {
                let expected =
                    "IPv4 or IPv6 addresses with commas between them, such as 192.0.2.1; names are not resolved"
                throw .badValue(what: name, value: text, expected: expected)
            }
            addresses.append(address)
        }
        return addresses
    }

    private static func withoutQuorum(_ name: String, _ text: String) throws(EditError) -> WithoutQuorum? {
        switch text.lowercased() {
        // What Pacemaker called it before 3.0.
        case "suicide": return .fence
        case "ignore":
            let known = WithoutQuorum.allCases.map(\.rawValue).joined(separator: ", ")
            let reason = "two sides that ignore each other run everything twice"
            throw .badValue(what: name, value: text, expected: "one of \(known): \(reason)")
        default: return try word(name, text)
        }
    }

    private static func selfFence(_ text: String) throws(EditError) -> SelfFence {
        guard let value = SelfFence(rawValue: text) else {
            let known = SelfFence.allCases.map(\.rawValue).joined(separator: ", ")
            throw .badValue(what: "self-fence", value: text, expected: "one of \(known)")
        }
        return value
    }

    private static func boolean(_ name: String, _ text: String) throws(EditError) -> Bool {
        guard let value = Bool(word: text) else {
            throw .badValue(what: name, value: text, expected: "true or false")
        }
        return value
    }
}

extension ClusterProperties {
    /// Every setting with its value as operators write it, in the order of `ClusterProperty.names`.
    public var listed: [(name: String, value: String, isDefault: Bool)] {
        let defaults = ClusterProperties()
        return [
            ("arbiter", (arbiter ?? []).map(\.description).joined(separator: ","), arbiter == nil),
            ("drain-timeout", "\(effectiveDrainTimeout)", drainTimeout == nil),
            ("failure-timeout", "\(failureTimeout ?? Self.defaultFailureTimeout)", failureTimeout == nil),
            ("maintenance-mode", "\(maintenanceMode)", maintenanceMode == defaults.maintenanceMode),
            (
                "migration-threshold", "\(migrationThreshold ?? Self.defaultMigrationThreshold)",
                migrationThreshold == nil
            ),
            ("no-quorum-policy", (withoutQuorum ?? .demote).rawValue, withoutQuorum == nil),
            health(.base), health(.green), health(.red),
            (
                "node-health-strategy", (nodeHealth?.strategy ?? .nothing).rawValue,
                nodeHealth?.strategy == nil
            ),
            health(.yellow),
            ("on-fail", (onFail ?? .restart).rawValue, onFail == nil),
            ("placement-strategy", (placementStrategy ?? .default).rawValue, placementStrategy == nil),
            ("priority-fencing-delay", "\(priorityFencingDelay ?? 0)", priorityFencingDelay == nil),
            ("profile", profile.rawValue, profile == defaults.profile),
            ("resource-stickiness", "\(resourceStickiness)", resourceStickiness == defaults.resourceStickiness),
            ("self-fence", selfFence?.rawValue ?? "", selfFence == nil),
            ("start-failure-is-fatal", "\(startFailureIsFatal ?? false)", startFailureIsFatal == nil),
            ("stonith-action", (fencedNodes ?? .reboot).rawValue, fencedNodes == nil),
            ("stonith-check-interval", "\(stonithCheckInterval)", checkInterval == nil),
            ("stonith-enabled", "\(stonithEnabled)", stonithEnabled == defaults.stonithEnabled),
            ("stonith-loop-limit", "\(fencingLoopLimit ?? Self.defaultFencingLoopLimit)", fencingLoopLimit == nil),
            ("stonith-timeout", "\(stonithTimeout)", stonithTimeout == defaults.stonithTimeout),
            (
                "stonith-watchdog-timeout", "\(watchdogTimeout ?? Self.defaultWatchdogTimeout)",
                watchdogTimeout == nil
            ),
            ("symmetric-cluster", "\(symmetricCluster ?? true)", symmetricCluster == nil),
        ]
    }

    private func health(_ name: HealthScore) -> (name: String, value: String, isDefault: Bool) {
        let policy = nodeHealth ?? NodeHealthPolicy()
        return ("node-health-\(name.rawValue)", "\(policy[name])", policy.scores[name] == nil)
    }
}
