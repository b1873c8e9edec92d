import Balancing
import CLinux

/// The entries of a `StickTable`, in the order of their last use; used under its lock only.
///
/// Cells are found by a hash, and hang in two lists: by their last use, and of those whose change has to be told. Numbers of
/// cells start at 1, so that fresh memory, which reads as zero, is an empty table.
struct StickCells {
    private struct Cell {
        var key: StickKey
        var server: UInt64
        var version: StickVersion
        /// The serial of the route table by which it was decided.
        var decided: UInt64
        var used: Int64
        var told: Int64
        /// Of the hash's chain, or of the free cells.
        var next: UInt32
        var newer: UInt32
        var older: UInt32
        var nextChanged: UInt32
        /// Whether a connection to the server has stood.
        var isProven: Bool
        /// Whether it hangs in the list of changes.
        var isChanged: Bool
        /// Whether clients of this process were sent by it since this node has the address.
        var isUsedHere: Bool
    }

    private let size: Int
    private let expire: Int64?
    private let seed: UInt64
    /// How long after an entry was told another use of it is.
    private let retelling: Int64
    private let buckets: UnsafeMutablePointer<UInt32>
    private let bucketCount: Int
    private let cells: UnsafeMutablePointer<Cell>
    private var high: UInt32 = 0
    private var free: UInt32 = 0
    private var newest: UInt32 = 0
    private var oldest: UInt32 = 0
    private var firstChanged: UInt32 = 0
    private var lastChanged: UInt32 = 0
    private var epoch: UInt64 = 0
    /// The highest count of any version seen.
    private var count: UInt64 = 0

    init?(size: Int, expire: Int64?, seed: UInt64) {
        self.size = size
        self.expire = expire
        self.seed = seed | 1
        let limits = ProxyLimits.stickRetelling
        retelling = min(max((expire ?? .max) / 4, limits.lowerBound), limits.upperBound)
        var count = 16
        while count < size { count *= 2 }
        bucketCount = count
        guard let chains = haven_map_private(count * 4) else { return nil }
        guard let memory = haven_map_private((size + 1) * MemoryLayout<Cell>.stride) else {
            haven_unmap(chains, count * 4)
            return nil
        }
        buckets = chains.bindMemory(to: UInt32.self, capacity: count)
        cells = memory.bindMemory(to: Cell.self, capacity: size + 1)
    }

    func destroy() {
        haven_unmap(UnsafeMutableRawPointer(buckets), bucketCount * 4)
        haven_unmap(UnsafeMutableRawPointer(cells), (size + 1) * MemoryLayout<Cell>.stride)
    }

    /// Cells are freed only to be reused at once.
    var used: Int { Int(high) }

    // MARK: Clients

    mutating func find(_ key: StickKey, now: Int64) -> StickTable.Finding {
        let number = place(of: key)
        guard number != 0, cells[Int(number)].server != StickServer.none else { return StickTable.Finding() }
        let isOver = isOver(number, now)
        if !isOver { use(number, now: now) }
        return finding(number, isOver: isOver)
    }

    private func isOver(_ number: UInt32, _ now: Int64) -> Bool {
        expire.map { now - cells[Int(number)].used >= $0 } ?? false
    }

    private func finding(_ number: UInt32, isOver: Bool = false) -> StickTable.Finding {
        let cell = cells + Int(number)
        return StickTable.Finding(
            server: cell.pointee.server,
            version: cell.pointee.version,
            decided: cell.pointee.decided,
            isProven: cell.pointee.isProven,
            isOver: isOver
        )
    }

    mutating func settle(
        _ key: StickKey,
        replacing found: StickTable.Finding,
        with server: UInt64,
        by serial: UInt64,
        now: Int64
    ) -> StickTable.Finding {
        var number = place(of: key)
        if number == 0 { number = insert(key) }
        let cell = cells + Int(number)
        let isAsFound = cell.pointee.server == found.server && cell.pointee.version == found.version
        // What was taken out or has fallen out of the table meanwhile binds nobody.
        if cell.pointee.server != StickServer.none, !isAsFound || cell.pointee.decided > serial {
            return finding(number)
        }
        cell.pointee.server = server
        cell.pointee.decided = serial
        cell.pointee.isProven = false
        renew(number)
        use(number, now: now)
        return finding(number)
    }

    mutating func prove(_ key: StickKey, _ server: UInt64, by serial: UInt64, now: Int64) {
        var number = place(of: key)
        if number == 0 { number = insert(key) }
        let cell = cells + Int(number)
        if cell.pointee.server == StickServer.none {
            cell.pointee.server = server
            cell.pointee.decided = max(serial, cell.pointee.decided)
            renew(number)
            use(number, now: now)
        }
        guard cell.pointee.server == server, !cell.pointee.isProven else { return }
        cell.pointee.isProven = true
        noteChange(number)
    }

    mutating func withdraw(_ key: StickKey, _ server: UInt64) {
        let number = place(of: key)
        guard number != 0, cells[Int(number)].server == server, !cells[Int(number)].isProven else { return }
        cells[Int(number)].server = StickServer.none
    }

    /// Notes a use; the first one under a new epoch makes the entry this node's own.
    private mutating func use(_ number: UInt32, now: Int64) {
        let cell = cells + Int(number)
        cell.pointee.used = now
        cell.pointee.isUsedHere = true
        if newest != number {
            unlink(number)
            linkNewest(number)
        }
        if cell.pointee.version.epoch < epoch { renew(number) }
        guard cell.pointee.isProven, now - cell.pointee.told >= retelling else { return }
        noteChange(number)
    }

