import Balancing
import HTTP1
import ProxyControl

/// Server connections around their streams: putting a request on one, and keeping it for the next.
extension Loop {
    mutating func serveServer(_ upstream: SlotPointer) {
        guard let stream = upstream.pointee.stream else { return serveIdle(upstream) }
        switch upstream.pointee.phase {
        case .connecting: serveConnecting(stream, upstream)
        case .handshake: continueServerHandshake(stream, upstream)
        default: serveServerSide(stream, upstream)
        }
    }

    mutating func expireServer(_ upstream: SlotPointer) {
        guard let stream = upstream.pointee.stream else {
            if let connection: MultiplexerPointer = upstream.pointee.multiplexer { return connection.schedule() }
            if upstream.has(.channel) { return discardServer(upstream, reset: true) }
            trusts[upstream.pointee.server].noteOpen(idleFor: now - upstream.pointee.started, now: now)
            return closeIdle(upstream)
        }
        // The server's events never reached the loop.
        if upstream.has(.unwatched) {
            return stream.pointee.phase == .connecting ? failAttempt(stream, .noMemory) : answer(stream, .noMemory)
        }
        switch upstream.pointee.phase {
        case .connecting: failAttempt(stream, .connectTimeout)
        case .handshake:
            log.noteHandshakeTimeout(server: upstream, now: now)
            failAttempt(stream, .handshakeTimeout)
        default: expireServerSide(stream, upstream)
        }
    }

    /// Input on an idle connection ends it, unless it belongs to TLS itself, such as a session ticket.
    private mutating func serveIdle(_ upstream: SlotPointer) {
        if upstream.usesHTTP2 {
            return upstream.has(.channel) ? serveClosingChannel(upstream) : serveMultiplexer(upstream)
        }
        guard upstream.has(.readable) else { return }
        guard upstream.pointee.tls != nil, !upstream.has(.hup), upstream.isOpenAndSilent() else {
            noteIdleClosed(upstream)
            return closeIdle(upstream)
        }
        upstream.clear(.readable)
    }

    // MARK: Sending a request

    /// Sends the request in `heads.output` on an idle connection, or on a new one as soon as that is open.
    mutating func forward(_ stream: StreamPointer, _ count: Int) {
        if routes.pool(of: stream).pointee.abortsOnClose { watchForClose(stream.client) }
        let isReplayable: Bool = mayReplay(stream)
        while !routes.isSuspect(stream.pointee.server, at: now), isReplayable || mayReuseForUnrepeatable(stream),
            let upstream = takeIdle(for: stream)
        {
            // A request that cannot be sent twice must not meet a connection that its server has just closed.
            if !isReplayable, !upstream.isOpenAndSilent() {
                noteIdleClosed(upstream)
                discardServer(upstream, reset: false)
                continue
            }
            attach(upstream, to: stream)
            counters.add(.idle, server: upstream.pointee.server, -1)
            counters.traffic.add(.connectionReuses, for: stream)
            upstream.pointee.activate()
            if transport.send(upstream, heads.output, count) == .sinkFailed {
                // The connection was closed before, so the server has read nothing.
                closeServer(upstream)
                continue
            }
            if isReplayable { hold(stream, count) }
            return startForwarding(stream, upstream)
        }
        hold(stream, count)
        connect(stream)
    }

    /// Sends the request of a stream that had to wait as if it had just arrived.
    mutating func forwardHeld(_ stream: StreamPointer) {
        guard stream.has(.http), let held = stream.pointee.held.base else { return connect(stream) }
        let count: Int = stream.pointee.held.count
        heads.output.update(from: held, count: count)
        transport.release(&stream.pointee.held)
        stream.clear(.replayable)
        forward(stream, count)
    }

    /// Keeps a copy of the request in `heads.output`.
    mutating func hold(_ stream: StreamPointer, _ count: Int) {
        stream.pointee.held = transport.buffer(copying: heads.output, count)
        if mayReplay(stream) { stream.set(.replayable) }
    }

    /// Whether the request may be sent twice: it is complete, and its method or `retry-on` allows that.
    @inline(__always)
    private mutating func mayReplay(_ stream: StreamPointer) -> Bool {
        stream.has(.requestDone)
            && (stream.pointee.method.isIdempotent || routes.pool(of: stream).pointee.retryOn.contains(.nonIdempotent))
    }

