import CLinux
import HTTP1
import ProxyControl

/// A client's connection around its streams: reading request heads, keep-alive and lingering.
extension Loop {
    mutating func serveClient(_ client: SlotPointer) {
        if let stream = client.pointee.stream { return serveClientSide(stream) }
        switch client.pointee.phase {
        case .head: readRequest(client)
        case .proxyHeader: readProxyHeader(client)
        case .handshake: continueClientHandshake(client)
        case .flushing: serveFlushing(client)
        case .lingering: discardInput(client)
        case .multiplexing: serveMultiplexer(client)
        case .opening: readChannelRequest(client)
        case .closing: finishClientChannel(client)
        case .active, .connecting, .idle: break
        }
    }

    mutating func expireClient(_ client: SlotPointer) {
        if let stream = client.pointee.stream { return expireClientSide(stream) }
        switch client.pointee.phase {
        // Only a request that has begun gets a response.
        case .head where client.has(.headStarted): answer(openStream(client), .requestTimeout)
        // A reset would discard what the kernel has yet to send of the last response.
        case .head, .lingering:
            if client.pointee.phase == .head { logMissingRequest(client, isTimeout: true) }
            closeClient(client)
        case .proxyHeader: refuseProxyHeader(client, isTimeout: true)
        case .handshake:
            logFailedHandshake(client, isTimeout: true)
            log.noteFailedHandshake(client: client, isTimeout: true, now: now)
            closeClient(client)
        case .closing where client.channel?.has(.sentEnd) == true: closeClient(client)
        case .flushing, .closing: cut(client, .clientTimeout)
        case .multiplexing: client.pointee.multiplexer?.schedule()
        case .opening: answer(openStream(client), .requestTimeout)
        case .active, .connecting, .idle: abort(client)
        }
    }

    // MARK: Request heads

    /// Reads until a head is complete or the socket is drained.
    mutating func readRequest(_ client: SlotPointer) {
        // The 100 response to a buffered request.
        if !client.pointee.output.isEmpty { _ = transport.flush(client) }
        if !client.pointee.input.isEmpty, !client.has(.headStarted) {
            // A pipelined request.
            guard let base = client.pointee.input.base else { return }
            if parseRequest(client, base, client.pointee.input.count, isBuffered: true) { return }
        }
        while client.has(.readable) {
            let held: Int = Int(client.pointee.input.end)
            let wanted: Int = transport.reserveForHead(client, limit: routes.frontend(of: client).pointee.heads.bytes)
            let target: BytePointer = client.pointee.input.base ?? transport.readArea
            let count: Int = client.receive(into: target + held, wanted)
            if count == -Int(EAGAIN) {
                client.clear(.readable)
                break
            }
            if count == -Int(EINTR) { continue }
            guard count > 0 else {
                logMissingRequest(client, isTimeout: false)
                return closeClient(client)
            }
            client.noteRead(count: count, wanted: wanted)
            if held > 0 {
                client.pointee.input.end += Int32(count)
                // Only a line end can complete the head, so a trickle causes no repeated parsing.
                if count < wanted, !client.has(.awaitsBody), memchr(target + held, 0x0A, count) == nil { continue }
            }
            if parseRequest(client, target, held + count, isBuffered: held > 0) { return }
        }
        // Part of a TLS record shows nothing of the head yet.
        if client.has(.headStarted) || client.pointee.layer != nil { client.acknowledge() }
        poller.registerInput(client)
    }

    /// Returns false if the head is incomplete, or the body of a request that is buffered.
    private mutating func parseRequest(
        _ client: SlotPointer,
        _ base: BytePointer,
        _ count: Int,
        isBuffered: Bool
    ) -> Bool {
        let frontend: FrontendPointer = routes.frontend(of: client)
        let bytes: ByteView = ByteView(start: base, count: count)
        switch heads.request.read(bytes.span, within: frontend.pointee.heads) {
        case .incomplete:
            beginHead(client)
            if !isBuffered { transport.keepInput(client, base, count) }
            return false
        case .refused(.version) where client.beginsHTTP2(with: bytes): switchToHTTP2(client, base, count)
        case .refused(let fault): answer(openStream(client), AnswerReason(fault))
        case .complete(let end):
            let request: Message = Message(base: base, count: count, headCount: end)
            if frontend.pointee.buffersRequests, awaitsBody(client, request) {
                beginHead(client)
                return false
            }
            startRequest(client, request)
        }
        return true
    }

