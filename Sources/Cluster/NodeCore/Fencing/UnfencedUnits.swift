import ClusterModel
public import Primitives
public import Recovery
public import ReplicatedState

/// Finds what cannot fail over for want of a fence device.
public enum UnfencedUnits {
    /// The units that run on a node, and that no other node could start after its loss.
    public static func on(_ node: NodeID, in state: ClusterState, rules: AddressRules) -> [ResourceName] {
        guard state.configuration.properties.stonithEnabled, state.lacksFencing(node) else { return [] }
        return state.configuration.units.filter {
            $0.copy?.node == nil && state.awaitsFence($0, on: node, isFencedAddress: rules[$0.name] == .fence)
        }.map(\.name)
    }
}
