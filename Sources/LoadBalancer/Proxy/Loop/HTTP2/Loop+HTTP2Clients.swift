import CNGHTTP2
import HTTP1
import HTTP2
import ProxyControl

/// HTTP/2 towards clients: the connection's limits, timeouts and shutdown, and the start and end of each channel.
extension Loop {
    // MARK: Connections

    mutating func startClientConnection(_ socket: SlotPointer) {
        if openClientConnection(socket) != nil { serveMultiplexer(socket) }
    }

    /// Nil if the client was reset for lack of memory.
    mutating func openClientConnection(_ socket: SlotPointer) -> MultiplexerPointer? {
        let frontend: FrontendPointer = routes.frontend(of: socket)
        let (streams, headLimit): (Int, Int) = (Int(frontend.pointee.streams), frontend.pointee.heads.bytes)
        guard let connection = MultiplexerPointer.open(on: socket, http2, streams: streams, headLimit: headLimit) else {
            discardClient(socket, reset: true)
            return nil
        }
        poller.registerInput(socket)
        return connection
    }

    /// Acts on the connection's state and deadlines after its frames were written, and sets its timer.
    mutating func reviewClient(_ connection: MultiplexerPointer) {
        let socket: SlotPointer = connection.socket
        let frontend: FrontendPointer = routes.frontend(of: socket)
        if let violation: AnswerReason = connection.pointee.violation { return expel(connection, violation) }
        let isIdle: Bool = connection.pointee.channelCount == 0
        if isIdle, connection.isFinished { return finish(connection) }
        var deadline: Int64 = .max
        let moment: Int64 = now
        func hasPassed(_ time: Int64) -> Bool {
            if time > moment { deadline = min(deadline, time) }
            return time <= moment
        }
        if !socket.pointee.output.isEmpty, hasPassed(connection.pointee.lastWrite + frontend.pointee.client) {
            return cut(socket, .clientTimeout)
        }
        // An unfinished header block holds up every stream.
        if connection.pointee.listOwner != nil, hasPassed(connection.pointee.listBegan + frontend.pointee.request) {
            return expel(connection, .requestTimeout)
        }
        switch connection.pointee.shutdown {
        case .none:
            if routes.isLeaving {
                connection.pointee.retirement.begin(now: now)
            } else if !frontend.pointee.isDraining {
                connection.pointee.retirement.cancel()
            }
            let mustClose: Bool =
                frontend.pointee.isRemoved || frontend.pointee.isPaused || connection.pointee.hasRefusedHead
                || connection.pointee.cancelsTooOften
            let retirement: Retirement = connection.pointee.retirement
            // A new connection may send its first request: its client would only connect again, or fail.
            if mustClose, socket.has(.reused) || hasPassed(socket.pointee.started + DrainLimits.freshConnection) {
                connection.announceShutdown(until: now + HTTP2Limits.shutdownNotice)
            } else if hasPassed(retirement.due(idleSince: isIdle ? socket.pointee.started : nil)) {
                if retirement.expectsStreams(at: now) {
                    connection.announceShutdown(until: now + HTTP2Limits.shutdownNotice)
                } else {
                    connection.goAway()
                }
            } else if isIdle,
                hasPassed(
                    socket.pointee.started
                        + (socket.has(.reused) ? frontend.pointee.keepAlive : frontend.pointee.request)
                )
            {
                logMissingRequest(socket, isTimeout: true)
                connection.goAway()
            }
        case .announced(let until): if hasPassed(until) { connection.goAway() }
        // A stream that libnghttp2 keeps open without a channel must not keep the connection.
        case .final:
            if isIdle, socket.pointee.output.isEmpty, !connection.pointee.needsWrite { return finish(connection) }
        }
        wheel.set(socket, deadline)
    }

    /// The session has ended in order; the socket still delivers what it holds.
    private mutating func finish(_ connection: MultiplexerPointer) {
        let socket: SlotPointer = connection.socket
        endClientSession(connection)
        // A client acknowledges what it reads, and a closed socket would answer that with a reset.
        if socket.has(.reused), !socket.pointee.output.isEmpty || socket.hasUnsentBytes() { socket.set(.uploading) }
        socket.set(.mustLinger)
        finishSending(socket, timeout: routes.frontend(of: socket).pointee.client)
    }

    /// Closes the connection of a client that has broken a rule, and counts and logs that once.
    private mutating func expel(_ connection: MultiplexerPointer, _ reason: AnswerReason) {
        let socket: SlotPointer = connection.socket
        let isExcess: Bool = reason != .http2Protocol && reason != .http2Streams && reason != .requestTimeout
        terminate(connection, code: isExcess ? NGHTTP2_ENHANCE_YOUR_CALM : NGHTTP2_PROTOCOL_ERROR)
        endClientSession(connection)
        let stream: StreamPointer = openStream(socket)
        log.noteReason(stream, reason)
        endStream(stream, isCut: true)
        socket.set(.mustLinger)
        finishSending(socket, timeout: ProxyLimits.linger)
    }

    /// Aborts all channels and frees the session, which leaves an ordinary client connection.
    ///
    /// Requests under way are logged with `reason`, or else as aborted by the client.
    mutating func endClientSession(_ connection: MultiplexerPointer, reason: AnswerReason? = nil) {
        while let channel: ChannelPointer = connection.pointee.firstChannel {
            guard let slot: SlotPointer = channel.pointee.slot else {
                channel.release()
                continue
            }
            if let reason { cut(slot, reason) } else { abort(slot) }
        }
        connection.destroy()
        countMultiplexerMemory()
    }

