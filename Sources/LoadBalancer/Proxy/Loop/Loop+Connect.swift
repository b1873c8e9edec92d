import Balancing
import CLinux
import HTTP1
import ProxyControl

/// Picking servers and reaching them.
extension Loop {
    mutating func serverNumber(_ entry: UnsafePointer<ListenerEntry>, _ row: Int) -> Int32 {
        table?.pointee.rowServers[Int(entry.pointee.firstRow) + row] ?? -1
    }

    mutating func row(of server: Int32, _ entry: UnsafePointer<ListenerEntry>) -> Int {
        for row in 0..<Int(entry.pointee.rowCount) where serverNumber(entry, row) == server { return row }
        return -1
    }

    // MARK: Reaching

    /// Sends the request in `out` over an idle connection, or over a new one once it stands.
    mutating func forward(_ client: SlotPointer, _ count: Int) {
        let isReplayable = mayRepeat(client)
        while !isSuspect(client.pointee.server), let server = takeReusable(client) {
            // What cannot be sent twice must not meet a connection that its server has just closed.
            if !isReplayable, !isAlive(server) {
                discard(server, reset: false)
                continue
            }
            if isReplayable { hold(client, count) }
            link(client, server)
            if case .sinkFailed = send(server, out, count) {
                // Nothing of it can have been read: the connection was closed before.
                closeServer(server)
                blocks.release(&client.pointee.request)
                continue
            }
            return startExchange(client, server)
        }
        hold(client, count)
        connect(client)
    }

    /// The request of a client that had to wait goes to its server as if it had just come.
    mutating func forwardHeld(_ client: SlotPointer) {
        guard client.pointee.flags.contains(.http), let held = client.pointee.request.base else {
            return connect(client)
        }
        let count = client.pointee.request.count
        out.update(from: held + Int(client.pointee.request.start), count: count)
        blocks.release(&client.pointee.request)
        client.pointee.flags.remove(.replayable)
        forward(client, count)
    }

    /// Keeps a copy of the request in `out`.
    mutating func hold(_ client: SlotPointer, _ count: Int) {
        var copy = blocks.take(count)
        copy.base?.update(from: out, count: count)
        copy.end = Int32(count)
        client.pointee.request = copy
        if mayRepeat(client) { client.pointee.flags.insert(.replayable) }
    }

    private mutating func link(_ client: SlotPointer, _ server: SlotPointer) {
        server.pointee.peer = client
        client.pointee.peer = server
        counters.add(.open, server: server.pointee.server, 1)
        counters.noteAttempt(server: server.pointee.server, at: now)
        if server.pointee.phase == .idle {
            counters.add(.idle, server: server.pointee.server, -1)
            server.pointee.phase = .exchange
        }
    }

    /// Starts a connection to the client's server.
    mutating func connect(_ client: SlotPointer) {
        guard !isSuspect(client.pointee.server) else { return awaitVerdict(client) }
        client.pointee.phase = .waiting
        client.pointee.deadline = .max
        let entry = server(client.pointee.server)
        guard entry.pointee.family != 0 else { return failAttempt(client, .connectRefused) }
        let result = serverSocket(entry.pointee.family)
        guard result >= 0, let slot = slab.take() else {
            if result >= 0 { _ = haven_close(Int32(result)) }
            return waitForRoom(client)
        }
        let fd = Int32(result)
        slot.pointee.kind = .server
        slot.pointee.phase = .connecting
        slot.pointee.fd = fd
        slot.pointee.listener = client.pointee.listener
        slot.pointee.server = client.pointee.server
        slot.pointee.way = entry.pointee.way
        if client.pointee.flags.contains(.http) { slot.pointee.flags.insert(.http) }
        link(client, slot)
        _ = haven_setsockopt_int(fd, Int32(IPPROTO_TCP), TCP_NODELAY, 1)
        let hasFirst = client.pointee.request.base != nil
        // Bytes that are sent as soon as the connection stands acknowledge it, too.
        if hasFirst { _ = haven_setsockopt_int(fd, Int32(IPPROTO_TCP), TCP_QUICKACK, 0) }
        let started = beginConnecting(fd, entry)
        guard started >= 0 || started == -Int(EINPROGRESS) else { return connectFailed(slot, .connectRefused) }
        slot.pointee.started = now
        let limit = ConnectPatience.limit(
            attempt: Int(client.pointee.attempts),
            timeout: listener(client.pointee.listener).pointee.connect,
            usual: connectTimes[Int(client.pointee.server)],
            next: hasOther(client) ? nextStep(client, after: .connectionFailure) : .sameServer
        )
        wheel.set(slot, now + limit)
        // On the same machine the connection stands by now; sending at once saves a pass.
        if hasFirst, !entry.pointee.isEncrypted { return sendFirst(client, slot) }
        register(slot)
        if started == 0 { serveConnecting(slot) }
    }

