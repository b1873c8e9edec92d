internal import CLinux
internal import LinuxIO

/// A netlink socket for requests, each answered by an acknowledgement or a list.
struct NetlinkSocket: ~Copyable, Sendable {
    private let descriptor: Descriptor
    private var sequence: UInt32 = 0
    private var buffer: [UInt8] = [UInt8](repeating: 0, count: Self.receiveSize)

    /// The longest wait for one answer, in milliseconds.
    private static let answerLimit: Int32 = 250
    /// The kernel fills at most 32 KiB a receive.
    private static let receiveSize: Int = 65_536
    /// The most messages read as the answer to one request.
    private static let answerCount: Int = 100_000

    /// Opens a socket of a `NETLINK_…` family in the calling thread's network namespace.
    init(_ family: Int32) throws(SystemError) { descriptor = try Self.open(family, groups: 0) }

    static func open(_ family: Int32, groups: UInt32, subject: String = "netlink") throws(SystemError) -> Descriptor {
        let type: Int32 = Int32(SOCK_RAW.rawValue | SOCK_NONBLOCK.rawValue)
        let descriptor: Descriptor = try Descriptor.socket(AF_NETLINK, type, family, subject: subject)
        let number: Int32 = descriptor.number
        var address: sockaddr_nl = sockaddr_nl()
        address.nl_family = sa_family_t(AF_NETLINK)
        address.nl_groups = groups
        try SystemError.check("bind", subject) {
            haven_bind(number, &address, socklen_t(MemoryLayout<sockaddr_nl>.size))
        }
        return descriptor
    }

    mutating func nextSequence() -> UInt32 {
        // Wraps after four billion requests; only neighbours must differ.
        sequence &+= 1
        return sequence
    }

    /// Sends a request and reads until its acknowledgement, its error or the end of its list.
    mutating func exchange(
        _ message: NetlinkMessage,
        subject: String,
        _ take: (NetlinkAnswer) -> Void
    ) throws(SystemError) {
        let number: Int32 = descriptor.number
        let expected: UInt32 = sequence
        try SystemError.check("netlink", subject) {
            message.bytes.withUnsafeBytes { haven_send(number, $0.baseAddress, $0.count, 0) }
        }
        var seen: Int = 0
        while seen < Self.answerCount {
            for answer in NetlinkAnswer.split(try receive(subject)) where answer.sequence == expected {
                seen += 1
                switch Int32(answer.type) {
                case NLMSG_DONE, NLMSG_ERROR:
                    var reader: NativeReader = NativeReader(answer.body)
                    let code: Int32 = reader.read(Int32.self) ?? (Int32(answer.type) == NLMSG_DONE ? 0 : -EPROTO)
                    if code < 0 { throw SystemError(call: "netlink", subject: subject, code: -code) }
                    return
                default: take(answer)
                }
            }
        }
        throw SystemError(call: "netlink", subject: subject, code: EOVERFLOW)
    }

    private mutating func receive(_ subject: String) throws(SystemError) -> ArraySlice<UInt8> {
        let number: Int32 = descriptor.number
        while true {
            let count: Int = buffer.withUnsafeMutableBytes { haven_recv(number, $0.baseAddress, $0.count, 0) }
            if count >= 0 { return buffer[..<count] }
            if count == -Int(EINTR) { continue }
            guard count == -Int(EAGAIN) else {
                throw SystemError(call: "netlink", subject: subject, code: Int32(-count))
            }
            let ready: Int = try SystemError.check("poll", subject) { haven_wait_readable(number, Self.answerLimit) }
            if ready == 0 { throw SystemError(call: "netlink", subject: subject, code: ETIMEDOUT) }
        }
    }
}
