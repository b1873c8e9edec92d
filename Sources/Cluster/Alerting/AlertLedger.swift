import ClusterModel
import Primitives
import Timeline

/// The alerts of the last minutes, with the routes that still wait for each.
///
/// Both sets of a record only grow when ledgers are merged, so the order and repetition of merges do not matter.
struct AlertLedger: Sendable {
    struct Record {
        /// Nil once no route waits.
        var notification: AlertNotification?
        var waiting: Set<AlertRoute.Key> = []
        /// The routes that got it, or for which it was dropped.
        var finished: Set<AlertRoute.Key> = []
        let occurred: Instant
        /// Orders events of the same millisecond.
        let sequence: UInt64
        /// The ledger's revision at the last change.
        var revision: UInt64 = 0
        /// Whether this node sends it itself and never replicates it.
        let isOwn: Bool
    }

    /// Alerts that were removed while routes still waited for them.
    typealias Losses = [(routes: Set<AlertRoute.Key>, isOwn: Bool)]

    private(set) var records: [String: Record] = [:]
    /// Rises with every change that peers must learn.
    private(set) var revision: UInt64 = 0
    private var sequence: UInt64 = 0

    /// Adds what this node or a peer knows of an alert.
    mutating func merge(_ entry: AlertMessage.Entry, isOwn: Bool = false, now: Instant) {
        let age: Duration = .milliseconds(max(0, entry.age))
        guard age < AlertLimits.memory else { return }
        sequence += 1
        var record: Record = records[entry.id] ?? Record(occurred: now - age, sequence: sequence, isOwn: isOwn)
        let before: Record = record
        record.finished.formUnion(entry.finished)
        if let notification: AlertNotification = entry.notification, now - record.occurred < AlertLimits.lifetime {
            record.waiting.formUnion(entry.waiting)
            if record.notification?.resolves == nil { record.notification = notification }
        }
        record.waiting.subtract(record.finished)
        if record.waiting != before.waiting || record.finished != before.finished { store(record, as: entry.id) }
    }

    /// Records that a route needs no further attempt.
    mutating func finish(_ id: String, for route: AlertRoute.Key) {
        guard var record: Record = records[id], record.finished.insert(route).inserted else { return }
        record.waiting.remove(route)
        store(record, as: id)
    }

    /// The oldest waiting alert of each route, and how many wait.
    func queues(includingShared: Bool) -> [AlertRoute.Key: (head: String, count: Int)] {
        var result: [AlertRoute.Key: (head: String, count: Int)] = [:]
        let pending: [(id: String, time: Int64, record: Record)] = records.compactMap { id, record in
            guard record.isOwn || includingShared else { return nil }
            return record.notification.map { (id, $0.event.time, record) }
        }
        for entry in pending.sorted(by: { ($0.time, $0.record.sequence) < ($1.time, $1.record.sequence) }) {
            for route in entry.record.waiting { result[route, default: (entry.id, 0)].count += 1 }
        }
        return result
    }

    /// The oldest changes after a revision that fit into one message, and the revision that they reach.
    func changes(after known: UInt64, now: Instant) -> (entries: [AlertMessage.Entry], through: UInt64) {
        var (entries, size): ([AlertMessage.Entry], Int) = ([], 0)
        // Sorts positions, not records: a message takes only a few, and a peer that lags must not slow this down.
        let changed: [(revision: UInt64, index: [String: Record].Index)] = records.indices
            .map { (records.values[$0].revision, $0) }.filter { $0.0 > known }.sorted { $0.0 < $1.0 }
        for (_, index) in changed {
            let (id, record): (String, Record) = records[index]
            let entry: AlertMessage.Entry = AlertMessage.Entry(
                id: id,
                age: (now - record.occurred).milliseconds,
                notification: record.notification,
                waiting: record.waiting.sorted(),
                finished: record.finished.sorted()
            )
            size += entry.estimatedSize
            if size > AlertLimits.messageBytes, !entries.isEmpty { return (entries, record.revision - 1) }
            entries.append(entry)
        }
        return (entries, revision)
    }

    /// When `expire` has something to do.
    var nextExpiry: Instant? {
        records.values.lazy.map { $0.occurred + ($0.waiting.isEmpty ? AlertLimits.memory : AlertLimits.lifetime) }.min()
    }

    /// Ends the alerts that are too old; each node does so for itself.
    mutating func expire(now: Instant) -> Losses {
        var losses: Losses = []
        for (id, record) in records.filter({ now - $0.value.occurred >= AlertLimits.lifetime }) {
            if !record.waiting.isEmpty { losses.append((record.waiting, record.isOwn)) }
            records[id]?.waiting = []
            records[id]?.notification = nil
            if now - record.occurred >= AlertLimits.memory { records[id] = nil }
        }
        return losses
    }

    /// Keeps the ledger within its bound: finished alerts go first, then the oldest of the lowest severity.
    mutating func trim() -> Losses {
        let surplus: Int = records.count - AlertLimits.records
        guard surplus > 0 else { return [] }
        func rank(_ record: Record) -> (Int, AlertSeverity, UInt64) {
            guard let alert: AlertNotification = record.notification else { return (0, .info, record.sequence) }
            return (1, max(alert.severity, alert.resolves ?? .info), record.sequence)
        }
        var losses: Losses = []
        for (id, record) in records.sorted(by: { rank($0.value) < rank($1.value) }).prefix(surplus) {
            if !record.waiting.isEmpty { losses.append((record.waiting, record.isOwn)) }
            records[id] = nil
        }
        return losses
    }

    private mutating func store(_ changed: Record, as id: String) {
        var record: Record = changed
        if record.waiting.isEmpty { record.notification = nil }
        if !record.isOwn {
            revision += 1
            record.revision = revision
        }
        records[id] = record
    }
}
