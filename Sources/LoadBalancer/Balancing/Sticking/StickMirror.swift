public import Primitives

/// One listener's stick table as its node's agent keeps it: what proxies and other nodes said, and who has heard which part.
///
/// It outlives the proxy, so that the next one knows every client before it serves the first. Whoever has the listener's
/// address tells all of it to the others, and only that node does; a node without the address tells what its own proxy said,
/// which is nothing as long as clients come through the address.
///
/// Every change gets the next number of a journal. A follower, which is another node or this node's proxy, takes the journal
/// in batches and says how far it has come. So a lost datagram is made good by the next one, and a follower that starts anew
/// gets everything by starting at the beginning.
public struct StickMirror: Sendable {
    /// Who takes the journal.
    public enum Follower: Hashable, Sendable {
        /// This node's proxy.
        case proxy
        /// Another node's agent.
        case node(NodeID)
    }

    private struct Cell {
        var server: UInt64
        var version: StickVersion
        var used: Instant
        /// The number of its newest change.
        var change: UInt64
        /// Whether this node's proxy said so.
        var isOwn: Bool
    }

    private struct Progress {
        var taken: UInt64 = 0
        /// What was sent and not taken yet.
        var sent: UInt64?
        var retryAt = Instant.zero
    }

    /// How long a receipt may take before a batch is sent again.
    public static let patience = Duration.milliseconds(300)
    /// A use that is newer by less is no news: it may be the time that a message took.
    static let usedStep = Duration.seconds(2)
    /// Changes that are looked at for one batch.
    static let mostLooks = 10_000

    /// How many entries are kept; those that changed longest ago go first.
    public private(set) var size: Int
    /// How long an entry counts after its last use; nil for ever.
    public private(set) var expire: Duration?
    /// The epoch under which this node has the listener's address; nil: it does not.
    public private(set) var epoch: Epoch?
    private var cells: [StickKey: Cell] = [:]
    /// All changes by number; only the newest of each key counts.
    private var journal: [(number: UInt64, key: StickKey)] = []
    private var start = 0
    private var last: UInt64 = 0
    private var highestCount: UInt64 = 0
    private var followers: [Follower: Progress] = [:]

    /// An empty one.
    public init(size: Int, expire: Duration? = nil) {
        self.size = size
        self.expire = expire
    }

    /// Takes over what the configuration says.
    public mutating func configure(size: Int, expire: Duration?) {
        self.size = size
        self.expire = expire
        trim()
    }

    /// This node has the listener's address under that epoch, or has it no more: who gets it tells everybody everything.
    public mutating func hold(under epoch: Epoch?) {
        guard epoch != self.epoch else { return }
        self.epoch = epoch
        if epoch != nil { followers = followers.filter { $0.key == .proxy } }
    }

    /// Takes in what was said.
    ///
    /// - Parameters:
    ///   - records: Entries.
    ///   - isOwn: Whether this node's proxy said so.
    ///   - now: The present moment.
    /// - Returns: Whether any of it was news.
    @discardableResult
    public mutating func take(_ records: [StickRecord], isOwn: Bool, now: Instant) -> Bool {
        let before = last
        for record in records {
            var cell = Cell(
                server: record.server,
                version: record.version,
                used: now - .milliseconds(Int64(record.age)),
                change: 0,
                isOwn: isOwn
            )
            // A new proxy is not told of entries that are over, and may count below them.
            if let known = cells[record.key], !isOver(known, now), !record.supersedes(known.server, known.version) {
                let isSame = known.server == record.server && known.version == record.version
                guard isSame, cell.used >= known.used + Self.usedStep else { continue }
                cell.isOwn = isOwn || known.isOwn
            }
            note(cell, record.key)
        }
        trim()
        return last != before
    }

    private mutating func note(_ cell: Cell, _ key: StickKey) {
        last += 1
        highestCount = max(highestCount, cell.version.count)
        cells[key] = cell
        cells[key]?.change = last
        journal.append((last, key))
    }

    private mutating func trim() {
        while cells.count > size, start < journal.count {
            if cells[journal[start].key]?.change == journal[start].number { cells[journal[start].key] = nil }
            start += 1
        }
        // Rewritten when most of it is stale, so that each change pays for its own share of that.
        guard journal.count > 2 * cells.count + 1024 else { return }
        journal = journal[start...].filter { cells[$0.key]?.change == $0.number }
        start = 0
    }

    /// Takes entries out, of one key or all: everybody forgets them by a newer word that names no server.
    ///
    /// - Returns: How many there were.
    public mutating func clear(_ key: StickKey?, now: Instant) -> Int {
        let keys = entries(now: now).map(\.key).filter { key == nil || $0 == key }
        for key in keys {
            guard var cell = cells[key] else { continue }
            cell.server = StickServer.none
            cell.version.count = highestCount + 1
            cell.isOwn = true
            note(cell, key)
        }
        trim()
        return keys.count
    }

    /// What there is, the newest change first.
    public func entries(now: Instant) -> [StickRecord] {
        journal[start...].reversed().compactMap { change in
            guard let cell = cells[change.key], cell.change == change.number, cell.server != StickServer.none,
                !isOver(cell, now)
            else { return nil }
            return Self.record(change.key, cell, now)
        }
    }

    private func isOver(_ cell: Cell, _ now: Instant) -> Bool { expire.map { now - cell.used >= $0 } ?? false }

    private static func record(_ key: StickKey, _ cell: Cell, _ now: Instant) -> StickRecord {
        let age = UInt32(clamping: max(0, (now - cell.used).milliseconds))
        return StickRecord(key: key, server: cell.server, version: cell.version, age: age)
    }

    // MARK: Followers

    /// A follower started anew and knows nothing.
    public mutating func restart(_ follower: Follower) { followers[follower] = nil }

    /// What a follower is to be told now; nil for nothing, or while its receipt for the last batch may still come.
    public mutating func batch(for follower: Follower, of listener: String, now: Instant) -> StickBatch? {
        var progress = followers[follower] ?? Progress()
        if progress.sent != nil, now < progress.retryAt { return nil }
        var records: [StickRecord] = []
        var upTo = progress.taken
        let first = firstChange(after: progress.taken)
        for change in journal[first...].prefix(Self.mostLooks) {
            if records.count == StickBatch.most { break }
            upTo = change.number
            guard let cell = cells[change.key], cell.change == change.number, !isOver(cell, now) else { continue }
            if follower == .proxy || epoch != nil || cell.isOwn { records.append(Self.record(change.key, cell, now)) }
        }
        guard !records.isEmpty else {
            progress.taken = upTo
            progress.sent = nil
            followers[follower] = progress
            return nil
        }
        progress.sent = upTo
        progress.retryAt = now + Self.patience
        followers[follower] = progress
        return StickBatch(listener: listener, upTo: upTo, records: records)
    }

    /// A follower has taken everything up to there.
    public mutating func taken(by follower: Follower, upTo: UInt64) {
        guard var progress = followers[follower], progress.sent == upTo else { return }
        progress.taken = upTo
        progress.sent = nil
        followers[follower] = progress
    }

    /// Whether a follower has not been told everything yet.
    public func isBehind(_ follower: Follower) -> Bool { (followers[follower]?.taken ?? 0) < last }

    private func firstChange(after number: UInt64) -> Int {
        var (low, high) = (start, journal.count)
        while low < high {
            let middle = (low + high) / 2
            if journal[middle].number <= number { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
