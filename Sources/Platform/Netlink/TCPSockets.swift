internal import CLinux
public import LinuxIO
public import Primitives

/// Lists and resets the TCP sockets of a network namespace, whichever process owns them; see sock_diag(7).
public struct TCPSockets: ~Copyable, Sendable {
    /// A connected socket.
    ///
    /// IPv4-mapped addresses appear as IPv4.
    public struct Entry: Hashable, Sendable {
        /// This end.
        public let local: Endpoint
        /// The other end.
        public let remote: Endpoint
        /// As in the links of /proc/PID/fd.
        public let inode: UInt32
        /// Of a listening socket, the connections that wait to be accepted.
        fileprivate let queued: Int
        fileprivate let family: UInt8
        /// `inet_diag_sockid`, whose cookie tells this socket from a later one with the same ends.
        fileprivate let identity: [UInt8]
    }

    private var socket: NetlinkSocket

    /// TCPDIAG_GETSOCK and SOCK_DESTROY.
    ///
    /// Every dump walks the kernel's whole hash table. This one covers both address families, for which
    /// SOCK_DIAG_BY_FAMILY needs two; an IPv6 socket can have an IPv4 connection.
    private static let listType: UInt16 = 18
    private static let destroyType: UInt16 = 21
    private static let identitySize: Int = 48
    /// ESTABLISHED, SYN_RECV, FIN_WAIT1, CLOSE_WAIT, LAST_ACK and CLOSING: the other end may still wait for this one.
    private static let openStates: UInt32 = [1, 3, 4, 8, 9, 11].reduce(0) { $0 | 1 << $1 }
    /// SYN_RECV.
    private static let handshakeStates: UInt32 = 1 << 3
    /// LISTEN.
    private static let listenStates: UInt32 = 1 << 10
    /// INET_DIAG_BC_JMP, INET_DIAG_BC_S_COND and INET_DIAG_BC_D_COND.
    private static let jump: UInt8 = 1
    private static let localCondition: UInt8 = 7
    private static let remoteCondition: UInt8 = 8

    /// Opens the socket in the calling thread's network namespace.
    public init() throws(SystemError) { socket = try NetlinkSocket(NETLINK_SOCK_DIAG) }

    /// The open sockets that have one of these local or remote addresses; about 100,000 at most.
    public mutating func list(local: Set<IPAddress>, remote: Set<IPAddress> = []) throws(SystemError) -> [Entry] {
        try list(Self.openStates, local: local, remote: remote)
    }

    /// The connections to these addresses whose handshake has begun and is not complete.
    public mutating func handshakes(at local: Set<IPAddress>) throws(SystemError) -> [Entry] {
        try list(Self.handshakeStates, local: local, remote: [])
    }

    /// Where sockets listen that are bound to one of these addresses.
    public mutating func listening(at local: Set<IPAddress>) throws(SystemError) -> Set<Endpoint> {
        Set(try listeners(at: local).map(\.local))
    }

    /// The listening sockets that are bound to one of these addresses.
    public mutating func listeners(at local: Set<IPAddress>) throws(SystemError) -> [Entry] {
        try list(Self.listenStates, local: local, remote: [])
    }

    /// The connections that wait to be accepted at each listening socket of these addresses.
    public mutating func backlogs(at local: Set<IPAddress>) throws(SystemError) -> [Endpoint: Int] {
        Dictionary(try listeners(at: local).map { ($0.local, $0.queued) }, uniquingKeysWith: +)
    }

