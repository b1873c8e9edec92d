import CTLS

/// The load of the loops, and TLS connections and handshakes.
extension TrafficCounters {
    /// Most iterations begin and end in one millisecond; those that cross into the next make up for them on average.
    @inline(__always)
    func noteIteration(from start: Int64, to end: Int64) {
        if end > start { count(.started, at: .meter(.busyTime), now: end, amount: end &- start) }
    }

    func noteTLSOpened() {
        self[.meter(.tlsConnections)].add(.started)
        self[.meter(.tlsConnections)].add(.open)
    }

    func noteTLSClosed() { end(.meter(.tlsConnections)) }

    @inline(never)
    func noteHandshakeBegun(now: Int64) { count(.started, at: .meter(.clientHandshakes), now: now) }

    func noteHandshake(_ session: OpaquePointer, listener: Int32, now: Int64) {
        let isFull: Bool = SSL_session_reused(session) == 0
        self[.frontend(listener)].add(isFull ? .fullHandshakes : .resumedHandshakes)
        if isFull { count(.started, at: .meter(.fullClientHandshakes), now: now) }
    }

    func noteHandshake(_ session: OpaquePointer, for stream: StreamPointer, now: Int64) {
        let isFull: Bool = SSL_session_reused(session) == 0
        add(isFull ? .fullHandshakes : .resumedHandshakes, for: stream)
        if isFull { count(.started, at: .meter(.fullServerHandshakes), now: now) }
    }
}
