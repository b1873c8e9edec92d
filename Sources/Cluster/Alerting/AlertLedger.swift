import ClusterModel
import Primitives
import Timeline

/// The alerts of the last minutes, with the routes that still wait for each.
///
/// Both sets of a record only grow when ledgers are merged, so the order and repetition of merges do not matter.
struct AlertLedger: Sendable {
    /// One run of a peer's agent.
    struct Source: Hashable {
        let node: NodeID
        let incarnation: Incarnation
    }

    struct Record {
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
        /// The peer that it came from, until it changes.
        ///
        /// It is not sent back there, or full ledgers would return to each other forever what they have just dropped.
        var source: Source?
    }

    /// Alerts that were removed while routes still waited for them.
    typealias Losses = [(routes: Set<AlertRoute.Key>, isOwn: Bool)]

    private(set) var records: [String: Record] = [:]
    /// The alerts for which a route waits; apart from the records, because they are large and usually few.
    private(set) var notifications: [String: AlertNotification] = [:]
    /// Rises with every change that peers must learn.
    private(set) var revision: UInt64 = 0
    private var sequence: UInt64 = 0
    private let capacity: Int

    init(capacity: Int) { self.capacity = capacity }

    /// Adds what this node or a peer knows of an alert.
    mutating func merge(_ entry: AlertMessage.Entry, from source: Source? = nil, isOwn: Bool = false, now: Instant) {
        let age: Duration = .milliseconds(max(0, entry.age))
        guard age < AlertLimits.memory else { return }
        sequence += 1
        var record: Record = records[entry.id] ?? Record(occurred: now - age, sequence: sequence, isOwn: isOwn)
        let before: Record = record
        var pending: AlertNotification?
        record.finished.formUnion(entry.finished)
        if let notification: AlertNotification = entry.notification, now - record.occurred < AlertLimits.lifetime {
            record.waiting.formUnion(entry.waiting)
            if notifications[entry.id]?.resolves == nil { pending = notification }
        }
        record.waiting.subtract(record.finished)
        guard record.waiting != before.waiting || record.finished != before.finished else { return }
        if let pending { notifications[entry.id] = pending }
        record.source = records[entry.id] == nil ? source : nil
        store(record, as: entry.id)
    }

    /// Records that a route needs no further attempt.
    mutating func finish(_ id: String, for route: AlertRoute.Key) {
        guard var record: Record = records[id], record.finished.insert(route).inserted else { return }
        record.waiting.remove(route)
        record.source = nil
        store(record, as: id)
    }

    /// The oldest waiting alert of each route, and how many wait.
    func queues(includingShared: Bool) -> [AlertRoute.Key: (head: String, count: Int)] {
        var result: [AlertRoute.Key: (head: String, count: Int, order: (Int64, UInt64))] = [:]
        for index in notifications.indices {
            let id: String = notifications.keys[index]
            guard let record: Record = records[id], record.isOwn || includingShared else { continue }
            let order: (Int64, UInt64) = (notifications.values[index].event.time, record.sequence)
            for route in record.waiting {
                var queue: (head: String, count: Int, order: (Int64, UInt64)) = result[route] ?? (id, 0, order)
                if order < queue.order { (queue.head, queue.order) = (id, order) }
                queue.count += 1
                result[route] = queue
            }
        }
        return result.mapValues { ($0.head, $0.count) }
    }

    /// The oldest changes after a revision that fit into one message, and the revision that they reach.
    func changes(
        after known: UInt64,
        for peer: Source,
        now: Instant
    ) -> (entries: [AlertMessage.Entry], through: UInt64) {
        var (entries, size): ([AlertMessage.Entry], Int) = ([], 0)
        let changed: [(key: String, value: Record)] = records.lazy
            .filter { $0.value.revision > known && $0.value.source != peer }
            .sorted { $0.value.revision < $1.value.revision }
        for (id, record) in changed {
            let entry: AlertMessage.Entry = AlertMessage.Entry(
                id: id,
                age: (now - record.occurred).milliseconds,
                notification: notifications[id],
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
            notifications[id] = nil
            if now - record.occurred >= AlertLimits.memory { records[id] = nil }
        }
        return losses
    }

    /// Keeps the ledger within its bound: finished alerts go first, then the oldest of the lowest severity.
    mutating func trim() -> Losses {
        let surplus: Int = records.count - capacity
        guard surplus > 0 else { return [] }
        let ranks: [(id: String, rank: (Int, AlertSeverity, Instant, UInt64))] = records.map { id, record in
            guard !record.waiting.isEmpty, let alert: AlertNotification = notifications[id] else {
                return (id, (0, .info, record.occurred, record.sequence))
            }
            return (id, (1, max(alert.severity, alert.resolves ?? .info), record.occurred, record.sequence))
        }
        var losses: Losses = []
        for (id, _) in ranks.sorted(by: { $0.rank < $1.rank }).prefix(surplus) {
            notifications[id] = nil
            guard let record: Record = records.removeValue(forKey: id), !record.waiting.isEmpty else { continue }
            losses.append((record.waiting, record.isOwn))
        }
        return losses
    }

    private mutating func store(_ changed: Record, as id: String) {
        var record: Record = changed
        if record.waiting.isEmpty { notifications[id] = nil }
        if !record.isOwn {
            revision += 1
            record.revision = revision
        }
        records[id] = record
    }
}
