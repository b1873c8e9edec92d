internal import CLinux
internal import LinuxIO

/// A packet that the agent sends to one of its own tables over the loopback interface.
///
/// Sets belong to a table, and a table sees only packets of its family, so it is an IPv4 packet for `inet` and an ARP
/// packet for `arp`. Both addresses are in 127.0.0.0/8: if the tables are missing, the packet is not forwarded.
struct RenewalPacket {
    /// Where a family's header has the fields, as offsets.
    struct Layout {
        let token: Int
        let ticket: Int
        let duration: Int

        init(_ family: FilterBatch.Family) {
            switch family {
            // Source address, destination address, identification.
            case .inet: (token, ticket, duration) = (12, 16, 4)
            // Sender address, target address, operation.
            case .arp: (token, ticket, duration) = (14, 24, 6)
            }
        }
    }

    enum Kind {
        case ticketRequest(TicketLifetime)
        /// The lease lasts this long from now on.
        case renewal(Duration)

        /// The value of the packet's duration field.
        var field: [UInt8] {
            let value: UInt16 =
                switch self {
                case .ticketRequest(let lifetime): lifetime.rawValue
                case .renewal(let duration): UInt16(duration / .milliseconds(1))
                }
            return withUnsafeBytes(of: value.bigEndian) { Array($0) }
        }
    }

    /// Names the installation of the tables that the packet is meant for.
    let token: [UInt8]
    let ticket: [UInt8]
    let kind: Kind

    /// Reserved for experiments (RFC 3692); sending it takes a raw socket.
    static let ipProtocol: UInt8 = 253

    /// What the guard's renewals carry in place of an installation's token.
    static let guardToken: [UInt8] = [127, 0, 0, 0]

    /// The loopback address that carries the low 24 bits of a number.
    static func address(_ number: UInt32) -> [UInt8] {
        [127] + withUnsafeBytes(of: number.bigEndian) { Array($0.dropFirst()) }
    }

    /// The packet without its link-layer header.
    func encoded(for family: FilterBatch.Family) -> [UInt8] {
        let time: [UInt8] = kind.field
        switch family {
        case .arp:
            let noHardware: [UInt8] = [0, 0, 0, 0, 0, 0]
            return Array([[0, 1, 8, 0, 6, 4], time, noHardware, token, noHardware, ticket].joined())
        case .inet:
            var header: [UInt8] = Array([[0x45, 0, 0, 20], time, [0, 0, 1, Self.ipProtocol, 0, 0]].joined())
            header += token + ticket
            header.replaceSubrange(10..<12, with: InternetChecksum.of(header).bigEndian.nativeBytes)
            return header
        }
    }
}

/// Sends renewal packets through a packet socket, which bypasses routing and every output chain.
struct RenewalSocket: ~Copyable, Sendable {
    private let descriptor: Descriptor

    /// Opens the socket in the calling thread's network namespace; needs CAP_NET_RAW.
    init() throws(SystemError) {
        let type: Int32 = Int32(SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue)
        // Protocol 0: it receives nothing.
        descriptor = try Descriptor.socket(AF_PACKET, type, 0, subject: "packet")
    }

    /// Sends the packet to both tables; it may be lost or delayed like any other.
    func send(_ packet: RenewalPacket) throws(SystemError) {
        let number: Int32 = descriptor.number
        for family in FilterBatch.Family.allCases {
            let bytes: [UInt8] = packet.encoded(for: family)
            var target: sockaddr_ll = sockaddr_ll()
            target.sll_family = UInt16(AF_PACKET)
            target.sll_protocol = UInt16(family == .arp ? 0x0806 : 0x0800).bigEndian
            target.sll_ifindex = 1
            // Broadcast: accepted whatever the interface's address is, and never answered by an ICMP error.
            target.sll_halen = 6
            target.sll_addr = (0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0, 0)
            do throws(SystemError) {
                try SystemError.check("send", "on the interface lo") {
                    haven_sendto(number, bytes, bytes.count, &target, socklen_t(MemoryLayout<sockaddr_ll>.size))
                }
            } catch {
                // A full queue is a lost packet.
                guard error.wouldBlock || error.code == ENOBUFS else { throw error }
            }
        }
    }
}
