import ClusterModel
import Placement
import Primitives
import Recovery
import ReplicatedState

/// Which virtual IPs a node may serve without a quorum, by placing the stored configuration on it alone.
struct ClaimPolicy: Sendable {
    /// A virtual IP that may be here.
    struct Candidate: Sendable {
        let name: ResourceName
        /// What must run here with it: other resources, and the addresses that it follows.
        let needs: Set<ResourceName>
        let isManaged: Bool
        /// Whether it is meant for all nodes, and so needs no probes.
        let isShared: Bool
    }

    /// Each after the addresses that it follows.
    private(set) var candidates: [Candidate] = []
    private var input: PlacementInput?

    mutating func update(
        _ state: ClusterState,
        at time: WallTime,
        isInSafeMode: Bool,
        for own: NodeID,
        obstacles: [ResourceName: String],
        here: Set<ResourceName>
    ) {
        let configuration: ClusterConfiguration = state.configuration
        var nodes: [NodeID: NodeAvailability] = [:]
        for node in configuration.nodes {
            nodes[node.id] = node.id == own && node.role.runsResources ? .available : .unavailable(.lost)
        }
        var new: PlacementInput = PlacementInput(of: state, nodes: nodes, current: [:], leader: nil, at: time)
        for unit in here {
            // An active one would stay despite its obstacle, for lack of another node.
            new.current[unit] = CurrentPlace(
                node: own,
                active: obstacles[unit] == nil || !configuration.isManaged(unit, on: own)
            )
        }
        new.obstacles = obstacles.mapValues { [own: $0] }
        guard exchange(&input, with: new) != new else { return }
        let graph: ColocationGraph = ColocationGraph(configuration)
        let plan: PlacementPlan? =
            isInSafeMode ? nil : PlacementPlan(for: new, graph, StartSequence(configuration))
        func isPlaced(_ unit: ResourceName) -> Bool { plan.map { $0.node(of: unit) == own } ?? here.contains(unit) }
        let shared: [ResourceName] = configuration.sharedAddresses(graph).map { configuration.unit(of: $0, on: own) }
        let single: [Resource] = configuration.properties.lastNodeServes == true ? configuration.resources : []
        let addresses: Set<ResourceName> = Set(single.filter(\.isAddress).map(\.name) + shared)
        let ties: AddressTies = AddressTies(configuration, graph, on: own, here: here)
        candidates = graph.namesInOrder.compactMap { name in
            guard addresses.contains(name), isPlaced(name),
                let tied: Set<ResourceName> = ties.unitsWithoutFencing(tiedTo: name)
            else { return nil }
            return Candidate(
                name: name,
                needs: tied.subtracting(addresses).filter(isPlaced).union(ties.primaries(of: name)),
                isManaged: configuration.isManaged(name, on: own),
                isShared: shared.contains(name)
            )
        }
    }
}
