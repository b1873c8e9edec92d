import CLinux
import Statistics
import Synchronization

/// The counters behind HAProxy's statistics: rows for the process and for each frontend, backend and server.
///
/// Each loop has its own rows, so counting shares no cache line. A loop reads the rows of the others only once a second
/// and at a new peak.
struct TrafficCounters {
    /// The position of a row.
    struct Index {
        fileprivate let word: Int

        // Literals, because a computed constant would be looked up at every use. `TrafficCounters.init` checks them.
        fileprivate static let rowsPerKind: Int = 2048
        fileprivate static let wordsPerLoop: Int = 1_704_384

        @inline(__always)
        private init(row: Int) { word = row &* TrafficRow.words }

        @inline(__always) static var process: Index { Index(row: 0) }
        /// The words of `LoopLoad`.
        @inline(__always) static var load: Index { Index(row: 1) }
        @inline(__always) static func frontend(_ id: Int32) -> Index { Index(row: 2 &+ Int(id)) }
        @inline(__always) static func backend(_ id: Int32) -> Index { Index(row: 2 &+ rowsPerKind &+ Int(id)) }
        /// The sum of a `LatencyHistogram`, followed by its buckets.
        @inline(__always) static func latency(_ id: Int32) -> Index { Index(row: 2 &+ 2 &* rowsPerKind &+ Int(id)) }
        @inline(__always) static func server(_ id: Int32) -> Index { Index(row: 2 &+ 3 &* rowsPerKind &+ Int(id)) }
        @inline(__always) static func meter(_ meter: Meter) -> Index { Index(row: 26_626 &+ meter.rawValue) }
    }

    /// Further rows of the process, each of which counts in `started`.
    enum Meter: Int {
        /// Milliseconds that a loop spent outside `epoll_wait`.
        case busyTime
        /// TLS connections of clients and to servers; also in `open`.
        case tlsConnections
        /// Handshakes that clients began, those completed without resumption, and the latter with servers.
        case clientHandshakes, fullClientHandshakes, fullServerHandshakes
    }

    /// What a loop publishes after each iteration.
    enum LoopLoad: Int {
        case runQueue, usedPipes, freePipes
    }

    private var own: UnsafeMutablePointer<Atomic<UInt64>>
    private let first: UnsafeMutablePointer<Atomic<UInt64>>
    let loops: Int

    /// Maps the rows of all loops; the pages of unused numbers are never written.
    init?(loops: Int) {
        TrafficRow.checkLayout()
        precondition(Index.rowsPerKind == ProxyLimits.listenerIDs)
        precondition(Index.server(Int32(ProxyLimits.serverIDs)).word <= Index.meter(.busyTime).word)
        precondition(Index.meter(.fullServerHandshakes).word + TrafficRow.words <= Index.wordsPerLoop)
        guard let memory = haven_map_private(loops * Index.wordsPerLoop * 8) else { return nil }
        first = memory.bindMemory(to: Atomic<UInt64>.self, capacity: loops * Index.wordsPerLoop)
        own = first
        self.loops = loops
    }

    func destroy() { haven_unmap(UnsafeMutableRawPointer(first), loops * Index.wordsPerLoop * 8) }

    /// The same counters as one loop writes them.
    func view(ofLoop loop: Int) -> TrafficCounters {
        var view: TrafficCounters = self
        view.own = first + loop * Index.wordsPerLoop
        return view
    }

    // MARK: Counting

    @inline(__always)
    subscript(index: Index) -> TrafficRow { TrafficRow(base: own + index.word) }

    /// Counts an event in the `RateMeter` at `field`.
    @inline(__always)
    func count(_ field: TrafficRow.Field, at index: Index, now: Int64, amount: Int64 = 1) {
        if now >= RateMeter(field, in: self[index]).windowEnd { advanceWindow(field, at: index, now: now) }
        self[index].add(field, amount)
    }

    /// A connection, stream or attempt begins; `end` must follow.
    @inline(__always)
    func begin(_ index: Index, now: Int64) {
        count(.started, at: index, now: now)
        let open: UInt64 = self[index][.open] &+ 1
        self[index][.open] = open
        if open > self[index][.windowPeak] { notePeak(index) }
    }

    @inline(__always)
    func end(_ index: Index) { self[index].add(.open, -1) }

    @inline(__always)
    func addLatency(_ milliseconds: UInt64, pool: Int32) {
        let row: TrafficRow = self[.latency(pool)]
        row[word: 0] &+= milliseconds
        row[word: milliseconds <= 1 ? 1 : 1 &+ LatencyHistogram.bucket(of: milliseconds)] &+= 1
    }

    @inline(__always)
    func publish(_ load: LoopLoad, _ value: Int) {
        self[.load][word: load.rawValue] = UInt64(truncatingIfNeeded: value)
    }

    /// The first loop to leave a second still finds the counts of all others in it.
    @inline(never)
    private func advanceWindow(_ field: TrafficRow.Field, at index: Index, now: Int64) {
        let meter: RateMeter = RateMeter(field, in: self[index])
        meter.advance(to: now, closedCount: count(field, at: index, inWindowEnding: meter.windowEnd))
        self[index][.windowPeak] = 0
    }

    @inline(never)
    private func notePeak(_ index: Index) {
        self[index][.windowPeak] = self[index][.open]
        self[index].raise(.peak, to: sum(index) { $0[.open] })
    }

    // MARK: Reading

    @inline(__always)
    func sum(_ index: Index, _ value: (TrafficRow) -> UInt64) -> UInt64 {
        var total: UInt64 = 0
        for loop in 0..<loops { total &+= value(row(index, ofLoop: loop)) }
        return total
    }

    @inline(__always)
    func highest(_ index: Index, _ value: (TrafficRow) -> UInt64) -> UInt64 {
        var result: UInt64 = 0
        for loop in 0..<loops { result = max(result, value(row(index, ofLoop: loop))) }
        return result
    }

    /// The count in the last second.
    ///
    /// As in HAProxy, the previous whole second is weighted by its overlap.
    func rate(_ field: TrafficRow.Field, at index: Index, now: Int64) -> UInt64 {
        let end: Int64 = RateMeter.windowEnd(at: now)
        let previous: UInt64 = count(field, at: index, inWindowEnding: end - 1000)
        return count(field, at: index, inWindowEnding: end) + (previous * UInt64(end - now) + 999) / 1000
    }

    /// The highest count in any second, including those that no loop has closed yet.
    func maxRate(_ field: TrafficRow.Field, at index: Index) -> UInt64 {
        var best: UInt64 = highest(index) { RateMeter(field, in: $0).maxRate }
        for loop in 0..<loops {
            let meter: RateMeter = RateMeter(field, in: row(index, ofLoop: loop))
            // The loop with the largest share of a higher count passes this test.
            guard meter.count(inWindowEnding: meter.windowEnd) * UInt64(loops) > best else { continue }
            best = max(best, count(field, at: index, inWindowEnding: meter.windowEnd))
        }
        return best
    }

    /// Resets the rows of a listener's number for its next owner; only when no connection uses the number.
    func clear(listener: Int32) {
        for index in [Index.frontend(listener), .backend(listener), .latency(listener)] { self[index].clear() }
    }

    private func count(_ field: TrafficRow.Field, at index: Index, inWindowEnding end: Int64) -> UInt64 {
        sum(index) { RateMeter(field, in: $0).count(inWindowEnding: end) }
    }

    @inline(__always)
    private func row(_ index: Index, ofLoop loop: Int) -> TrafficRow {
        TrafficRow(base: first + (loop &* Index.wordsPerLoop &+ index.word))
    }
}
