import CLinux
import FoundationEssentials
import LinuxIO

extension [Double] {
    /// 0 of nothing.
    fileprivate var median: Double {
        guard !isEmpty else { return 0 }
        let sorted = sorted()
        return (sorted[(count - 1) / 2] + sorted[count / 2]) / 2
    }
}

/// The medians of one system in one workload.
struct Row {
    var workload: Workload
    var system: System
    var samples: [Sample]

    func median(_ value: (Sample) -> Double) -> Double { samples.map(value).median }

    /// What the workload is about: CPU time, a late answer, or memory for each connection.
    func figure(of sample: Sample) -> Double {
        switch workload.kind {
        case .load: sample.cpuMicroseconds
        case .paced: sample.worst
        case .idle: sample.addedBytes / sample.requests
        }
    }

    /// The median of all turns.
    var figure: Double { median(figure(of:)) }
}

/// The table that a benchmark prints and keeps.
struct Report {
    let rows: [Row]
    let seconds: Int

    /// A row as others read it, with names such as `cpu_us_per_request`.
    private struct Figures: Encodable {
        var workload: String
        var mode: String
        var system: String
        var cpuUsPerRequest: Double
        var requestsPerS: Double
        var p50Us: Double
        var p99Us: Double
        var rssBytes: Double
        var rssBytesPerConnection: Double?
        var ratioToHaproxy: Double
        var goal: Double?
        var isMet: Bool?
        var noise: Double?
    }

    /// The most memory of an idle connection that was promised, in bytes.
    private static let idleLimit = 1536.0

    /// Whether no goal is missed by more than chance.
    var isGood: Bool { rows.allSatisfy { score($0)?.judgement != .missed } }

    /// HAProxy in the same workload.
    private func rival(of row: Row) -> Row? {
        rows.first {
            $0.system == .haproxy && $0.workload.name == row.workload.name && $0.workload.mode == row.workload.mode
        }
    }

    /// Each turn against HAProxy's of the same round: turns that came one after the other had the same neighbours.
    private func ratios(_ row: Row) -> [Double] {
        zip(row.samples, rival(of: row)?.samples ?? []).filter { row.figure(of: $1) > 0 }
            .map { row.figure(of: $0) / row.figure(of: $1) }
    }

    private func ratio(_ row: Row) -> Double { ratios(row).median }

    /// How haven-proxy did where something was promised.
    private func score(_ row: Row) -> Score? {
        guard row.system == .haven else { return nil }
        guard let goal = row.workload.goal else {
            guard row.workload.kind == .idle else { return nil }
            let noise = Judgement.noise(row.samples.map(row.figure(of:)))
            return Score(goal: Self.idleLimit, figure: row.figure, noise: noise, decimals: 0)
        }
        // Against nothing nothing is shown.
        guard let rival = rival(of: row), rival.figure > 0 else {
            return Score(goal: goal, figure: .infinity, noise: 0, decimals: 2)
        }
        return Score(goal: goal, figure: ratio(row), noise: Judgement.noise(ratios(row)), decimals: 2)
    }

    /// What was missed, for the end; nil where nothing was.
    var shortfalls: String? {
        let missed = rows.filter { score($0)?.judgement == .missed }
        if missed.isEmpty { return nil }
        return "missed: " + missed.map { "\($0.workload.name) \($0.workload.mode.rawValue)" }.joined(separator: ", ")
    }

    var table: String {
        var lines = [
            "",
            "Medians of turns of \(seconds) s. The ratio is that of CPU time per request; of latency, of p99 at 4000 "
                + "requests/s; of idle connections, of memory for each.",
            "",
            "| workload | mode | system | CPU us/request | ratio to HAProxy | goal | requests/s | p50 us | p99 us | RSS MiB "
                + "| bytes/connection |",
            "|---|---|---|---|---|---|---|---|---|---|---|",
        ]
        for row in rows {
            let isIdle = row.workload.kind == .idle
            let cells = [
                row.workload.name, row.workload.mode.rawValue, row.system.rawValue,
                Self.fixed(row.median(\.cpuMicroseconds), 1), Self.fixed(ratio(row), 2), score(row)?.text ?? "",
                isIdle ? "" : Self.fixed(row.median(\.perSecond), 0), isIdle ? "" : Self.fixed(row.median(\.median), 0),
                isIdle ? "" : Self.fixed(row.median(\.worst), 0),
                Self.fixed(row.median { $0.residentBytes / 1_048_576 }, 1), isIdle ? Self.fixed(row.figure, 0) : "",
            ]
            lines.append("| " + cells.joined(separator: " | ") + " |")
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// Keeps the table and the figures.
    func save(to directory: String) throws {
        if mkdir(directory, 0o755) != 0, haven_errno() != EEXIST {
            throw SystemError(call: "mkdir", subject: directory, code: haven_errno())
        }
        let figures = rows.map { row in
            let outcome = score(row)
            return Figures(
                workload: row.workload.name,
                mode: row.workload.mode.rawValue,
                system: row.system.rawValue,
                cpuUsPerRequest: row.median(\.cpuMicroseconds),
                requestsPerS: row.median(\.perSecond),
                p50Us: row.median(\.median),
                p99Us: row.median(\.worst),
                rssBytes: row.median(\.residentBytes),
                rssBytesPerConnection: row.workload.kind == .idle ? row.figure : nil,
                ratioToHaproxy: ratio(row),
                goal: outcome?.goal,
                isMet: outcome.map { $0.judgement == .met },
                noise: outcome?.noise
            )
        }
        let encoder = JSONEncoder()
        encoder.keyEncodingStrategy = .convertToSnakeCase
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        let json = [UInt8](try encoder.encode(figures))
        for (name, bytes) in [("lb.md", Array(table.utf8)), ("lb.json", json)] {
            try Descriptor.open("\(directory)/\(name)", O_WRONLY | O_CREAT | O_TRUNC, mode: 0o644).writeAll(bytes)
        }
    }

    /// A number with so many decimals.
    static func fixed(_ value: Double, _ decimals: Int) -> String {
        var scale = 1.0
        for _ in 0..<decimals { scale *= 10 }
        let scaled = Int64((abs(value) * scale).rounded())
        let sign = value < 0 && scaled > 0 ? "-" : ""
        guard decimals > 0 else { return "\(sign)\(scaled)" }
        let digits = "\(scaled % Int64(scale))"
        return "\(sign)\(scaled / Int64(scale))." + String(repeating: "0", count: decimals - digits.count) + digits
    }
}
