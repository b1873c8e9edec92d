import ClusterModel
import Primitives

/// Finds the optional colocations that would move their dependent for ever.
///
/// A dependent's stickiness counts for the clone that it is colocated with. It can draw the promotion to the dependent's
/// node, or change which instance is passed over if all nodes have one. A dependent that avoids either never rests.
extension PlacementPlan {
    /// In how many further plans a dependent must move again.
    private static let lookAhead: Int = 4

    /// The IDs of those colocations; `assumed` is what this plan was made from.
    func restlessColocations(
        _ assumed: PlacementInput,
        _ graph: ColocationGraph,
        _ sequence: StartSequence?
    ) -> Set<String> {
        var suspects: [ColocationGraph.Edge] = question.colocations.filter { avoidsClone($0, graph) }
        var (plan, current): (PlacementPlan, [ResourceName: CurrentPlace]) = (self, assumed.current)
        for step in 0...Self.lookAhead {
            suspects.removeAll { !plan.moves(graph.names[$0.resource], from: current) }
            if suspects.isEmpty || step == Self.lookAhead { break }
            current = plan.done
            plan = PlacementPlan(for: assumed, after: current, graph, sequence)
        }
        return Set(suspects.map(\.id))
    }

    private func avoidsClone(_ edge: ColocationGraph.Edge, _ graph: ColocationGraph) -> Bool {
        guard edge.score != .infinity, edge.score != .minusInfinity, edge.score < Score(0) || edge.isWithUnpromoted
        else { return false }
        return input.configuration.clone(of: graph.names[graph.promoted[edge.with] ?? edge.with]) != nil
    }

    private func moves(_ resource: ResourceName, from current: [ResourceName: CurrentPlace]) -> Bool {
        input.configuration.unitNames(of: resource).contains { unit in
            guard let old: NodeID = current[unit]?.node, let new: NodeID = node(of: unit) else { return false }
            return old != new
        }
    }
}
