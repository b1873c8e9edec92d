import CLinux
import CTLS
import HTTP1
import ProxyControl

/// Relaying bytes unchanged in both directions: TCP mode, and HTTP mode after an upgrade.
extension Loop {
    /// Reads what a TCP client has sent already, so that it can go out as soon as a server connection opens.
    ///
    /// - Returns: False if the client's connection has failed.
    mutating func holdFirstBytes(_ stream: StreamPointer) -> Bool {
        let client: SlotPointer = stream.client
        let count: Int = client.receive(into: transport.scratch, ProxyLimits.headReadBytes)
        guard count > 0 else {
            if count == -Int(EAGAIN) { client.clear(.readable) }
            // The end of the input is read again when there is a server to pass it to.
            return count == 0 || count == -Int(EAGAIN) || count == -Int(EINTR)
        }
        client.noteRead(count: count, wanted: ProxyLimits.headReadBytes)
        stream.pointee.held = transport.buffer(copying: transport.scratch, count)
        stream.pointee.notes.otherBytesIn = Int64(count)
        client.pointee.sentLast = true
        return true
    }

    /// The server connection of a TCP stream is open.
    mutating func startTunnel(_ stream: StreamPointer, _ upstream: SlotPointer) {
        transport.release(&stream.pointee.held)
        stream.pointee.beginTunnel()
        activate(upstream, for: stream)
        // A TLS session may have buffered data that came with the handshake, which epoll does not report.
        if upstream.pointee.tls != nil { upstream.set(.readable) }
        upstream.set(.unanswered)
        poller.registerInput(upstream)
        serveTunnel(stream)
    }

    /// The server has agreed to an upgrade: what follows the head is no longer HTTP.
    mutating func switchProtocol(_ stream: StreamPointer, _ upstream: SlotPointer, _ response: Message) {
        let client: SlotPointer = stream.client
        // A server cannot agree to a request that it has not fully received.
        guard upstream.pointee.output.isEmpty else { return refuseResponse(stream) }
        guard let count = writeResponseHead(stream, response) else { return }
        health.noteResponse(stream.pointee.server, status: heads.response.status, routes)
        let sent: PumpResult = transport.send(
            client,
            head: heads.output,
            count,
            body: response.rest,
            response.restCount
        )
        transport.release(&upstream.pointee.input)
        if sent == .sinkFailed { return closeClient(client) }
        stream.pointee.notes.otherBytesIn &+= Int64(client.pointee.input.count)
        stream.pointee.notes.otherBytesOut &+= Int64(response.restCount)
        stream.pointee.beginTunnel()
        // What the client sent behind its request belongs to the new protocol, too.
        (upstream.pointee.output, client.pointee.input) = (client.pointee.input, Buffer())
        prepareUpgraded(client)
        prepareUpgraded(upstream)
        if let session = upstream.pointee.tls { haven_tls_believe_end(session) }
        serveTunnel(stream)
    }

    private mutating func prepareUpgraded(_ slot: SlotPointer) {
        slot.clear(.keepAlive)
        slot.set(.readable)
        slot.pointee.fullReads = 0
        slot.pointee.sentLast = false
        poller.register(slot)
    }

    /// Moves what can be moved in both directions.
    mutating func serveTunnel(_ stream: StreamPointer) {
        let client: SlotPointer = stream.client
        guard let upstream = stream.pointee.upstream else { return }
        guard relayToServer(stream, upstream), relayToClient(stream, upstream) else { return abort(client) }
        if client.has(.shut), upstream.has(.shut) { return closeTunnel(stream, upstream) }
        // A client that has timed out is not read, so only its event reports a reset.
        if stream.has(.stopped), client.has(.failed) { return abort(client) }
        let tunnel: Int64? = routes.tunnelTimeout(of: stream)
        wheel.set(client, now + (tunnel ?? routes.clientTimeout(of: stream)))
        wheel.set(upstream, now + (tunnel ?? routes.serverTimeout(of: stream)))
        guard client.has(.shut) || upstream.has(.shut) else { return }
        if let time: Int64 = finTimeout(of: client, stream) { wheel.set(client, now + time) }
        if let time: Int64 = finTimeout(of: upstream, stream) { wheel.set(upstream, now + time) }
    }

    /// The `timeout-client-fin` or `timeout-server-fin` of one side, if a half-closed tunnel waits for that side.
    private mutating func finTimeout(of side: SlotPointer, _ stream: StreamPointer) -> Int64? {
        let isClient: Bool = side == stream.client
        guard let other: SlotPointer = isClient ? stream.pointee.upstream : stream.client else { return nil }
        // A side is not idle while the other one does not take what it has sent.
        let isAwaited: Bool =
            side.has(.shut)
            ? !Self.hasUnsent(to: other, from: side) : other.has(.shut) && Self.hasUnsent(to: side, from: other)
        guard isAwaited else { return nil }
        let time: Int64 =
            isClient ? routes.frontend(of: stream).pointee.clientFin : routes.pool(of: stream).pointee.serverFin
        return time > 0 ? time : nil
    }

