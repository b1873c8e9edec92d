internal import CLinux
internal import LinuxIO
internal import Primitives

/// A socket to nf_tables, in the network namespace of the thread that opened it.
///
/// The kernel carries a batch out while it is sent, waiting for other changes of tables to end; its answer is there when
/// the call returns.
struct FilterSocket: ~Copyable, Sendable {
    private let descriptor: Descriptor
    private var sequence: UInt32 = 0
    private var buffer = [UInt8](repeating: 0, count: 65_536)

    /// The most receives for one answer.
    private static let mostReceives = 64
    /// The most receives for one dump, of up to 32 KiB each.
    private static let mostDumpReceives: Int = 1024
    private static let netlinkOptions: Int32 = 270
    private static let shortAcknowledgements: Int32 = 10

    init() throws(SystemError) {
        let opened: Descriptor = try NetlinkSocket.open(NETLINK_NETFILTER, groups: 0, subject: "nf_tables")
        let number: Int32 = opened.number
        try SystemError.check("setsockopt", "nf_tables") {
            haven_setsockopt_int(number, Self.netlinkOptions, Self.shortAcknowledgements, 1)
        }
        descriptor = opened
    }

    /// Sends a batch; returns when all of it is in force.
    ///
    /// - Throws: the first thing that the kernel refused; then none of it is.
    mutating func commit(_ batch: FilterBatch, _ subject: String) throws(SystemError) {
        let number = descriptor.number
        // Wraps after four billion messages; only neighbours must differ.
        let first = sequence
        sequence &+= batch.span
        let bytes = batch.encoded(first: first)
        try SystemError.check("nf_tables", subject) {
            bytes.withUnsafeBytes { haven_send(number, $0.baseAddress, $0.count, 0) }
        }
        var isTaken = false
        var refusal: Int32?
        for _ in 0..<Self.mostReceives {
            let count = buffer.withUnsafeMutableBytes { haven_recv(number, $0.baseAddress, $0.count, 0) }
            if count == -Int(EINTR) { continue }
            if count == -Int(EAGAIN) { break }
            guard count >= 0 else { throw SystemError(call: "nf_tables", subject: subject, code: Int32(-count)) }
            for answer in NetlinkAnswer.split(buffer[..<count]) where Int32(answer.type) == NLMSG_ERROR {
                // Of an earlier batch whose answer was given up.
                guard answer.sequence &- first < batch.span else { continue }
                var reader = NativeReader(answer.body)
                let code = reader.read(Int32.self) ?? -EPROTO
                if code != 0 { refusal = refusal ?? -code }
                if code == 0, answer.sequence &- first == batch.span - 2 { isTaken = true }
            }
        }
        if let refusal { throw SystemError(call: "nf_tables", subject: subject, code: refusal) }
        guard isTaken else { throw SystemError(call: "nf_tables", subject: subject, code: EPROTO) }
    }

    /// The number that every transaction in this network namespace increments.
    mutating func generation() throws(SystemError) -> UInt64? { try read(.generation).first?[1]?.number }

    /// The elements of a set that have not expired; none if the set is missing.
    mutating func elements(of set: LeaseTables.Set) throws(SystemError) -> [FilterElement] {
        try read(.elements(set)).flatMap(FilterElement.list)
    }

    mutating func addresses(in set: LeaseTables.Set) throws(SystemError) -> Set<IPAddress> {
        Set(try elements(of: set).compactMap { IPAddress(bytes: $0.key) })
    }

    /// Reads from the ruleset, which neither changes its generation nor waits for a transaction.
    ///
    /// - Returns: The attributes of each message of the reply; none if the table or set does not exist.
    mutating func read(_ query: FilterQuery) throws(SystemError) -> [FilterReply] {
        let number: Int32 = descriptor.number
        let own: UInt32 = sequence
        sequence &+= 1
        let bytes: [UInt8] = query.encoded(sequence: own)
        try SystemError.check("nf_tables", "read") {
            bytes.withUnsafeBytes { haven_send(number, $0.baseAddress, $0.count, 0) }
        }
        var replies: [FilterReply] = []
        for _ in 0..<Self.mostDumpReceives {
            let count: Int = try SystemError.check("nf_tables", "read") {
                buffer.withUnsafeMutableBytes { haven_recv(number, $0.baseAddress, $0.count, 0) }
            }
            // A copy: replies that shared the buffer would make the next receive copy all of it.
            for answer in NetlinkAnswer.split(Array(buffer[..<count])[...]) where answer.sequence == own {
                guard [NLMSG_ERROR, NLMSG_DONE].contains(Int32(answer.type)) else {
                    // Skips `nfgenmsg`.
                    replies.append(FilterReply(answer.body.dropFirst(4)))
                    if query.isDump { continue }
                    return replies
                }
                var reader: NativeReader = NativeReader(answer.body)
                let code: Int32 = -(reader.read(Int32.self) ?? 0)
                if code == ENOENT { return [] }
                guard code <= 0 else { throw SystemError(call: "nf_tables", subject: "read", code: code) }
                return replies
            }
        }
        throw SystemError(call: "nf_tables", subject: "read", code: EMSGSIZE)
    }
}
