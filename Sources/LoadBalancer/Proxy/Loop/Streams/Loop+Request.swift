import ProxyControl

/// Events and timeouts of a stream's client side, and relaying the request body.
extension Loop {
    mutating func serveClientSide(_ stream: StreamPointer) {
        switch stream.pointee.phase {
        case .forwarding, .responding: relayForClient(stream)
        case .queued, .connecting, .paused: serveWaiting(stream)
        case .tunnel: serveTunnel(stream)
        case .request: inspectSession(stream)
        case .ended: break
        }
    }

    mutating func expireClientSide(_ stream: StreamPointer) {
        switch stream.pointee.phase {
        case .paused: endPause(stream)
        case .queued where stream.has(.inLine): expireQueued(stream)
        case .forwarding where !stream.has(.requestDone): answer(stream, .clientTimeout)
        case .forwarding, .responding: cut(stream.client, .clientTimeout)
        case .tunnel: expireTunnel(stream, .clientTimeout)
        case .request: inspectSession(stream)
        case .queued, .connecting, .ended: abort(stream.client)
        }
    }

    private mutating func relayForClient(_ stream: StreamPointer) {
        let client: SlotPointer = stream.client
        guard !client.has(.failed) else { return abort(client) }
        guard let upstream = stream.pointee.upstream else { return }
        if !client.pointee.output.isEmpty || upstream.pointee.pipeCount > 0 { pumpResponse(stream, upstream) }
        // The stream may have ended, or moved to another server connection.
        guard stream.pointee.isRelaying, stream.pointee.upstream == upstream else { return }
        if stream.pointee.isSending { return pumpRequest(stream, upstream) }
        if client.has(.hup), abortsAfterClose(stream) { return }
        if stream.has(.stopped) { _ = discardAvailableInput(client) }
    }

    /// Relays what has arrived of the request body.
    mutating func pumpRequest(_ stream: StreamPointer, _ upstream: SlotPointer) {
        let client: SlotPointer = stream.client
        let serverDeadline: Int64 = now + routes.serverTimeout(of: stream)
        switch pump(&stream.pointee.requestBody, from: client, to: upstream) {
        case .done:
            stream.set([.requestDone, .streamedBody])
            client.pointee.deadline = .max
            wheel.set(upstream, serverDeadline)
            if routes.pool(of: stream).pointee.abortsOnClose { watchForClose(client) }
            if stream.has(.acceptedEarly) { pumpResponse(stream, upstream) }
        case .blocked, .yielded:
            // Only the side that is being waited for can time out.
            if upstream.pointee.output.isEmpty && client.pointee.pipeCount == 0 {
                client.acknowledge()
                upstream.pointee.deadline = .max
                wheel.set(client, now + routes.clientTimeout(of: stream))
            } else {
                client.pointee.deadline = .max
                wheel.set(upstream, serverDeadline)
            }
        // A client that has an early response may well stop sending.
        case .ended where stream.pointee.hasResponded, .sinkFailed: stopRequest(stream, upstream)
        case .ended: answer(stream, .clientClosed)
        case .malformed: answer(stream, .badRequest)
        case .sourceFailed: abort(client)
        }
    }

    /// Relays no more of the request body, but still the response, which the server may have sent already.
    mutating func stopRequest(_ stream: StreamPointer, _ upstream: SlotPointer) {
        let client: SlotPointer = stream.client
        stream.set(.stopped)
        client.clear(.keepAlive)
        transport.dropPending(from: client, to: upstream)
        // A server that is still reading must not wait for the rest.
        if client.has(.ended), !stream.pointee.responseBody.isComplete { upstream.endSending() }
        upstream.set(.readable)
        wheel.set(upstream, now + routes.serverTimeout(of: stream))
        // The client may be blocked in a write, and then reads nothing until its input is discarded.
        runQueue.append(client)
        pumpResponse(stream, upstream)
    }

    /// Relays a body, and queues the source if it has used up its turn.
    @inline(__always)
    mutating func pump(_ body: inout Body, from source: SlotPointer, to sink: SlotPointer) -> PumpResult {
        let result: PumpResult = transport.pump(&body, from: source, to: sink)
        if result == .yielded { runQueue.append(source) }
        return result
    }
}