    /// An attempt begins on this connection.
    @inline(__always)
    mutating func attach(_ upstream: SlotPointer, to stream: StreamPointer) {
        stream.attach(upstream)
        counters.add(.open, server: upstream.pointee.server, 1)
        counters.traffic.begin(.server(upstream.pointee.server), now: now)
        counters.noteAttempt(server: upstream.pointee.server, at: now)
    }

    /// The stream has reached its server.
    @inline(__always)
    mutating func activate(_ upstream: SlotPointer, for stream: StreamPointer) {
        upstream.pointee.activate()
        stream.pointee.notes.noteConnected(now)
        if stream.has(.logged) { captureSource(stream, upstream) }
        counters.add(.requests, server: upstream.pointee.server)
        guard stream.has(.unproven) else { return }
        stream.clear(.unproven)
        StickEntry(stream, routes, now: now)?.prove()
        RuleStickEntries(stream, routes, now: now)?.storeRequestKey()
    }

    /// The request head has been written to the server connection.
    mutating func startForwarding(_ stream: StreamPointer, _ upstream: SlotPointer) {
        if !stream.has(.replayable) { transport.release(&stream.pointee.held) }
        stream.pointee.beginForwarding()
        activate(upstream, for: stream)
        // A server that rejects every request may have responded during the connect, and that event is not repeated.
        if upstream.has(.readable) { runQueue.append(upstream) }
        if stream.has(.requestDone) {
            stream.client.pointee.deadline = .max
            wheel.set(upstream, now + DeliveryCheck.begin(stream, upstream, timeout: routes.serverTimeout(of: stream)))
        } else {
            upstream.pointee.deadline = .max
            pumpRequest(stream, upstream)
        }
    }

    // MARK: Reuse

    @inline(__always)
    mutating func reuseMode(_ stream: StreamPointer) -> ConnectionReuse {
        stream.client.has(.authenticated) ? .never : routes.server(of: stream).pointee.reuse
    }

    @inline(__always)
    private mutating func takeIdle(for stream: StreamPointer) -> SlotPointer? {
        let reuse: ConnectionReuse = reuseMode(stream)
        if let upstream = idle.take(for: stream, reuse: reuse, routes) { return upstream }
        // An HTTP/1 client keeps one idle connection, and this one leads to another server.
        if reuse == .never, let reserved = stream.client.pointee.bound, reserved.pointee.phase == .idle {
            closeIdle(reserved)
        }
        return nil
    }

    /// Keeps the connection of a complete response for reuse, or closes it.
    @inline(__always)
    mutating func releaseUpstream(_ stream: StreamPointer, _ upstream: SlotPointer) {
        // A read that ended exactly with the response leaves open whether more follows.
        let isReusable: Bool =
            upstream.has(.keepAlive) && stream.has(.requestDone) && upstream.pointee.output.isEmpty
            && upstream.pointee.input.isEmpty && !upstream.has(.hup) && routes.isCurrent(upstream)
            && (!upstream.mayRead || upstream.isOpenAndSilent())
        guard isReusable else {
            if upstream.has([.keepAlive, .hup]) { trusts[upstream.pointee.server].noteClosed(idleFor: 0, now: now) }
            return discardServer(upstream, reset: false)
        }
        if upstream.has(.reused) { trusts[upstream.pointee.server].noteKept(now: now) }
        upstream.pointee.started = now
        stream.detachUpstream()
        upstream.clear(.readable)
        upstream.pointee.awaitReuse()
        transport.releasePipe(upstream)
        poller.registerInput(upstream)
        counters.traffic.end(.server(upstream.pointee.server))
        counters.add(.open, server: upstream.pointee.server, -1)
        counters.add(.idle, server: upstream.pointee.server, 1)
        wheel.set(upstream, now + ProxyLimits.idleServer)
        if reuseMode(stream) == .never {
            if let other = stream.client.pointee.bound { closeIdle(other) }
            idle.reserve(upstream, for: stream.client.socket)
        } else if let oldest = idle.share(upstream) {
            closeIdle(oldest)
        }
    }
}
