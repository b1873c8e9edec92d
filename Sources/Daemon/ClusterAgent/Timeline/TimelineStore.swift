import LinuxIO
import Primitives
import Supervision
import Synchronization
import Timeline

/// Writes the timeline on a thread of its own, so that a slow or full disk delays neither alerts nor queries.
final class TimelineStore: Sendable {
    private struct Backlog {
        var records: [String: TimelineRecord] = [:]
        /// The whole timeline, once the file is to be replaced.
        var snapshot: [TimelineRecord]?
        var isScheduled: Bool = false
        var isFailing: Bool = false
        var isSynced: Bool = true
        var lineCount: Int = 0
        /// Set when `records` overflowed, so that only a replacement can complete the file.
        var hasGaps: Bool = false
        var compactAfter: Instant = .zero
    }

    private static let mostWaiting: Int = 10_000
    /// The outdated lines that the file may hold beyond one for each event.
    private static let slack: Int = 1000
    /// A replacement briefly takes disk space that the replicated log may need, so a failed one is rarely retried.
    private static let compactionInterval: Duration = .seconds(60)

    private let worker: JobWorker
    private let backlog: Mutex<Backlog> = Mutex(Backlog())
    private let file: Mutex<TimelineFile>
    private let report: @Sendable (String) -> Void

    init(_ file: TimelineFile, report: @escaping @Sendable (String) -> Void) throws(SystemError) {
        self.file = Mutex(file)
        self.report = report
        worker = try JobWorker(name: "haven-timeline-disk", isBackground: true)
    }

    /// Reads the file on the caller's thread.
    func load() -> [TimelineRecord] {
        let (records, lineCount): ([TimelineRecord], Int) = file.withLock { ($0.load(), $0.lineCount) }
        backlog.withLock { $0.lineCount = lineCount }
        return records
    }

    /// Queues records for appending; they are synced at the next `maintain`.
    func append(_ records: [TimelineRecord]) {
        let isFailing: Bool = backlog.withLock { backlog in
            for record in records { backlog.records[record.event.id] = record }
            backlog.isSynced = false
            if backlog.records.count > Self.mostWaiting { (backlog.records, backlog.hasGaps) = ([:], true) }
            return backlog.isFailing
        }
        if !isFailing { schedule(syncs: false) }
    }

    /// Syncs, retries after a failure, and compacts the file when that is due.
    func maintain(_ log: EventLog, now: Instant) {
        let isDue: Bool = backlog.withLock { backlog in
            (backlog.hasGaps || backlog.lineCount > 2 * log.count + Self.slack) && now >= backlog.compactAfter
        }
        if isDue {
            let snapshot: [TimelineRecord] = log.newest()
            backlog.withLock { ($0.snapshot, $0.compactAfter) = (snapshot, now + Self.compactionInterval) }
        }
        if isDue || backlog.withLock({ !$0.isSynced }) { schedule(syncs: true) }
    }

    /// Writes and syncs what is queued, then calls `completion`.
    func flush(completion: @escaping @Sendable () -> Void) {
        worker.run { [self] in
            write(syncs: true)
            completion()
        }
    }

    private func schedule(syncs: Bool) {
        let isScheduled: Bool = backlog.withLock { backlog in
            defer { backlog.isScheduled = true }
            return backlog.isScheduled
        }
        if !isScheduled { worker.run { [self] in write(syncs: syncs) } }
    }

    private func write(syncs: Bool) {
        let work: Backlog = backlog.withLock { backlog in
            defer { (backlog.records, backlog.snapshot, backlog.isScheduled) = ([:], nil, false) }
            return backlog
        }
        do {
            let lineCount: Int = try file.withLock { file in
                if let snapshot: [TimelineRecord] = work.snapshot { try file.replace(with: snapshot) }
                if !work.records.isEmpty {
                    try file.append(work.records.values.sorted { $0.lastRecorded < $1.lastRecorded })
                }
                if syncs { try file.sync() }
                return file.lineCount
            }
            backlog.withLock { backlog in
                (backlog.lineCount, backlog.isFailing) = (lineCount, false)
                backlog.isSynced = syncs && backlog.records.isEmpty
                if work.snapshot != nil { backlog.hasGaps = false }
            }
        } catch {
            backlog.withLock { backlog in
                backlog.records.merge(work.records) { newer, _ in newer }
                backlog.isFailing = true
            }
            if !work.isFailing { report("cannot write the timeline; it is kept in memory and retried: \(error)") }
        }
    }
}
