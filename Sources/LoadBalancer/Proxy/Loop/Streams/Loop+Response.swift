import CLinux
import HTTP1
import ProxyControl

/// Events and timeouts of a stream's server side, and relaying the response.
extension Loop {
    mutating func serveServerSide(_ stream: StreamPointer, _ upstream: SlotPointer) {
        if stream.pointee.phase == .tunnel { return serveTunnel(stream) }
        if stream.pointee.isSending {
            pumpRequest(stream, upstream)
            guard stream.pointee.upstream == upstream else { return }
        } else if !upstream.pointee.output.isEmpty, transport.flush(upstream) == .sinkFailed {
            transport.release(&upstream.pointee.output)
            stream.client.clear(.keepAlive)
        }
        pumpResponse(stream, upstream)
    }

    mutating func expireServerSide(_ stream: StreamPointer, _ upstream: SlotPointer) {
        if stream.pointee.phase == .tunnel { return expireTunnel(stream, .serverTimeout) }
        if stream.has(.acceptedEarly), stream.pointee.responseBody.isComplete { return stopRequest(stream, upstream) }
        if stream.pointee.hasResponded { return cut(stream.client, .serverTimeout) }
        switch DeliveryCheck.run(stream, upstream, routes, now: now) {
        case .undelivered: return failAttempt(stream, .connectTimeout)
        case .waiting(let deadline): return wheel.set(upstream, deadline)
        case .timedOut: break
        }
        health.noteBadResponse(stream.pointee.server, routes)
        if !retry(stream, upstream, after: .responseTimeout) { answer(stream, .serverTimeout) }
    }

    /// Relays the response as far as both sockets allow.
    mutating func pumpResponse(_ stream: StreamPointer, _ upstream: SlotPointer) {
        guard stream.pointee.phase == .forwarding else { return pumpResponseBody(stream, upstream) }
        let client: SlotPointer = stream.client
        // The client may be waiting for an interim response that its socket did not take.
        if !client.pointee.output.isEmpty, transport.flush(client) == .sinkFailed { return closeClient(client) }
        if upstream.has(.readable), !readResponse(stream, upstream) { upstream.acknowledge() }
    }

    /// Counts an invalid response against the server, and answers 502.
    mutating func refuseResponse(_ stream: StreamPointer, _ reason: AnswerReason = .badResponse) {
        health.noteBadResponse(stream.pointee.server, routes)
        answer(stream, reason)
    }

    // MARK: Heads

    /// Returns false if the final head is still to come.
    private mutating func readResponse(_ stream: StreamPointer, _ upstream: SlotPointer) -> Bool {
        while upstream.has(.readable) {
            let held: Int = Int(upstream.pointee.input.end)
            let wanted: Int =
                held > 0
                ? transport.reserveForHead(upstream, limit: routes.frontend(of: stream).pointee.heads.bytes)
                : upstream.pointee.forecast.firstRead
            let target: BytePointer = upstream.pointee.input.base ?? transport.readArea
            let count: Int = upstream.receive(into: target + held, wanted)
            if count == -Int(EAGAIN) { upstream.clear(.readable) }
            if count == -Int(EAGAIN) || count == -Int(EINTR) { continue }
            guard count > 0 else {
                log.noteFailedRead(server: upstream, result: count, now: now)
                handleLostResponse(stream, upstream, reason: upstream.reason(forReadResult: count))
                return true
            }
            upstream.noteRead(count: count, wanted: wanted)
            upstream.pointee.fullReads = 0
            if held > 0 { upstream.pointee.input.end += Int32(count) }
            if parseResponse(stream, upstream, target, held + count) { return true }
        }
        return false
    }

