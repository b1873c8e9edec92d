import CNGHTTP2
import HTTP1
import HTTP2
import ProxyControl

/// HTTP/2 towards servers.
///
/// A request opens a connection in the usual way. If that turns out to speak HTTP/2, the request moves to a channel on
/// it, and further requests join. A connection counts as idle while it carries no request.
extension Loop {
    // MARK: Starting requests

    /// Sends the held request on an existing connection, or waits for one that is being opened.
    ///
    /// - Returns: False if the request must open a connection.
    @inline(never)
    mutating func joinConnection(_ stream: StreamPointer) -> Bool {
        guard stream.has(.http), !stream.pointee.needsHTTP1 else { return false }
        let (server, reuse): (Int32, ConnectionReuse) = (stream.pointee.server, reuseMode(stream))
        if stream.has(.needsNewConnection) { return false }
        let found: MultiplexerPointer?
        switch reuse {
        case .never:
            let routes: Routes = routes
            found =
                idle.firstReserved(for: stream) {
                    $0.pointee.multiplexer?.hasVacancy == true && routes.isCurrent($0)
                        && ServerSocket.suits($0, stream, routes)
                }?
                .pointee.multiplexer
        case .safe where stream.has(.firstRequest): return false
        case .safe, .aggressive, .always: found = http2.pointee.servers.available(for: stream, routes)
        }
        if let found {
            guard let upstream: SlotPointer = slab.take() else { return false }
            upstream.pointee.server = server
            attach(upstream, to: stream)
            counters.traffic.add(.connectionReuses, for: stream)
            sendRequest(stream, upstream, on: found)
            return true
        }
        guard reuse != .never, !stream.has(.awaitedConnection),
            let deadline: Int64 = http2.pointee.servers.wait(stream.client, for: server, now: now)
        else { return false }
        stream.set(.awaitedConnection)
        pause(stream, until: deadline)
        return true
    }

    /// Starts HTTP/2 on a connection that has just opened, if it is to speak that; false otherwise.
    mutating func startServerConnection(_ stream: StreamPointer, _ socket: SlotPointer) -> Bool {
        let server: ServerPointer = routes.server(of: stream)
        guard socket.hasNegotiatedHTTP2 || (server.pointee.assumesHTTP2 && !stream.pointee.needsHTTP1) else {
            guard server.pointee.multiplexes else { return false }
            // Other requests may depend on HTTP/2.
            if stream.pointee.needsHTTP1 {
                socket.pointee.forbidReuse()
            } else {
                endWait(stream.pointee.server, streams: 1)
            }
            return false
        }
        guard let upstream: SlotPointer = slab.take() else {
            failAttempt(stream, .noDescriptors)
            return true
        }
        guard
            let connection = MultiplexerPointer.open(
                on: socket,
                http2,
                streams: HTTP2Limits.serverStreams,
                headLimit: 0
            )
        else {
            slab.release(upstream)
            failAttempt(stream, .noMemory)
            return true
        }
        health.noteConnected(socket.pointee.server, begun: socket.pointee.started, now: now, routes)
        if reuseMode(stream) == .never {
            idle.reserve(socket, for: stream.client.socket)
        } else {
            http2.pointee.servers.add(connection, of: socket.pointee.server)
        }
        // The channel takes over the attempt with its counts.
        stream.detachUpstream()
        upstream.pointee.server = socket.pointee.server
        stream.attach(upstream)
        counters.add(.idle, server: socket.pointee.server, 1)
        // The event that ended the handshake may have brought the server's first frames.
        socket.set(.readable)
        runQueue.append(socket)
        sendRequest(stream, upstream, on: connection)
        return true
    }

