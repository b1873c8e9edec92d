public import ClusterModel
public import Primitives

/// A heartbeat link between two nodes' own addresses in the network of a virtual IP (`heartbeat-fallback`).
public struct FallbackLink: Hashable, Codable, Sendable {
    /// The other node.
    public let peer: NodeID
    /// This node's address.
    public let local: IPAddress
    /// The other node's address.
    public let remote: IPAddress

    private static let mostPerPeer: Int = 2

    /// The fallback links of a node.
    ///
    /// Both ends derive the same link, because `addresses`, the nodes' own, are replicated.
    public static func all(
        of own: NodeID,
        in configuration: ClusterConfiguration,
        addresses: [NodeID: [IPAddress]]
    ) -> [FallbackLink] {
        guard configuration.properties.heartbeatFallback == true, let node: Node = configuration.node(own) else {
            return []
        }
        var networks: [Network] = []
        for case .virtualIP(let virtual) in configuration.resources.lazy.map(\.kind) {
            let network: Network = Network(virtual)
            if !networks.contains(where: network.isSame) { networks.append(network) }
        }
        let virtual: Set<IPAddress> = configuration.virtualAddresses
        // Heartbeat addresses come first, so that a network which has a link already gets no second one.
        func candidates(_ node: Node) -> [IPAddress] {
            node.addresses + (addresses[node.id] ?? []).filter { !virtual.contains($0) }
        }
        let here: [IPAddress] = candidates(node)
        return configuration.nodes.filter { $0.id != own }.flatMap { peer in
            let there: [IPAddress] = candidates(peer)
            var used: Set<IPAddress> = Set(zip(node.addresses, peer.addresses).flatMap { [$0, $1] })
            var links: [FallbackLink] = []
            for network in networks where links.count < mostPerPeer {
                guard let (local, remote): (IPAddress, IPAddress) = network.ends(here, there), local != remote,
                    used.isDisjoint(with: [local, remote])
                else { continue }
                used.formUnion([local, remote])
                links.append(FallbackLink(peer: peer.id, local: local, remote: remote))
            }
            return links
        }
    }

    private struct Network {
        let address: IPAddress
        /// The prefix lengths to try: a host prefix, or none, leaves the size of the network open.
        let prefixes: [Int]

        init(_ virtual: VirtualIP) {
            address = virtual.address
            let (host, usual): (Int, [Int]) = address.family == .v4 ? (32, [26, 24, 22, 20, 16]) : (128, [64])
            prefixes = virtual.prefix.flatMap { $0 < host ? [$0] : nil } ?? usual
        }

        func isSame(as other: Network) -> Bool {
            prefixes == other.prefixes && address.shares(prefix: prefixes[0], with: other.address)
        }

        func ends(_ here: [IPAddress], _ there: [IPAddress]) -> (IPAddress, IPAddress)? {
            for prefix in prefixes {
                if let local: IPAddress = here.first(where: { $0.shares(prefix: prefix, with: address) }),
                    let remote: IPAddress = there.first(where: { $0.shares(prefix: prefix, with: address) })
                {
                    return (local, remote)
                }
            }
            return nil
        }
    }
}
