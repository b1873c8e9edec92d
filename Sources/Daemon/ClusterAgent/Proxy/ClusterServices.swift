import ClusterModel
import Primitives
import ReplicatedState

/// Where the resources are to run that are services of servers.
struct ClusterServices {
    private let configuration: ClusterConfiguration
    private let assignments: [ResourceName: Assignment]
    private let resources: [ResourceName: Resource]
    private var places: [ResourceName: Set<NodeID>] = [:]
    /// The newest epoch of each resource on each node, promoted roles left aside; 0 for one that was adopted.
    private var epochs: [ResourceName: [NodeID: Epoch]] = [:]

    init(_ state: ClusterState) {
        configuration = state.configuration
        assignments = state.assignments
        resources = Dictionary(configuration.resources.map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })
        for (unit, assignment) in state.assignments {
            let resource: ResourceName = UnitName.resource(ofCopy: unit) ?? unit
            places[resource, default: []].insert(assignment.node)
            if UnitName.isPromotion(unit) { continue }
            let known: Epoch = epochs[resource]?[assignment.node] ?? 0
            epochs[resource, default: [:]][assignment.node] = max(
                known,
                assignment.adopted == true ? 0 : assignment.epoch
            )
        }
    }

    /// The epoch under which a resource runs on a node; without a node, that of a resource that is no clone.
    func epoch(of resource: ResourceName, on node: NodeID?) -> Epoch? {
        if let node { return epochs[resource]?[node] }
        return configuration.clone(of: resource) == nil ? epochs[resource]?.values.first : nil
    }

    /// Whether another instance may have the clients of a silent node's, so that a passed check must not bring them back.
    func mayBeReplaced(_ resource: ResourceName, on node: NodeID) -> Bool {
        let unit: ResourceName = configuration.unit(of: resource, on: node)
        if assignments[unit]?.drain != nil { return true }
        guard let promoted: Int = configuration.clone(of: resource)?.promoted else { return false }
        let roles: [ResourceName] = UnitName.promotions(of: resource, promoted)
        if let own: Assignment = roles.compactMap({ assignments[$0] }).first(where: { $0.node == node }) {
            return own.drain != nil
        }
        // A role that moves without a fence can leave a former primary that still passes its check.
        return roles.compactMap { configuration.resource(named: $0) }.contains {
            $0.requires ?? $0.kind.defaultRequirement != .fencing
        }
    }

    /// Whether a resource is not assigned to a node, or to any.
    ///
    /// One that is about to stop is drained instead.
    func isStopped(_ resource: ResourceName, on node: NodeID?) -> Bool {
        // An operator may start anywhere what is left to him.
        if configuration.properties.maintenanceMode || resources[resource]?.managed == false { return false }
        if let node, configuration.isInMaintenance(node) { return false }
        guard let places = places[resource] else { return true }
        return node.map { !places.contains($0) } ?? false
    }
}
