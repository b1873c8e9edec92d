public import ClusterModel
public import Primitives
public import ReplicatedState

/// All that placement looks at; equal inputs give equal plans on every machine.
///
/// Operators keep it in files, so a property that is added must be optional, or have older files refused by their format.
public struct PlacementInput: Hashable, Codable, Sendable {
    /// What the operator wants.
    public var configuration: ClusterConfiguration
    /// What each node can take; a node that is not named can take nothing.
    public var nodes: [NodeID: NodeAvailability]
    /// Where resources are now; one that is nowhere is not named.
    public var current: [ResourceName: CurrentPlace]
    /// Failures that count, from the replicated state.
    public var failures: [ResourceName: [NodeID: FailureRecord]]
    /// Moves that an operator ordered and that have not ended.
    public var moves: [ResourceName: NodeID]
    /// What operators ordered about places of resources for a while.
    public var standingOrders: [StandingOrder]
    /// How much the agents of resources that can be promoted want that, by node; of others nothing is said.
    public var promotionScores: [ResourceName: [NodeID: Score]] = [:]
    /// What rules look at, by node; nodes that are not named have nothing that a rule could ask for.
    public var attributes: [NodeID: [String: String]]
    /// Those conditions on the time, of all rules, that hold now.
    public var dates: Set<DateRule> = []
    /// Why nodes cannot run resources at present, such as a missing carrier; nil for no such case.
    public var obstacles: [ResourceName: [NodeID: String]]?
    /// What the nodes could serve; nil while nothing counts against any of them.
    public var readiness: [NodeID: NodeReadiness]?
    /// The leader's holds, without their ends; nil for none.
    public var holds: Set<Hold>?
    /// What has happened to the nodes that count as `keepsOnly` during their grace; nil for none.
    public var spared: [NodeID: NodeUnavailability]?

    /// Describes a situation.
    public init(
        configuration: ClusterConfiguration,
        nodes: [NodeID: NodeAvailability],
        current: [ResourceName: CurrentPlace] = [:],
        failures: [ResourceName: [NodeID: FailureRecord]] = [:],
        moves: [ResourceName: NodeID] = [:],
        standingOrders: [StandingOrder] = [],
        attributes: [NodeID: [String: String]] = [:]
    ) {
        self.configuration = configuration
        self.nodes = nodes
        self.current = current
        self.failures = failures
        self.moves = moves
        self.standingOrders = standingOrders
        self.attributes = attributes
    }

    /// The same with a stickiness of 1 for the resources that have none; nil if all have one.
    var sticky: PlacementInput? {
        var result: PlacementInput = self
        let usual: Score = configuration.properties.resourceStickiness
        let loose: [Int] = configuration.resources.indices.filter {
            configuration.resources[$0].stickiness ?? usual == Score(0)
        }
        for index in loose { result.configuration.resources[index].stickiness = Score(1) }
        return loose.isEmpty ? nil : result
    }

    /// Adds an obstacle, unless the node has one.
    public mutating func bar(_ unit: ResourceName, from node: NodeID, _ reason: String) {
        if obstacles == nil { obstacles = [:] }
        if obstacles?[unit]?[node] == nil { obstacles?[unit, default: [:]][node] = reason }
    }

    /// The same situation without what decides nothing: parameters, addresses, fence devices and listeners, and so without
    /// any secret.
    public var essence: PlacementInput {
        var result = self
        result.configuration.fenceDevices = []
        result.configuration.fencingLevels = nil
        result.configuration.checks = configuration.checks?.map(\.essence)
        result.configuration.notifyScripts = nil
        result.configuration.listeners = []
        (result.configuration.alerts, result.configuration.sync) = (nil, nil)
        (result.configuration.ruleFiles, result.configuration.userLists) = (nil, nil)
        for index in result.configuration.nodes.indices {
            result.configuration.nodes[index].addresses = []
            // What rules look at is in `attributes`.
            result.configuration.nodes[index].attributes = nil
        }
        for index in result.configuration.resources.indices {
            switch result.configuration.resources[index].kind {
            case .process: result.configuration.resources[index].kind = .process(ProcessSpecification(command: []))
            case .ocf(let agent):
                let bare = OCFSpecification(provider: agent.provider, type: agent.type)
                result.configuration.resources[index].kind = .ocf(bare)
            case .virtualIP, .systemd: break
            }
        }
        return result
    }
}

/// Where a resource is.
public struct CurrentPlace: Hashable, Codable, Sendable {
    /// The node it is assigned to.
    public var node: NodeID
    /// Whether it runs there or its node restarts it in place; false once it has stopped or failed to start.
    public var active: Bool

    /// States both.
    public init(node: NodeID, active: Bool) {
        self.node = node
        self.active = active
    }
}

/// What a node can take.
public enum NodeAvailability: Hashable, Codable, Sendable {
    /// Anything.
    case available
    /// Only what it has: it is alive but has not spoken to this leader yet, or waits for its lease.
    case keepsOnly
    /// Nothing.
    case unavailable(NodeUnavailability)
}

/// Why a node can take nothing.
public enum NodeUnavailability: String, Codable, Sendable {
    /// Not heard.
    case lost
    /// Heard, but without a lease for longer than leases take to renew.
    case withoutLease
    /// A fence of it is ordered or under way.
    case fencing
    /// It is leaving the cluster.
    case leaving
    /// It votes and runs nothing.
    case witness
    /// It has not finished looking for what runs on it already.
    case starting
    /// Never heard since this leader was elected.
    case unknown
}
