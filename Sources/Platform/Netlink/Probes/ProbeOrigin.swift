public import Primitives
internal import ProbeEvidence

/// An Ethernet link and the addresses from which this node probes on it.
public struct ProbeOrigin: Sendable {
    /// The link that carries the probes.
    public let link: Link
    /// A node with two interfaces in one network may answer its own probes.
    let ownHosts: Set<HardwareAddress>
    private let sources: [InterfaceAddress]

    /// Fails for a link that cannot carry probes.
    public init?(_ link: Link, links: [Link], addresses: [InterfaceAddress], virtual: Set<IPAddress>) {
        guard link.isEthernet, link.isUp, link.hasCarrier else { return nil }
        self.link = link
        ownHosts = Set(links.map(\.hardwareAddress))
        sources = addresses.filter { $0.link == link.index && !$0.isTentative && !virtual.contains($0.address) }
    }

    /// This node's own address in the subnet of a target.
    public func neighbour(of target: IPAddress) -> IPAddress? {
        sources.first { $0.address.shares(prefix: Int($0.prefix), with: target) }?.address
    }

    func source(for target: IPAddress) -> IPAddress? {
        let usable: [IPAddress] = sources.map(\.address).filter { $0.family == target.family }
        // The kernel lists the primary IPv4 address first, and the link-local IPv6 address last.
        let source: IPAddress? = neighbour(of: target) ?? (target.family == .v4 ? usable.first : usable.last)
        // A request from the target's own address would announce it.
        return source == target ? nil : source
    }
}
