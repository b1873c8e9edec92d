/// HTTP/2 by prior knowledge (RFC 9113 §3.3) on a bind that also serves HTTP/1.
///
/// The HTTP/1 parser refuses the preface for its version, so other requests pay nothing for this.
extension Loop {
    /// Continues as an HTTP/2 connection, whose first bytes have been read already.
    @inline(never)
    mutating func switchToHTTP2(_ socket: SlotPointer, _ bytes: BytePointer, _ count: Int) {
        socket.clear(.headStarted)
        guard let connection: MultiplexerPointer = openClientConnection(socket) else { return }
        connection.receive(bytes, count, now: now)
        transport.release(&socket.pointee.input)
        serveMultiplexer(socket)
    }
}

extension UnsafeMutablePointer<Slot> {
    /// Whether a client that is free to choose its version has begun with the preface; the session checks the rest.
    @inline(never)
    func beginsHTTP2(with bytes: ByteView) -> Bool {
        guard !has(.reused), !has(.http1Only), bytes.starts(with: ("PRI * HTTP/2.0" as StaticString).bytes) else {
            return false
        }
        return pointee.tls.map { SessionProperties(session: $0).applicationProtocol.isEmpty } ?? true
    }
}
