import ClusterModel
import Primitives
import ReplicatedState

/// Whether a node could serve clients.
enum ServingAbility {
    /// Whether a node is neither a witness nor in standby.
    static func acceptsResources(_ id: NodeID, in state: ClusterState) -> Bool {
        guard let node: Node = state.configuration.node(id) else { return false }
        return node.role.runsResources && !state.isInStandby(node)
    }

    /// Whether a node accepts resources, and has a network for its own virtual IPs and for at least one.
    static func canServe(_ node: NodeID, obstacles: [ResourceName: String], in state: ClusterState) -> Bool {
        guard acceptsResources(node, in: state) else { return false }
        if obstacles.isEmpty { return true }
        let addresses: [ResourceName] = state.configuration.resources.compactMap {
            if case .virtualIP = $0.kind { $0.name } else { nil }
        }
        let obstructed: [ResourceName] = addresses.filter { obstacles[$0] != nil }
        return obstructed.isEmpty
            || obstructed.count < addresses.count && !obstructed.contains { state.assignments[$0]?.node == node }
    }
}