    /// Makes a fresh slot, which is attached to the stream, a channel of the connection.
    private mutating func sendRequest(
        _ stream: StreamPointer,
        _ upstream: SlotPointer,
        on connection: MultiplexerPointer
    ) {
        let response: InboundMessage = .response(
            toHead: stream.pointee.method == .head,
            allowsChunks: !stream.has(.oldVersion)
        )
        let headLimit: Int = routes.frontend(of: stream).pointee.heads.bytes
        let channel: ChannelPointer = .open(on: connection, id: 0, response, headLimit: headLimit)
        channel.pointee.slot = upstream
        if !stream.has(.replayable) { channel.set(.recording) }
        upstream.pointee.kind = .server
        upstream.pointee.attach(channel, on: connection.socket)
        upstream.pointee.way = connection.socket.pointee.way
        upstream.pointee.forbidReuse()
        upstream.pointee.started = now
        upstream.pointee.activate()
        if connection.pointee.activeChannels == 0 { counters.add(.idle, server: upstream.pointee.server, -1) }
        connection.pointee.activeChannels += 1
        stream.clear(.needsNewConnection)
        guard let request: BytePointer = stream.pointee.held.base,
            transport.send(upstream, request, stream.pointee.held.count) != .sinkFailed
        else { return failAttempt(stream, .noMemory) }
        startForwarding(stream, upstream)
    }

    /// An attempt has ended without a shared connection, so the requests that waited for it open their own.
    ///
    /// They continue through their timers, because another stream is being handled.
    mutating func endWait(_ server: Int32, streams: Int?) {
        for client in http2.pointee.servers.endWait(for: server, streams: streams)
        where Self.waitingStream(of: client, for: server) != nil {
            wheel.set(client, now)
        }
    }

    private static func waitingStream(of client: SlotPointer, for server: Int32) -> StreamPointer? {
        guard client.pointee.kind == .client, let stream: StreamPointer = client.pointee.stream,
            stream.pointee.phase == .paused, stream.pointee.server == server, stream.has(.awaitedConnection),
            !stream.has(.awaitsVerdict)
        else { return nil }
        return stream
    }

    // MARK: Retries

    /// Sends a request again that the server has not processed, whatever its method; false if that is not the case.
    mutating func retryRefused(_ stream: StreamPointer, _ upstream: SlotPointer, _ channel: ChannelPointer) -> Bool {
        // If the request itself breaks connections, it must not go on to break every shared one.
        if upstream.has(.reused) { stream.set(.needsNewConnection) }
        guard channel.has(.refused), !stream.has(.stopped), stream.pointee.canReplay || channel.has(.recording) else {
            return false
        }
        if channel.has(.recording) {
            let sent: ByteView = channel.pointee.outbound.replay.copy(to: heads.output)
            let unsent: Buffer = upstream.pointee.output
            if let base: BytePointer = unsent.base {
                (heads.output + sent.count).update(from: base + Int(unsent.start), count: unsent.count)
            }
            hold(stream, sent.count + unsent.count)
        }
        counters.add(.retries, server: stream.pointee.server)
        // A server that refuses the first stream of a connection takes no requests, like one that refuses connections.
        guard channel.pointee.id > 1 else {
            stream.set(.needsNewConnection)
            failAttempt(stream, .connectRefused)
            return true
        }
        stream.set(stream.has(.refused) ? .needsNewConnection : .refused)
        stream.clear(.awaitedConnection)
        closeServer(upstream)
        let server: ServerPointer = routes.server(of: stream)
        if server.pointee.isUsable, !server.pointee.isLost { connect(stream) } else { redispatch(stream) }
        return true
    }

    // MARK: Connections

    /// Acts on the connection's state after its frames were written, and sets its timer.
    mutating func reviewServer(_ connection: MultiplexerPointer) {
        let socket: SlotPointer = connection.socket
        let server: Int32 = socket.pointee.server
        if connection.pointee.violation != nil || connection.isFinished { return closeServerConnection(connection) }
        if connection.pointee.hasSettings, !connection.pointee.isEstablished, socket.pointee.bound == nil {
            connection.pointee.isEstablished = true
            for client in http2.pointee.servers.endWait(for: server, streams: connection.pointee.streamLimit) {
                if let stream: StreamPointer = Self.waitingStream(of: client, for: server) { endPause(stream) }
            }
        }
        guard connection.pointee.channelCount == 0 else { return wheel.set(socket, .max) }
        let expiry: Int64 = socket.pointee.started + ProxyLimits.idleServer
        guard connection.hasVacancy, routes.isCurrent(socket), now < expiry,
            http2.pointee.servers.count(of: server) <= ProxyLimits.idlePerServer
        else {
            // Resets that are still to be written occupy their streams.
            if connection.pointee.needsWrite, socket.pointee.output.isEmpty { return }
            return closeServerConnection(connection)
        }
        wheel.set(socket, expiry)
    }