    /// A socket for a server; an idle connection makes room where this process has as many as it may.
    private mutating func serverSocket(_ family: Int32) -> Int {
        let result = Self.openSocket(family)
        guard result == -Int(EMFILE), closeAnyIdle() else { return result }
        return Self.openSocket(family)
    }

    private static func openSocket(_ family: Int32) -> Int {
        guard family == AF_UNIX else { return haven_tcp_socket(family) }
        return haven_socket(family, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue), 0)
    }

    /// The proxy itself has no room for another connection: no server is to blame, and another one would not help.
    private mutating func waitForRoom(_ client: SlotPointer) {
        let entry = listener(client.pointee.listener)
        guard Int32(client.pointee.attempts) < entry.pointee.retries else { return giveUp(client, .noDescriptors) }
        client.pointee.attempts &+= 1
        client.pointee.phase = .turnAround
        wheel.set(client, now + entry.pointee.turnAround)
    }

    /// 0 when the connection stands already, as that to a Unix socket always does.
    private mutating func beginConnecting(_ fd: Int32, _ entry: UnsafePointer<ServerEntry>) -> Int {
        if entry.pointee.family == AF_UNIX {
            let path = text(entry.pointee.path)
            return haven_connect(fd, path.baseAddress, socklen_t(path.count))
        }
        return withUnsafeBytes(of: entry.pointee.address) { raw in
            haven_connect(fd, raw.baseAddress, entry.pointee.addressLength)
        }
    }

    /// An event on a connection under way.
    mutating func serveConnecting(_ slot: SlotPointer) {
        guard let client = slot.pointee.peer else { return }
        let entry = server(slot.pointee.server)
        // Sending finds out by itself whether the connection stands.
        if client.pointee.request.base != nil, !entry.pointee.isEncrypted { return sendFirst(client, slot) }
        let error = haven_getsockopt_int(slot.pointee.fd, SOL_SOCKET, SO_ERROR)
        if error != 0 || slot.pointee.flags.contains(.failed) { return connectFailed(slot, .connectRefused) }
        if let version = entry.pointee.header, !announce(client, slot, version) {
            return connectFailed(slot, .connectRefused)
        }
        guard entry.pointee.isEncrypted else { return connected(slot) }
        guard let context = entry.pointee.tls else { return connectFailed(slot, .handshakeFailed) }
        connectSession(slot, context)
    }

    /// The connection to a server is complete, with its encryption.
    mutating func connected(_ slot: SlotPointer) {
        guard let client = slot.pointee.peer else { return }
        if client.pointee.request.base != nil { return sendFirst(client, slot) }
        noteConnected(slot)
        startTunnel(client, slot)
    }

    private mutating func noteConnected(_ slot: SlotPointer) {
        let time = connectTimes + Int(slot.pointee.server)
        time.pointee = ConnectPatience.smoothed(time.pointee, sample: now - slot.pointee.started)
        noteReached(slot.pointee.server)
    }

    /// Sends the held request, or the first bytes of a stream; that works as soon as the connection stands.
    private mutating func sendFirst(_ client: SlotPointer, _ slot: SlotPointer) {
        guard var base = client.pointee.request.base else { return connectFailed(slot, .connectRefused) }
        var count = client.pointee.request.count
        // On an encrypted connection the header went before the handshake.
        if let version = server(slot.pointee.server).pointee.header, slot.pointee.tls == nil {
            (base, count) = announced(client, version)
        }
        let sent = transmit(slot, base, count)
        if sent == -Int(EAGAIN) || sent == -Int(EINTR) { return register(slot) }
        guard sent > 0 else { return connectFailed(slot, .connectRefused) }
        noteConnected(slot)
        if sent < count {
            var rest = blocks.take(count - sent)
            rest.base?.update(from: base + sent, count: count - sent)
            rest.end = Int32(count - sent)
            slot.pointee.output = rest
            register(slot)
        } else {
            registerInput(slot)
        }
        if client.pointee.flags.contains(.http) { return startExchange(client, slot) }
        blocks.release(&client.pointee.request)
        startTunnel(client, slot)
    }

    private mutating func startExchange(_ client: SlotPointer, _ server: SlotPointer) {
        if !client.pointee.flags.contains(.replayable), client.pointee.request.base != nil {
            blocks.release(&client.pointee.request)
        }
        client.pointee.phase = .exchange
        server.pointee.phase = .exchange
        server.pointee.interims = 0
        client.pointee.notes.noteConnected(now)
        noteStanding(client)
        counters.add(.requests, server: server.pointee.server)
        // A server that turns everybody away may have said so while the connection was made; that event does not come again.
        if server.pointee.flags.contains(.readable) { enqueue(server) }
        if client.pointee.flags.contains(.requestDone) {
            client.pointee.deadline = .max
            wheel.set(server, now + listener(client.pointee.listener).pointee.server)
        } else {
            server.pointee.deadline = .max
            pumpRequest(client, server)
        }
    }

    // MARK: Failures

    /// A connection attempt ended without a connection; the client is told that reason if no other attempt follows.
    mutating func connectFailed(_ slot: SlotPointer, _ reason: AnswerReason) {
        guard let client = slot.pointee.peer else { return }
        closeServer(slot)
        failAttempt(client, reason)
    }

    private mutating func failAttempt(_ client: SlotPointer, _ reason: AnswerReason) {
        counters.add(.connectFailures, server: client.pointee.server)
        noteUnreached(client.pointee.server)
        let entry = listener(client.pointee.listener)
        let step = nextStep(client, after: .connectionFailure)
        if step != .giveUp { client.pointee.attempts &+= 1 }
        // Who waited for an answer in vain has waited long enough.
        let wasSilent = reason == .connectTimeout || reason == .handshakeTimeout
        switch step {
        case .sameServer where !wasSilent:
            client.pointee.phase = .turnAround
            wheel.set(client, now + entry.pointee.turnAround)
        case .sameServer: connect(client)
        case .anotherServer: redispatch(client)
        case .giveUp:
            noteUnreachable(client)
            giveUp(client, reason)
        }
    }

    /// What follows if the attempt under way fails like this.
    mutating func nextStep(_ client: SlotPointer, after cause: RetryCauses) -> RetryPolicy.Step {
        let entry = listener(client.pointee.listener)
        guard entry.pointee.retryOn.contains(cause) else { return .giveUp }
        let policy = RetryPolicy(
            retries: Int(entry.pointee.retries),
            redispatches: entry.pointee.redispatches && !isHeld(client, entry),
            interval: Int(entry.pointee.redispatchInterval)
        )
        return policy.step(
            attempt: Int(client.pointee.attempts),
            // A client that its hash or a stick table brought here is as little at home elsewhere as one with a cookie.
            followsCookie: !client.pointee.flags.isDisjoint(with: [.followsCookie, .stuck])
                || entry.pointee.method.isByHash,
            isUsable: server(client.pointee.server).pointee.isUsable,
            eligible: Int(entry.pointee.eligible)
        )
    }

    /// Whether there is another server than the client's for it.
    private mutating func hasOther(_ client: SlotPointer) -> Bool {
        let entry = listener(client.pointee.listener)
        if entry.pointee.eligible != 1 { return entry.pointee.eligible > 1 }
        let row = row(of: client.pointee.server, entry)
        guard let table, row >= 0 else { return true }
        return !table.pointee.rows[Int(entry.pointee.firstRow) + row].isEligible
    }

    /// Tries another server; the client's cookie counts no longer.
    mutating func redispatch(_ client: SlotPointer) {
        leavePlace(client)
        client.pointee.flags.remove([.followsCookie, .awaitsVerdict])
        client.pointee.notes.noteRedispatch()
        let failed = row(of: client.pointee.server, listener(client.pointee.listener))
        guard balance(client, avoiding: failed, reason: .redispatch) else {
            return giveUp(client, listener(client.pointee.listener).pointee.whyNobody)
        }
        guard mayGo(client) else { return }
        connect(client)
    }

    /// The pause before another attempt at the same server is over.
    mutating func endTurnAround(_ client: SlotPointer) {
        let entry = listener(client.pointee.listener)
        let wasSuspect = client.pointee.flags.remove(.awaitsVerdict) != nil
        let isUsable = server(client.pointee.server).pointee.isUsable
        // A number that left the listener meanwhile may be somebody else's soon.
        let isGone = server(client.pointee.server).pointee.isLost || row(of: client.pointee.server, entry) < 0
        if isGone || (entry.pointee.redispatches && !isUsable) || isLeftBehind(client, entry) {
            return redispatch(client)
        }
        if wasSuspect { forwardHeld(client) } else { connect(client) }
    }

    mutating func giveUp(_ client: SlotPointer, _ reason: AnswerReason) {
        if client.pointee.flags.contains(.http) { return answer(client, reason) }
        noteReason(client, reason)
        // It was told nothing yet, so that there is nothing to cut.
        endNotes(client, isCut: false)
        discard(client, reset: true)
    }

    /// The cluster says that the server's node is gone: nothing will ever come from it.
    mutating func serverVanished(_ slot: SlotPointer) {
        guard let client = slot.pointee.peer, !moveOrCut(client, slot) else { return }
        answerLost(client, slot)
    }

    /// A server shall serve its client no longer: moves a client whom it has been asked nothing for to another one, and cuts
    /// one whom it has told something.
    ///
    /// - Returns: Whether it did; not where the server has a request and its answer is still to come.
    mutating func moveOrCut(_ client: SlotPointer, _ slot: SlotPointer) -> Bool {
        if slot.pointee.phase == .connecting || slot.pointee.phase == .handshake {
            // Nothing was sent yet, so it may go elsewhere whatever it is; that is no retry of the client's.
            closeServer(slot)
            redispatch(client)
            return true
        }
        guard slot.pointee.phase == .tunnel || client.pointee.flags.contains(.responseStarted) else { return false }
        cut(client, .serverLeft)
        return true
    }

    /// The server ended the connection before it answered: once more if that is harmless, else 502.
    mutating func answerLost(_ client: SlotPointer, _ slot: SlotPointer) {
        let entry = server(slot.pointee.server)
        let wasReused = slot.pointee.flags.contains(.reused)
        if client.pointee.flags.contains(.replayable), client.pointee.request.base != nil {
            if entry.pointee.isLost {
                closeServer(slot)
                return redispatch(client)
            }
            if wasReused, !client.pointee.flags.contains(.responseStarted) {
                closeServer(slot)
                return entry.pointee.isUsable ? connect(client) : redispatch(client)
            }
        }
        noteBadAnswer(slot.pointee.server)
        if retry(client, slot, after: slot.pointee.input.isEmpty ? .emptyResponse : .junkResponse) { return }
        answer(client, entry.pointee.isLost ? .serverLeft : .serverClosed)
    }
}
