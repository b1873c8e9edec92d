internal import CLinux
public import LinuxIO
public import Primitives

/// Finds out whether a TCP port answers a SYN, without completing the handshake; needs CAP_NET_RAW.
///
/// This node's kernel knows no such connection and resets it, so the program behind the port never sees it.
public enum HandshakeProbe {
    /// What became of a SYN.
    public enum Reply: Sendable {
        case accepted, refused, silence
    }

    private static let synchronize: UInt8 = 0x02
    private static let acknowledge: UInt8 = 0x10
    /// Enough for an IPv4 header with options, and the start of a TCP header.
    private static let bufferSize: Int = 80

    /// Blocks until the port answers or the timeout ends.
    ///
    /// - Throws: Why this node could not send the probe.
    public static func reply(of target: Endpoint, within timeout: Duration) throws(SystemError) -> Reply {
        let peer: SocketAddress = SocketAddress(target.address, port: 0)
        let raw: Descriptor = try socket(peer.family, Int32(SOCK_RAW.rawValue | SOCK_NONBLOCK.rawValue))
        try SystemError.check("connect", "\(target)") { peer.withRaw { haven_connect(raw.number, $0, $1) } }
        let source: IPAddress = SocketAddress.local(of: raw.number)?.endpoint?.address ?? .unspecified
        // The bound socket keeps real connections off the probe's port.
        let holder: Descriptor = try socket(peer.family, Int32(SOCK_STREAM.rawValue))
        let own: SocketAddress = SocketAddress(source, port: 0)
        try SystemError.check("bind", "\(source)") { own.withRaw { haven_bind(holder.number, $0, $1) } }
        let port: UInt16 = SocketAddress.local(of: holder.number)?.endpoint?.port ?? 0
        let segment: [UInt8] = segment(from: Endpoint(address: source, port: port), to: target)
        try SystemError.check("send", "\(target)") { haven_send(raw.number, segment, segment.count, 0) }
        let reply: Reply = awaitAnswer(on: raw, to: segment, family: target.address.family, timeout)
        _ = consume holder
        return reply
    }

    private static func socket(_ family: Int32, _ type: Int32) throws(SystemError) -> Descriptor {
        try Descriptor.socket(family, type, Int32(IPPROTO_TCP), subject: "TCP")
    }

    private static func segment(from source: Endpoint, to target: Endpoint) -> [UInt8] {
        var segment: [UInt8] = source.port.bigEndian.nativeBytes + target.port.bigEndian.nativeBytes
        segment += UInt32.random(in: .min ... .max).nativeBytes
        // No acknowledgement; six words; a window; checksum; no urgent data. Firewalls drop a SYN without an MSS option.
        segment += [0, 0, 0, 0, 0x60, synchronize, 0xFA, 0xF0, 0, 0, 0, 0, 2, 4, 0x04, 0xC4]
        let sum: UInt16 = InternetChecksum.of(
            segment,
            protocol: 6,
            from: source.address.bytes,
            to: target.address.bytes
        )
        segment.replaceSubrange(16..<18, with: sum.bigEndian.nativeBytes)
        return segment
    }

    /// The socket also gets every other segment from that address.
    private static func awaitAnswer(
        on raw: borrowing Descriptor,
        to segment: [UInt8],
        family: IPAddress.Family,
        _ timeout: Duration
    ) -> Reply {
        let end: Instant = Clock.monotonic() + timeout
        let ports: [UInt8] = Array(segment[2..<4] + segment[0..<2])
        var buffer: [UInt8] = Array(repeating: 0, count: bufferSize)
        while case let left = (end - Clock.monotonic()).milliseconds, left > 0 {
            _ = haven_poll_one(raw.number, Int16(POLLIN), Int32(clamping: left))
            let count: Int = haven_recv(raw.number, &buffer, bufferSize, 0)
            // Only IPv4 delivers its header.
            let start: Int = family == .v4 ? Int(buffer[0] & 0x0F) * 4 : 0
            guard count > start + 13, buffer[start..<start + 4].elementsEqual(ports) else { continue }
            return buffer[start + 13] & (synchronize | acknowledge) == synchronize | acknowledge ? .accepted : .refused
        }
        return .silence
    }
}