    /// Gives an entry a version above all that were ever seen.
    private mutating func renew(_ number: UInt32) {
        count += 1
        let former = cells[Int(number)].version.epoch
        cells[Int(number)].version = StickVersion(epoch: max(epoch, former), count: count)
        if cells[Int(number)].isProven { noteChange(number) }
    }

    // MARK: Others

    mutating func hold(under epoch: UInt64) {
        guard epoch != self.epoch else { return }
        self.epoch = epoch
        let number = place(of: .everybody)
        // Clients may have come before the epoch was told: where they went is what counts, and no word that was under way.
        if number != 0, cells[Int(number)].isUsedHere, cells[Int(number)].version.epoch < epoch { renew(number) }
    }

    mutating func merge(_ record: StickRecord, now: Int64) {
        let age = Int64(record.age)
        if let expire, age >= expire { return }
        count = max(count, record.version.count)
        var number = place(of: record.key)
        if number == 0 {
            number = insert(record.key)
            cells[Int(number)].used = now - age
        }
        let cell = cells + Int(number)
        if isOver(number, now) || record.supersedes(cell.pointee.server, cell.pointee.version) {
            cell.pointee.server = record.server
            cell.pointee.version = record.version
            cell.pointee.decided = 0
            cell.pointee.isProven = true
            cell.pointee.isUsedHere = false
        } else if record.version != cell.pointee.version {
            return
        }
        cell.pointee.used = max(cell.pointee.used, now - age)
        cell.pointee.told = now
    }

    mutating func takeChanges(_ most: Int, now: Int64) -> [StickRecord] {
        var records: [StickRecord] = []
        while records.count < most, firstChanged != 0 {
            let cell = cells + Int(firstChanged)
            firstChanged = cell.pointee.nextChanged
            if firstChanged == 0 { lastChanged = 0 }
            cell.pointee.isChanged = false
            // A place may have been given to somebody else, or to nobody, since it was put into the list.
            guard cell.pointee.isProven else { continue }
            cell.pointee.told = now
            records.append(
                StickRecord(
                    key: cell.pointee.key,
                    server: cell.pointee.server,
                    version: cell.pointee.version,
                    age: UInt32(clamping: max(0, now - cell.pointee.used))
                )
            )
        }
        return records
    }

    mutating func tellAll() {
        var number = oldest
        while number != 0 {
            noteChange(number)
            number = cells[Int(number)].newer
        }
    }

    private mutating func noteChange(_ number: UInt32) {
        let cell = cells + Int(number)
        guard !cell.pointee.isChanged else { return }
        cell.pointee.isChanged = true
        cell.pointee.nextChanged = 0
        if lastChanged == 0 { firstChanged = number } else { cells[Int(lastChanged)].nextChanged = number }
        lastChanged = number
    }

    // MARK: Places

    private func bucket(_ key: StickKey) -> Int {
        let mixed = (key.high ^ seed).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15 ^ seed)
        let folded = (key.low ^ mixed.high ^ mixed.low).multipliedFullWidth(by: seed)
        return Int(truncatingIfNeeded: (folded.high ^ folded.low) & UInt64(bucketCount - 1))
    }

    private func place(of key: StickKey) -> UInt32 {
        var number = buckets[bucket(key)]
        while number != 0, cells[Int(number)].key != key { number = cells[Int(number)].next }
        return number
    }

    /// An empty entry for a key that has none; the least recently used one gives way where there is no room.
    private mutating func insert(_ key: StickKey) -> UInt32 {
        if Int(high) >= size, free == 0 { remove(oldest) }
        let number: UInt32
        if free != 0 {
            number = free
            free = cells[Int(free)].next
        } else {
            high += 1
            number = high
        }
        let cell = cells + Int(number)
        // It may still hang in the list of changes.
        let (isChanged, nextChanged) = (cell.pointee.isChanged, cell.pointee.nextChanged)
        cell.pointee = Cell(
            key: key,
            server: StickServer.none,
            version: StickVersion(),
            decided: 0,
            used: 0,
            told: 0,
            next: buckets[bucket(key)],
            newer: 0,
            older: 0,
            nextChanged: nextChanged,
            isProven: false,
            isChanged: isChanged,
            isUsedHere: false
        )
        buckets[bucket(key)] = number
        linkNewest(number)
        return number
    }

    private mutating func remove(_ number: UInt32) {
        let cell = cells + Int(number)
        let chain = bucket(cell.pointee.key)
        if buckets[chain] == number {
            buckets[chain] = cell.pointee.next
        } else {
            var before = buckets[chain]
            while cells[Int(before)].next != number { before = cells[Int(before)].next }
            cells[Int(before)].next = cell.pointee.next
        }
        unlink(number)
        cell.pointee.isProven = false
        cell.pointee.next = free
        free = number
    }

    private mutating func linkNewest(_ number: UInt32) {
        cells[Int(number)].newer = 0
        cells[Int(number)].older = newest
        if newest == 0 { oldest = number } else { cells[Int(newest)].newer = number }
        newest = number
    }

    private mutating func unlink(_ number: UInt32) {
        let (newer, older) = (cells[Int(number)].newer, cells[Int(number)].older)
        if newer == 0 { newest = older } else { cells[Int(newer)].older = older }
        if older == 0 { oldest = newer } else { cells[Int(older)].newer = newer }
    }
}
