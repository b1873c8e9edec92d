internal import CLinux
internal import LinuxIO

/// Sends announcements and probes; one packet socket, kept open, which receives nothing.
struct Announcer: ~Copyable, Sendable {
    private let descriptor: Descriptor

    /// Opens the socket in the calling thread's network namespace; needs CAP_NET_RAW.
    init() throws(SystemError) {
        let type: Int32 = Int32(SOCK_RAW.rawValue | SOCK_NONBLOCK.rawValue)
        // Protocol 0: nothing is delivered to it.
        descriptor = try Descriptor.socket(AF_PACKET, type, 0, subject: "packet")
    }

    func send(_ frame: Announcement.Frame, on link: Link) throws(SystemError) {
        let number: Int32 = descriptor.number
        var target: sockaddr_ll = sockaddr_ll()
        target.sll_family = UInt16(AF_PACKET)
        target.sll_protocol = frame.etherType.bigEndian
        target.sll_ifindex = Int32(link.index)
        target.sll_halen = 6
        withUnsafeMutableBytes(of: &target.sll_addr) { $0.copyBytes(from: frame.destination) }
        try SystemError.check("send", "announcement on \(link.name)") {
            frame.bytes.withUnsafeBytes {
                haven_sendto(number, $0.baseAddress, $0.count, &target, socklen_t(MemoryLayout<sockaddr_ll>.size))
            }
        }
    }
}
