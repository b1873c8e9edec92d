import HTTP1
import ProxyControl

/// Responses that the proxy generates.
extension Loop {
    /// Ends a stream that cannot be served: with an error response in HTTP mode, with a FIN in TCP mode.
    mutating func fail(_ stream: StreamPointer, _ reason: AnswerReason) {
        if stream.has(.http) { return answer(stream, reason) }
        // Lingering would hold on to what the process is short of.
        if reason.isLocalShortage { return closeUnanswered(stream, reason, reset: false) }
        linger(endUnanswered(stream, reason))
    }

    /// Logs a stream and closes its connections without a response.
    mutating func closeUnanswered(_ stream: StreamPointer, _ reason: AnswerReason, reset: Bool) {
        discardClient(endUnanswered(stream, reason), reset: reset)
    }

    /// Logs a stream and closes its server connection; returns the client, which is still open.
    private mutating func endUnanswered(_ stream: StreamPointer, _ reason: AnswerReason) -> SlotPointer {
        let client: SlotPointer = stream.client
        log.noteReason(stream, reason)
        if let upstream: SlotPointer = stream.pointee.upstream { closeServer(upstream) }
        // The client has received nothing, so nothing is cut.
        endStream(stream, isCut: false)
        return client
    }

    /// Ends an HTTP stream with an error response, or cuts the connection if a response has begun.
    mutating func answer(_ stream: StreamPointer, _ reason: AnswerReason) {
        if stream.pointee.hasResponded { return cut(stream.client, reason) }
        if rules.prepareErrorPage(status: reason.code, for: stream, routes, now: now) { return reply(stream, reason) }
        log.noteAnswer(stream, reason)
        let keepsAlive: Bool = reason.keepsConnection(of: stream)
        let count: Int = heads.writeAnswer(reason, withBody: stream.pointee.method != .head, keepsAlive: keepsAlive)
        sendAnswer(stream, count, keepsAlive: keepsAlive)
    }

    /// Ends a stream with the complete response in `heads.output`.
    ///
    /// `keepsAlive` requires that the request has been read to its end and consumed with `keepPipelined`.
    mutating func sendAnswer(_ stream: StreamPointer, _ count: Int, keepsAlive: Bool) {
        let client: SlotPointer = stream.client
        countAnswer(stream)
        if let upstream = stream.pointee.upstream { closeServer(upstream) }
        if !stream.pointee.requestBody.isComplete, stream.pointee.notes.answer?.endsUpload != true {
            client.set(.uploading)
        }
        stream.pointee.notes.otherBytesOut &+= Int64(count)
        endStream(stream, isCut: false)
        if !keepsAlive {
            client.clear(.keepAlive)
            client.set(.mustLinger)
        }
        let sent: PumpResult = transport.send(client, head: heads.output, count, body: heads.output + count, 0)
        if sent == .sinkFailed { closeClient(client) } else { finishSending(client, timeout: ProxyLimits.linger) }
    }
}

extension AnswerReason {
    /// The response to an invalid request head.
    init(_ fault: HeadFault) {
        switch fault.status {
        case 405: self = .methodNotAllowed
        case 414: self = .targetTooLong
        case 417: self = .expectation
        case 431: self = .headTooLong
        case 505: self = .version
        default: self = .badRequest
        }
    }

    /// The status code, with which the status line begins.
    var code: Int { ByteView(start: status.utf8Start, count: 3).reduce(0) { $0 * 10 + Int($1 - 0x30) } }

    /// Whether the rest of the request body is not worth waiting for.
    fileprivate var endsUpload: Bool { self == .badRequest || self == .clientTimeout || self == .clientClosed }

    /// Whether the client's connection can carry another request after this response.
    func keepsConnection(of stream: StreamPointer) -> Bool {
        allowsKeepAlive && stream.has(.requestDone) && stream.client.has(.keepAlive)
    }

    private var allowsKeepAlive: Bool {
        switch self {
        case .denied, .redirected, .returned, .unauthorized, .monitored: true
        case .badResponse, .serverClosed, .serverLeft, .noServer, .serversDown, .serversInMaintenance, .serversLost,
            .serversUnresolved,
            .connectRefused, .connectTimeout, .handshakeFailed, .handshakeTimeout, .noDescriptors, .serverTimeout,
            .queueTimeout, .queueFull, .noMemory, .noSourcePort, .connectUnreachable, .responseHeadTooLong,
            .tlsFilesUnusable:
            true
        default: false
        }
    }
}
