import ClusterModel
import Primitives

extension PlacementPlan {
    /// Whether this plan contradicts an earlier one although only that plan's own stops and starts have happened since.
    ///
    /// With a placement strategy, each start changes whose turn it is, so following every new plan may never end.
    public func reverses(_ earlier: PlacementPlan) -> Bool {
        guard input.configuration.properties.placementStrategy ?? .default != .default,
            earlier.decisions.contains(where: { $0.node != nil && node(of: $0.resource) != $0.node })
        else { return false }
        var rewound: PlacementInput = input
        rewound.current = earlier.input.current
        return rewound == earlier.input
            && earlier.decisions.allSatisfy { decision in
                let before: NodeID? = earlier.input.current[decision.resource]?.node
                let now: NodeID? = input.current[decision.resource]?.node
                return now == before || now == decision.node || now == nil && before != decision.node
            }
    }
}
