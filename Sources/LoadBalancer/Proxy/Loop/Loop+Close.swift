import CTLS
import ProxyControl

/// Closing connections.
extension Loop {
    /// Resets a client and closes its server connection.
    mutating func abort(_ client: SlotPointer) {
        if let upstream = client.pointee.stream?.pointee.upstream { closeServer(upstream) }
        discardClient(client, reset: true)
    }

    /// Aborts a client on the proxy's own decision, and records the reason if a request is affected.
    mutating func cut(_ client: SlotPointer, _ reason: AnswerReason) {
        // An incomplete request head is logged, too.
        if let stream = client.pointee.stream ?? (client.has(.headStarted) ? openStream(client) : nil) {
            log.noteReason(stream, reason)
        } else if client.pointee.phase == .flushing || client.pointee.phase == .closing {
            counters.add(reason, listener: client.pointee.listener)
        } else if let connection: MultiplexerPointer = client.pointee.multiplexer {
            endClientSession(connection, reason: reason)
        }
        abort(client)
    }

    /// Closes a client that is finished or has gone away.
    mutating func closeClient(_ client: SlotPointer) {
        if let upstream = client.pointee.stream?.pointee.upstream { closeServer(upstream) }
        discardClient(client, reset: false)
    }

    /// Closes a server connection in the middle of a stream.
    ///
    /// A tunnel is reset, so that it does not look complete.
    mutating func closeServer(_ upstream: SlotPointer) {
        discardServer(upstream, reset: upstream.pointee.stream?.pointee.phase == .tunnel)
    }

    mutating func closeIdle(_ upstream: SlotPointer) {
        if upstream.pointee.phase == .idle { idle.remove(upstream) }
        discardServer(upstream, reset: false)
    }

    /// Frees a client's slot and its stream, which must have no server connection.
    mutating func discardClient(_ client: SlotPointer, reset: Bool) {
        precondition(client.pointee.kind == .client)
        if client.usesHTTP2, discardHTTP2Client(client) { return }
        if let stream = client.pointee.stream { endStream(stream, isCut: reset || stream.pointee.phase != .tunnel) }
        if client.pointee.ruleState != nil { rules.release(&client.pointee.ruleState, now: now) }
        while let reserved = client.pointee.bound { closeIdle(reserved) }
        counters.traffic.end(.frontend(client.pointee.listener))
        counters.traffic.end(.process)
        // Last: at zero, the control thread may clear the counters of a removed listener.
        counters.add(.open, listener: client.pointee.listener, -1)
        acceptor.release(client.pointee.listener)
        transport.close(client, reset: reset)
        free(client)
    }

    /// Frees the slot of a server connection that is not among the idle connections.
    mutating func discardServer(_ upstream: SlotPointer, reset: Bool) {
        precondition(upstream.pointee.kind == .server)
        if upstream.usesHTTP2 { return discardHTTP2Server(upstream) }
        let avoidsTimeWait: Bool = !reset && Self.shouldAvoidTimeWait(upstream)
        if avoidsTimeWait, let session: OpaquePointer = upstream.pointee.layer { haven_tls_say_end(session) }
        upstream.pointee.stream?.detachUpstream()
        if upstream.pointee.phase != .idle { counters.traffic.end(.server(upstream.pointee.server)) }
        counters.add(upstream.pointee.phase == .idle ? .idle : .open, server: upstream.pointee.server, -1)
        transport.close(upstream, reset: reset || avoidsTimeWait)
        free(upstream)
    }

    /// Whether to reset a server connection that has done its work, as HAProxy does.
    ///
    /// The side that sends the first FIN holds its port in TIME_WAIT for a minute, which would limit a server that
    /// keeps no connections to some 470 requests a second.
    private static func shouldAvoidTimeWait(_ upstream: SlotPointer) -> Bool {
        if upstream.has(.hup) || upstream.has(.shut) || upstream.pointee.phase == .connecting { return false }
        // A reset would drop the end of an upload that the server has accepted.
        guard let stream: StreamPointer = upstream.pointee.stream, stream.pointee.hasResponded else { return true }
        return !stream.has(.streamedBody) || !upstream.hasUndeliveredBytes()
    }

    /// Returns a slot to the slab; its socket is the caller's business.
    mutating func free(_ slot: SlotPointer) {
        wheel.remove(slot)
        runQueue.remove(slot)
        slab.release(slot)
    }

    /// Closes connections that hold buffers until the loop is within its memory limit again.
    mutating func shedMemory() {
        for _ in 0..<slab.high {
            if memory.isRelieved(at: transport.usedBytes) { return }
            guard let slot = memory.nextCandidate(in: slab) else { continue }
            if slot.pointee.kind == .server {
                closeIdle(slot)
            } else {
                counters.add(.resetForMemory, listener: slot.pointee.listener)
                cut(slot, .noMemory)
            }
        }
    }

    /// Closes every connection as the loop ends.
    ///
    /// After a handover, unfinished ones are reset so as not to look complete.
    mutating func closeAll() {
        for slot in slab.slots where slot.pointee.kind == .server {
            if slot.pointee.phase == .idle { idle.remove(slot) }
            discardServer(slot, reset: routes.isLeaving)
        }
        for slot in slab.slots where slot.pointee.kind == .client {
            discardClient(slot, reset: routes.isLeaving && !slot.pointee.isBetweenRequests)
        }
    }
}
