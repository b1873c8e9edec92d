import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyProtocol

/// What a check says before all else to a server that expects the PROXY protocol.
enum CheckAnnouncement {
    /// In bytes that the proxy speaks for itself; in text the check's own connection, because there are servers that know no
    /// other line (proxy-protocol.txt §2.1).
    static func bytes(_ version: ProxyHeaderVersion, from socket: Int32, to place: ServerPlace) -> [UInt8] {
        var header = ProxyHeader()
        if version == .v1, case .network(let endpoint) = place, let own = SocketAddress.local(of: socket)?.endpoint {
            header.family = endpoint.address.family == .v4 ? .v4 : .v6
            header.source = ProxyEnd(own.address, own.port)
            header.destination = ProxyEnd(endpoint.address, endpoint.port)
        }
        let written = header.encoded(version)
        return (0..<written.count).map { written.bytes[$0] }
    }
}

extension ProxyEnd {
    fileprivate init(_ address: IPAddress, _ port: UInt16) {
        self.init(port: port)
        for (index, byte) in address.bytes.enumerated() { self.address[index] = byte }
    }
}
