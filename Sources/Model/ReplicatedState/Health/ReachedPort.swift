import ClusterModel
import LoadBalancerModel
public import Primitives

/// The fact that a node has reached a listener's port on a virtual IP that another node held.
public struct ReachedPort: Hashable, Codable, Sendable {
    /// The protocol level from which the log has these.
    public static let protocolLevel: UInt8 = 7
    /// The most that the state keeps.
    static let mostKept: Int = 1024

    /// The node that has sent the probe.
    public let node: NodeID
    /// The virtual IP's resource.
    public let address: ResourceName
    /// Its address and the port.
    public let endpoint: Endpoint
    /// The number of the resource's last refresh at that time; the next one voids the fact.
    public let refresh: UInt64

    /// States all.
    public init(node: NodeID, address: ResourceName, endpoint: Endpoint, refresh: UInt64) {
        (self.node, self.address, self.endpoint, self.refresh) = (node, address, endpoint, refresh)
    }
}

extension ClusterState {
    /// The entry that adds reached ports and drops those that no longer apply; nil if it would change nothing.
    public func change(recording new: [ReachedPort]) -> Change? {
        let binds: [Endpoint] = configuration.listeners.flatMap(\.binds)
        var seen: Set<ReachedPort> = []
        let wanted: [ReachedPort] = ((reachedPorts ?? []) + new).filter { port in
            seen.insert(port).inserted && configuration.node(port.node) != nil
                && probes?.request(for: port.address) ?? 0 == port.refresh
                && configuration.resource(named: port.address)?.heldAddress == port.endpoint.address
                && binds.contains { $0.port == port.endpoint.port && $0.accepts(port.endpoint.address) }
        }
        let kept: [ReachedPort] = Array(wanted.prefix(ReachedPort.mostKept))
        return kept == reachedPorts ?? [] ? nil : .portsReached(kept)
    }
}
