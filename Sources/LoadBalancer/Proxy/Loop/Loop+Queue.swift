import Balancing
import CLinux
import LinuxIO
import ProxyControl

/// Waiting for a place at a server with a limit (HAProxy's `maxconn` of a server).
///
/// A place belongs to a client from the pick of its server to the end of the exchange, pauses between attempts included.
/// Connections that wait for reuse have none.
extension Loop {
    // MARK: Finding a place

    /// Finds a place for a client's request, where its listener has limits.
    ///
    /// - Parameters:
    ///   - client: With the server that it wants; -1 for any.
    ///   - count: The bytes of its request in `out`, which are kept while it waits; 0 where there are none, or where they
    ///     are held already.
    /// - Returns: Whether the request may go to its server now; if not, the client waits, or was told why not.
    @inline(__always)
    mutating func mayGo(_ client: SlotPointer, with count: Int = 0) -> Bool {
        !listener(client.pointee.listener).pointee.isLimited || findPlace(client, count)
    }

    private mutating func findPlace(_ client: SlotPointer, _ count: Int) -> Bool {
        if client.pointee.flags.contains(.holdsPlace) { return true }
        let wanted = client.pointee.server
        if wanted >= 0 {
            if places.take(wanted, of: client.pointee.listener) {
                takePlace(client)
                return true
            }
            let entry = getInLine(client, count)
            if entry != .full { return entry == .placed }
            let own = listener(client.pointee.listener)
            guard own.pointee.redispatches, !isHeld(client, own) else {
                giveUp(client, .queueFull)
                return false
            }
            guard goElsewhere(client) else {
                giveUp(client, own.pointee.whyNobody)
                return false
            }
            if client.pointee.flags.contains(.holdsPlace) { return true }
        }
        let entry = getInLine(client, count)
        if entry == .placed { notePick(client, client.pointee.notes.pick) }
        if entry == .full { giveUp(client, .queueFull) }
        return entry == .placed
    }

    /// Too many wait for the client's server: any other one will do, whatever the client's cookie or its hash say.
    ///
    /// - Returns: False when none takes new clients.
    private mutating func goElsewhere(_ client: SlotPointer) -> Bool {
        client.pointee.flags.remove(.followsCookie)
        client.pointee.notes.noteRedispatch()
        let entry = listener(client.pointee.listener)
        let full = row(of: client.pointee.server, entry)
        guard entry.pointee.method.isByHash else { return balance(client, avoiding: full, reason: .redispatch) }
        guard entry.pointee.eligible > 0 else { return false }
        pickFree(client, entry, from: max(0, full), avoiding: full, .redispatch)
        return true
    }

    /// Gives a client the picked server, or another one that has a place; where none has, nobody is picked yet.
    mutating func pickFree(
        _ client: SlotPointer,
        _ entry: UnsafePointer<ListenerEntry>,
        from picked: Int,
        avoiding avoided: Int,
        _ reason: PickReason
    ) {
        client.pointee.notes.pick = reason
        client.pointee.server = -1
        // Who waits for any server has looked at all of them.
        guard let table, places.waiting(at: client.pointee.listener) == 0 else { return }
        let (first, count) = (Int(entry.pointee.firstRow), Int(entry.pointee.rowCount))
        let weights = UnsafeBufferPointer(rebasing: table.pointee.weights[first..<(first + count)])
        let isByLoad = entry.pointee.method == .leastLoaded || entry.pointee.method == .twoRandom
        var row = picked
        for _ in 0..<count {
            if weights[row] > 0, row != avoided || entry.pointee.eligible == 1 {
                let number = serverNumber(entry, row)
                if places.take(number, of: client.pointee.listener) {
                    client.pointee.server = number
                    takePlace(client)
                    return notePick(client, reason)
                }
            }
            guard isByLoad else {
                row = row + 1 == count ? 0 : row + 1
                continue
            }
            // The next best of those that are left; `loads` is as the pick before has filled it.
            loads[row] = .max
            let left = UnsafeBufferPointer(start: loads, count: count)
            guard let next = LeastLoaded.pick(weights.span, loads: left.span, from: 0, avoiding: avoided),
                loads[next] != .max
            else { return }
            row = next
        }
    }

    // MARK: Waiting

    private mutating func getInLine(_ client: SlotPointer, _ count: Int) -> ServerPlaces.Entry {
        if client.pointee.waiter.since == 0 { client.pointee.waiter.since = now }
        client.pointee.waiter.wanted = client.pointee.server
        client.pointee.waiter.thread = Int32(thread)
        let entry = places.wait(client, at: client.pointee.listener)
        switch entry {
        case .full: break
        case .placed:
            client.pointee.server = client.pointee.waiter.place
            takePlace(client)
        case .waits:
            client.pointee.flags.insert(.inLine)
            client.pointee.phase = .waiting
            counters.add(.queued, listener: client.pointee.listener)
            if count > 0 { hold(client, count) }
            wheel.set(client, client.pointee.waiter.since + listener(client.pointee.listener).pointee.queue)
            // So that it is noticed when the client goes away; one that has gone already is looked at in its turn.
            register(client)
            if client.pointee.flags.contains(.hup) { enqueue(client) }
            if places.hasHanded(to: thread) { takeHanded() }
        }
        return entry
    }

