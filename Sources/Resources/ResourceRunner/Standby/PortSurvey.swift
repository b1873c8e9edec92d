internal import LinuxIO
internal import Netlink
internal import Primitives
internal import ReplicatedState

/// Observes who listens at the TCP ports of a service.
struct PortSurvey {
    /// From here on, the kernel may have chosen the port.
    private static let firstEphemeralPort: UInt16 = 32768
    private static let mostEndpoints: Int = 64
    private static let probeTimeout: Duration = .milliseconds(200)

    /// This node's addresses, without the virtual IPs and the loopback addresses.
    let own: Set<IPAddress>
    private let listeners: [TCPSockets.Entry]

    init(virtualAddresses: Set<IPAddress>) {
        let general: Set<IPAddress> = Set(["0.0.0.0", "::", "127.0.0.1", "::1"].compactMap { IPAddress($0) })
        let present: [IPAddress] = (try? AddressNetwork().list())?.addresses.map(\.address) ?? []
        own = Set(present).subtracting(general).subtracting(virtualAddresses)
        var sockets: TCPSockets? = try? TCPSockets()
        listeners = (try? sockets?.listeners(at: own.union(general).union(virtualAddresses))) ?? []
    }

    /// On the holder: where these sockets would listen on any node, at the ports that no other program shares.
    func endpoints(of inodes: Set<UInt32>) -> [Endpoint] {
        let shared: Set<UInt16> = Set(listeners.filter { !inodes.contains($0.inode) }.map(\.local.port))
        let endpoints: [Endpoint] = listeners.map(\.local).filter {
            !shared.contains($0.port) && !own.contains($0.address) && $0.port < Self.firstEphemeralPort
        }
        return Set(endpoints).sorted { "\($0)" < "\($1)" }.prefix(Self.mostEndpoints).flatMap(Self.covered)
    }

    /// On the holder: its own addresses that these sockets are bound to.
    func ownAddresses(of inodes: Set<UInt32>) -> Set<IPAddress> {
        own.intersection(listeners.filter { inodes.contains($0.inode) }.map(\.local.address))
    }

    /// On a standby: a socket that would keep the service from listening at one of these endpoints.
    func conflict(with endpoints: [Endpoint]) -> TCPSockets.Entry? {
        listeners.first { other in
            let wanted: [Endpoint] = endpoints.filter { $0.port == other.local.port }
            return !wanted.isEmpty
                && Self.covered(by: other.local).contains { taken in
                    wanted.contains { $0.accepts(taken.address) || taken.accepts($0.address) }
                }
        }
    }

    /// A socket at `::` has the port for IPv4 too, unless it is set to IPv6 only.
    private static func covered(by endpoint: Endpoint) -> [Endpoint] {
        guard endpoint.address.family == .v6, endpoint.address.isUnspecified, let loopback = IPAddress("127.0.0.1"),
            (try? HandshakeProbe.reply(of: Endpoint(address: loopback, port: endpoint.port), within: probeTimeout))
                == .accepted
        else { return [endpoint] }
        return [endpoint, Endpoint(address: .unspecified, port: endpoint.port)]
    }
}
