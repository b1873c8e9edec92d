import ClusterModel
import LoadBalancerModel
import Primitives

/// Finds the node whose HAProxy gets a listener's clients, and whose state therefore counts.
struct ServingNode {
    private let configuration: ClusterConfiguration
    private let routing: PoolRouting

    init(_ configuration: ClusterConfiguration) {
        self.configuration = configuration
        routing = PoolRouting(configuration.listeners, files: configuration.ruleFiles ?? [])
    }

    /// The addresses through which clients reach a listener, directly or by a route; a wildcard stands for the virtual IPs.
    func destinations(of listener: Listener) -> [IPAddress] {
        let bound: [IPAddress] = routing.entrances(to: listener, among: configuration.listeners).flatMap(\.binds).map(
            \.address
        )
        let wildcards: [IPAddress] = bound.filter { $0.isUnspecified }
        let covered: Set<IPAddress> = configuration.virtualAddresses.filter {
            wildcards.map(\.family).contains($0.family)
        }
        return covered.union(bound).subtracting(wildcards).sorted()
    }

    /// The node with most of the destinations.
    ///
    /// Of equal ones it is that with most virtual IPs.
    func node(of listener: Listener, addresses: [NodeName: Set<IPAddress>]) -> NodeName? {
        let wanted: [IPAddress] = destinations(of: listener)
        let virtual: Set<IPAddress> = configuration.virtualAddresses
        func rank(_ node: NodeName) -> (Int, Int) {
            let own: Set<IPAddress> = addresses[node] ?? []
            return (own.intersection(wanted).count, own.intersection(virtual).count)
        }
        return addresses.keys.sorted().max { rank($0) < rank($1) }
    }
}
