internal import CLinux
internal import LinuxIO
internal import Netlink
internal import Primitives

/// This node's interfaces and addresses, through sockets that are opened when first needed and then kept.
final class AddressNetwork {
    private var route: RouteSocket?
    let prober: AddressProber
    /// The seconds after which the kernel removes an added address unless it is renewed; nil for never.
    let lifetime: UInt32?

    init(prober: AddressProber = AddressProber(), lifetime: UInt32? = nil) {
        (self.prober, self.lifetime) = (prober, lifetime)
    }

    /// All interfaces and addresses now.
    func list() throws(SystemError) -> NetworkSnapshot {
        if route == nil { route = try RouteSocket() }
        let links = try route?.links() ?? []
        return NetworkSnapshot(links: links, addresses: try route?.addresses() ?? [])
    }

    /// Adds an address; one that is there already is a success.
    func add(_ address: InterfaceAddress, _ settings: AddressSettings) throws(SystemError) {
        if route == nil { route = try RouteSocket() }
        try route?.add(address, settings)
    }

    /// Restarts the lifetime of an address that is there.
    func renew(_ address: InterfaceAddress, _ settings: AddressSettings) throws(SystemError) {
        if route == nil { route = try RouteSocket() }
        try route?.renew(address, settings)
    }

    /// Removes an address; one that is not there is a success.
    func remove(_ address: InterfaceAddress) throws(SystemError) {
        if route == nil { route = try RouteSocket() }
        try route?.remove(address)
    }

    /// Whether the kernel delivers packets for an IPv6 address of a link to this node.
    func isLocal(ipv6 address: IPAddress, on link: Link) throws(SystemError) -> Bool {
        if route == nil { route = try RouteSocket() }
        return try route?.isLocal(ipv6: address, on: link.index) == true
    }

    /// Lets an IPv4 address stay when another one of its subnet, added before it, is removed.
    ///
    /// Without this the kernel removes both. Where the setting cannot be made it stays the operator's.
    ///
    /// - Returns: Whether the setting was made.
    @discardableResult
    func keepSecondaries(on link: Link) -> Bool {
        let path = "/proc/sys/net/ipv4/conf/\(link.name)/promote_secondaries"
        guard let file = try? Descriptor.open(path, O_WRONLY) else { return false }
        return (try? file.write(Array("1".utf8))) != nil
    }
}
