import Balancing
import ProxyControl

/// Chooses a server of the stream's pool: by cookie, else by stick table, else by the balancing algorithm.
///
/// A successful pick sets `Stream.server`. It leaves -1 if the stream must wait for any server to have a free slot.
struct ServerPicker {
    /// Each pool's position in its round-robin sequence.
    private let cursors: UnsafeMutablePointer<UInt32> = .allocate(capacity: ProxyLimits.listenerIDs)
    /// The connections of each row, as of the last pick by load.
    private let loads: UnsafeMutablePointer<UInt32> = .allocate(capacity: PlanLimits.servers)
    private var randomState: UInt64
    /// The counters of all loops.
    private let counters: UnsafeBufferPointer<Counters>
    private let queues: WaitQueues
    private let log: ExchangeLog
    private let health: PassiveHealth

    init(
        thread: Int,
        seed: Int64,
        counters: UnsafeBufferPointer<Counters>,
        queues: WaitQueues,
        log: ExchangeLog,
        _ health: PassiveHealth
    ) {
        self.health = health
        self.counters = counters
        self.queues = queues
        self.log = log
        // Never zero, and different in each thread.
        randomState = UInt64(bitPattern: seed) << 8 | UInt64(thread) << 1 | 1
        // Threads start at different positions, so that their first requests go to different servers.
        cursors.initialize(repeating: UInt32(thread), count: ProxyLimits.listenerIDs)
        loads.initialize(repeating: 0, count: PlanLimits.servers)
    }

    mutating func destroy() {
        cursors.deallocate()
        loads.deallocate()
    }

    @inline(__always)
    static func hash(path target: Range<Int>, in head: ByteView) -> UInt32 { ClientHash.path(head.span, target) }

    // MARK: Picks

    /// Takes the server that a cookie names, or else picks one.
    @inline(__always)
    mutating func pick(
        for stream: StreamPointer,
        following cookie: PersistenceCookie.Verdict,
        _ routes: Routes,
        now: Int64
    ) -> Bool {
        guard cookie.server >= 0 else { return pick(for: stream, reason: cookie.reason, routes, now: now) }
        stream.set(.followsCookie)
        stream.pointee.server = cookie.server
        log.notePick(stream, cookie.reason)
        StickEntry(stream, routes, now: now)?.adoptServer()
        return true
    }

    /// Picks a server, if possible not the one in row `avoided`; false if none takes new clients.
    @inline(__always)
    mutating func pick(
        for stream: StreamPointer,
        avoiding avoided: Int = -1,
        reason: PickReason,
        _ routes: Routes,
        now: Int64
    ) -> Bool {
        guard let entry = StickEntry(stream, routes, now: now) else {
            if stream.pointee.ruleState != nil,
                RuleStickEntries(stream, routes, now: now)?.follow(avoiding: avoided) == true
            {
                log.notePick(stream, .stick)
                return true
            }
            return balance(stream, avoiding: avoided, reason, routes, now)
        }
        return pick(for: stream, by: entry, avoiding: avoided, reason, routes, now)
    }

    /// Keeps the server that `use-server` has set, or else picks one.
    mutating func pickSteered(_ stream: StreamPointer, _ routes: Routes, now: Int64) -> Bool {
        guard stream.pointee.server >= 0 else {
            return pick(for: stream, reason: routes.pool(of: stream).pointee.usualPick, routes, now: now)
        }
        let verdict: PersistenceCookie.Verdict = PersistenceCookie.Verdict(reason: .rule, server: stream.pointee.server)
        return pick(for: stream, following: verdict, routes, now: now)
    }

    /// Picks another server than the stream's own, whose queue is full, whatever its cookie or hash says.
    mutating func pickForOverflow(_ stream: StreamPointer, _ routes: Routes, now: Int64) -> Bool {
        let pool: PoolPointer = routes.pool(of: stream)
        let full: Int = routes.row(of: stream.pointee.server, in: pool)
        guard pool.pointee.method.isByHash else {
            return pick(for: stream, avoiding: full, reason: .redispatch, routes, now: now)
        }
        guard pool.pointee.eligible > 0 else { return false }
        pickFree(stream, from: max(0, full), avoiding: full, .redispatch, routes, now)
        return true
    }

