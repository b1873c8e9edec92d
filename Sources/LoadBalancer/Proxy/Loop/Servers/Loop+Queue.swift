import CLinux
import LinuxIO
import ProxyControl

/// Streams that wait for a connection slot at a server with `maxconn`.
extension Loop {
    /// Takes a connection slot for the stream if its pool has limits.
    ///
    /// - Parameters:
    ///   - stream: With the server that it wants, or -1 for any.
    ///   - count: The bytes of the request in `heads.output`, to be kept if it waits; 0 if there are none to keep.
    /// - Returns: Whether the stream can go to its server now. Otherwise it is queued or has failed.
    @inline(__always)
    mutating func acquirePlace(_ stream: StreamPointer, holding count: Int = 0) -> Bool {
        !routes.pool(of: stream).pointee.isLimited || stream.has(.holdsPlace) || findPlace(stream, count)
    }

    private mutating func findPlace(_ stream: StreamPointer, _ count: Int) -> Bool {
        if stream.pointee.server >= 0 {
            if queues.take(stream.pointee.server, for: stream, now: now) { return true }
            let entry: ServerPlaces.Entry = enterQueue(stream, count)
            if entry != .full { return entry == .placed }
            let pool: PoolPointer = routes.pool(of: stream)
            guard pool.pointee.redispatches, !routes.isPinned(stream) else {
                fail(stream, .queueFull)
                return false
            }
            stream.clear(.followsCookie)
            stream.pointee.notes.noteRedispatch()
            guard picker.pickForOverflow(stream, routes, now: now) else {
                fail(stream, pool.pointee.whyNobody)
                return false
            }
            if stream.has(.holdsPlace) { return true }
        }
        let entry: ServerPlaces.Entry = enterQueue(stream, count)
        if entry == .placed { log.notePick(stream, stream.pointee.notes.pick) }
        if entry == .full { fail(stream, .queueFull) }
        return entry == .placed
    }

    private mutating func enterQueue(_ stream: StreamPointer, _ count: Int) -> ServerPlaces.Entry {
        let entry: ServerPlaces.Entry = queues.enter(stream, now: now)
        guard entry == .waits else { return entry }
        let client: SlotPointer = stream.client
        counters.add(.queued, listener: stream.pointee.pool)
        let length: Int = queues.length(joinedBy: stream)
        let position: Int32 = Int32(clamping: length)
        if stream.pointee.server >= 0 {
            stream.pointee.notes.serverQueue = position
        } else {
            stream.pointee.notes.poolQueue = position
        }
        counters.traffic.noteQueued(stream, length: length)
        if count > 0 { hold(stream, count) }
        wheel.set(client, stream.pointee.waiter.since + routes.pool(of: stream).pointee.queue)
        // To notice a client that goes away, or has gone already.
        poller.register(client)
        if client.has(.hup) { runQueue.append(client) }
        queues.resumeGranted(&runQueue)
        return entry
    }

    /// An event for a stream that has not reached its server: the client may be gone, or a slot may have been granted.
    mutating func serveWaiting(_ stream: StreamPointer) {
        let client: SlotPointer = stream.client
        // A Unix socket also hangs up on an orderly close, and what a TCP client sent before must still be relayed.
        if client.has(.failed), stream.has(.http) || StreamSocket.error(of: client.pointee.fd) != 0 {
            return abort(client)
        }
        if client.has(.hup), abortsAfterClose(stream) { return }
        guard stream.pointee.phase == .queued else { return }
        if stream.has(.holdsPlace) { return resume(stream) }
        // A client that closed after its request wants no response. A FIN behind data that is still unread, or behind
        // the held start of a TCP stream, does not mean that.
        guard stream.has(.inLine), client.has(.hup), stream.has(.http) || stream.pointee.held.base == nil else {
            return
        }
        let next: Int = client.peek()
        guard next == 0 || (next < 0 && next != -Int(EAGAIN)) else { return }
        WaitQueues.noteWait(stream, now: now)
        closeClient(client)
    }

    /// A queued stream has been granted a slot.
    private mutating func resume(_ stream: StreamPointer) {
        let pool: PoolPointer = routes.pool(of: stream)
        let server: ServerPointer = routes.server(of: stream)
        let wantedAny: Bool = stream.pointee.waiter.wanted < 0
        let mayMove: Bool = wantedAny || pool.pointee.redispatches || server.pointee.isLost
        let isRemoved: Bool = routes.row(of: stream.pointee.server, in: pool) < 0
        if isRemoved || (mayMove && !server.pointee.isUsable) { return redispatch(stream) }
        if wantedAny { log.notePick(stream, stream.pointee.notes.pick) }
        WaitQueues.endWait(stream, now: now)
        forwardHeld(stream)
    }

    /// `timeout-queue` has passed.
    ///
    /// The stream continues if it was granted a slot at the last moment.
    mutating func expireQueued(_ stream: StreamPointer) {
        guard queues.withdraw(stream, &runQueue) else { return }
        WaitQueues.endWait(stream, now: now)
        fail(stream, .queueTimeout)
    }
}
