internal import CLinux
public import LinuxIO
public import Primitives

/// Reads the kernel's cache of TCP metrics, the only trace of connections that have ended; see ip-tcp_metrics(8).
public enum TCPMetrics {
    /// GENL_ID_CTRL, and its CTRL_CMD_GETFAMILY with the attributes of a family's ID and name.
    private static let control: (type: UInt16, command: UInt8, id: Int, name: Int) = (16, 3, 1, 2)
    /// TCP_METRICS_CMD_GET.
    private static let listCommand: UInt8 = 1
    /// TCP_METRICS_ATTR_…, for IPv4 and IPv6.
    private static let peerAttributes: [Int] = [1, 2]
    private static let sourceAttributes: [Int] = [11, 12]
    private static let ageAttribute: Int = 3
    /// The size of `genlmsghdr`.
    private static let headerSize: Int = 4

    /// The peers whose connections with a local address have ended lately, the latest first.
    public static func peers(of local: IPAddress, within age: Duration) throws(SystemError) -> [IPAddress] {
        var socket: NetlinkSocket = try NetlinkSocket(NETLINK_GENERIC)
        var lookup: NetlinkMessage = request(control.type, control.command, flags: NLM_F_ACK, &socket)
        lookup.appendAttribute(control.name, Array("tcp_metrics\0".utf8))
        var family: UInt16?
        try socket.exchange(lookup, subject: "find tcp_metrics") { answer in
            var reader: NativeReader = NativeReader(attributes(of: answer)[control.id] ?? [])
            family = reader.read()
        }
        guard let family else { return [] }
        var found: [(peer: IPAddress, age: Int64)] = []
        let listing: NetlinkMessage = request(family, listCommand, flags: NLM_F_DUMP, &socket)
        try socket.exchange(listing, subject: "list TCP metrics") { answer in
            let values: [Int: ArraySlice<UInt8>] = attributes(of: answer)
            func address(_ types: [Int]) -> IPAddress? {
                types.lazy.compactMap { values[$0] }.first.flatMap { IPAddress(bytes: Array($0)) }
            }
            var reader: NativeReader = NativeReader(values[ageAttribute] ?? [])
            guard address(sourceAttributes) == local, let peer: IPAddress = address(peerAttributes),
                let milliseconds: Int64 = reader.read(), milliseconds <= age.milliseconds
            else { return }
            found.append((peer, milliseconds))
        }
        return found.sorted { $0.age < $1.age }.map(\.peer)
    }

    private static func request(
        _ type: UInt16,
        _ command: UInt8,
        flags: Int32,
        _ socket: inout NetlinkSocket
    ) -> NetlinkMessage {
        var message: NetlinkMessage = NetlinkMessage(
            type: type,
            flags: UInt16(NLM_F_REQUEST | flags),
            sequence: socket.nextSequence()
        )
        message.append([command, 1, 0, 0])
        return message
    }

    private static func attributes(of answer: NetlinkAnswer) -> [Int: ArraySlice<UInt8>] {
        var reader: NativeReader = NativeReader(answer.body.dropFirst(headerSize))
        var result: [Int: ArraySlice<UInt8>] = [:]
        while let (type, value) = reader.nextAttribute() { result[type] = value }
        return result
    }
}
