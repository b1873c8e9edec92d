import ClusterModel
public import Primitives
public import Recovery
public import ReplicatedState

/// Finds what cannot fail over for want of a fence device.
public enum UnfencedUnits {
    /// The units that run on a node, and that no other node could start after its loss.
    public static func on(_ node: NodeID, in state: ClusterState, rules: AddressRules) -> [ResourceName] {
        let configuration: ClusterConfiguration = state.configuration
        guard configuration.properties.stonithEnabled, state.lacksFencing(node) else { return [] }
        return configuration.units.filter { unit in
            let requirement: Requirement =
                rules[unit.name] == .fence ? .fencing : unit.requires ?? unit.kind.defaultRequirement
            return state.assignments[unit.name]?.node == node && unit.copy?.node == nil
                && configuration.awaitsFence(unit, requiring: requirement, afterLossOf: node)
        }.map(\.name)
    }
}
