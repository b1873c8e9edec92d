import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Turns a configuration into an earlier one.
indirect enum ReverseDelta: Hashable, Codable, Sendable {
    case routine(RoutineDelta)
    case general(GeneralDelta)

    init(from later: ClusterConfiguration, to earlier: ClusterConfiguration) {
        self =
            RoutineDelta(from: later, to: earlier).map(ReverseDelta.routine)
            ?? .general(GeneralDelta(from: later, to: earlier))
    }

    /// Nil if this is no delta from that configuration.
    func applied(to later: ClusterConfiguration) -> ClusterConfiguration? {
        switch self {
        case .routine(let delta): delta.applied(to: later)
        case .general(let delta): delta.applied(to: later)
        }
    }

    var estimatedBytes: Int {
        switch self {
        case .routine(let delta): delta.estimatedBytes
        case .general(let delta): delta.estimatedBytes
        }
    }
}

/// The delta of any change: the differences of the lists that can be long, and the rest whole.
struct GeneralDelta: Hashable, Codable, Sendable {
    /// Nil if only the long lists differ.
    private let rest: ClusterConfiguration?
    private let resources: ListDifference<Resource>
    private let locations: ListDifference<LocationConstraint>
    private let colocations: ListDifference<ColocationConstraint>
    private let orders: ListDifference<OrderConstraint>
    private let listeners: ListDifference<Listener>
    private let ruleFiles: ListDifference<RuleFile>
    private let userLists: ListDifference<UserList>

    init(from later: ClusterConfiguration, to earlier: ClusterConfiguration) {
        let earlierRest: ClusterConfiguration = earlier.withoutLongLists
        rest = earlierRest == later.withoutLongLists ? nil : earlierRest
        resources = ListDifference(from: later.resources, to: earlier.resources, name: \.name)
        locations = ListDifference(from: later.locations, to: earlier.locations, name: \.id)
        colocations = ListDifference(from: later.colocations, to: earlier.colocations, name: \.id)
        orders = ListDifference(from: later.orders ?? [], to: earlier.orders ?? [], name: \.id)
        listeners = ListDifference(from: later.listeners, to: earlier.listeners, name: \.name)
        ruleFiles = ListDifference(from: later.ruleFiles ?? [], to: earlier.ruleFiles ?? [], name: \.path)
        userLists = ListDifference(from: later.userLists ?? [], to: earlier.userLists ?? [], name: \.name)
    }

    func applied(to later: ClusterConfiguration) -> ClusterConfiguration? {
        let constraints: Int = ConfigurationLimits.constraints
        guard let resources: [Resource] = resources.applied(to: later.resources, most: ConfigurationLimits.resources),
            let locations: [LocationConstraint] = locations.applied(to: later.locations, most: constraints),
            let colocations: [ColocationConstraint] = colocations.applied(to: later.colocations, most: constraints),
            let orders: [OrderConstraint] = orders.applied(to: later.orders ?? [], most: constraints),
            let listeners: [Listener] = listeners.applied(to: later.listeners, most: ConfigurationLimits.listeners),
            let files: [RuleFile] = ruleFiles.applied(to: later.ruleFiles ?? [], most: RuleLimits.files),
            let lists: [UserList] = userLists.applied(to: later.userLists ?? [], most: RuleLimits.userLists)
        else { return nil }
        var earlier: ClusterConfiguration = rest ?? later
        (earlier.resources, earlier.locations, earlier.colocations) = (resources, locations, colocations)
        earlier.listeners = listeners
        earlier.orders = orders.isEmpty ? nil : orders
        earlier.ruleFiles = files.isEmpty ? nil : files
        earlier.userLists = lists.isEmpty ? nil : lists
        return earlier
    }

    var estimatedBytes: Int {
        var content: ClusterConfiguration = rest ?? ClusterConfiguration(name: "", nodes: [])
        (content.resources, content.locations, content.colocations) = (resources.new, locations.new, colocations.new)
        (content.orders, content.listeners) = (orders.new, listeners.new)
        (content.ruleFiles, content.userLists) = (ruleFiles.new, userLists.new)
        return SizeEstimate.bytes(of: content)
    }
}

extension ClusterConfiguration {
    fileprivate var withoutLongLists: ClusterConfiguration {
        var rest: ClusterConfiguration = self
        (rest.resources, rest.locations, rest.colocations, rest.orders) = ([], [], [], nil)
        (rest.listeners, rest.ruleFiles, rest.userLists) = ([], nil, nil)
        return rest
    }
}