    /// Starts `timeout-http-request`; the first request is timed from the start of the connection.
    private mutating func beginHead(_ client: SlotPointer) {
        guard !client.has(.headStarted) else { return }
        if client.has(.reused) { wheel.set(client, now + routes.frontend(of: client).pointee.request) }
        client.pointee.headBegan = now
        client.set(.headStarted)
    }

    /// Keeps the bytes behind a request for the next one.
    ///
    /// The message is invalid afterwards.
    @inline(__always)
    mutating func keepPipelined(_ client: SlotPointer, after request: Message) {
        guard request.restCount > 0 else { return transport.release(&client.pointee.input) }
        guard let own = client.pointee.input.base else {
            return transport.keepInput(client, request.rest, request.restCount)
        }
        own.update(from: request.rest, count: request.restCount)
        client.pointee.input.end = Int32(request.restCount)
    }

    // MARK: After a stream

    /// Sends the rest of the last response within `timeout` milliseconds, then continues with the connection.
    @inline(__always)
    mutating func finishSending(_ client: SlotPointer, timeout: Int64) {
        if client.pointee.output.isEmpty { return awaitNextRequest(client) }
        client.pointee.beginFlushing()
        if client.has(.uploading) { runQueue.append(client) }
        wheel.set(client, now + timeout)
    }

    private mutating func serveFlushing(_ client: SlotPointer) {
        if client.has(.uploading) { _ = discardAvailableInput(client) }
        let pending: Int = client.pointee.output.count
        switch transport.flush(client) {
        case .done: awaitNextRequest(client)
        case .sinkFailed: closeClient(client)
        default:
            guard client.pointee.output.count < pending else { return }
            wheel.set(client, now + routes.frontend(of: client).pointee.client)
        }
    }

    /// The kernel has the whole response: keeps the connection or closes it.
    private mutating func awaitNextRequest(_ client: SlotPointer) {
        let frontend: FrontendPointer = routes.frontend(of: client)
        guard client.has(.keepAlive) else {
            let isClean: Bool = !client.has(.mustLinger) && client.pointee.input.isEmpty
            // A drain must see the connection until the client has all of the response.
            return isClean && !frontend.pointee.isDraining && !client.mayRead ? closeClient(client) : linger(client)
        }
        client.pointee.awaitRequest()
        client.clear([.keepAlive, .mustLinger])
        wheel.set(client, now + frontend.pointee.keepAlive)
        if client.pointee.input.isEmpty && !client.mayRead {
            poller.registerInput(client)
        } else {
            runQueue.append(client)
        }
    }

    /// Closes without a reset that could overtake the response: sends a FIN, then discards what still arrives.
    mutating func linger(_ client: SlotPointer) {
        if client.pointee.drainMark > 0 { noteFinishedInDrain(client) }
        if client.has(.channel) { return finishClientChannel(client) }
        transport.release(&client.pointee.input)
        client.pointee.beginLingering()
        client.endSending()
        client.set([.shut, .readable])
        client.pointee.started = now
        wheel.set(client, now + ProxyLimits.linger)
        discardInput(client)
    }

    private mutating func discardInput(_ client: SlotPointer) {
        guard discardAvailableInput(client) else { return closeClient(client) }
        guard client.has(.uploading) else { return }
        // Many clients send their whole body before they read, and a reset would hide the response from them.
        let silence: Int64 = now + routes.frontend(of: client).pointee.client
        wheel.set(client, min(silence, client.pointee.started + ProxyLimits.longestDiscardedUpload))
    }

    /// Reads past TLS, since no further request follows; false once the client has closed.
    mutating func discardAvailableInput(_ client: SlotPointer) -> Bool {
        for _ in 0..<ProxyLimits.readsPerTurn {
            let count: Int =
                client.channel?.receive(into: transport.scratch, ProxyLimits.readBytes)
                ?? haven_recv(client.pointee.fd, transport.scratch, ProxyLimits.readBytes, 0)
            if count == -Int(EAGAIN) {
                poller.registerInput(client)
                return true
            }
            guard count > 0 || count == -Int(EINTR) else { return false }
        }
        runQueue.append(client)
        return true
    }
}
