import Primitives
public import RuleLanguage

/// The entries of a stick table with counters, in bounded memory.
///
/// It grows with its entries. A tracked entry neither expires nor is evicted; the others are in a list by their last
/// use, and the oldest makes way for a new key. Times are milliseconds of a monotonic clock.
public struct CounterStore: Sendable {
    /// An entry's index, which stays valid while the entry is tracked.
    public typealias Entry = Int32

    private struct Cell {
        var hash: UInt32 = 0
        /// In the chain of a bucket, or in the list of free cells.
        var next: Entry = CounterStore.none
        var newer: Entry = CounterStore.none
        var older: Entry = CounterStore.none
        var trackers: Int32 = 0
        /// Negative for a free cell.
        var keyLength: Int32 = -1
        var expiry: Int64 = .max
    }

    private static var none: Entry { -1 }
    private static var firstBuckets: Int { 64 }

    /// What it was made from.
    public let settings: CounterTableSettings
    /// The number of entries, including expired ones that are not removed yet.
    public private(set) var count: Int = 0
    private let capacity: Int
    private let keyBytes: Int
    private let lifetime: Int64?
    private let seed: UInt64
    private var cells: [Cell] = []
    private var keys: [UInt8] = []
    private var values: CounterValues
    private var buckets: [Entry] = Array(repeating: CounterStore.none, count: CounterStore.firstBuckets)
    private var free: Entry = CounterStore.none
    private var newest: Entry = CounterStore.none
    private var oldest: Entry = CounterStore.none

    /// An empty table; `seed` keeps clients from choosing keys that share a bucket.
    public init(_ settings: CounterTableSettings, seed: UInt64) {
        self.settings = settings
        self.seed = seed | 1
        keyBytes = CounterKeyShape(settings).bytes
        lifetime = settings.expire?.count
        values = CounterValues(settings.columns)
        let entryBytes: Int = MemoryLayout<Cell>.stride + keyBytes + values.bytesPerEntry
        capacity = min(settings.size, RuleLimits.bytesPerCounterTable / entryBytes)
    }

    // MARK: Tracking

    /// Finds or creates an entry, and counts a connection for it; nil if the table has no space.
    public mutating func track(_ key: Span<UInt8>, now: Int64) -> Entry? {
        guard let entry: Entry = find(key, now: now) ?? insert(key, now: now) else { return nil }
        if cells[Int(entry)].trackers == 0 { unlink(entry) }
        cells[Int(entry)].trackers += 1
        values.add(1, to: .currentConnections, of: entry, now: now)
        values.countEvents(1, .connections, of: entry, now: now)
        return entry
    }

    /// Ends one `track`.
    public mutating func release(_ entry: Entry, now: Int64) {
        values.add(-1, to: .currentConnections, of: entry, now: now)
        cells[Int(entry)].trackers -= 1
        guard cells[Int(entry)].trackers == 0 else { return }
        linkNewest(entry, now: now)
    }

    /// Adds to a count of a tracked entry, and to its rate.
    public mutating func add(_ amount: Int64, to counter: Counter, of entry: Entry, now: Int64) {
        values.countEvents(amount, counter, of: entry, now: now)
    }

    /// Reads or changes an entry; nil if the table does not store the counter.
    public mutating func perform(_ operation: CounterOperation, on entry: Entry, now: Int64) -> Int64? {
        switch operation {
        case .exists: return 1
        case .trackers: return Int64(cells[Int(entry)].trackers)
        case .read(let counter): return values.read(counter, of: entry, now: now)
        case .kilobytes(let counter): return values.read(counter, of: entry, now: now).map { $0 >> 10 }
        case .increment(let counter):
            values.countEvents(1, counter, of: entry, now: now)
            return values.read(counter, of: entry, now: now) ?? 0
        case .set(let counter, let value):
            guard let before: Int64 = values.read(counter, of: entry, now: now) else { return nil }
            values.add(value - before, to: counter, of: entry, now: now)
            return before
        }
    }

    /// The same by key.
    ///
    /// A missing entry reads as 0, and a change creates it.
    public mutating func perform(_ operation: CounterOperation, key: Span<UInt8>, now: Int64) -> Int64? {
        guard let entry: Entry = find(key, now: now) ?? (operation.isChange ? insert(key, now: now) : nil) else {
            return 0
        }
        if operation.isChange, cells[Int(entry)].trackers == 0 {
            unlink(entry)
            linkNewest(entry, now: now)
        }
        return perform(operation, on: entry, now: now)
    }

    /// A copy of an entry's key.
    public func key(of entry: Entry) -> [UInt8] {
        Array(keys[(Int(entry) * keyBytes)...].prefix(Int(cells[Int(entry)].keyLength)))
    }

    // MARK: Listing

    /// One more than the highest index of an entry.
    var span: Int { cells.count }