    /// Returns false if the final head is still to come.
    private mutating func parseResponse(
        _ stream: StreamPointer,
        _ upstream: SlotPointer,
        _ base: BytePointer,
        _ count: Int,
        isRepaired: Bool = false
    ) -> Bool {
        let bounds: HeadBounds = routes.frontend(of: stream).pointee.heads
        let mayUpgrade: Bool = stream.has(.upgrading)
        var start: Int = 0
        while start < count {
            let bytes: ByteView = ByteView(start: base + start, count: count - start)
            switch heads.response.read(bytes.span, to: stream.pointee.method, mayUpgrade: mayUpgrade, within: bounds) {
            case .incomplete:
                // The next read expects the head at the start of the buffer, without interim heads before it.
                transport.keepInput(upstream, base + start, count - start)
                return false
            case .refused(let fault):
                let mayRepair: Bool = routes.pool(of: stream).pointee.repairsResponses && (start > 0 || !isRepaired)
                let repair: HeadProgress = mayRepair ? repairHead(upstream, bytes, within: bounds) : .refused(fault)
                return continueInvalidHead(stream, upstream, repair, base + start, count - start)
            case .complete(let end):
                let response: Message = Message(base: base + start, count: count - start, headCount: end)
                if heads.response.isInterim {
                    guard relayInterim(stream, upstream, response.head) else { return true }
                    start += end
                    continue
                }
                if heads.response.switchesProtocol {
                    switchProtocol(stream, upstream, response)
                } else if !retryForStatus(stream, upstream) {
                    startResponse(stream, upstream, response)
                }
                return true
            }
        }
        transport.release(&upstream.pointee.input)
        return false
    }

    /// Follows the outcome of the attempt to repair a head; false if the final head is still to come.
    private mutating func continueInvalidHead(
        _ stream: StreamPointer,
        _ upstream: SlotPointer,
        _ repair: HeadProgress,
        _ base: BytePointer,
        _ count: Int
    ) -> Bool {
        switch repair {
        case .incomplete:
            transport.keepInput(upstream, base, count)
            return false
        case .complete:
            guard let repaired: BytePointer = upstream.pointee.input.base else { return false }
            return parseResponse(stream, upstream, repaired, upstream.pointee.input.count, isRepaired: true)
        case .refused(let fault):
            health.noteBadResponse(stream.pointee.server, routes)
            if retry(stream, upstream, after: .junkResponse) { return true }
            answer(stream, fault == .headTooLong || fault == .tooManyFields ? .responseHeadTooLong : .badResponse)
            return true
        }
    }

    /// Relays a 1xx response; false if the stream has ended.
    private mutating func relayInterim(_ stream: StreamPointer, _ upstream: SlotPointer, _ head: ByteView) -> Bool {
        stream.pointee.interims += 1
        guard stream.pointee.interims <= ProxyLimits.interimResponses else {
            refuseResponse(stream)
            return false
        }
        let client: SlotPointer = stream.client
        // A client that has not even taken the previous interim response does without this one.
        if !stream.has(.oldVersion), client.pointee.output.isEmpty {
            let count: Int = heads.writeInterim(head)
            stream.pointee.notes.otherBytesOut &+= Int64(count)
            guard transport.send(client, heads.output, count) != .sinkFailed else {
                closeClient(client)
                return false
            }
        }
        if stream.has(.requestDone) { wheel.set(upstream, now + routes.serverTimeout(of: stream)) }
        return true
    }

    /// Sends the final head to the client, in one write with what has arrived of the body.
    private mutating func startResponse(_ stream: StreamPointer, _ upstream: SlotPointer, _ received: Message) {
        let client: SlotPointer = stream.client
        var response: Message = received
        guard describeResponse(stream, upstream, &response) else { return refuseResponse(stream) }
        health.noteResponse(stream.pointee.server, status: heads.response.status, routes)
        guard let count = writeResponseHead(stream, response) else { return }
        stream.pointee.beginResponse()
        let isWhole: Bool = stream.pointee.responseBody.isComplete
        // The FIN, or more of the body, can share a segment with the head.
        let isCorked: Bool =
            isWhole
            ? !client.has(.keepAlive) && !stream.has(.acceptedEarly)
            : transport.spliceAhead(&stream.pointee.responseBody, from: upstream, to: client)
        let sent: PumpResult =
            stream.pointee.responseBody.compressor == nil
            ? transport.send(
                client,
                head: heads.output,
                count,
                body: response.body,
                response.bodyCount,
                isCorked: isCorked
            )
            : transport.sendCompressed(
                &stream.pointee.responseBody,
                head: heads.output,
                count,
                of: response,
                to: client
            )
        transport.release(&upstream.pointee.input)
        if sent == .sinkFailed { return closeClient(client) }
        if isWhole { finishResponse(stream, upstream) } else { pumpResponseBody(stream, upstream) }
    }

