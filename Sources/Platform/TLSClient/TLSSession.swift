import CTLS

/// The client side of TLS on a non-blocking socket, which the caller owns and polls.
///
/// Results are a count, 0 for the end, or -errno; -EAGAIN waits for an event. The proxy's event loops do not use this
/// type: they keep the socket's state in their slots, to save allocations and system calls.
public final class TLSSession {
    /// The `SSL`, for options and the peer's certificate.
    public let pointer: OpaquePointer
    private let wire: UnsafeMutablePointer<haven_wire>

    /// Prepares a session; nil if memory is short or the server name is invalid.
    ///
    /// - Parameters:
    ///   - context: An `SSL_CTX`.
    ///   - socket: It must be connected before the handshake.
    ///   - serverName: The name for SNI.
    ///   - drainsSocket: Whether to read on after a short read, so that a FIN behind it needs no second event.
    public init?(context: OpaquePointer, socket: Int32, serverName: String? = nil, drainsSocket: Bool = false) {
        let wire: UnsafeMutablePointer<haven_wire> = .allocate(capacity: 1)
        wire.initialize(to: haven_wire(fd: socket, state: drainsSocket ? HAVEN_WIRE_ENDS : 0))
        let session: OpaquePointer? = haven_tls_open(context, wire, 0)
        guard let session, serverName.map({ haven_tls_set_server_name(session, $0) == 1 }) ?? true else {
            SSL_free(session)
            wire.deallocate()
            return nil
        }
        pointer = session
        self.wire = wire
    }

    deinit {
        SSL_free(pointer)
        wire.deallocate()
    }

    /// Whether a call has found the socket's send buffer full; even a read may have to send.
    public var waitsToWrite: Bool { wire.pointee.state & HAVEN_WIRE_WRITES != 0 }

    /// Clears `waitsToWrite` after the socket has become writable.
    public func noteWritable() { wire.pointee.state &= ~HAVEN_WIRE_WRITES }

    /// Continues the handshake; 1 when it is complete.
    public func handshake() -> Int {
        assumeReadable()
        return haven_tls_handshake(pointer)
    }

    /// Reads up to `count` bytes.
    public func read(_ target: UnsafeMutableRawPointer?, _ count: Int) -> Int {
        assumeReadable()
        return haven_tls_read(pointer, target, count)
    }

    /// Writes up to `count` bytes.
    public func write(_ bytes: UnsafeRawPointer?, _ count: Int) -> Int {
        assumeReadable()
        return haven_tls_write(pointer, bytes, count)
    }

    /// Sends `close_notify`, if the socket takes it now.
    public func shutDown() { haven_tls_say_end(pointer) }

    /// Callers do not report which event occurred, so each call tries the socket.
    private func assumeReadable() { wire.pointee.state |= HAVEN_WIRE_READABLE }
}
