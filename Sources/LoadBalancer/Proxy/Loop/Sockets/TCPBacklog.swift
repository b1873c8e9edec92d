import CLinux

/// What the kernel has yet to deliver on a TCP socket.
struct TCPBacklog {
    /// Segments.
    let unacknowledged: UInt32
    /// Bytes.
    let notSent: UInt32
    /// The retransmission timeouts since the peer's last acknowledgement.
    let retransmissions: UInt8

    /// Nil for any other descriptor.
    init?(_ socket: Int32) {
        // `struct tcp_info` as 32-bit words. The C library's version ends before `tcpi_notsent_bytes`.
        var info: InlineArray<37, UInt32> = InlineArray(repeating: 0)
        let result: Int32 = withUnsafeMutableBytes(of: &info) { raw in
            var length: socklen_t = socklen_t(raw.count)
            return getsockopt(socket, Int32(IPPROTO_TCP), TCP_INFO, raw.baseAddress, &length)
        }
        guard result == 0 else { return nil }
        (unacknowledged, notSent) = (info[6], info[36])
        // `tcpi_retransmits` is the third byte.
        retransmissions = withUnsafeBytes(of: info[0]) { $0[2] }
    }
}
