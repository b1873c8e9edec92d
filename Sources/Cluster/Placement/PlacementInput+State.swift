public import ClusterModel
public import Primitives
public import ReplicatedState

extension PlacementInput {
    /// Describes what the replicated state says of a situation.
    ///
    /// Moves that are under way are left out: for what would be they do not count.
    ///
    /// - Parameters:
    ///   - state: The state.
    ///   - nodes: What each node can take.
    ///   - current: Where resources are now.
    ///   - leader: Who leads, which rules may ask for.
    ///   - time: When.
    public init(
        of state: ClusterState,
        nodes: [NodeID: NodeAvailability],
        current: [ResourceName: CurrentPlace],
        leader: NodeID?,
        at time: WallTime
    ) {
        var configuration = state.configuration
        if let found = state.recorded?.utilization, configuration.properties.placementStrategy != nil {
            for index in configuration.nodes.indices where found[configuration.nodes[index].id] != nil {
                configuration.nodes[index].utilization = state.utilization(of: configuration.nodes[index])
            }
        }
        self.init(
            configuration: configuration,
            nodes: nodes,
            current: current,
            failures: state.failures,
            standingOrders: state.resolvedOrders,
            attributes: state.attributesForRules(leader: leader)
        )
        dates = state.configuration.datesHolding(at: time)
        for clone in promotableClones {
            let scores = state.promotionScores(of: clone.resource)
            if !scores.isEmpty { promotionScores[clone.resource] = scores }
        }
    }

    /// The clones of which copies can be promoted.
    public var promotableClones: [ResourceClone] { (configuration.clones ?? []).filter { $0.promoted != nil } }
}
