public import ClusterModel
public import Primitives

/// Which probes the cluster has requested, and what it has left running (protocol level 4).
public struct ProbeLedger: Hashable, Codable, Sendable {
    /// The protocol level from which probes decide.
    public static let protocolLevel: UInt8 = 4
    /// How many names `abandoned` keeps.
    static let mostAbandoned: Int = 4096

    /// The number of the newest request.
    public var last: UInt64 = 0
    /// The newest request for each resource.
    public var requests: [ResourceName: UInt64] = [:]
    /// New resources that wait for the stops of what their change removed, with the version of that change.
    public var replacing: [ResourceName: ConfigurationVersion] = [:]
    /// The assigned units that those changes removed.
    public var replaced: [ResourceName: ConfigurationVersion] = [:]
    /// The last definitions of units that are still assigned but no longer configured; nil for none.
    ///
    /// An agent that restarts meanwhile needs them to stop what its predecessor started.
    public var unconfigured: [ResourceName: Resource]?
    /// Resources that were deleted while unmanaged, oldest first; no node stops them.
    public var abandoned: [ResourceName] = []
    /// The units that each node kept in `cluster stop --leave-running`, until it returns or is confirmed off.
    public var leftRunning: [NodeID: [ResourceName]] = [:]

    /// Nothing is requested.
    public init() {}

    /// The newest request that covers a unit; 0 for none.
    public func request(for unit: ResourceName) -> UInt64 { requests[UnitName.configured(unit)] ?? 0 }

    /// A removed unit that must stop before this resource is adopted or started.
    public func predecessor(of resource: ResourceName) -> ResourceName? {
        replacing[resource].flatMap { version in replaced.filter { $0.value == version }.keys.min() }
    }

    mutating func request(_ resources: [ResourceName]) {
        if resources.isEmpty { return }
        last += 1
        for resource in resources { requests[resource] = last }
    }

    /// Drops the requests for deleted resources, and the wait for a removed unit that is configured again.
    mutating func forgetRequests(except configured: Set<ResourceName>) {
        for unit in replaced.keys.sorted() where configured.contains(UnitName.configured(unit)) { released(unit) }
        requests = requests.filter { configured.contains($0.key) }
        replacing = replacing.filter { configured.contains($0.key) }
    }

    /// Updates `unconfigured` after a change of the configuration.
    mutating func keepDefinitions(
        of assigned: some Sequence<ResourceName>,
        from former: ClusterConfiguration,
        missingIn configuration: ClusterConfiguration
    ) {
        let units: Set<ResourceName> = Set(configuration.resources.flatMap { configuration.unitNames(of: $0.name) })
        var kept: [ResourceName: Resource] = [:]
        for unit in assigned where !units.contains(unit) {
            kept[unit] = unconfigured?[unit] ?? former.resource(named: unit)
        }
        unconfigured = kept.isEmpty ? nil : kept
    }

    /// A probe under the new name may have seen the removed unit, so it is repeated.
    mutating func released(_ unit: ResourceName) {
        unconfigured?[unit] = nil
        if unconfigured?.isEmpty == true { unconfigured = nil }
        guard let version = replaced.removeValue(forKey: unit), !replaced.values.contains(version) else { return }
        request(Array(replacing.filter { $0.value == version }.keys))
        replacing = replacing.filter { $0.value != version }
    }
}

/// How far a node is with its probes.
public struct ProbeProgress: Hashable, Codable, Sendable {
    /// The newest request that the node knows.
    public var request: UInt64
    /// The units whose probe has not answered.
    public var pending: [ResourceName]
    /// The resources that another cluster manager on the node manages, with that manager's name.
    public var managers: [ResourceName: String]

    /// Creates the progress.
    public init(request: UInt64, pending: [ResourceName] = [], managers: [ResourceName: String] = [:]) {
        (self.request, self.pending, self.managers) = (request, pending, managers)
    }
}

/// What the leader has concluded from the probes of all nodes, for one node.
public struct ProbeDecisions: Hashable, Codable, Sendable {
    /// The newest request that these decisions allow for.
    public var request: UInt64
    /// Assigned units that must not start or restart, because they may run elsewhere.
    public var hold: [ResourceName] = []
    /// Units that were found running and must stop.
    ///
    /// The others wait to be adopted.
    public var stop: [ResourceName] = []
    /// Units that leave the cluster's control and keep running.
    public var abandon: [ResourceName] = []

    /// No decisions.
    public init(request: UInt64) { self.request = request }
}

/// A unit that is assigned to the node on which a probe found it running.
public struct Adoption: Hashable, Codable, Sendable {
    /// The unit and its node.
    public var assignment: NewAssignment
    /// The epoch of the assignment that this one replaces; nil if the unit has none.
    public var replacing: Epoch?

    /// Creates an adoption.
    public init(_ assignment: NewAssignment, replacing: Epoch?) {
        (self.assignment, self.replacing) = (assignment, replacing)
    }
}