    private mutating func pick(
        for stream: StreamPointer,
        by entry: StickEntry,
        avoiding avoided: Int,
        _ reason: PickReason,
        _ routes: Routes,
        _ now: Int64
    ) -> Bool {
        stream.clear([.stuck, .unproven])
        var found: StickTable.Finding = entry.find()
        // After a handover the new process picks the shared server; this one only follows an entry that both know.
        let mayDecide: Bool = !routes.pool(of: stream).pointee.sticksTogether || !routes.isLeaving
        guard mayDecide || found.isProven else { return false }
        for _ in 0..<ProxyLimits.stickTries {
            if let server = entry.usableServer(found, avoiding: avoided) {
                stream.pointee.server = server
                stream.set(found.isProven ? .stuck : [.stuck, .unproven])
                log.notePick(stream, .stick)
                return true
            }
            guard mayDecide, balance(stream, avoiding: avoided, reason, routes, now), stream.pointee.server >= 0 else {
                return false
            }
            if entry.store(replacing: &found) { return true }
        }
        // Other loops kept changing the entry. No server is better than a second one.
        return false
    }

    // MARK: Balancing

    private mutating func balance(
        _ stream: StreamPointer,
        avoiding avoided: Int,
        _ reason: PickReason,
        _ routes: Routes,
        _ now: Int64
    ) -> Bool {
        let pool: PoolPointer = routes.pool(of: stream)
        let last: Int? = pool.pointee.prefersLastServer && avoided < 0 ? Self.lastRow(of: stream, pool, routes) : nil
        guard pool.pointee.sequenceCount > 0, var row = last ?? nextRow(stream, pool, avoiding: avoided, routes) else {
            return false
        }
        defer { if pool.pointee.prefersLastServer { stream.client.socket.pointee.lastServer = stream.pointee.server } }
        if avoided >= 0 { row = retryRow(stream, pool, after: avoided, routes) ?? row }
        // A stream that is bound to no server need not wait for a suspect one.
        if pool.pointee.method.isIndifferent, routes.isSuspect(routes.serverNumber(pool, row: row), at: now) {
            row = Self.unsuspectedRow(pool, after: row, avoiding: avoided, routes, now) ?? row
        }
        // A stream that a hash or a stick table binds to a server waits for that server.
        if pool.pointee.isLimited, !pool.pointee.method.isByHash,
            pool.pointee.stick == nil || pool.pointee.sticksByRules
        {
            if last != nil { readLoads(pool, routes) }
            pickFree(stream, from: row, avoiding: avoided, reason, routes, now)
            return true
        }
        stream.pointee.server = routes.serverNumber(pool, row: row)
        log.notePick(stream, reason)
        return true
    }

    /// Where a retry goes; nil leaves it to the algorithm, which would prefer dead servers for their low load.
    private func retryRow(_ stream: StreamPointer, _ pool: PoolPointer, after failed: Int, _ routes: Routes) -> Int? {
        // With other retry causes, a server that accepts may have been tried already.
        let isLast: Bool =
            Int32(stream.pointee.attempts) >= max(1, pool.pointee.retries) && pool.pointee.method.isIndifferent
            && pool.pointee.retryOn == .connectionFailure
        if isLast, let row: Int = health.lastAcceptingRow(of: pool, avoiding: failed, routes) { return row }
        guard stream.pointee.attempts > 1, !pool.pointee.method.isByHash else { return nil }
        return Self.eligibleRow(after: failed, routes.weights(pool))
    }

    @inline(__always)
    private mutating func nextRow(
        _ stream: StreamPointer,
        _ pool: PoolPointer,
        avoiding avoided: Int,
        _ routes: Routes
    ) -> Int? {
        let cursor: UnsafeMutablePointer<UInt32> = cursors + Int(stream.pointee.pool)
        let sequence: UnsafeBufferPointer<UInt16> = routes.sequence(pool)
        var hash: UInt32 = pool.pointee.method.isBySource ? stream.client.pointee.sourceHash : stream.pointee.pathHash
        switch pool.pointee.method {
        case .sequence: return Selection.next(sequence.span, cursor: &cursor.pointee, avoiding: avoided)
        case .leastLoaded, .twoRandom, .first: return nextRowByLoad(pool, cursor, avoiding: avoided, routes)
        case .keyMap where !stream.has(.hashed), .keyRing where !stream.has(.hashed):
            return Selection.next(sequence.span, cursor: &cursor.pointee, avoiding: avoided)
        case .sourceMap, .pathMap, .keyMap: return Selection.next(sequence.span, cursor: &hash, avoiding: avoided)
        case .sourceRing, .pathRing, .keyRing:
            let points: UnsafeBufferPointer<RingPoint> = routes.ring(pool)
            return HashRing.pick(points.span, hash: hash, avoiding: avoided)
        }
    }

