import ClusterModel
import Placement
import Primitives

/// Room on nodes (`placement-strategy`), which must suffice at every step and not just in the end.
extension RecoveryCore {
    /// What is to leave a node and still takes the room there that a resource needs.
    func roomObstacle(
        to resource: ResourceName,
        at target: NodeID,
        _ places: [ResourceName: NodeID],
        _ plan: PlacementPlan
    ) -> BlockReason? {
        // It says how much room there is, whoever found that out.
        let configuration = plan.input.configuration
        guard configuration.properties.placementStrategy ?? .default != .default,
            let needed = configuration.resource(named: resource)?.utilization
        else { return nil }
        let present = places.filter { $0.value == target }.keys.sorted()
        let leaving = present.filter { plan.node(of: $0) != target }
        if leaving.isEmpty { return nil }
        var left = configuration.node(target)?.utilization ?? [:]
        for other in present {
            for (name, taken) in configuration.resource(named: other)?.utilization ?? [:] {
                left[name, default: 0] -= taken
            }
        }
        let lacking = needed.filter { $0.value > left[$0.key, default: 0] }.keys
        return leaving.first { other in
            let taken = configuration.resource(named: other)?.utilization ?? [:]
            return lacking.contains { taken[$0] != nil }
        }.map(BlockReason.waitsForResource)
    }
}
