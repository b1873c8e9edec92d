import CLinux
import LoadBalancerModel
import ProxyControl

/// Reads the loops' most recent lines for `haven lb log`.
///
/// A cursor is the process ID, and for each loop the position and the number of its next line.
struct RecentLines {
    private typealias Match = (ring: Int, position: UInt64, record: LineRing.Record)

    private let rings: UnsafeMutableBufferPointer<LineRing>
    private let statuses: [StatusRange]
    /// The number of the listener or pool; nil for all.
    private let listener: Int32?

    init(_ rings: LineRings, statuses: [StatusRange], listener: Int32?) {
        self.rings = rings.all
        self.statuses = statuses
        self.listener = listener
    }

    /// The lines behind a cursor, or without one the `last` newest.
    func report(after cursor: [UInt64]?, last: Int) -> LogLineReport {
        var report: LogLineReport = LogLineReport()
        report.cursor = [UInt64(getpid())] + Array(repeating: 0, count: 2 * rings.count)
        // After a restart of the proxy, all of its lines are new.
        if let cursor, cursor.count == report.cursor.count, cursor[0] == report.cursor[0] { report.cursor = cursor }
        var matches: [Match] = []
        for ring in rings.indices { scan(ring, &report, into: &matches) }
        matches.sort { ($0.record.time, $0.position) < ($1.record.time, $1.position) }
        if cursor == nil { (matches, report.skipped) = (matches.suffix(max(0, last)), 0) }
        var bytes: Int = 0
        for (index, position, record) in matches {
            guard bytes < LogLimits.reportBytes else {
                report.hasMore = true
                guard position < report.cursor[1 + 2 * index] else { continue }
                (report.cursor[1 + 2 * index], report.cursor[2 + 2 * index]) = (position, record.number)
                continue
            }
            let text: ByteView = ByteView(start: rings[index].text(at: position), count: Int(record.length))
            guard let copy: [UInt8] = rings[index].read(at: position, { Array(text) }) else {
                report.skipped += 1
                continue
            }
            report.lines.append(AccessLogLine(time: record.time, text: String(decoding: copy, as: UTF8.self)))
            bytes += copy.count
        }
        return report
    }

    /// Collects the matching records of one ring from the report's cursor on, and moves the cursor to its end.
    private func scan(_ index: Int, _ report: inout LogLineReport, into matches: inout [Match]) {
        let ring: LineRing = rings[index]
        var (wanted, number): (UInt64, UInt64) = (report.cursor[1 + 2 * index], report.cursor[2 + 2 * index])
        let end: UInt64 = ring.end
        guard wanted != end else { return }
        // The cursor comes from outside, so only a walk from the oldest record is sure to meet record boundaries.
        var position: UInt64 = ring.start
        while position < end {
            guard let record: LineRing.Record = ring.read(at: position, { ring.record(at: position).pointee }) else {
                position = ring.start
                continue
            }
            if position >= wanted {
                if record.number > number { report.skipped += record.number - number }
                number = record.number + 1
                if isWanted(record) { matches.append((index, position, record)) }
            }
            position += record.size
        }
        wanted = position
        (report.cursor[1 + 2 * index], report.cursor[2 + 2 * index]) = (wanted, number)
    }

    private func isWanted(_ record: LineRing.Record) -> Bool {
        guard listener == nil || listener == record.listener || listener == record.pool else { return false }
        return statuses.isEmpty || statuses.contains { $0.first <= record.status && record.status <= $0.last }
    }
}
