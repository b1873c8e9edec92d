package import ClusterModel
package import Primitives

/// Why the cluster neither starts nor stops a resource, and the command that ends that.
package struct UnmanagedCause {
    package let reason: String
    package let remedy: String

    /// `nodes` are those in maintenance.
    init(_ unit: ResourceName, maintenanceMode: Bool, nodes: [NodeName]) {
        (reason, remedy) =
            switch (maintenanceMode, nodes.joined(separator: " ")) {
            case (true, _): ("the cluster is in maintenance", "haven property set maintenance-mode=false")
            case (_, ""): ("it has is-managed=false", "haven resource manage \(UnitName.configured(unit))")
            case (_, let names): ("\(names) is in maintenance", "haven node unmaintenance \(names)")
            }
    }

    /// Nil for a managed unit.
    package init?(_ unit: ResourceName, on node: NodeID?, _ configuration: ClusterConfiguration) {
        if configuration.isManaged(unit, on: node) { return nil }
        let nodes: [NodeName] = configuration.nodes.filter { $0.id == node && $0.maintenance }.map(\.name)
        self.init(unit, maintenanceMode: configuration.properties.maintenanceMode, nodes: nodes)
    }
}