    private mutating func nextRowByLoad(
        _ pool: PoolPointer,
        _ cursor: UnsafeMutablePointer<UInt32>,
        avoiding avoided: Int,
        _ routes: Routes
    ) -> Int? {
        let weights: UnsafeBufferPointer<UInt16> = routes.weights(pool)
        if pool.pointee.method == .first {
            return weights.indices.first { weights[$0] > 0 && $0 != avoided } ?? weights.firstIndex { $0 > 0 }
        }
        readLoads(pool, routes)
        let loads: UnsafeBufferPointer<UInt32> = UnsafeBufferPointer(start: loads, count: weights.count)
        if pool.pointee.method == .twoRandom {
            let sequence: UnsafeBufferPointer<UInt16> = routes.sequence(pool)
            let draws: (UInt32, UInt32) = (random(), random())
            return LeastLoaded.pick(
                of: sequence.span,
                weights: weights.span,
                loads: loads.span,
                draws: draws,
                avoiding: avoided
            )
        }
        cursor.pointee &+= 1
        return LeastLoaded.pick(weights.span, loads: loads.span, from: cursor.pointee, avoiding: avoided)
    }

    /// Takes a connection slot at the server in row `first`, or at the next best one that has a free slot.
    private mutating func pickFree(
        _ stream: StreamPointer,
        from first: Int,
        avoiding avoided: Int,
        _ reason: PickReason,
        _ routes: Routes,
        _ now: Int64
    ) {
        stream.pointee.notes.pick = reason
        stream.pointee.server = -1
        // Streams that wait for any server have found all of them full.
        guard !queues.hasWaiters(inPool: stream.pointee.pool) else { return }
        let pool: PoolPointer = routes.pool(of: stream)
        let weights: UnsafeBufferPointer<UInt16> = routes.weights(pool)
        let isByLoad: Bool = pool.pointee.method == .leastLoaded || pool.pointee.method == .twoRandom
        var row: Int = first
        for _ in weights.indices {
            if weights[row] > 0, row != avoided || pool.pointee.eligible == 1,
                queues.take(routes.serverNumber(pool, row: row), for: stream, now: now)
            {
                return log.notePick(stream, reason)
            }
            guard isByLoad else {
                row = row + 1 == weights.count ? 0 : row + 1
                continue
            }
            // `loads` is still as `readLoads` filled it.
            loads[row] = .max
            let left: UnsafeBufferPointer<UInt32> = UnsafeBufferPointer(start: loads, count: weights.count)
            guard let next = LeastLoaded.pick(weights.span, loads: left.span, from: 0, avoiding: avoided),
                loads[next] != .max
            else { return }
            row = next
        }
    }

    private mutating func readLoads(_ pool: PoolPointer, _ routes: Routes) {
        for row in 0..<Int(pool.pointee.rowCount) { loads[row] = load(of: routes.serverNumber(pool, row: row)) }
    }

    /// The row of the client's last server, if that takes new clients.
    private static func lastRow(of stream: StreamPointer, _ pool: PoolPointer, _ routes: Routes) -> Int? {
        let row: Int = routes.row(of: stream.client.socket.pointee.lastServer, in: pool)
        return row >= 0 && !pool.pointee.method.isByHash && routes.weights(pool)[row] > 0 ? row : nil
    }

    /// The next row that takes new clients; `start` itself comes last.
    private static func eligibleRow(after start: Int, _ weights: UnsafeBufferPointer<UInt16>) -> Int? {
        weights.indices.first { $0 > start && weights[$0] > 0 } ?? weights.firstIndex { $0 > 0 }
    }

    /// The next row that takes new clients and is not suspect.
    private static func unsuspectedRow(
        _ pool: PoolPointer,
        after start: Int,
        avoiding avoided: Int,
        _ routes: Routes,
        _ now: Int64
    ) -> Int? {
        let weights: UnsafeBufferPointer<UInt16> = routes.weights(pool)
        for step in 1..<weights.count {
            let row: Int = (start + step) % weights.count
            guard row != avoided, weights[row] > 0 else { continue }
            if !routes.isSuspect(routes.serverNumber(pool, row: row), at: now) { return row }
        }
        return nil
    }

    /// The active connections of all loops to a server.
    private mutating func load(of server: Int32) -> UInt32 {
        var sum: UInt64 = 0
        for loop in counters { sum = sum &+ loop.value(.open, server: server) }
        // The counters are not read at one instant, so the sum may be slightly off.
        return UInt32(clamping: max(0, Int64(bitPattern: sum)))
    }

    /// Xorshift: good enough to spread load, and for nothing else.
    private mutating func random() -> UInt32 {
        randomState ^= randomState << 13
        randomState ^= randomState >> 7
        randomState ^= randomState << 17
        return UInt32(truncatingIfNeeded: randomState >> 32)
    }
}
