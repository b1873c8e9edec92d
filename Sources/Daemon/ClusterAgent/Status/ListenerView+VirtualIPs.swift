import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState
import RequestCore

extension ListenerView {
    /// Sets the virtual IPs of each listener, and passes them on to the pools that it routes to.
    ///
    /// A wildcard bind accepts clients of every virtual IP of its family.
    static func addVirtualIPs(to views: inout [ListenerView], state: ClusterState) {
        let all: [VirtualIPHolder] = state.configuration.resources.flatMap { resource -> [VirtualIPHolder] in
            guard let address: IPAddress = resource.virtualAddress else { return [] }
            let nodes: [NodeName?] = state.holders(of: resource.name).map { state.configuration.name(of: $0) }
            return (nodes.isEmpty ? [nil] : nodes).map { VirtualIPHolder(address: address, node: $0) }
        }
        if all.isEmpty { return }
        var reached: [String: Set<IPAddress>] = [:]
        for view in views {
            let own: [IPAddress] = all.map(\.address).filter { address in
                view.binds.contains { $0.accepts(address) }
            }
            for name in [view.name] + (view.pools ?? []) { reached[name, default: []].formUnion(own) }
        }
        for index in views.indices {
            guard let addresses: Set<IPAddress> = reached[views[index].name], !addresses.isEmpty else { continue }
            views[index].virtualIPs = all.filter { addresses.contains($0.address) }
        }
    }
}
