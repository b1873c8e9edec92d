import HTTP1
import ProxyControl

/// The phases of a stream, in order:
///
/// 1. Request: `startRequest` (HTTP) or `startSession` (TCP) opens the stream.
/// 2. Request rules: `passesRules(_:request:)` or `inspectSession`, for the listener and then for the pool.
/// 3. Pool choice: `choosePool`. From here on, server-side settings come from the pool.
/// 4. Server choice: `chooseServer`.
/// 5. Upstream request: `sendUpstream`. Queueing, connecting and retries follow from it.
/// 6. Response rules: `passesRules(_:response:)`, once a final response head is accepted.
/// 7. Response: `writeResponseHead`.
/// 8. Log: `endStream`, exactly once, however the stream ends.
///
/// Any phase can end the stream early with `answer`, `fail` or `cut`, and must not use it afterwards.
extension Loop {
    // MARK: Request

    /// Runs the request phases for the head that `heads.request` has just parsed.
    mutating func startRequest(_ client: SlotPointer, _ received: Message) {
        let stream: StreamPointer = openStream(client)
        var request: Message = received
        stream.pointee.notes.otherBytesIn = Int64(request.headCount)
        noteRequestLine(stream, request.head, log: routes.frontend(of: stream).pointee.log)
        guard describeRequest(stream, &request) else { return answer(stream, .badRequest) }
        counters.traffic.noteRequest(stream, now: now)
        let frontend: FrontendPointer = routes.frontend(of: stream)
        if frontend.pointee.filtersRequests {
            guard passesRules(stream, request: &request) else { return }
        } else {
            choosePool(stream, frontend.pointee.defaultPool)
            // As in HAProxy, either side can ask for the header.
            if frontend.pointee.forwardsFor || routes.pool(of: stream).pointee.forwardsFor { stream.set(.forwardsFor) }
        }
        counters.traffic.enterPool(stream, now: now)
        let hasServer: Bool = chooseServer(stream, request)
        sendUpstream(stream, request, hasServer: hasServer)
    }

    /// Runs the same phases for a new connection in TCP mode.
    mutating func startSession(_ client: SlotPointer) {
        let stream: StreamPointer = openStream(client)
        poller.registerInput(client)
        counters.add(.requests, listener: stream.pointee.listener)
        let frontend: FrontendPointer = routes.frontend(of: stream)
        if let program: LogPointer = frontend.pointee.log { beginCaptures(stream, program) }
        if frontend.pointee.filtersRequests { return inspectSession(stream) }
        choosePool(stream, frontend.pointee.defaultPool)
        connectSession(stream)
    }

    /// Chooses a server for a TCP stream that has its pool, and connects to it.
    @inline(__always)
    mutating func connectSession(_ stream: StreamPointer) {
        let client: SlotPointer = stream.client
        let pool: PoolPointer = routes.pool(of: stream)
        counters.traffic.enterPool(stream, now: now)
        let hasServer: Bool =
            stream.has(.steered)
            ? picker.pickSteered(stream, routes, now: now)
            : picker.pick(for: stream, reason: pool.pointee.usualPick, routes, now: now)
        guard hasServer else { return fail(stream, pool.pointee.whyNobody) }
        guard holdFirstBytes(stream) else { return discardClient(client, reset: true) }
        if acquirePlace(stream) { connect(stream) }
    }

    /// Also used to answer and log a head that is invalid or incomplete.
    @inline(__always)
    mutating func openStream(_ client: SlotPointer) -> StreamPointer {
        let stream: StreamPointer = streams.open(on: client, now: now)
        if client.has(.http) { stream.set(.http) }
        if client.has(.headStarted) {
            stream.pointee.notes.receiving = Int32(clamping: now - client.pointee.headBegan)
            client.clear([.headStarted, .awaitsBody])
        }
        return stream
    }