    // MARK: Channels

    mutating func serveClientChannel(_ channel: ChannelPointer, _ connection: MultiplexerPointer) {
        guard let client: SlotPointer = channel.pointee.slot ?? openSlot(for: channel, on: connection.socket) else {
            channel.pointee.resetCode = NGHTTP2_REFUSED_STREAM
            return channel.release()
        }
        // A client that has its response may end the upload short of its declared length.
        let isAnswered: Bool = client.pointee.phase == .flushing || client.pointee.phase == .closing
        if let fault: MessageFault = channel.pointee.inbound.fault, !isAnswered {
            return refuse(channel, client, fault)
        }
        if channel.isAborted { abort(client) } else { serveClient(client) }
    }

    /// Nil if the client has reset the stream already, or the loop has no slot.
    private mutating func openSlot(for channel: ChannelPointer, on socket: SlotPointer) -> SlotPointer? {
        guard !channel.has(.closed), let client: SlotPointer = slab.take() else { return nil }
        client.pointee.kind = .client
        client.pointee.attach(channel, on: socket)
        channel.pointee.slot = client
        client.set(
            socket.pointee.flags.intersection([.reused, .authenticated]).union([.http, .mustLinger, .readable])
        )
        client.pointee.listener = socket.pointee.listener
        client.pointee.clientAddress = socket.pointee.clientAddress
        client.pointee.sourceHash = socket.pointee.sourceHash
        client.pointee.announcement = socket.pointee.announcement
        client.pointee.address = socket.pointee.address
        client.pointee.addressLength = socket.pointee.addressLength
        client.pointee.drainMark = socket.pointee.drainMark
        client.pointee.started = now
        client.pointee.idleSince = socket.has(.reused) ? now : socket.pointee.idleSince
        client.pointee.handshake = socket.has(.reused) ? 0 : socket.pointee.handshake
        client.pointee.beginOpening()
        socket.set(.reused)
        return client
    }

    /// Parses the translated head, and starts the request like one of HTTP/1.1.
    mutating func readChannelRequest(_ client: SlotPointer) {
        guard let channel: ChannelPointer = client.channel else { return }
        let frontend: FrontendPointer = routes.frontend(of: client)
        guard channel.hasRequestHead, !frontend.pointee.buffersRequests || !awaitsBody(channel) else {
            return wheel.set(client, client.pointee.started + frontend.pointee.request)
        }
        let base: BytePointer = transport.readArea
        let count: Int = channel.receive(into: base, max(channel.pointee.inbound.headBytes, ProxyLimits.headReadBytes))
        let bytes: ByteView = ByteView(start: base, count: max(0, count))
        switch heads.request.read(bytes.span, within: frontend.pointee.heads) {
        case .complete(let end):
            // Only logs read the version from the text again.
            let version: BytePointer = base + heads.request.targetRange.upperBound + " HTTP/".utf8.count
            (version[0], version[2]) = (UInt8(ascii: "2"), UInt8(ascii: "0"))
            if heads.request.authenticatesConnection { client.socket.set(.authenticated) }
            startRequest(client, Message(base: base, count: count, headCount: end))
        case .refused(let fault): refuseHead(channel, client, AnswerReason(fault))
        case .incomplete: refuseHead(channel, client, .badRequest)
        }
    }

    private mutating func refuse(_ channel: ChannelPointer, _ client: SlotPointer, _ fault: MessageFault) {
        guard client.pointee.phase == .opening, fault != .malformed else {
            let reason: AnswerReason = fault == .tooLong ? .headTooLong : .badRequest
            guard client.pointee.phase == .opening else { return cut(client, reason) }
            return closeUnanswered(openStream(client), reason, reset: true)
        }
        channel.pointee.inbound.fault = nil
        refuseHead(channel, client, fault == .tunnel ? .notImplemented : .headTooLong)
    }

    private mutating func refuseHead(_ channel: ChannelPointer, _ client: SlotPointer, _ reason: AnswerReason) {
        if reason == .headTooLong || reason == .targetTooLong, let connection = channel.pointee.connection,
            !connection.pointee.hasRefusedHead
        {
            connection.pointee.hasRefusedHead = true
            counters.add(.http2HeaderList, listener: client.pointee.listener)
        }
        answer(openStream(client), reason)
    }

    /// The channel has taken the whole response.
    mutating func finishClientChannel(_ client: SlotPointer) {
        guard let channel: ChannelPointer = client.channel else { return }
        channel.finishSending()
        if channel.pointee.inbound.message.phase == .body { _ = discardAvailableInput(client) }
        guard channel.has(.sentEnd), !channel.has(.closed) else {
            return awaitEnd(of: channel, client, timeout: routes.frontend(of: client).pointee.client)
        }
        // The client is still uploading. Some, such as curl 7.88, drop the response if a reset comes with it.
        client.pointee.beginClosing()
        let limit: Int64 = client.pointee.started + ProxyLimits.longestDiscardedUpload
        wheel.set(client, min(now + HTTP2Limits.uploadSilence, limit))
    }

    /// The part of `discardClient` that concerns HTTP/2; true if nothing is left to do.
    @inline(never)
    mutating func discardHTTP2Client(_ client: SlotPointer) -> Bool {
        guard let channel: ChannelPointer = client.channel else {
            if let connection: MultiplexerPointer = client.pointee.multiplexer { endClientSession(connection) }
            return false
        }
        if let stream: StreamPointer = client.pointee.stream { endStream(stream, isCut: true) }
        freeChannel(channel, client)
        return true
    }
}
