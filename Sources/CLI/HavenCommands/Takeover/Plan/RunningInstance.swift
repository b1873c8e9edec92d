import AdminAPI
import ClusterModel
import Primitives

/// A resource that runs on a node, or the promoted role that it has there in addition.
struct RunningInstance: Hashable {
    var resource: ResourceName
    var node: NodeName
    var isPromotion: Bool = false

    var text: String { "\(resource) \(isPromotion ? "promoted" : "running") on \(node)" }

    /// What Haven reports.
    static func all(in status: StatusView) -> Set<RunningInstance> {
        Set(
            status.resources.compactMap { view in
                guard view.state == .started, let node: NodeName = view.node else { return nil }
                let resource: ResourceName = view.copy?.resource ?? view.name
                return RunningInstance(resource: resource, node: node, isPromotion: view.copy?.isRole == true)
            }
        )
    }

    /// The virtual IPs that the nodes have.
    static func virtualIPs(
        of configuration: ClusterConfiguration,
        addresses: [NodeName: Set<IPAddress>]
    ) -> Set<RunningInstance> {
        Set(
            configuration.resources.flatMap { resource -> [RunningInstance] in
                guard case .virtualIP(let virtual) = resource.kind else { return [] }
                return addresses.filter { $1.contains(virtual.address) }
                    .map { RunningInstance(resource: resource.name, node: $0.key) }
            }
        )
    }
}
