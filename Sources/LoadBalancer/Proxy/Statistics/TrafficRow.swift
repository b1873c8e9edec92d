import Synchronization

/// One loop's counters of one frontend, backend or server.
///
/// Only that loop writes them, and any thread may read.
struct TrafficRow {
    /// The words of a row; times are in milliseconds.
    ///
    /// Those that every request touches come first.
    enum Field: Int, CaseIterable {
        // A `RateMeter` of connections (frontend, process), streams (backend) or attempts (server).
        case started, startedWindow, startedBefore, startedPreviously, startedMaxRate
        /// Those in progress, the most of them in this second, and the most that all loops had together.
        case open, windowPeak, peak
        case bytesIn, bytesOut
        case responsesOther, responses1xx, responses2xx, responses3xx, responses4xx, responses5xx
        case timed, queueTime, connectTime, responseTime, totalTime
        case maxQueueTime, maxConnectTime, maxResponseTime, maxTotalTime
        case balanced, connectionReuses
        // A `RateMeter` of a frontend's requests.
        case requests, requestsWindow, requestsBefore, requestsPreviously, requestsMaxRate
        /// Connections that passed the connection rules and the TLS handshake.
        case admitted
        case connectionAttempts, retries, redispatches, maxQueue
        case deniedRequests, deniedResponses, deniedConnections, deniedSessions, intercepted
        case requestErrors, connectionErrors, responseErrors, clientAborts, serverAborts
        case failedRewrites, internalErrors, failedHandshakes, fullHandshakes, resumedHandshakes
    }

    /// The words of a row, including the two checkpoints behind the fields.
    static let words: Int = 64
    /// `timed` and the four sums.
    private static let timeWords: Int = 5
    private static let newerCheckpoint: Int = 54
    private static let olderCheckpoint: Int = 59
    /// Averages cover between one and two times so many streams; HAProxy's cover 1024.
    private static let checkpointInterval: UInt64 = 512

    let base: UnsafeMutablePointer<Atomic<UInt64>>

    static func checkLayout() {
        precondition(Field.allCases.count <= newerCheckpoint && olderCheckpoint + timeWords <= words)
    }

    @inline(__always)
    subscript(word index: Int) -> UInt64 {
        get { base[index].load(ordering: .relaxed) }
        nonmutating set { base[index].store(newValue, ordering: .relaxed) }
    }

    @inline(__always)
    subscript(field: Field) -> UInt64 {
        get { self[word: field.rawValue] }
        nonmutating set { self[word: field.rawValue] = newValue }
    }

    @inline(__always)
    func add(_ field: Field, _ amount: Int64 = 1) { self[field] &+= UInt64(bitPattern: amount) }

    @inline(__always)
    func raise(_ field: Field, to value: UInt64) { if value > self[field] { self[field] = value } }

    @inline(__always)
    func addResponse(class index: Int) { self[word: Field.responsesOther.rawValue &+ index] &+= 1 }

    /// Records the times of a stream that its server has answered.
    @inline(__always)
    func addTimes(queue: UInt64, connect: UInt64, response: UInt64, total: UInt64) {
        let count: UInt64 = self[.timed] &+ 1
        self[.timed] = count
        // The other three are part of the total, so most streams on a fast network end here.
        if total > 0 {
            addTime(queue, to: .queueTime, .maxQueueTime)
            addTime(connect, to: .connectTime, .maxConnectTime)
            addTime(response, to: .responseTime, .maxResponseTime)
            addTime(total, to: .totalTime, .maxTotalTime)
        }
        if count % Self.checkpointInterval == 0 { advanceCheckpoints() }
    }

    /// What was added to `timed` or to one of the four sums since the older checkpoint.
    func recent(_ field: Field) -> UInt64 {
        let checkpoint: UInt64 = self[word: Self.olderCheckpoint + field.rawValue - Field.timed.rawValue]
        return max(self[field], checkpoint) - checkpoint
    }

    func clear() { for index in 0..<Self.words { self[word: index] = 0 } }

    @inline(__always)
    private func addTime(_ time: UInt64, to sum: Field, _ highest: Field) {
        self[sum] &+= time
        raise(highest, to: time)
    }

    @inline(never)
    private func advanceCheckpoints() {
        for offset in 0..<Self.timeWords {
            self[word: Self.olderCheckpoint + offset] = self[word: Self.newerCheckpoint + offset]
            self[word: Self.newerCheckpoint + offset] = self[word: Field.timed.rawValue + offset]
        }
    }
}

/// A total with its counts in the current and the previous second, in five words of a row.
struct RateMeter {
    private let row: TrafficRow

    private static let total: Int = 0
    private static let windowEnd: Int = 1
    private static let totalBeforeWindow: Int = 2
    private static let previousCount: Int = 3
    private static let maxRate: Int = 4
    private static let second: Int64 = 1000

    /// The meter whose total is this field.
    @inline(__always)
    init(_ field: TrafficRow.Field, in row: TrafficRow) { self.row = TrafficRow(base: row.base + field.rawValue) }

    /// The end of the second in which it last counted, on the loops' clock; 0 for never.
    @inline(__always)
    var windowEnd: Int64 { Int64(bitPattern: row.base[Self.windowEnd].load(ordering: .acquiring)) }

    /// The highest count of all loops together in the seconds that this loop has closed.
    var maxRate: UInt64 { row[word: Self.maxRate] }

    static func windowEnd(at now: Int64) -> Int64 { (now / second + 1) * second }

    /// The count in the second with this end; 0 if that is no longer known.
    func count(inWindowEnding end: Int64) -> UInt64 {
        switch windowEnd {
        case end:
            let before: UInt64 = row[word: Self.totalBeforeWindow]
            return max(row[word: Self.total], before) - before
        case end + Self.second: return row[word: Self.previousCount]
        default: return 0
        }
    }

    /// Begins the second that contains `now`; `closedCount` is the count of all loops in the one that ends.
    func advance(to now: Int64, closedCount: UInt64) {
        let end: Int64 = Self.windowEnd(at: now)
        row[word: Self.maxRate] = max(maxRate, closedCount)
        row[word: Self.previousCount] = count(inWindowEnding: end - Self.second)
        row[word: Self.totalBeforeWindow] = row[word: Self.total]
        row.base[Self.windowEnd].store(UInt64(end), ordering: .releasing)
    }
}
