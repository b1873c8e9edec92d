import CLinux
import LinuxIO
import Primitives
import ProxyControl
import Synchronization

/// Taking over a new table, and giving up what the lease no longer covers.
extension Loop {
    /// Moves on to the newest table, if there is one.
    mutating func takeTable() {
        let address = mailbox.pointee.table.load(ordering: .acquiring)
        guard let fresh = UnsafeMutablePointer<RouteTable>(bitPattern: address), fresh != table else { return }
        let former = table
        table = fresh
        settleListeners()
        settleConnections(former)
        mailbox.pointee.applied.store(fresh.pointee.serial, ordering: .releasing)
    }

    /// Starts and stops listening as the table says.
    ///
    /// The control thread owns the sockets and closes them when no loop
    /// uses them any more.
    private mutating func settleListeners() {
        guard let table else { return }
        if table.pointee.isLeaving { return leaveSockets() }
        var places = Dictionary(uniqueKeysWithValues: table.pointee.binds.enumerated().map { ($1.id, $0) })
        hasVirtualBinds = false
        for index in 0..<slab.high {
            let slot = slab.slot(at: index)
            guard slot.pointee.kind == .listener else { continue }
            guard let place = places.removeValue(forKey: slot.pointee.bodyLeft) else {
                stopListening(slot)
                continue
            }
            configure(slot, table.pointee.binds[place])
        }
        for index in places.values.sorted() {
            guard let slot = slab.take() else { continue }
            let bind = table.pointee.binds[index]
            slot.pointee.kind = .listener
            slot.pointee.fd = table.pointee.sockets[index * threads + thread]
            // A listener reads no message; the field holds its bind's number.
            slot.pointee.bodyLeft = bind.id
            configure(slot, bind)
            slot.pointee.flags.insert(.registered)
            _ = haven_epoll_ctl(
                epoll,
                EPOLL_CTL_ADD,
                slot.pointee.fd,
                EPOLLIN.rawValue | EPOLLET.rawValue,
                UInt64(UInt(bitPattern: slot))
            )
        }
    }

    private mutating func configure(_ slot: SlotPointer, _ bind: BindEntry) {
        slot.pointee.listener = bind.listener
        if bind.isVirtual {
            slot.pointee.flags.insert(.virtual)
            hasVirtualBinds = true
        } else {
            slot.pointee.flags.remove(.virtual)
        }
        if !bind.isAway {
            slot.pointee.flags.remove(.away)
        } else if !slot.pointee.flags.contains(.away) {
            slot.pointee.flags.insert(.away)
            if let own = ClientAddress(ownEndOf: slot.pointee.fd) { cutClients(of: slot.pointee.listener, at: own) }
        }
        if slot.pointee.flags.contains(.paused) {
            // The limit may have been raised.
            enqueue(slot)
        }
    }

    /// The address of a listening socket went to another node, in good order and with the lease held.
    ///
    /// No packet of those who came by it arrives here any more. What servers still did for them would go on until the
    /// time-outs end, and with it their transactions and locks.
    mutating func cutClients(of listener: Int32, at own: ClientAddress) {
        for index in 0..<slab.high {
            let slot = slab.slot(at: index)
            guard slot.pointee.kind == .client, slot.pointee.listener == listener,
                slot.pointee.flags.contains(.virtual), ClientAddress(ownEndOf: slot.pointee.fd) == own
            else { continue }
            counters.add(.resetWithoutLease, listener: slot.pointee.listener)
            cut(slot, .addressGone)
        }
    }

    /// Listens no more; whoever is in the queue of the socket already is served before, or left there.
    mutating func stopListening(_ slot: SlotPointer, servesQueue: Bool = true) {
        for _ in 0..<ProxyLimits.lastAcceptTurns where servesQueue {
            dequeue(slot)
            acceptClients(slot)
            if !slot.pointee.flags.contains(.queued) { break }
        }
        _ = haven_epoll_ctl(epoll, EPOLL_CTL_DEL, slot.pointee.fd, 0, 0)
        if slot.pointee.flags.contains(.paused) { pausedListeners -= 1 }
        wheel.remove(slot)
        dequeue(slot)
        slab.release(slot)
    }

    /// Lets go of servers that serve nobody now.
    private mutating func settleConnections(_ former: UnsafeMutablePointer<RouteTable>?) {
        for index in 0..<slab.high {
            let slot = slab.slot(at: index)
            if slot.pointee.kind == .client { settle(client: slot, since: former) }
            guard slot.pointee.kind == .server else { continue }
            if isLeft(slot, since: former), slot.pointee.phase != .idle {
                leave(slot)
                continue
            }
            if slot.pointee.phase == .connecting, restartIfOutdated(slot) { continue }
            let entry = server(slot.pointee.server)
            if entry.pointee.isUsable, isKept(slot) || slot.pointee.phase != .idle { continue }
            switch slot.pointee.phase {
            case .idle: closeIdle(slot)
            case _ where entry.pointee.isLost: serverVanished(slot)
            case .tunnel where entry.pointee.cutsTunnels: serverVanished(slot)
            // The server has not failed, and the client has lost no attempt: plans may follow each other faster than
            // connections stand. One that must not go elsewhere waits for this one.
            case .connecting, .handshake:
                if listener(slot.pointee.listener).pointee.redispatches { serverVanished(slot) }
            default: break
            }
        }
    }

    /// Gives up a connection under way whose settings the table has no more: nothing would say that it was to be encrypted.
    ///
    /// - Returns: Whether it did.
    private mutating func restartIfOutdated(_ slot: SlotPointer) -> Bool {
        let entry = server(slot.pointee.server)
        guard entry.pointee.family == 0 || entry.pointee.way != slot.pointee.way, let client = slot.pointee.peer else {
            return false
        }
        closeServer(slot)
        if entry.pointee.isUsable { connect(client) } else { redispatch(client) }
        return true
    }

    private mutating func settle(client: SlotPointer, since former: UnsafeMutablePointer<RouteTable>?) {
        if client.pointee.flags.contains(.inLine) { return settleInLine(client) }
        if listener(client.pointee.listener).pointee.isLimited { countPlace(client) }
        guard client.pointee.phase == .turnAround else { return closeIfRemoved(client) }
        // A pause is of no use before a server that is lost, or whose sessions end.
        if server(client.pointee.server).pointee.isLost || isLeft(client, since: former) { return redispatch(client) }
        // Not at once: idle connections that this table has no use for may still be in their pools.
        if client.pointee.flags.contains(.awaitsVerdict), !isSuspect(client.pointee.server) { wheel.set(client, now) }
    }

    /// Ends a client of a removed listener between two requests; in the middle of one it ends with the response.
    private mutating func closeIfRemoved(_ client: SlotPointer) {
        if isBetweenRequests(client), listener(client.pointee.listener).pointee.isRemoved { closeClient(client) }
    }

    /// Compares the lease and its retention with the clock; after both, clients of virtual IPs are cut off.
    mutating func lookAtLease() {
        guard let lease else { return }
        let end = lease.connectionsEnd.nanoseconds
        let holds = end > haven_clock(CLOCK_BOOTTIME)
        if holds == holdsLease { return }
        holdsLease = holds
        if holds { return }
        for index in 0..<slab.high {
            let slot = slab.slot(at: index)
            guard slot.pointee.kind == .client, slot.pointee.flags.contains(.virtual) else { continue }
            counters.add(.resetWithoutLease, listener: slot.pointee.listener)
            cut(slot, .addressGone)
        }
    }
}