    /// Something happened to a client that has a request and no server connection: it may have been given a place.
    mutating func serveWaiting(_ client: SlotPointer) {
        if client.pointee.flags.contains(.failed) {
            // A Unix socket hangs up at an orderly close, too: what a stream has said until then is still to be passed on.
            if client.pointee.flags.contains(.http) || StreamSocket.error(of: client.pointee.fd) != 0 {
                return abort(client)
            }
        }
        guard client.pointee.phase == .waiting, client.pointee.peer == nil else { return }
        if client.pointee.flags.contains(.holdsPlace) { return goOn(client) }
        // One that said all it had to say and closed wants no answer any more. Where bytes are left to be read, of a
        // request's body or of a stream, or the start of a stream is held, the end behind them says nothing of the kind.
        guard client.pointee.flags.contains([.inLine, .hup]) else { return }
        guard client.pointee.flags.contains(.http) || client.pointee.request.base == nil else { return }
        let next = peek(client)
        guard next == 0 || (next < 0 && next != -Int(EAGAIN)) else { return }
        // Its place in the queue is not its own to change before it has left that.
        addWaited(client)
        closeClient(client)
    }

    /// A client has got a place.
    private mutating func goOn(_ client: SlotPointer) {
        let entry = listener(client.pointee.listener)
        let hasLeft = row(of: client.pointee.server, entry) < 0
        let own = server(client.pointee.server)
        let mayMove = client.pointee.waiter.wanted < 0 || entry.pointee.redispatches || own.pointee.isLost
        if hasLeft || (mayMove && !own.pointee.isUsable) { return redispatch(client) }
        if client.pointee.waiter.wanted < 0 { notePick(client, client.pointee.notes.pick) }
        takePlace(client)
        forwardHeld(client)
    }

    /// A client has waited as long as it may.
    mutating func endWaiting(_ client: SlotPointer) {
        // It may have got a place at this very moment, and goes on then.
        guard leaveLine(client) else { return }
        noteWaited(client)
        giveUp(client, .queueTimeout)
    }

    /// Takes the places that other loops, or this one, have handed to clients of this loop.
    mutating func takeHanded() {
        var next = places.takeHanded(by: thread)
        while let client = next {
            next = client.pointee.waiter.next
            client.pointee.waiter.next = nil
            client.pointee.server = client.pointee.waiter.place
            client.pointee.flags.remove(.inLine)
            client.pointee.flags.insert(.holdsPlace)
            client.pointee.deadline = .max
            enqueue(client)
        }
    }

    /// The client goes to its server with a place there, and if it had to wait, that is over.
    private mutating func takePlace(_ client: SlotPointer) {
        client.pointee.flags.insert(.holdsPlace)
        if client.pointee.waiter.since != 0 { noteWaited(client) }
    }

    private mutating func addWaited(_ client: SlotPointer) {
        let time = now - client.pointee.waiter.since
        client.pointee.notes.waited = Int32(clamping: Int64(client.pointee.notes.waited) + time)
    }

    /// The same for one who has left the queue.
    private mutating func noteWaited(_ client: SlotPointer) {
        addWaited(client)
        (client.pointee.waiter.since, client.pointee.waiter.ticket) = (0, 0)
    }

    // MARK: Leaving

    /// The exchange is over, and with it the client's place, or its waiting for one.
    @inline(__always)
    mutating func endPlace(_ client: SlotPointer) {
        if !client.pointee.flags.isDisjoint(with: [.holdsPlace, .inLine]) { leavePlace(client) }
        (client.pointee.waiter.since, client.pointee.waiter.ticket) = (0, 0)
    }

    /// Gives up the client's place, or its waiting for one; one that only waited has waited as long as before if it now
    /// wants another place.
    mutating func leavePlace(_ client: SlotPointer) {
        if client.pointee.flags.contains(.inLine), leaveLine(client) { return }
        guard client.pointee.flags.contains(.holdsPlace) else { return }
        client.pointee.flags.remove(.holdsPlace)
        places.leave(client.pointee.server, of: client.pointee.listener, from: thread)
        if places.hasHanded(to: thread) { takeHanded() }
    }

    /// Takes a client out of its queue; false when it has got a place meanwhile.
    private mutating func leaveLine(_ client: SlotPointer) -> Bool {
        guard places.withdraw(client, from: client.pointee.listener) else {
            takeHanded()
            return false
        }
        client.pointee.flags.remove(.inLine)
        return true
    }

    // MARK: Tables

    /// A new table came while the client waits.
    ///
    /// One that waits for a server that is down goes elsewhere if `redispatch` is on, and waits on if not, as in HAProxy; one
    /// whose server's node is lost, or that is no longer there, goes in any case.
    mutating func settleInLine(_ client: SlotPointer) {
        let entry = listener(client.pointee.listener)
        let wanted = client.pointee.waiter.wanted
        if wanted < 0 {
            guard entry.pointee.isRemoved, leaveLine(client) else { return }
            return giveUp(client, .noServer)
        }
        let own = server(wanted)
        let isGone = row(of: wanted, entry) < 0 || own.pointee.isLost
        guard isGone || (entry.pointee.redispatches && !own.pointee.isUsable), leaveLine(client) else { return }
        redispatch(client)
    }

    /// Counts a request that is under way since before its listener had limits.
    mutating func countPlace(_ client: SlotPointer) {
        let isServed = client.pointee.peer != nil || client.pointee.phase == .turnAround
        guard isServed, !client.pointee.flags.contains(.holdsPlace) else { return }
        places.count(client.pointee.server)
        client.pointee.flags.insert(.holdsPlace)
    }
}