    private mutating func list(
        _ states: UInt32,
        local: Set<IPAddress>,
        remote: Set<IPAddress>
    ) throws(SystemError) -> [Entry] {
        guard !local.isEmpty || !remote.isEmpty else { return [] }
        let filter: [UInt8] = Self.filter(
            local.map { (Self.localCondition, $0) } + remote.map { (Self.remoteCondition, $0) }
        )
        // An `inet_diag_req` for any socket in these states, then INET_DIAG_REQ_BYTECODE.
        var message: NetlinkMessage = request(Self.listType, flags: NLM_F_DUMP)
        message.append([UInt8](repeating: 0, count: 4 + Self.identitySize))
        message.append(states)
        message.append(UInt32(0))
        message.appendAttribute(1, filter)
        var entries: [Entry] = []
        do throws(SystemError) {
            try socket.exchange(message, subject: "list TCP sockets") { answer in
                if let entry = Self.entry(answer.body) { entries.append(entry) }
            }
        } catch {
            // An unfinished dump blocks the socket.
            socket = try NetlinkSocket(NETLINK_SOCK_DIAG)
            guard error.code == EOVERFLOW else { throw error }
        }
        return entries
    }

    /// Aborts a socket: its peer gets a RST and its owner ECONNABORTED.
    ///
    /// One that is gone already is no error.
    ///
    /// - Throws: EOPNOTSUPP where the kernel lacks `CONFIG_INET_DIAG_DESTROY`.
    public mutating func reset(_ entry: Entry) throws(SystemError) {
        // An `inet_diag_req_v2`.
        var message: NetlinkMessage = request(Self.destroyType, flags: NLM_F_ACK)
        message.append([entry.family, UInt8(IPPROTO_TCP), 0, 0])
        message.append(Self.openStates)
        message.append(entry.identity)
        do throws(SystemError) { try socket.exchange(message, subject: "reset a TCP socket") { _ in } } catch {
            guard error.code == ENOENT || error.code == ESTALE else { throw error }
        }
    }

    private mutating func request(_ type: UInt16, flags: Int32) -> NetlinkMessage {
        NetlinkMessage(type: type, flags: UInt16(NLM_F_REQUEST | flags), sequence: socket.nextSequence())
    }

    /// Bytecode that accepts a socket if any condition holds.
    ///
    /// Reaching the end accepts, and a jump past it rejects. A true condition goes on to a jump to the end; a false one
    /// skips that jump.
    private static func filter(_ conditions: [(code: UInt8, address: IPAddress)]) -> [UInt8] {
        var program: [UInt8] = []
        for (code, address) in conditions {
            let size: UInt8 = UInt8(12 + address.bytes.count)
            var step: [UInt8] = [code, size] + UInt16(size + 4).nativeBytes
            // `inet_diag_hostcond`: family, prefix length, any port, address.
            step += [UInt8(address.family == .v4 ? AF_INET : AF_INET6), UInt8(address.bits), 0, 0]
            step += Int32(-1).nativeBytes + address.bytes
            if !program.isEmpty { step += [jump, 4] + UInt16(clamping: program.count + 4).nativeBytes }
            program = step + program
        }
        return program
    }

    /// Reads an `inet_diag_msg`.
    private static func entry(_ body: ArraySlice<UInt8>) -> Entry? {
        var reader: NativeReader = NativeReader(body)
        guard let family = reader.take(4)?.first, let identity = reader.take(identitySize).map(Array.init) else {
            return nil
        }
        func endpoint(port: Int, address start: Int) -> Endpoint? {
            var bytes: ArraySlice<UInt8> = identity[start..<start + (family == UInt8(AF_INET) ? 4 : 16)]
            if bytes.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]) { bytes = bytes.suffix(4) }
            let number: UInt16 = UInt16(identity[port]) << 8 | UInt16(identity[port + 1])
            return IPAddress(bytes: Array(bytes)).map { Endpoint(address: $0, port: number) }
        }
        guard let local = endpoint(port: 0, address: 4), let remote = endpoint(port: 2, address: 20) else { return nil }
        // `idiag_rqueue` follows `idiag_expires`.
        _ = reader.take(4)
        let queued: Int = Int(reader.read(UInt32.self) ?? 0)
        // `idiag_inode` follows `idiag_wqueue` and `idiag_uid`.
        _ = reader.take(8)
        let inode: UInt32 = reader.read() ?? 0
        return Entry(local: local, remote: remote, inode: inode, queued: queued, family: family, identity: identity)
    }
}
