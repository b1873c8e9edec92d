import ProxyControl

/// Applying a new route table to the connections and streams that exist.
extension Loop {
    mutating func updateConnections(since former: Routes) {
        for slot in slab.slots {
            switch slot.pointee.kind {
            case .client: updateClient(slot, since: former)
            case .server: updateServer(slot, since: former)
            case .free, .listener: break
            }
        }
    }

    private mutating func updateClient(_ client: SlotPointer, since former: Routes) {
        let frontend: FrontendPointer = routes.frontend(of: client)
        if !frontend.pointee.isRemoved, frontend.pointee.probes != former.frontend(of: client).pointee.probes {
            frontend.pointee.probes.replace(on: client.pointee.fd)
        }
        guard let stream = client.pointee.stream else {
            // A client of a removed listener that is in the middle of a request is closed after the response.
            if client.pointee.isBetweenRequests, frontend.pointee.isRemoved { closeClient(client) }
            client.pointee.multiplexer?.schedule()
            return
        }
        guard stream.pointee.pool >= 0, !stream.has(.served) else { return }
        if stream.has(.inLine) { return updateQueued(stream) }
        if routes.pool(of: stream).pointee.isLimited { queues.countExisting(stream) }
        guard stream.pointee.phase == .paused else { return }
        if routes.server(of: stream).pointee.isLost || isEvicted(stream, since: former) { return redispatch(stream) }
        // Through the timer, because idle connections that this table outdates may not have been closed yet.
        if stream.has(.awaitsVerdict), !routes.isSuspect(stream.pointee.server, at: now) { wheel.set(client, now) }
    }

    /// A stream that waits for a server that is down moves if its pool allows that.
    ///
    /// It always moves if the server was removed or its node is lost.
    private mutating func updateQueued(_ stream: StreamPointer) {
        let pool: PoolPointer = routes.pool(of: stream)
        let wanted: Int32 = stream.pointee.waiter.wanted
        if wanted < 0 {
            if pool.pointee.isRemoved, queues.withdraw(stream, &runQueue) { fail(stream, .noServer) }
            return
        }
        let server: ServerPointer = routes.server(wanted)
        let isGone: Bool = routes.row(of: wanted, in: pool) < 0 || server.pointee.isLost
        guard isGone || (pool.pointee.leavesDownServers && !server.pointee.isUsable) else { return }
        if queues.withdraw(stream, &runQueue) { redispatch(stream) }
    }

    private mutating func updateServer(_ upstream: SlotPointer, since former: Routes) {
        let server: ServerPointer = routes.server(upstream.pointee.server)
        if server.pointee.family != 0, Int(upstream.pointee.server) < former.serverCount,
            server.pointee.probes != former.server(upstream.pointee.server).pointee.probes
        {
            server.pointee.probes.replace(on: upstream.pointee.fd)
        }
        guard let stream = upstream.pointee.stream else {
            upstream.pointee.multiplexer?.schedule()
            if upstream.pointee.phase == .idle, !routes.isCurrent(upstream) { closeIdle(upstream) }
            return
        }
        if stream.has(.served) { return }
        if isEvicted(stream, since: former) { return evict(stream, upstream) }
        if upstream.pointee.phase == .connecting,
            server.pointee.family == 0 || server.pointee.way != upstream.pointee.way
        {
            // A removed pool has no other server: an attempt that needs no settings continues, with the whole timeout.
            let pool: PoolPointer = routes.pool(of: stream)
            let continues: Bool = pool.pointee.isRemoved && former.server(upstream.pointee.server).pointee.isPlain
            if continues { return wheel.set(upstream, upstream.pointee.started + pool.pointee.connect) }
            // The settings that the attempt began with are gone, including whether it was to use TLS.
            closeServer(upstream)
            return server.pointee.isUsable ? connect(stream) : redispatch(stream)
        }
        if server.pointee.isUsable { return }
        // An attempt that must not be redispatched continues: tables may change faster than connections open.
        let mustLeave: Bool =
            server.pointee.isLost(to: stream) || (stream.pointee.phase == .tunnel && server.pointee.cutsTunnels)
            || (stream.pointee.phase == .connecting && routes.pool(of: stream).pointee.leavesDownServers)
        if mustLeave, !moveOrCut(stream, upstream) { handleLostResponse(stream, upstream) }
    }

    /// Whether the new table ends the sessions of the stream's server.
    private mutating func isEvicted(_ stream: StreamPointer, since former: Routes) -> Bool {
        let number: Int32 = stream.pointee.server
        // Clients that share one server now share another, also if this one was removed from the configuration.
        if routes.pool(of: stream).pointee.sticksTogether, !routes.server(number).pointee.isUsable { return true }
        // The count restarts at zero when a number is released or reassigned.
        return Int(number) < former.serverCount
            && routes.server(number).pointee.sessions > former.server(number).pointee.sessions
    }

    /// Takes a stream from a server that could still serve it.
    private mutating func evict(_ stream: StreamPointer, _ upstream: SlotPointer) {
        if moveOrCut(stream, upstream) { return }
        guard stream.pointee.canReplay else { return answer(stream, .serverLeft) }
        closeServer(upstream)
        redispatch(stream)
    }

    /// Redispatches a stream that has sent nothing yet, and cuts one whose response has begun.
    ///
    /// - Returns: False in the remaining case: the server has the request and has not responded.
    private mutating func moveOrCut(_ stream: StreamPointer, _ upstream: SlotPointer) -> Bool {
        if stream.pointee.phase == .connecting {
            // This is safe for every method, and does not count as a retry.
            closeServer(upstream)
            redispatch(stream)
            return true
        }
        guard stream.pointee.hasResponded else { return false }
        cut(stream.client, .serverLeft)
        return true
    }
}

extension ServerEntry {
    /// Whether the loss of the server takes a stream from it now.
    fileprivate func isLost(to stream: StreamPointer) -> Bool {
        guard sparesSessions else { return isLost }
        return stream.pointee.phase == .connecting || !stream.pointee.hasResponded && stream.pointee.canReplay
    }
}
