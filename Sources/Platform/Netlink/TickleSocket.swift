internal import CLinux
public import LinuxIO
public import Primitives

/// Sends tickle ACKs from a virtual IP.
///
/// A client answers an ACK outside its window with one that has the right numbers (RFC 9293 §3.10.7.4). This node does not
/// know the connection, so its kernel replies with a RST that the client accepts. A live connection is not affected.
public struct TickleSocket: ~Copyable, Sendable {
    private let descriptor: Descriptor
    private let link: UInt32

    /// Packets to clients that are gone stay charged to the socket until neighbour resolution fails.
    private static let bufferSize: Int32 = 8 << 20

    /// Opens a raw socket, which receives nothing; the address must be on the link with that index.
    public init(from address: IPAddress, link: UInt32) throws(SystemError) {
        self.init(link, try Self.socket(address, link))
    }

    private init(_ link: UInt32, _ descriptor: consuming Descriptor) {
        self.link = link
        self.descriptor = descriptor
    }

    private static func socket(_ address: IPAddress, _ link: UInt32) throws(SystemError) -> Descriptor {
        let source: SocketAddress = SocketAddress(address, port: 0, scope: link)
        let type: Int32 = Int32(SOCK_RAW.rawValue | SOCK_NONBLOCK.rawValue)
        let descriptor: Descriptor = try Descriptor.socket(source.family, type, Int32(IPPROTO_RAW), subject: "raw")
        let number: Int32 = descriptor.number
        // Binding lets routing rules for the source address apply.
        try SystemError.check("bind", "\(address)") { source.withRaw { haven_bind(number, $0, $1) } }
        _ = haven_setsockopt_int(number, SOL_SOCKET, SO_SNDBUFFORCE, bufferSize)
        return descriptor
    }

    /// Sends one tickle ACK; one that cannot be sent is lost like any packet.
    public func tickle(_ client: Endpoint, from server: Endpoint) {
        let packet: [UInt8] = Self.packet(to: client, from: server)
        _ = SocketAddress(client.address, port: 0, scope: link).withRaw {
            haven_sendto(descriptor.number, packet, packet.count, $0, $1)
        }
    }

    private static func packet(to client: Endpoint, from server: Endpoint) -> [UInt8] {
        let (source, destination): ([UInt8], [UInt8]) = (server.address.bytes, client.address.bytes)
        var segment: [UInt8] = server.port.bigEndian.nativeBytes + client.port.bigEndian.nativeBytes
        // Sequence and acknowledgement number 0; five words; ACK; a window; checksum; no urgent data.
        segment += [0, 0, 0, 0, 0, 0, 0, 0, 0x50, 0x10, 4, 0, 0, 0, 0, 0]
        let sum: UInt16 = InternetChecksum.of(segment, protocol: 6, from: source, to: destination)
        segment.replaceSubrange(16..<18, with: sum.bigEndian.nativeBytes)
        // The kernel fills in the IPv4 header's checksum.
        let header: [UInt8] =
            client.address.family == .v4
            ? [0x45, 0, 0, 40, 0, 0, 0x40, 0, 64, 6, 0, 0] : [0x60, 0, 0, 0, 0, 20, 6, 64]
        return header + source + destination + segment
    }
}
