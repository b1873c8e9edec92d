public import ClusterModel
public import Placement
public import Primitives
public import ReplicatedState

/// What must happen before a virtual IP moves away from a lost node, and so how long its holder may serve it.
public enum AddressRule: String, Sendable {
    /// It falls silent when the lease ends.
    case lease
    /// It moves once it no longer answers on its network, and outlasts a short pause of the agent.
    case silence
    /// It answers until it is stopped, or its node is fenced.
    case fence
}

/// The rule of each virtual IP.
public struct AddressRules: Hashable, Sendable {
    /// Those that do not follow the lease.
    private var rules: [ResourceName: AddressRule] = [:]

    /// See `ClusterConfiguration.sharedAddresses`.
    public package(set) var shared: [ResourceName] = []
    /// The resources whose address another resource may still have.
    public package(set) var inUse: Set<ResourceName> = []

    /// Every address follows the lease.
    public init() {}

    /// Derives the rules from the configuration.
    public init(_ state: ClusterState, graph: ColocationGraph? = nil) {
        let configuration: ClusterConfiguration = state.configuration
        guard state.protocolLevel >= AddressRecords.protocolLevel,
            configuration.resources.contains(where: \.isAddress),
            let member: Node = configuration.nodes.first(where: \.role.runsResources)
        else { return }
        let graph: ColocationGraph = graph ?? ColocationGraph(configuration)
        shared = configuration.sharedAddresses(graph)
        let ties: AddressTies = AddressTies(configuration, graph, on: member.id, here: [])
        // One of two voters has no quorum until the other is proven dead.
        let isFencedPair: Bool = configuration.pair.map { $0.kind != .unfenced && !$0.hasSatellites } == true
        for name in configuration.resources.filter(\.isClaimable).map(\.name) {
            let requirement: Requirement = configuration.requirement(of: name, in: graph)
            guard requirement != .nothing, configuration.isUnit(name) else { continue }
            if configuration.properties.lastNodeServes == true, ties.unitsWithoutFencing(tiedTo: name) != nil {
                rules[name] = .silence
            } else if requirement == .fencing || isFencedPair {
                rules[name] = .fence
            }
        }
    }

    /// The rule of a virtual IP.
    public subscript(name: ResourceName) -> AddressRule { rules[name] ?? .lease }

    /// The addresses with a rule other than `lease`, by name.
    public func names(with rule: AddressRule) -> [ResourceName] { rules.filter { $0.value == rule }.keys.sorted() }

    /// The units that run on a node, and that for want of a fence device no other node could start after its loss.
    public func unfencedUnits(on node: NodeID, in state: ClusterState) -> [ResourceName] {
        guard state.configuration.properties.stonithEnabled, state.lacksFencing(node) else { return [] }
        return state.configuration.units.filter { $0.copy?.node == nil }
            .filter { state.awaitsFence($0, on: node, isFencedAddress: self[$0.name] == .fence) }.map(\.name)
    }

    /// The rules that a holder may use: it relies on a fence only once the log binds every leader to wait for one.
    public func inForce(in state: ClusterState) -> AddressRules {
        var result: AddressRules = self
        result.rules = rules.filter { $1 != .fence || state.fencedAddresses?.contains($0) == true }
        result.inUse = Set(state.addressesInUse.keys)
        return result
    }
}

extension ClusterConfiguration {
    /// The cloned virtual IPs that are meant for all nodes, and so need no quorum.
    public func sharedAddresses(_ graph: ColocationGraph) -> [ResourceName] {
        let members: [Node] = nodes.filter(\.role.runsResources)
        return clonedAddresses.filter { name in
            clone(of: name)?.maximum ?? .max >= members.count
                && members.first.map { requirement(of: unit(of: name, on: $0.id), in: graph) } == .nothing
        }
    }
}

extension Resource {
    /// Whether it is a virtual IP, and not on `lo`, where it cannot be probed.
    public var isClaimable: Bool {
        if case .virtualIP(let virtual) = kind { !virtual.isOnLoopback } else { false }
    }
}