    /// Copies from the parsed head what must outlive it; false if the start of the body is malformed.
    @inline(__always)
    private mutating func describeRequest(_ stream: StreamPointer, _ request: inout Message) -> Bool {
        let client: SlotPointer = stream.client
        counters.add(.requests, listener: stream.pointee.listener)
        if !client.has(.reused) { stream.set(.firstRequest) }
        client.set(.reused)
        client.pointee.deadline = .max
        if heads.request.authenticatesConnection { client.set(.authenticated) }
        if heads.request.keepsAlive, routes.frontend(of: stream).pointee.keepsClients { client.set(.keepAlive) }
        if heads.request.wantsUpgrade { stream.set(.upgrading) }
        if heads.request.minorVersion == 0 { stream.set(.oldVersion) }
        stream.pointee.method = heads.request.method
        stream.pointee.requestBody = Body(heads.request.framing, length: heads.request.contentLength)
        guard request.beginBody(&stream.pointee.requestBody) else { return false }
        if stream.pointee.requestBody.isComplete { stream.set(.requestDone) }
        return true
    }

    // MARK: Pool and server choice

    /// The only place that sets a stream's pool.
    ///
    /// The pool must have the mode of the stream's listener.
    @inline(__always)
    mutating func choosePool(_ stream: StreamPointer, _ pool: Int32) {
        stream.pointee.pool = pool
        log.notePool(stream)
    }

    /// Follows the request's cookie, or else balances; false if the pool has no server for it.
    @inline(__always)
    private mutating func chooseServer(_ stream: StreamPointer, _ request: Message) -> Bool {
        let pool: PoolPointer = routes.pool(of: stream)
        let head: ByteView = request.head
        if pool.pointee.method.isByPath {
            stream.pointee.pathHash = ServerPicker.hash(path: heads.request.targetRange, in: head)
        }
        if stream.has(.steered) {
            if pool.pointee.hasCookie { PersistenceCookie.ignore(&heads.request, head, for: stream, routes) }
            return picker.pickSteered(stream, routes, now: now)
        }
        guard pool.pointee.hasCookie else {
            return picker.pick(for: stream, reason: pool.pointee.usualPick, routes, now: now)
        }
        let cookie: PersistenceCookie.Verdict = PersistenceCookie.read(&heads.request, head, for: stream, routes)
        return picker.pick(for: stream, following: cookie, routes, now: now)
    }

    // MARK: Upstream request

    /// Rewrites the head and sends it to the server with what has arrived of the body.
    ///
    /// The request is consumed even without a server, so that the connection can carry the next one.
    @inline(__always)
    private mutating func sendUpstream(_ stream: StreamPointer, _ request: Message, hasServer: Bool) {
        guard let count = heads.writeRequest(request, for: stream, routes) else { return answer(stream, .headTooLong) }
        keepPipelined(stream.client, after: request)
        guard hasServer else { return answer(stream, routes.pool(of: stream).pointee.whyNobody) }
        if acquirePlace(stream, holding: count) { forward(stream, count) }
    }

    // MARK: Response

    /// Writes the head in `heads.response` for the client, after which the request can no longer be retried.
    ///
    /// - Returns: Its length in `heads.output`; nil if the stream has been answered instead.
    @inline(__always)
    mutating func writeResponseHead(_ stream: StreamPointer, _ received: Message) -> Int? {
        var response: Message = received
        if stream.has(.logged) { captureResponse(stream, response.head) }
        if stream.pointee.ruleState != nil { countResponse(stream, status: heads.response.status) }
        if routes.filtersResponse(of: stream), !passesRules(stream, response: &response) { return nil }
        stream.pointee.notes.noteAnswered(now, status: heads.response.status)
        guard let count = heads.writeResponse(response.head, for: stream, routes) else {
            refuseResponse(stream, .responseHeadTooLong)
            return nil
        }
        transport.release(&stream.pointee.held)
        stream.pointee.notes.otherBytesOut &+= Int64(count)
        return count
    }

    // MARK: Log

    /// Logs the stream and frees what it holds.
    ///
    /// Its server connection must have been closed or released.
    mutating func endStream(_ stream: StreamPointer, isCut: Bool) {
        log.record(stream, isCut: isCut, now: now)
        if let program: LogPointer = routes.frontend(of: stream).pointee.log {
            logStream(stream, isCut: isCut, program)
        }
        if stream.pointee.ruleState != nil { endRuleState(of: stream) }
        if stream.pointee.responseBody.compressor != nil { transport.stopCompressing(&stream.pointee.responseBody) }
        (stream.client.pointee.idleSince, stream.client.pointee.handshake) = (now, 0)
        transport.release(&stream.pointee.texts.buffer)
        queues.release(stream, &runQueue)
        transport.release(&stream.pointee.held)
        transport.release(&stream.pointee.memo)
        streams.close(stream)
    }
}