    /// Its trackers and the milliseconds until it expires; nil for a free cell or an expired entry.
    func state(of entry: Entry, now: Int64) -> (trackers: Int, expiresIn: Int64)? {
        let cell: Cell = cells[Int(entry)]
        guard cell.keyLength >= 0, !isExpired(entry, now) else { return nil }
        return (Int(cell.trackers), cell.trackers > 0 || lifetime == nil ? lifetime ?? 0 : cell.expiry - now)
    }

    /// Removes an entry, or resets its counters if it is tracked.
    mutating func clear(_ entry: Entry) {
        guard cells[Int(entry)].trackers > 0 else { return remove(entry) }
        values.reset(entry)
        values.add(Int64(cells[Int(entry)].trackers), to: .currentConnections, of: entry, now: 0)
    }

    /// Removes up to `limit` expired entries; returns whether none is left.
    public mutating func removeExpired(upTo limit: Int, now: Int64) -> Bool {
        for _ in 0..<limit {
            guard oldest != Self.none, isExpired(oldest, now) else { return true }
            remove(oldest)
        }
        return false
    }

    // MARK: Cells

    private func isExpired(_ entry: Entry, _ now: Int64) -> Bool {
        cells[Int(entry)].trackers == 0 && cells[Int(entry)].expiry <= now
    }

    private func hash(_ key: Span<UInt8>) -> UInt32 {
        var (state, word): (UInt64, UInt64) = (seed ^ UInt64(key.count), 0)
        for index in key.indices {
            word = word << 8 | UInt64(key[index])
            guard index & 7 == 7 || index == key.count - 1 else { continue }
            let product: (high: UInt64, low: UInt64) = (state ^ word).multipliedFullWidth(by: seed)
            state = product.high ^ product.low
        }
        return UInt32(truncatingIfNeeded: state ^ state >> 32)
    }

    private func bucket(_ hash: UInt32) -> Int { Int(hash) & (buckets.count - 1) }

    mutating func find(_ key: Span<UInt8>, now: Int64) -> Entry? {
        let hash: UInt32 = hash(key)
        var entry: Entry = buckets[bucket(hash)]
        while entry != Self.none, cells[Int(entry)].hash != hash || !has(key, entry) { entry = cells[Int(entry)].next }
        guard entry != Self.none else { return nil }
        guard isExpired(entry, now) else { return entry }
        remove(entry)
        return nil
    }

    private func has(_ key: Span<UInt8>, _ entry: Entry) -> Bool {
        guard cells[Int(entry)].keyLength == key.count else { return false }
        for index in key.indices where keys[Int(entry) * keyBytes + index] != key[index] { return false }
        return true
    }

    private mutating func insert(_ key: Span<UInt8>, now: Int64) -> Entry? {
        guard key.count <= keyBytes else { return nil }
        if oldest != Self.none, isExpired(oldest, now) || (count == capacity && settings.keepsEntries != true) {
            remove(oldest)
        }
        guard count < capacity else { return nil }
        if free == Self.none { grow() }
        let (entry, hash): (Entry, UInt32) = (free, hash(key))
        free = cells[Int(entry)].next
        cells[Int(entry)] = Cell(hash: hash, next: buckets[bucket(hash)], keyLength: Int32(key.count))
        buckets[bucket(hash)] = entry
        for index in key.indices { keys[Int(entry) * keyBytes + index] = key[index] }
        values.reset(entry)
        linkNewest(entry, now: now)
        count += 1
        return entry
    }

    /// Adds a free cell while all others are in use.
    private mutating func grow() {
        if cells.count == buckets.count {
            buckets = Array(repeating: Self.none, count: cells.count * 2)
            for index in cells.indices {
                let chain: Int = bucket(cells[index].hash)
                (cells[index].next, buckets[chain]) = (buckets[chain], Entry(index))
            }
        }
        free = Entry(cells.count)
        cells.append(Cell())
        keys.append(contentsOf: repeatElement(0, count: keyBytes))
        values.appendEntry()
    }

    private mutating func remove(_ entry: Entry) {
        let cell: Cell = cells[Int(entry)]
        var before: Entry = buckets[bucket(cell.hash)]
        if before == entry {
            buckets[bucket(cell.hash)] = cell.next
        } else {
            while cells[Int(before)].next != entry { before = cells[Int(before)].next }
            cells[Int(before)].next = cell.next
        }
        unlink(entry)
        cells[Int(entry)] = Cell(next: free)
        free = entry
        count -= 1
    }

    private mutating func linkNewest(_ entry: Entry, now: Int64) {
        cells[Int(entry)].expiry = lifetime.map { now + $0 } ?? .max
        (cells[Int(entry)].newer, cells[Int(entry)].older) = (Self.none, newest)
        if newest == Self.none { oldest = entry } else { cells[Int(newest)].newer = entry }
        newest = entry
    }

    private mutating func unlink(_ entry: Entry) {
        let (newer, older): (Entry, Entry) = (cells[Int(entry)].newer, cells[Int(entry)].older)
        if newer == Self.none { newest = older } else { cells[Int(newer)].older = older }
        if older == Self.none { oldest = newer } else { cells[Int(older)].newer = newer }
    }
}
