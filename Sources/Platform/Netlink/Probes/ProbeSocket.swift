internal import CLinux
internal import LinuxIO

/// Receives the answers of one protocol on one link, before the firewall and the kernel's source checks.
final class ProbeSocket: Sendable {
    enum EtherType: UInt16 {
        case arp = 0x0806
        case ipv4 = 0x0800
        case ipv6 = 0x86DD
    }

    /// An instruction of classic BPF.
    private typealias Step = (code: UInt16, ifTrue: UInt8, ifFalse: UInt8, operand: UInt32)

    private static let framesPerRead: Int = 1024
    private static let frameLength: Int = 128
    /// Holds a round's answers for several hundred addresses.
    private static let bufferSize: Int32 = 512 << 10

    private let descriptor: Descriptor
    private let etherType: EtherType

    /// Opens a socket that receives nothing until it is bound; needs CAP_NET_RAW.
    init(_ etherType: EtherType) throws(SystemError) {
        let type: Int32 = Int32(SOCK_RAW.rawValue | SOCK_NONBLOCK.rawValue)
        descriptor = try Descriptor.socket(AF_PACKET, type, 0, subject: "packet")
        self.etherType = etherType
        _ = haven_setsockopt_int(descriptor.number, SOL_SOCKET, SO_RCVBUFFORCE, Self.bufferSize)
        try Self.attach(Self.filter(etherType), to: descriptor.number)
    }

    /// Does nothing if the socket is still bound to the link.
    func bind(to link: Link) throws(SystemError) {
        var target: sockaddr_ll = sockaddr_ll()
        target.sll_family = UInt16(AF_PACKET)
        target.sll_protocol = etherType.rawValue.bigEndian
        target.sll_ifindex = Int32(link.index)
        try SystemError.check("bind", "packet socket on \(link.name)") {
            haven_bind(descriptor.number, &target, socklen_t(MemoryLayout<sockaddr_ll>.size))
        }
    }

    /// The frames that have arrived.
    func read() -> [[UInt8]] {
        var frames: [[UInt8]] = []
        var buffer: [UInt8] = [UInt8](repeating: 0, count: Self.frameLength)
        for _ in 0..<Self.framesPerRead {
            let count: Int = buffer.withUnsafeMutableBytes {
                haven_recv(descriptor.number, $0.baseAddress, $0.count, 0)
            }
            // Reported once after the link was down.
            if count == -Int(ENETDOWN) { continue }
            guard count > 0 else { break }
            frames.append(Array(buffer.prefix(count)))
        }
        return frames
    }

    /// Keeps the link's other traffic out of the buffer.
    private static func filter(_ etherType: EtherType) -> [Step] {
        let (byte, word, equals): (UInt16, UInt16, UInt16) = (0x30, 0x20, 0x15)
        let (save, equalsSaved, finish): (UInt16, UInt16, UInt16) = (0x07, 0x1D, 0x06)
        let tests: [Step]
        switch etherType {
        case .arp:
            // A reply, or a request whose sender and target are the same.
            tests = [
                (byte, 0, 0, 21), (equals, 4, 0, 2), (word, 0, 0, 28), (save, 0, 0, 0), (word, 0, 0, 38),
                (equalsSaved, 0, 1, 0),
            ]
        case .ipv4:
            // An ICMP echo reply or "time exceeded".
            tests = [(byte, 0, 0, 23), (equals, 0, 4, 1), (byte, 0, 0, 34), (equals, 1, 0, 11), (equals, 0, 1, 0)]
        case .ipv6:
            // An ICMPv6 echo reply or neighbour advertisement.
            tests = [(byte, 0, 0, 20), (equals, 0, 4, 58), (byte, 0, 0, 54), (equals, 1, 0, 129), (equals, 0, 1, 136)]
        }
        let ends: [Step] = [(finish, 0, 0, UInt32(frameLength)), (finish, 0, 0, 0)]
        return tests + ends
    }

    private static func attach(_ steps: [Step], to number: Int32) throws(SystemError) {
        let program: [UInt8] = steps.flatMap { $0.code.nativeBytes + [$0.ifTrue, $0.ifFalse] + $0.operand.nativeBytes }
        try SystemError.check("setsockopt", "packet filter") {
            program.withUnsafeBytes { code in
                // `sock_fprog`.
                let header: (UInt16, UnsafeRawPointer?) = (UInt16(steps.count), code.baseAddress)
                return withUnsafeBytes(of: header) {
                    let size: socklen_t = socklen_t($0.count)
                    let result: Int32 = setsockopt(number, SOL_SOCKET, SO_ATTACH_FILTER, $0.baseAddress, size)
                    return result == 0 ? 0 : -Int(haven_errno())
                }
            }
        }
    }
}
