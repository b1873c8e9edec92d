import CLinux
import ProxyControl

/// Listening sockets, and the clients of virtual IPs that the node no longer has.
///
/// The control thread owns the sockets and closes them once no loop uses them.
extension Loop {
    /// Starts and stops listening as a new table requires.
    mutating func updateListeners() {
        if routes.isLeaving { return handOverSockets() }
        var added: [Int64: Int] = Dictionary(uniqueKeysWithValues: routes.binds.enumerated().map { ($1.id, $0) })
        lease.hasVirtualBinds = routes.binds.contains { $0.isVirtual }
        for slot in slab.slots where slot.pointee.kind == .listener {
            if let id: Int64 = slot.pointee.bind?.pointee.id, let index: Int = added.removeValue(forKey: id) {
                configure(slot, asBind: index)
            } else {
                stopListening(slot, acceptsBacklog: true)
            }
        }
        for index in added.values.sorted() {
            guard let slot = slab.take() else { continue }
            slot.pointee.kind = .listener
            slot.pointee.fd = routes.socket(ofBind: index, thread: thread, of: threads)
            configure(slot, asBind: index)
            poller.registerListener(slot)
        }
    }

    private mutating func configure(_ slot: SlotPointer, asBind index: Int) {
        let bind: BindEntry = routes.binds[index]
        slot.pointee.bind = routes.binds.baseAddress?.advanced(by: index)
        slot.pointee.listener = bind.listener
        if bind.isVirtual { slot.set(.virtual) } else { slot.clear(.virtual) }
        if bind.assumesHTTP2 { slot.set(.http2) } else { slot.clear(.http2) }
        if bind.refusesHTTP2 { slot.set(.http1Only) } else { slot.clear(.http1Only) }
        if !bind.isAway {
            slot.clear(.away)
        } else if !slot.has(.away) {
            slot.set(.away)
            if let own = ClientAddress(ownEndOf: slot.pointee.fd) { cutClients(of: bind.listener, at: own) }
        }
        // `maxconn` may have been raised.
        if slot.has(.paused) { runQueue.append(slot) }
    }

    private mutating func stopListening(_ slot: SlotPointer, acceptsBacklog: Bool) {
        for _ in 0..<ProxyLimits.lastAcceptTurns where acceptsBacklog {
            runQueue.remove(slot)
            acceptClients(slot, isClosing: true)
            if !slot.has(.queued) { break }
        }
        poller.unregister(slot)
        free(slot)
    }

    /// A new process has the listening sockets; this one finishes the connections that it has.
    private mutating func handOverSockets() {
        // Clients of virtual IPs remain, and the lease applies to them as before.
        lease.hasVirtualBinds = true
        for slot in slab.slots {
            switch slot.pointee.kind {
            // Where all clients share one server, the backlog is left to the process that now picks that server.
            case .listener:
                stopListening(slot, acceptsBacklog: !routes.frontend(of: slot).pointee.reachesSharedServer)
            // The new process does not learn of a server that no client has reached yet, and may pick another.
            case .client:
                guard let stream = slot.pointee.stream, stream.has(.unproven) else { continue }
                if routes.pool(of: stream).pointee.sticksTogether { abort(slot) }
            case .free, .server: break
            }
        }
        for bind in routes.binds { cutClients(of: bind.listener, at: bind.address) }
    }

    /// The address has moved to another node, so no packet of these clients arrives here any more.
    ///
    /// Their server connections, with their transactions and locks, would otherwise last until a timeout.
    private mutating func cutClients(of listener: Int32, at address: ClientAddress) {
        for slot in slab.slots where slot.pointee.kind == .client && slot.pointee.listener == listener {
            if slot.has(.virtual), ClientAddress(ownEndOf: slot.pointee.fd) == address { cutForLostAddress(slot) }
        }
    }

    /// The lease and its retention time have ended.
    mutating func cutClientsOfVirtualIPs() {
        for slot in slab.slots where slot.pointee.kind == .client && slot.has(.virtual) { cutForLostAddress(slot) }
    }

    private mutating func cutForLostAddress(_ client: SlotPointer) {
        counters.add(.resetWithoutLease, listener: client.pointee.listener)
        cut(client, .addressGone)
    }
}
