internal import CLinux
public import LinuxIO
public import Primitives

/// Asks a link which other hosts have an address: by ARP probes (RFC 5227 §2.1.1) or neighbour solicitations.
///
/// One packet socket, kept open; answers are taken when the next question is asked, so nobody waits for them.
public struct RivalQuestion: ~Copyable, Sendable {
    private let descriptor: Descriptor
    private let link: Link
    private let family: IPAddress.Family

    /// The most frames that are looked at in one call: on a busy link the rest is as telling.
    private static let framesPerCall = 256
    private static let broadcast = [UInt8](repeating: 0xFF, count: 6)

    /// Opens the socket on an Ethernet link; needs CAP_NET_RAW.
    public init(on link: Link, family: IPAddress.Family = .v4) throws(SystemError) {
        self.init(link, family, try Self.socket(on: link, family))
    }

    private init(_ link: Link, _ family: IPAddress.Family, _ descriptor: consuming Descriptor) {
        self.family = family
        self.link = link
        self.descriptor = descriptor
    }

    private static func socket(on link: Link, _ family: IPAddress.Family) throws(SystemError) -> Descriptor {
        let type = Int32(SOCK_RAW.rawValue | SOCK_NONBLOCK.rawValue)
        // Protocol 0 until it is bound: nothing of other links is delivered in between.
        let number = Int32(try SystemError.check("socket", "packet") { haven_socket(AF_PACKET, type, 0) })
        let descriptor = Descriptor(owning: number)
        try admitOnlyAnswers(number, family)
        var target = target(link, family)
        try SystemError.check("bind", "packet socket on \(link.name)") {
            haven_bind(number, &target, socklen_t(MemoryLayout<sockaddr_ll>.size))
        }
        return descriptor
    }

    /// Keeps the link's other traffic out of the socket's buffer, with a classic BPF program.
    private static func admitOnlyAnswers(_ number: Int32, _ family: IPAddress.Family) throws(SystemError) {
        typealias Step = (code: UInt16, otherwise: UInt8, operand: UInt32)
        // Load the ARP operation; unless a reply, reject.
        let reply: [Step] = [(0x30, 0, 21), (0x15, 1, 2)]
        // Load the next header; unless ICMPv6, reject. Load the type; unless 136, reject.
        let advertisement: [Step] = [(0x30, 0, 20), (0x15, 3, 58), (0x30, 0, 54), (0x15, 1, 136)]
        // Accept 128 bytes. Reject.
        let steps: [Step] = (family == .v4 ? reply : advertisement) + [(0x06, 0, 128), (0x06, 0, 0)]
        let program: [UInt8] = steps.flatMap { $0.code.nativeBytes + [0, $0.otherwise] + $0.operand.nativeBytes }
        try SystemError.check("setsockopt", "packet filter") {
            program.withUnsafeBytes { code in
                // `sock_fprog`.
                let header: (UInt16, UnsafeRawPointer?) = (UInt16(steps.count), code.baseAddress)
                return withUnsafeBytes(of: header) {
                    let result: Int32 = setsockopt(
                        number,
                        SOL_SOCKET,
                        SO_ATTACH_FILTER,
                        $0.baseAddress,
                        socklen_t($0.count)
                    )
                    return result == 0 ? 0 : -Int(haven_errno())
                }
            }
        }
    }

    /// Asks who has an address; a question that is lost is asked again by the next call.
    ///
    /// Without a `source`, a host that is just testing the address for duplicates takes the question for a conflict.
    public func ask(_ address: IPAddress, from source: IPAddress? = nil) {
        guard link.isEthernet, address.family == family else { return }
        let frame = Announcement.question(about: address, from: source, hardwareAddress: link.hardwareAddress)
        var target = Self.target(link, family)
        _ = frame.bytes.withUnsafeBytes {
            haven_sendto(
                descriptor.number,
                $0.baseAddress,
                $0.count,
                &target,
                socklen_t(MemoryLayout<sockaddr_ll>.size)
            )
        }
    }

    /// Who has answered since the last call, besides this link itself: hardware addresses by address.
    public func answers() -> [IPAddress: Set<[UInt8]>] {
        var answers: [IPAddress: Set<[UInt8]>] = [:]
        var frame = [UInt8](repeating: 0, count: 128)
        for _ in 0..<Self.framesPerCall {
            let count = frame.withUnsafeMutableBytes { haven_recv(descriptor.number, $0.baseAddress, $0.count, 0) }
            guard count > 0 else { break }
            guard let (address, rival) = Announcement.claim(in: frame[..<min(count, frame.count)]),
                rival != link.hardwareAddress
            else { continue }
            answers[address, default: []].insert(rival)
        }
        return answers
    }

    private static func target(_ link: Link, _ family: IPAddress.Family) -> sockaddr_ll {
        var target = sockaddr_ll()
        target.sll_family = UInt16(AF_PACKET)
        target.sll_protocol = UInt16(family == .v4 ? 0x0806 : 0x86DD).bigEndian
        target.sll_ifindex = Int32(link.index)
        target.sll_halen = 6
        withUnsafeMutableBytes(of: &target.sll_addr) { $0.copyBytes(from: broadcast) }
        return target
    }
}
