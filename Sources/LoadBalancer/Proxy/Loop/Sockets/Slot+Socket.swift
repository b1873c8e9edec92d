import CLinux
import CTLS
import ProxyControl

/// System calls on a slot's socket, through its TLS session or channel if it has one.
///
/// Failures are returned as -errno.
extension UnsafeMutablePointer<Slot> {
    /// Reads available bytes; 0 at the end of the input.
    @inline(__always)
    func receive(into target: BytePointer, _ count: Int) -> Int {
        guard let session = pointee.layer else { return haven_recv(pointee.fd, target, count, 0) }
        if has(.channel) { return ChannelPointer(session).receive(into: target, count) }
        return haven_tls_read(session, target, count)
    }

    /// Writes as much as the socket takes.
    ///
    /// With `isCorked`, the kernel holds a partial segment back for what follows.
    @inline(__always)
    func transmit(_ bytes: BytePointer, _ count: Int, isCorked: Bool = false) -> Int {
        guard let session = pointee.layer else {
            noteWrite()
            return haven_send(pointee.fd, bytes, count, isCorked ? Int32(MSG_MORE) : 0)
        }
        if has(.channel) { return ChannelPointer(session).transmit(bytes, count) }
        if isCorked { pointee.wire.state |= HAVEN_WIRE_MORE }
        defer { pointee.wire.state &= ~HAVEN_WIRE_MORE }
        return Self.writeRecords(session, bytes, count)
    }

    @inline(__always)
    func noteWrite() { pointee.wire.state |= HAVEN_WIRE_DELAYS_ACKS }

    /// Sends the ACK for what was read, because the rest of a message is still to come.
    ///
    /// Linux delays ACKs by 40 ms on a socket that takes turns with its peer, and a peer without `TCP_NODELAY` holds its
    /// next small write back until then. One call lasts until the next write.
    func acknowledge() {
        let socket: SlotPointer = socket
        let needed: UInt32 = HAVEN_WIRE_DELAYS_ACKS | (socket.pointee.layer == nil ? 0 : HAVEN_WIRE_OWES_ACK)
        guard socket.pointee.wire.state & needed == needed else { return }
        socket.pointee.wire.state &= ~needed
        _ = haven_setsockopt_int(socket.pointee.fd, Int32(IPPROTO_TCP), TCP_QUICKACK, 1)
    }

    /// Each TLS record takes a write of its own.
    private static func writeRecords(_ session: OpaquePointer, _ bytes: BytePointer, _ count: Int) -> Int {
        var sent: Int = 0
        while sent < count {
            let result: Int = haven_tls_write(session, bytes + sent, count - sent)
            guard result > 0 else { return sent > 0 ? sent : result }
            sent += result
        }
        return sent
    }

    /// What a read would return, without consuming anything: 1 for data, 0 for the end of the input.
    func peek() -> Int {
        var byte: UInt8 = 0
        return peek(into: &byte, 1)
    }

    /// Copies available bytes without consuming them.
    func peek(into target: BytePointer, _ count: Int) -> Int {
        if let session = pointee.layer {
            // A channel reports its end by an event.
            if has(.channel) { return -Int(EAGAIN) }
            // Ask the socket, whatever the last event reported.
            pointee.wire.state |= HAVEN_WIRE_READABLE
            return Int(haven_tls_peek(session, target, count))
        }
        return haven_recv(pointee.fd, target, count, Int32(MSG_PEEK) | Int32(MSG_DONTWAIT))
    }

    /// Whether the peer has neither closed nor sent anything.
    func isOpenAndSilent() -> Bool { peek() == -Int(EAGAIN) }

    /// Whether a read may return something at once: a TLS session may have buffered what the socket delivered.
    @inline(__always)
    var mayRead: Bool {
        guard has(.readable) else { return false }
        guard let session = pointee.layer else { return true }
        return pointee.wire.state & HAVEN_WIRE_READABLE != 0 || has(.channel) || SSL_has_pending(session) != 0
    }

    /// A short read means that the socket is drained, unless a FIN is pending: that must be read, too.
    ///
    /// TLS returns one record at a time, so a short read proves nothing there.
    @inline(__always)
    func noteRead(count: Int, wanted: Int) {
        if pointee.layer != nil { return }
        if count < wanted {
            pointee.fullReads = 0
            if !has(.hup) { clear(.readable) }
        } else if pointee.fullReads < 255 {
            pointee.fullReads += 1
        }
    }

    /// Records the readiness that epoll reported.
    @inline(__always)
    func noteEvents(_ events: UInt32) {
        let failure: UInt32 = EPOLLHUP.rawValue | EPOLLERR.rawValue
        let end: UInt32 = failure | EPOLLRDHUP.rawValue
        let input: UInt32 = end | EPOLLIN.rawValue
        if events & input != 0 {
            set(.readable)
            if events & end != 0 { set(events & failure != 0 ? [.hup, .failed] : .hup) }
        }
        guard pointee.layer != nil else { return }
        if events & input != 0 { pointee.wire.state |= HAVEN_WIRE_READABLE }
        if events & end != 0 { pointee.wire.state |= HAVEN_WIRE_ENDS }
        if events & EPOLLOUT.rawValue != 0, pointee.wire.state & HAVEN_WIRE_WRITES != 0 {
            pointee.wire.state &= ~HAVEN_WIRE_WRITES
            // A TLS read was blocked on a write and can continue now.
            set(.readable)
        }
    }

    /// Whether the kernel holds bytes that the peer has not acknowledged.
    func hasUndeliveredBytes() -> Bool {
        TCPBacklog(pointee.fd).map { $0.unacknowledged > 0 || $0.notSent > 0 } ?? false
    }

    /// Whether the kernel holds bytes that the peer has had no space for.
    func hasUnsentBytes() -> Bool { TCPBacklog(pointee.fd).map { $0.notSent > 0 } ?? false }

    /// Whether the TLS handshake has selected HTTP/2.
    var hasNegotiatedHTTP2: Bool { pointee.tls.map { SessionProperties(session: $0).selectedHTTP2 } ?? false }

    /// Why a server connection ended without a response, by the result of the last read.
    func reason(forReadResult result: Int) -> AnswerReason {
        if let channel { return channel.pointee.lossReason }
        // Retransmissions or keepalive probes went unanswered.
        if result == -Int(ETIMEDOUT) || result == -Int(EHOSTUNREACH) { return .serverTimeout }
        guard result == -Int(EPROTO), !has(.reused), let session: OpaquePointer = pointee.tls else {
            return .serverClosed
        }
        // In TLS 1.3, the alert that rejects a client certificate arrives in place of the first response.
        return SSL_get_shutdown(session) & SSL_RECEIVED_SHUTDOWN != 0 ? .handshakeFailed : .serverClosed
    }

    /// Shuts down the sending side.
    ///
    /// HTTP/2 has no way to do that in the middle of a message.
    func endSending() {
        if has(.channel) { return }
        sendCloseNotify()
        _ = haven_shutdown(pointee.fd, Int32(SHUT_WR))
    }

    /// Sends `close_notify` corked, so that it shares a segment with the FIN that follows.
    func sendCloseNotify() {
        guard let session = pointee.layer else { return }
        pointee.wire.state |= HAVEN_WIRE_MORE
        haven_tls_say_end(session)
    }
}
