import CLinux
import CTLS
import ProxyProtocol
import Rules

/// Setting up a client's connection: accept, PROXY header, TLS handshake.
extension Loop {
    /// With `isClosing`, the backlog is about to be lost, so the rate limit does not apply.
    mutating func acceptClients(_ listening: SlotPointer, isClosing: Bool = false) {
        listening.clear(.paused)
        let number: Int32 = listening.pointee.listener
        let frontend: FrontendPointer = routes.frontend(number)
        let limit: Int32 = frontend.pointee.maxConnections
        let rateLimit: Int32 = isClosing || frontend.pointee.isDraining ? 0 : frontend.pointee.sessionRateLimit
        let rejects: Bool = listening.has(.virtual) && !lease.isHeld
        // Under overload, new clients wait in the backlog, so that those already accepted still get their responses.
        let signs: Bool = !isClosing && listening.pointee.bind?.pointee.isEncrypted == true
        for _ in 0..<(signs ? ProxyLimits.handshakesPerTurn : ProxyLimits.acceptsPerTurn) {
            var address: sockaddr_storage = sockaddr_storage()
            let outcome: Acceptor.Outcome =
                if rejects {
                    acceptor.reject(from: listening)
                } else if rateLimit > 0, acceptor.sessionRate(of: number, now: now) >= rateLimit {
                    .exhausted
                } else {
                    acceptor.accept(from: listening, limit: limit, address: &address)
                }
            switch outcome {
            case .accepted(let fd):
                if rateLimit > 0 { acceptor.countSession(of: number, now: now) }
                admit(fd, &address, from: listening)
            case .skipped: continue
            case .drained: return
            case .exhausted:
                // The kernel queues new connections meanwhile.
                listening.set(.paused)
                return wheel.set(listening, now + ProxyLimits.acceptPause)
            }
        }
        runQueue.append(listening)
    }

    private mutating func admit(_ fd: Int32, _ address: inout sockaddr_storage, from listening: SlotPointer) {
        let number: Int32 = listening.pointee.listener
        guard let bind = listening.pointee.bind, let client = slab.take() else {
            acceptor.release(number)
            _ = haven_close_with_reset(fd)
            return
        }
        client.pointee.kind = .client
        client.pointee.fd = fd
        client.pointee.listener = number
        client.pointee.flags = listening.pointee.flags.intersection([.virtual, .http2, .http1Only]).union(.readable)
        client.pointee.started = now
        client.pointee.idleSince = now
        counters.add(.accepted, listener: number)
        counters.add(.open, listener: number, 1)
        counters.traffic.noteAccepted(listener: number, now: now)
        if routes.frontend(number).pointee.isHTTP { client.set(.http) }
        client.setSource(&address)
        // The session is created at once, because the bind may change while the PROXY header is awaited.
        if bind.pointee.isEncrypted {
            // A bind whose certificates are unusable must not fall back to clear text.
            guard let context = bind.pointee.tls, transport.startTLS(client, context, accepts: true) else {
                return discardClient(client, reset: true)
            }
        }
        if routes.frontend(number).pointee.filtersConnections, !passesRules(client, at: .connection) { return }
        guard bind.pointee.acceptsProxy else { return secure(client) }
        client.pointee.awaitProxyHeader()
        wheel.set(client, now + routes.frontend(number).pointee.request)
        readProxyHeader(client)
    }

    // MARK: PROXY header

    /// Consumes exactly the header, because a TLS handshake that follows reads from the socket itself.
    mutating func readProxyHeader(_ client: SlotPointer) {
        let scratch: BytePointer = transport.scratch
        let count: Int = haven_recv(client.pointee.fd, scratch, ProxyHeader.longest, Int32(MSG_PEEK))
        // The call never blocks, so no signal interrupts it.
        if count == -Int(EAGAIN) { return poller.register(client) }
        guard count > 0 else { return refuseProxyHeader(client) }
        var header: ProxyHeader = ProxyHeader()
        switch header.read(ByteView(start: scratch, count: count).span) {
        case .incomplete where !client.has(.hup): poller.register(client)
        case .incomplete, .refused: refuseProxyHeader(client)
        case .complete(let end):
            guard haven_recv(client.pointee.fd, scratch, end, 0) == end else { return refuseProxyHeader(client) }
            client.pointee.announcement = header
            if header.family != .own {
                var address: sockaddr_storage = header.source.socketAddress(isV6: header.family == .v6)
                client.setSource(&address)
            }
            secure(client)
        }
    }

    /// A client without a valid header gets no response, since its identity is unknown.
    mutating func refuseProxyHeader(_ client: SlotPointer, isTimeout: Bool = false) {
        logMissingProxyHeader(client, isTimeout: isTimeout)
        counters.add(.unannounced, listener: client.pointee.listener)
        discardClient(client, reset: true)
    }

    // MARK: TLS

    /// The source address is final: starts the TLS handshake, or serves the client in clear text.
    @inline(__always)
    private mutating func secure(_ client: SlotPointer) {
        guard client.pointee.layer != nil else { return startClient(client) }
        client.pointee.beginHandshake()
        counters.traffic.noteHandshakeBegun(now: now)
        wheel.set(client, now + routes.frontend(of: client).pointee.request)
        continueClientHandshake(client)
    }

    mutating func continueClientHandshake(_ client: SlotPointer) {
        guard let session = client.pointee.tls else { return }
        switch haven_tls_handshake(session) {
        case 1:
            counters.traffic.noteHandshake(session, listener: client.pointee.listener, now: now)
            if client.has(.http), client.hasNegotiatedHTTP2 { client.set(.http2) }
            // Without a session ticket, nothing answers the client's last handshake message.
            if !client.mayRead { client.acknowledge() }
            startClient(client)
        case -Int(EAGAIN):
            client.acknowledge()
            poller.register(client)
        default:
            log.noteFailedHandshake(client: client, isTimeout: false, now: now)
            logFailedHandshake(client, isTimeout: false)
            // No reset: an alert may be on its way to the client.
            discardClient(client, reset: false)
        }
    }

    /// Application data can be read from here on.
    private mutating func startClient(_ client: SlotPointer) {
        client.pointee.handshake = Int32(clamping: now - client.pointee.idleSince)
        if routes.frontend(of: client).pointee.filtersConnections, !passesRules(client, at: .session) { return }
        counters.traffic[.frontend(client.pointee.listener)].add(.admitted)
        guard client.has(.http) else { return startSession(client) }
        // A drain waits for the first request from now on, however long the handshake took.
        client.pointee.started = now
        if client.has(.http2) { return startClientConnection(client) }
        client.pointee.awaitRequest()
        wheel.set(client, now + routes.frontend(of: client).pointee.request)
        readRequest(client)
    }
}