    /// Sets the body's framing and decides on keep-alive for both connections; false if the body cannot be relayed.
    @inline(__always)
    private mutating func describeResponse(
        _ stream: StreamPointer,
        _ upstream: SlotPointer,
        _ response: inout Message
    ) -> Bool {
        let body: Body = Body(heads.response.framing, length: max(0, heads.response.contentLength))
        stream.pointee.responseBody = body
        upstream.clear([.bulk, .keepAlive])
        upstream.pointee.forecast.note(Transport.wantsSplice(body, upstream, stream.client) ? body.remaining : 0)
        if body.framing == .chunked, stream.has(.oldVersion) { return false }
        let isValid: Bool =
            body.framing == .chunked && routes.pool(of: stream).pointee.repairsResponses
            ? beginRepairedBody(&stream.pointee.responseBody, upstream, &response)
            : response.beginBody(&stream.pointee.responseBody)
        guard isValid else { return false }
        guard stream.has(.requestDone) else {
            describeEarlyResponse(stream)
            return true
        }
        // Bytes after the response belong to no request. An HTTP/1.0 request told the server to close (RFC 9112 §9.6).
        if heads.response.keepsAlive, response.restCount == 0, !stream.has(.oldVersion), !routes.closesUpstream(stream)
        {
            upstream.set(.keepAlive)
        }
        if body.framing == .untilClose { stream.client.clear(.keepAlive) }
        return true
    }

    /// The response has begun before the end of the request.
    ///
    /// Neither connection is reused after that.
    private mutating func describeEarlyResponse(_ stream: StreamPointer) {
        stream.client.clear(.keepAlive)
        if heads.response.status < 300 {
            stream.set(.acceptedEarly)
        } else {
            stream.pointee.responseBody.endsWithError = stream.pointee.responseBody.framing == .untilClose
        }
    }

    // MARK: Bodies

    private mutating func pumpResponseBody(_ stream: StreamPointer, _ upstream: SlotPointer) {
        let client: SlotPointer = stream.client
        switch pump(&stream.pointee.responseBody, from: upstream, to: client) {
        case .done: finishResponse(stream, upstream)
        case .ended where stream.pointee.responseBody.framing == .untilClose: finishResponse(stream, upstream)
        case .sourceFailed where stream.pointee.responseBody.endsWithError: finishResponse(stream, upstream)
        case .blocked, .yielded:
            if client.pointee.output.isEmpty && upstream.pointee.pipeCount == 0 {
                upstream.acknowledge()
                wheel.set(upstream, now + routes.serverTimeout(of: stream))
                if stream.has(.requestDone) { client.pointee.deadline = .max }
            } else {
                upstream.pointee.deadline = .max
                wheel.set(client, now + routes.clientTimeout(of: stream))
            }
        case .sinkFailed: closeClient(client)
        case .ended, .sourceFailed:
            health.noteBadResponse(stream.pointee.server, routes)
            cut(client, .serverClosed)
        case .malformed:
            health.noteBadResponse(stream.pointee.server, routes)
            cut(client, .badResponse)
        }
    }

    /// The whole response has been read; the client's connection sends what is left of it.
    private mutating func finishResponse(_ stream: StreamPointer, _ upstream: SlotPointer) {
        let client: SlotPointer = stream.client
        if !stream.has(.requestDone) {
            let isOpen: Bool = !upstream.has(.hup) && !upstream.has(.ended)
            // The end of the request, or of the server's connection, leads here again.
            if stream.has(.acceptedEarly), stream.pointee.isSending, isOpen { return }
            client.set([.mustLinger, .uploading])
        }
        releaseUpstream(stream, upstream)
        endStream(stream, isCut: false)
        finishSending(client, timeout: routes.frontend(of: client).pointee.client)
    }
}