    /// Closes a connection.
    ///
    /// Its channels keep what has arrived, and learn of the end through the run queue.
    mutating func closeServerConnection(_ connection: MultiplexerPointer, reason: AnswerReason = .serverClosed) {
        let socket: SlotPointer = connection.socket
        let isViolation: Bool = connection.pointee.violation != nil
        while let channel: ChannelPointer = connection.pointee.firstChannel, let slot = channel.pointee.slot {
            if !channel.has(.closed) {
                nghttp2_session_set_stream_user_data(connection.session, channel.pointee.id, nil)
                if channel.pointee.inbound.fault == nil {
                    channel.pointee.lossReason = isViolation ? .badResponse : reason
                }
                channel.noteClosed(isRefused: !channel.has(.sentHead) && !isViolation)
                if channel.pointee.id > 1 { slot.set(.reused) }
            }
            connection.unlink(channel)
            slot.pointee.fd = -1
            if slot.pointee.stream == nil { freeChannel(channel, slot) } else { runQueue.append(slot) }
        }
        if !socket.has(.hup) { terminate(connection, code: isViolation ? NGHTTP2_PROTOCOL_ERROR : NGHTTP2_NO_ERROR) }
        if connection.pointee.activeChannels == 0 { counters.add(.idle, server: socket.pointee.server, -1) }
        if socket.pointee.bound != nil {
            idle.remove(socket)
        } else {
            http2.pointee.servers.remove(connection, of: socket.pointee.server)
            if !connection.pointee.isEstablished { endWait(socket.pointee.server, streams: nil) }
        }
        connection.destroy()
        transport.close(socket, reset: false)
        free(socket)
        countMultiplexerMemory()
    }

    /// `discardServer` for a connection or a channel.
    @inline(never)
    mutating func discardHTTP2Server(_ upstream: SlotPointer) {
        if let connection: MultiplexerPointer = upstream.pointee.multiplexer {
            return closeServerConnection(connection)
        }
        guard let channel: ChannelPointer = upstream.channel else { return }
        guard let stream: StreamPointer = upstream.pointee.stream else { return freeChannel(channel, upstream) }
        if let client: ChannelPointer = stream.client.channel { Self.relayReset(client, channel, stream) }
        stream.detachUpstream()
        if let connection: MultiplexerPointer = channel.pointee.connection {
            connection.pointee.activeChannels -= 1
            if connection.pointee.activeChannels == 0 { counters.add(.idle, server: upstream.pointee.server, 1) }
            // Nothing has arrived during a whole timeout, so the connection may be dead.
            if upstream.pointee.deadline <= now, connection.pointee.lastRead <= upstream.pointee.started {
                connection.pointee.shutdown = .final
            }
        }
        counters.traffic.end(.server(upstream.pointee.server))
        counters.add(.open, server: upstream.pointee.server, -1)
        // A server that has responded early still gets the end of the request.
        let isDelivering: Bool =
            channel.pointee.inbound.message.phase == .ended && channel.pointee.outbound.message.isEnded
            && stream.pointee.hasResponded && channel.pointee.connection != nil
        if isDelivering { serveClosingChannel(upstream) } else { freeChannel(channel, upstream) }
    }

    /// An event on a server's channel whose stream has ended.
    mutating func serveClosingChannel(_ upstream: SlotPointer) {
        guard let channel: ChannelPointer = upstream.channel else { return }
        awaitEnd(of: channel, upstream, timeout: ProxyLimits.idleServer)
    }

    /// Passes the error code of a reset on; gRPC derives a status from it.
    private static func relayReset(_ client: ChannelPointer, _ server: ChannelPointer, _ stream: StreamPointer) {
        // These codes describe the request and not the hop.
        func isRelayed(_ code: nghttp2_error_code) -> Bool {
            code == NGHTTP2_CANCEL || code == NGHTTP2_INTERNAL_ERROR || code == NGHTTP2_ENHANCE_YOUR_CALM
                || code == NGHTTP2_INADEQUATE_SECURITY
        }
        if let code = client.pointee.receivedReset, isRelayed(code) { server.pointee.resetCode = code }
        if let code = server.pointee.receivedReset, isRelayed(code), stream.pointee.hasResponded {
            client.pointee.resetCode = code
        }
    }
}
