public import ClusterModel
public import Placement
public import Primitives

/// What mandatory constraints tie to a virtual IP on one node.
public struct AddressTies {
    private let configuration: ClusterConfiguration
    private let graph: ColocationGraph
    private let orders: [OrderConstraint]
    private let node: NodeID
    private let here: Set<ResourceName>

    /// `here` are the units that run on the node.
    public init(
        _ configuration: ClusterConfiguration,
        _ graph: ColocationGraph,
        on node: NodeID,
        here: Set<ResourceName>
    ) {
        (self.configuration, self.graph, self.node, self.here) = (configuration, graph, node, here)
        orders = configuration.mandatoryStartOrders
    }

    /// What a unit must run with or start after.
    public func primaries(of unit: ResourceName) -> [ResourceName] {
        graph.mandatoryPrimaries(of: unit, on: node, isThere: here.contains)
            + orders.filter { $0.then == unit }.flatMap { configuration.firsts(of: $0, on: node) }
    }

    /// The address and all that is tied to it; nil if any of that requires fencing.
    public func unitsWithoutFencing(tiedTo address: ResourceName) -> Set<ResourceName>? {
        let tied: Set<ResourceName> = Precedence.reached(from: [address]) { unit in
            // The other dependents of a clone need not be on this node.
            UnitName.resource(ofCopy: unit) != nil
                ? [] : primaries(of: unit) + graph.mandatoryFollowers(of: unit, on: node)
        }
        return tied.contains { configuration.requirement(of: $0, in: graph) == .fencing } ? nil : tied
    }
}