    /// Ends the direction from an idle side, as HAProxy does, and resets a side that does not read its data.
    ///
    /// `timeout` names the side's own timeout, which applies where the pool has no `timeout-tunnel`.
    mutating func expireTunnel(_ stream: StreamPointer, _ timeout: AnswerReason) {
        let client: SlotPointer = stream.client
        guard let upstream: SlotPointer = stream.pointee.upstream else { return abort(client) }
        let (side, other): (SlotPointer, SlotPointer) =
            timeout == .clientTimeout ? (client, upstream) : (upstream, client)
        let isTunnelTimeout: Bool = routes.tunnelTimeout(of: stream) != nil && finTimeout(of: side, stream) == nil
        let reason: AnswerReason = isTunnelTimeout ? .tunnelTimeout : timeout
        if Self.hasUnsent(to: side, from: other) { return cut(client, reason) }
        side.pointee.deadline = .max
        // The other side's timer runs on.
        if other.has(.shut) || Self.hasUnsent(to: other, from: side) { return }
        if stream.pointee.notes.answer == nil { log.noteReason(stream, reason) }
        if side == client { stream.set(.stopped) }
        Self.relayEnd(from: side, to: other)
        if side.has(.shut) { return closeTunnel(stream, upstream) }
        if let time: Int64 = finTimeout(of: other, stream), now + time < other.pointee.deadline {
            wheel.set(other, now + time)
        }
    }

    private static func hasUnsent(to sink: SlotPointer, from source: SlotPointer) -> Bool {
        !sink.pointee.output.isEmpty || source.pointee.pipeCount > 0
    }

    /// Returns false if the tunnel is broken.
    @inline(__always)
    private mutating func relayToServer(_ stream: StreamPointer, _ upstream: SlotPointer) -> Bool {
        if upstream.has(.shut) { return true }
        switch pump(&stream.pointee.requestBody, from: stream.client, to: upstream) {
        case .blocked, .yielded: break
        case .ended: Self.relayEnd(from: stream.client, to: upstream)
        case .sinkFailed:
            // What the server sent before it closed is still to be delivered.
            stream.set(.stopped)
            stream.pointee.responseBody.endsWithError = true
            transport.dropPending(from: stream.client, to: upstream)
            upstream.set([.shut, .readable])
        case .done, .sourceFailed, .malformed: return false
        }
        return true
    }

    /// Returns false if the tunnel is broken.
    @inline(__always)
    private mutating func relayToClient(_ stream: StreamPointer, _ upstream: SlotPointer) -> Bool {
        let client: SlotPointer = stream.client
        if client.has(.shut) { return true }
        let isFirstAnswer: Bool = upstream.has([.unanswered, .readable])
        switch pump(&stream.pointee.responseBody, from: upstream, to: client) {
        case .blocked, .yielded:
            // A direct client would not delay its first ACK. Later messages have no known end, and each would cost one.
            guard isFirstAnswer else { break }
            upstream.acknowledge()
            if upstream.pointee.sentLast { upstream.clear(.unanswered) }
        case .ended: Self.relayEnd(from: upstream, to: client)
        case .sourceFailed:
            // As under HAProxy, the client gets a FIN: a reset would discard what the server sent before.
            if !stream.pointee.responseBody.endsWithError { stream.pointee.notes.abortCause = .serverAbort }
            stream.set(.stopped)
            upstream.set(.shut)
            client.set(.shut)
        case .done, .sinkFailed, .malformed: return false
        }
        return true
    }

    private static func relayEnd(from source: SlotPointer, to sink: SlotPointer) {
        sink.set(.shut)
        // If the other direction has ended too, closing sends the FIN. TLS needs its `close_notify` in any case.
        if sink.pointee.tls != nil || !source.has(.shut) { sink.endSending() }
    }

    /// Both directions have ended, so closing loses nothing.
    private mutating func closeTunnel(_ stream: StreamPointer, _ upstream: SlotPointer) {
        let client: SlotPointer = stream.client
        // Unread input would make the kernel send a reset, which can overtake the server's last data.
        let hasUnreadInput: Bool = stream.has(.stopped)
        discardServer(upstream, reset: false)
        if !stream.has(.http) {
            shortSessions.note(now - client.pointee.started, at: stream.pointee.listener, now: now)
        }
        endStream(stream, isCut: stream.pointee.notes.abortCause == .serverAbort || stream.pointee.notes.answer != nil)
        if hasUnreadInput { linger(client) } else { discardClient(client, reset: false) }
    }
}
