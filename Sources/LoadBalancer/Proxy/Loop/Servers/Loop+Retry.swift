import Balancing
import HTTP1
import ProxyControl

/// What follows a failed attempt: another one at the same server, a redispatch, or an error for the client.
extension Loop {
    // MARK: Before the server has the request

    /// A connection attempt has failed.
    ///
    /// The client gets `reason` if no other attempt follows.
    mutating func failAttempt(_ stream: StreamPointer, _ reason: AnswerReason) {
        if let upstream = stream.pointee.upstream { closeServer(upstream) }
        if routes.server(of: stream).pointee.multiplexes { endWait(stream.pointee.server, streams: nil) }
        // Source ports run out per destination, so that shortage alone can be avoided at another server.
        if reason.isLocalShortage, reason != .noSourcePort { return retryAfterShortage(stream, reason) }
        if !reason.isLocalShortage { health.noteConnectFailure(stream.pointee.server, routes) }
        let step: RetryPolicy.Step = routes.nextStep(stream, after: .connectionFailure)
        if step != .giveUp { stream.pointee.attempts &+= 1 }
        if step == .sameServer { counters.traffic.add(.retries, for: stream) }
        switch step {
        // A timeout has been pause enough.
        case .sameServer where reason == .connectTimeout || reason == .handshakeTimeout: connect(stream)
        case .sameServer: pause(stream, until: now + routes.pool(of: stream).pointee.turnAround)
        case .anotherServer: redispatch(stream)
        case .giveUp:
            if stream.has(.unproven), !reason.isLocalShortage { StickEntry(stream, routes, now: now)?.withdraw() }
            fail(stream, reason)
        }
    }

    /// The proxy cannot open another connection.
    ///
    /// No server is at fault, and another one would not help.
    private mutating func retryAfterShortage(_ stream: StreamPointer, _ reason: AnswerReason) {
        let pool: PoolPointer = routes.pool(of: stream)
        guard Int32(stream.pointee.attempts) < pool.pointee.retries else { return fail(stream, reason) }
        counters.traffic.add(.retries, for: stream)
        stream.pointee.attempts &+= 1
        pause(stream, until: now + pool.pointee.turnAround)
    }

    /// Holds a stream back until its server's node is heard again or declared lost.
    ///
    /// That costs no attempt.
    mutating func awaitVerdict(_ stream: StreamPointer) {
        stream.set(.awaitsVerdict)
        pause(stream, until: routes.server(of: stream).pointee.suspicion.end)
    }

    mutating func pause(_ stream: StreamPointer, until deadline: Int64) {
        stream.pointee.pause()
        wheel.set(stream.client, deadline)
    }

    mutating func endPause(_ stream: StreamPointer) {
        let pool: PoolPointer = routes.pool(of: stream)
        let server: ServerPointer = routes.server(of: stream)
        let wasSuspect: Bool = stream.has(.awaitsVerdict)
        stream.clear(.awaitsVerdict)
        // The number of a server that has left the pool may be reassigned.
        let mustMove: Bool =
            server.pointee.isLost || routes.row(of: stream.pointee.server, in: pool) < 0
            || (pool.pointee.leavesDownServers && !server.pointee.isUsable)
            || StickEntry(stream, routes, now: now)?.hasSharedServerMoved == true
        if mustMove { return redispatch(stream) }
        if wasSuspect { forwardHeld(stream) } else { connect(stream) }
    }

    /// Tries another server of the same pool, ignoring the client's cookie.
    mutating func redispatch(_ stream: StreamPointer) {
        let pool: PoolPointer = routes.pool(of: stream)
        queues.release(stream, &runQueue)
        stream.clear([.followsCookie, .awaitsVerdict])
        stream.pointee.notes.noteRedispatch()
        let former: Int32 = stream.pointee.server
        let failed: Int = routes.row(of: stream.pointee.server, in: pool)
        guard picker.pick(for: stream, avoiding: failed, reason: .redispatch, routes, now: now) else {
            return fail(stream, pool.pointee.whyNobody)
        }
        let kind: TrafficRow.Field = stream.pointee.server == former ? .retries : .redispatches
        counters.traffic.add(kind, pool: stream.pointee.pool, server: failed >= 0 ? former : -1)
        if acquirePlace(stream) { connect(stream) }
    }

    // MARK: After the server has had the request

    /// Sends the request again if `retry-on` names the cause; false if the caller must answer.
    mutating func retry(_ stream: StreamPointer, _ upstream: SlotPointer, after cause: RetryCauses) -> Bool {
        guard stream.pointee.canReplay else { return false }
        let step: RetryPolicy.Step = routes.nextStep(stream, after: cause)
        guard step != .giveUp else { return false }
        counters.add(.retries, server: stream.pointee.server)
        if step == .sameServer { counters.traffic.add(.retries, for: stream) }
        stream.pointee.attempts &+= 1
        closeServer(upstream)
        if step == .anotherServer { redispatch(stream) } else { connect(stream) }
        return true
    }

    /// The same for the status in `heads.response`.
    @inline(__always)
    mutating func retryForStatus(_ stream: StreamPointer, _ upstream: SlotPointer) -> Bool {
        guard !routes.pool(of: stream).pointee.retryOn.isDisjoint(with: .anyStatus) else { return false }
        let (server, status): (Int32, Int) = (stream.pointee.server, heads.response.status)
        let cause: RetryCauses = RetryCauses.status(status)
        guard !cause.isEmpty, retry(stream, upstream, after: cause) else { return false }
        // The client never sees this response, but it counts for the server's health.
        health.noteResponse(server, status: status, routes)
        return true
    }

    /// No response will come on this connection: sends the request again if that is harmless, else answers 502.
    mutating func handleLostResponse(
        _ stream: StreamPointer,
        _ upstream: SlotPointer,
        reason: AnswerReason = .serverClosed
    ) {
        if let channel: ChannelPointer = upstream.channel, retryRefused(stream, upstream, channel) { return }
        let server: ServerPointer = routes.server(of: stream)
        if upstream.has(.reused), !server.pointee.isLost { trusts[stream.pointee.server].noteLostRequest(now: now) }
        // Neither a lost node nor the race with the close of an idle connection counts as a retry.
        if stream.pointee.canReplay, server.pointee.isLost || upstream.has(.reused) {
            closeServer(upstream)
            return server.pointee.isUsable && !server.pointee.isLost ? connect(stream) : redispatch(stream)
        }
        // A client that reuses its connection expects this race, and knows whether it may repeat its request.
        if upstream.has(.reused), upstream.pointee.input.isEmpty, reason == .serverClosed, !server.pointee.isLost,
            !stream.has(.firstRequest), stream.pointee.interims == 0, !stream.client.usesHTTP2, !upstream.usesHTTP2
        {
            return closeUnanswered(stream, reason, reset: false)
        }
        health.noteBadResponse(stream.pointee.server, routes)
        if retry(stream, upstream, after: upstream.pointee.input.isEmpty ? .emptyResponse : .junkResponse) { return }
        answer(stream, server.pointee.isLost ? .serverLeft : reason)
    }

    // MARK: Policy

    /// How long the attempt that begins now may take to connect, in milliseconds.
    mutating func attemptTimeout(_ stream: StreamPointer) -> Int64 {
        ConnectPatience.limit(
            attempt: Int(stream.pointee.attempts),
            timeout: routes.pool(of: stream).pointee.connect,
            usual: health.usualConnectTime(stream.pointee.server),
            next: routes.stepAfterTimeout(stream)
        )
    }
}
