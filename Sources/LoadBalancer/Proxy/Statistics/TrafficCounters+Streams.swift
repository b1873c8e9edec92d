import Balancing
import ProxyControl
import Rules

/// What each event of a connection or stream counts as, by HAProxy's definitions.
extension TrafficCounters {
    // MARK: Clients

    @inline(__always)
    func noteAccepted(listener: Int32, now: Int64) {
        begin(.frontend(listener), now: now)
        count(.started, at: .process, now: now)
        self[.process].add(.open)
    }

    @inline(__always)
    func noteRequest(_ stream: StreamPointer, now: Int64) {
        count(.requests, at: .frontend(stream.pointee.listener), now: now)
    }

    func noteRejected(listener: Int32, at stage: RuleEngine.ConnectionStage) {
        self[.frontend(listener)].add(stage == .connection ? .deniedConnections : .deniedSessions)
    }

    // MARK: Pools and servers

    /// The stream has got past its listener's rules, and counts for its pool until `noteEnd`.
    @inline(__always)
    func enterPool(_ stream: StreamPointer, now: Int64) {
        stream.pointee.notes.countsForPool = true
        begin(.backend(stream.pointee.pool), now: now)
    }

    @inline(__always)
    func notePick(_ stream: StreamPointer, _ reason: PickReason) {
        if reason != .cookie, reason != .persist, reason != .stick, reason != .rule { add(.balanced, for: stream) }
    }

    /// Counts for the stream's pool, and for its server if it has one.
    @inline(__always)
    func add(_ field: TrafficRow.Field, for stream: StreamPointer) {
        add(field, pool: stream.pointee.pool, server: stream.pointee.server)
    }

    @inline(__always)
    func add(_ field: TrafficRow.Field, pool: Int32, server: Int32) {
        self[.backend(pool)].add(field)
        if server >= 0 { self[.server(server)].add(field) }
    }

    /// The stream has joined a queue of this length: its server's, or else its pool's.
    func noteQueued(_ stream: StreamPointer, length: Int) {
        let index: Index = stream.pointee.server >= 0 ? .server(stream.pointee.server) : .backend(stream.pointee.pool)
        self[index].raise(.maxQueue, to: UInt64(clamping: length))
    }

    /// A rule has replaced the response, which still counts for the server that sent it.
    func noteDiscardedResponse(_ stream: StreamPointer, status: Int) {
        self[.server(stream.pointee.server)].addResponse(class: Self.statusClass(status))
    }

    @inline(__always)
    private static func statusClass(_ status: Int) -> Int { status < 600 ? status / 100 : 0 }

    // MARK: The end of a stream

    @inline(__always)
    func noteEnd(_ stream: StreamPointer, isCut: Bool, now: Int64) {
        // A connection rule rejected the client before it could send a request.
        if stream.pointee.pool < 0, stream.pointee.notes.answer == .rejected { return }
        let statusClass: Int = Self.statusClass(Int(stream.pointee.notes.status))
        self[.process].add(.requests)
        self[.process].add(.bytesOut, stream.pointee.bytesOut)
        let frontend: TrafficRow = self[.frontend(stream.pointee.listener)]
        addBytes(stream, to: frontend)
        frontend.addResponse(class: statusClass)
        if stream.pointee.notes.countsForPool { leavePool(stream, statusClass: statusClass, now: now) }
        if isCut || stream.pointee.notes.answer != nil || !stream.pointee.notes.countsForPool {
            noteUnusualEnd(stream, isCut: isCut, now: now)
        }
    }

    @inline(__always)
    private func addBytes(_ stream: StreamPointer, to row: TrafficRow) {
        row.add(.bytesIn, stream.pointee.bytesIn)
        row.add(.bytesOut, stream.pointee.bytesOut)
    }

    @inline(__always)
    private func leavePool(_ stream: StreamPointer, statusClass: Int, now: Int64) {
        let backend: TrafficRow = self[.backend(stream.pointee.pool)]
        backend.add(.open, -1)
        addBytes(stream, to: backend)
        backend.addResponse(class: statusClass)
        guard stream.pointee.notes.hasPick, stream.pointee.server >= 0 else { return }
        let server: TrafficRow = self[.server(stream.pointee.server)]
        addBytes(stream, to: server)
        let connected: Int32 = stream.pointee.notes.connected
        let answered: Int32 = stream.has(.http) ? stream.pointee.notes.answered : connected
        let total: UInt64 = UInt64(clamping: now &- stream.pointee.notes.begun)
        // A histogram without the timeouts would hide the slowest requests.
        addLatency(answered >= 0 ? UInt64(truncatingIfNeeded: answered) : total, pool: stream.pointee.pool)
        guard answered >= 0 else { return }
        server.addResponse(class: statusClass)
        let queue: UInt64 = UInt64(clamping: stream.pointee.notes.waited)
        let connect: UInt64 = UInt64(clamping: connected &- stream.pointee.notes.waited)
        let response: UInt64 = UInt64(clamping: answered &- connected)
        backend.addTimes(queue: queue, connect: connect, response: response, total: total)
        server.addTimes(queue: queue, connect: connect, response: response, total: total)
    }

    @inline(never)
    private func noteUnusualEnd(_ stream: StreamPointer, isCut: Bool, now: Int64) {
        // An invalid or incomplete head is a request, too.
        if stream.pointee.pool < 0, stream.has(.http) { noteRequest(stream, now: now) }
        guard let field: TrafficRow.Field = Self.outcome(of: stream, stream.termination(isCut: isCut)) else { return }
        if field != .intercepted || !stream.pointee.notes.countsForPool {
            self[.frontend(stream.pointee.listener)].add(field)
        }
        guard stream.pointee.notes.countsForPool else { return }
        add(field, pool: stream.pointee.pool, server: stream.pointee.notes.hasPick ? stream.pointee.server : -1)
    }

    /// The counter for how a stream ended.
    ///
    /// A snapshot shows it only in the kinds of rows that HAProxy has it in.
    private static func outcome(of stream: StreamPointer, _ end: Termination) -> TrafficRow.Field? {
        switch stream.pointee.notes.answer {
        case .denied, .rejected: return end.phase == .request ? .deniedRequests : .deniedResponses
        case .ruleFailed: return .failedRewrites
        case .noMemory, .noDescriptors: return .internalErrors
        case .badResponse, .responseHeadTooLong: return .responseErrors
        default: break
        }
        switch end.cause {
        // A stream that ends well without having reached a pool was answered by a built-in service.
        case .none, .local: return end.phase == .headers ? nil : .intercepted
        case .proxy: return .requestErrors
        case .clientAbort, .clientTimeout: return end.phase == .request ? .requestErrors : .clientAborts
        case .killed: return nil
        case .serverAbort, .serverTimeout, .serverDown, .resource:
            return end.phase == .data ? .serverAborts : end.phase == .headers ? .responseErrors : .connectionErrors
        }
    }
}
