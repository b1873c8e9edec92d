import CLinux
import HTTP1
import ProxyControl
import RuleLanguage
import Rules

/// The rule phases of connections and streams. A listener without rules never gets here.
extension Loop {
    /// Runs `tcp-request connection` or `session`; false if the client was rejected.
    @inline(never)
    mutating func passesRules(_ client: SlotPointer, at stage: RuleEngine.ConnectionStage) -> Bool {
        let decision: Decision = rules.admit(client, at: stage, routes, now: now)
        if decision.outcome == .pass {
            if stage == .session, client.pointee.ruleState != nil { client.addToTrackers(to: .sessions, now: now) }
            return true
        }
        counters.traffic.noteRejected(listener: client.pointee.listener, at: stage)
        let stream: StreamPointer = openStream(client)
        stream.pointee.notes.rule = decision.rule
        // A reset leaves no TIME_WAIT behind for a client that is not wanted.
        closeUnanswered(stream, .rejected, reset: true)
        return false
    }

    /// Runs the rules of a TCP stream, again whenever more bytes arrive during `inspect-delay`.
    @inline(never)
    mutating func inspectSession(_ stream: StreamPointer) {
        let client: SlotPointer = stream.client
        let count: Int = client.peek(into: transport.scratch, ProxyLimits.headReadBytes)
        let deadline: Int64 = stream.pointee.notes.begun + routes.frontend(of: stream).pointee.inspectDelay
        let canGrow: Bool = count == -Int(EAGAIN) || (count > 0 && count < ProxyLimits.headReadBytes)
        let payload: ByteView = ByteView(start: transport.scratch, count: max(0, count))
        let isOpen: Bool = canGrow && !client.has(.hup)
        var decision: Decision = rules.filterConnection(
            stream,
            payload,
            mayWait: isOpen && now < deadline,
            routes,
            now: now
        )
        if decision.outcome == .wait { return wheel.set(client, deadline) }
        // Which pool's `inspect-delay` applies is known only now.
        let poolDeadline: Int64 = stream.pointee.notes.begun + routes.frontend(decision.pool).pointee.inspectDelay
        if isOpen, now >= deadline, now < poolDeadline {
            decision = rules.filterConnection(stream, payload, mayWait: false, poolMayWait: true, routes, now: now)
            if decision.outcome == .wait { return wheel.set(client, poolDeadline) }
        }
        client.pointee.deadline = .max
        stream.pointee.notes.rule = decision.rule
        choosePool(stream, decision.pool)
        if decision.outcome == .pass {
            steer(stream, by: decision)
            return connectSession(stream)
        }
        if decision.pool != stream.pointee.listener { counters.traffic.enterPool(stream, now: now) }
        if decision.outcome == .reject { reject(stream) } else { fail(stream, .ruleFailed) }
    }

    /// Runs the request rules and chooses the pool; false if the stream has ended or the proxy serves it.
    @inline(never)
    mutating func passesRules(_ stream: StreamPointer, request: inout Message) -> Bool {
        let decision: Decision = rules.filterRequest(stream, &request, &heads.request, routes, now: now)
        if stream.has(.logged) { captureUniqueID(stream) }
        stream.pointee.notes.rule = decision.rule
        choosePool(stream, decision.pool)
        guard decision.outcome == .pass else {
            if decision.pool != stream.pointee.listener { counters.traffic.enterPool(stream, now: now) }
            keepPipelined(stream.client, after: request)
            end(stream, by: decision)
            return false
        }
        steer(stream, by: decision)
        if decision.addsForwardedFor { stream.set(.forwardsFor) }
        if heads.request.wantsUpgrade { stream.set(.upgrading) } else { stream.clear(.upgrading) }
        keepMemo(stream)
        return true
    }

    /// Records what the rules have decided about the server and the connection to it.
    @inline(__always)
    private func steer(_ stream: StreamPointer, by decision: Decision) {
        stream.pointee.timeouts = decision.timeouts
        if decision.hasServerName { rules.keepServerName() }
        if !rules.engine.pointee.stickKeys.isEmpty {
            rules.keepStickKeys()
            stream.set(.unproven)
        }
        if let hash: UInt32 = decision.balanceHash {
            stream.pointee.pathHash = hash
            stream.set(.hashed)
        }
        if decision.ignoresPersistence { stream.set([.steered, .ignoresPersistence]) }
        guard decision.server >= 0 else { return }
        stream.set(.steered)
        stream.pointee.server = decision.server
    }

    /// Keeps what the response rules need to know of the request.
    @inline(__always)
    private mutating func keepMemo(_ stream: StreamPointer) {
        guard routes.filtersResponse(of: stream) else { return }
        stream.pointee.memo = withUnsafeBytes(of: rules.engine.pointee.memo) { raw in
            let bytes: ByteView = raw.assumingMemoryBound(to: UInt8.self)
            return bytes.baseAddress.map { transport.buffer(copying: $0, bytes.count) } ?? Buffer()
        }
    }

    /// Runs the response rules; false if the stream has ended.
    @inline(never)
    mutating func passesRules(_ stream: StreamPointer, response: inout Message) -> Bool {
        let wasChunked: Bool = heads.response.framing == .chunked
        let decision: Decision = rules.filterResponse(
            stream,
            &response,
            &heads.response,
            routes,
            canCompress: transport.canCompress,
            now: now
        )
        stream.pointee.timeouts.merge(decision.timeouts)
        if let key: UInt128 = rules.engine.pointee.stickKeys.stored {
            RuleStickEntries(stream, routes, now: now)?.store(key)
        }
        guard decision.outcome != .pass else {
            guard let algorithm: CompressionAlgorithm = decision.compression,
                !transport.startCompressing(&stream.pointee.responseBody, algorithm, isChunked: wasChunked)
            else { return true }
            answer(stream, .noMemory)
            return false
        }
        counters.traffic.noteDiscardedResponse(stream, status: heads.response.status)
        stream.pointee.notes.rule = decision.rule
        end(stream, by: decision)
        return false
    }

    private mutating func end(_ stream: StreamPointer, by decision: Decision) {
        switch decision.outcome {
        case .reply(let cause): reply(stream, AnswerReason(cause))
        case .reject: reject(stream)
        case .ambiguousPath: answer(stream, .ambiguousPath)
        case .serve(let entry):
            keepMemo(stream)
            serve(stream, by: entry)
        case .failed, .wait, .pass: answer(stream, .ruleFailed)
        }
    }

    /// Ends an HTTP stream with the engine's reply.
    mutating func reply(_ stream: StreamPointer, _ reason: AnswerReason) {
        let status: Int = rules.engine.pointee.replyStatus
        guard status != 0 else { return reject(stream, reason) }
        let keepsAlive: Bool = reason.keepsConnection(of: stream)
        guard let count: Int = heads.writeReply(rules.engine, reason, for: stream, keepsAlive: keepsAlive) else {
            return reason == .ruleFailed ? reject(stream, reason) : answer(stream, .ruleFailed)
        }
        log.noteReason(stream, reason)
        stream.pointee.notes.status = UInt16(clamping: status)
        sendAnswer(stream, count, keepsAlive: keepsAlive)
    }

    /// Closes the connection without a response.
    private mutating func reject(_ stream: StreamPointer, _ reason: AnswerReason = .rejected) {
        closeUnanswered(stream, reason, reset: false)
    }
}

extension AnswerReason {
    fileprivate init(_ cause: ReplyCause) {
        switch cause {
        case .denied: self = .denied
        case .returned: self = .returned
        case .redirected: self = .redirected
        case .unauthorized: self = .unauthorized
        case .monitored: self = .monitored
        }
    }
}
