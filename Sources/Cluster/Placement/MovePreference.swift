public import ClusterModel
public import Primitives
import ReplicatedState

extension PlacementInput {
    /// 2 to this power is INFINITY.
    private static let highestExponent: Int = 20

    /// The score with which a moved unit stays on its node once the move has ended; nil if it needs none, or none helps.
    ///
    /// It is the lowest power of two that is enough. INFINITY would also outweigh node checks, connectivity rules and
    /// promotion scores, and so prevent a failover. It must be enough without stickiness, which a stop or the deletion
    /// of a group member takes away.
    public func score(
        keeping unit: ResourceName,
        on node: NodeID,
        _ graph: ColocationGraph,
        _ sequence: StartSequence?
    ) -> Score? {
        var unsticky: PlacementInput = self
        for (index, resource) in configuration.resources.enumerated()
        where graph.groups.areColocated(resource.name, unit) {
            unsticky.configuration.resources[index].stickiness = Score(0)
        }
        func stays(with score: Score?) -> Bool {
            var input: PlacementInput = score == nil ? self : unsticky
            input.moves[unit] = nil
            var order: StandingOrder = StandingOrder(resource: unit, node: node, kind: .prefer, begun: 0)
            order.score = score
            if score != nil { input.standingOrders.append(order) }
            return PlacementPlan(for: input, graph, sequence).node(of: unit) == node
        }
        guard !stays(with: nil), stays(with: .infinity) else { return nil }
        var (low, high): (Int, Int) = (0, Self.highestExponent)
        while low < high {
            let middle: Int = (low + high) / 2
            if stays(with: Score(1 << middle)) { high = middle } else { low = middle + 1 }
        }
        return Score(1 << high)
    }
}
