import CLinux
import FoundationEssentials
import LinuxIO
import Primitives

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
    let haproxyVersion: String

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
        var requestsRatioToHaproxy: Double?
        var isRequestsGoalMet: Bool?
        var p99RatioToHaproxy: Double?
        var isP99GoalMet: Bool?
    }

    /// The most memory of an idle connection that was promised, in bytes.
    private static let idleLimit = 1536.0

    /// A figure of each turn divided by another system's in the same round, which ran under the same outside load.
    private func ratios(_ row: Row, to system: System, _ figure: (Sample) -> Double) -> [Double] {
        zip(row.samples, self.row(of: system, beside: row)?.samples ?? []).filter { figure($1) > 0 }
            .map { figure($0) / figure($1) }
    }

    private func row(of system: System, beside row: Row) -> Row? {
        rows.first {
            $0.system == system && $0.workload.name == row.workload.name && $0.workload.mode == row.workload.mode
        }
    }

    private func ratios(_ row: Row) -> [Double] { ratios(row, to: .haproxy, row.figure(of:)) }

    /// Requests per second against HAProxy's; nil where the client sets the rate.
    private func throughputRatio(_ row: Row) -> Double? {
        row.system == .haven && row.workload.kind == .load ? ratios(row, to: .haproxy, \.perSecond).median : nil
    }

    private func throughput(_ row: Row) -> Score? {
        guard row.system == .haven, let goal: Double = row.workload.throughputGoal else { return nil }
        let rounds: [Double] = ratios(row, to: .haproxy, \.perSecond)
        return Score(goal: goal, figure: rounds.median, noise: Judgement.noise(rounds), decimals: 2, isMinimum: true)
    }

    /// The 99th percentile under load against HAProxy's.
    private func latency(_ row: Row) -> Score? {
        guard row.system == .haven, row.workload.judgesLatency else { return nil }
        let rounds: [Double] = ratios(row, to: .haproxy, \.worst)
        return Score(goal: 1, figure: rounds.median, noise: Judgement.noise(rounds), decimals: 2)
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
        guard let rival = self.row(of: .haproxy, beside: row), rival.figure > 0 else {
            return Score(goal: goal, figure: .infinity, noise: 0, decimals: 2)
        }
        return Score(goal: goal, figure: ratio(row), noise: Judgement.noise(ratios(row)), decimals: 2)
    }

    /// What was missed, for the end; nil where nothing was.
    var shortfalls: String? {
        let missed: [String] = rows.flatMap { row in
            [(score(row), ""), (throughput(row), " (requests/s)"), (latency(row), " (p99)")].filter {
                $0.0?.judgement == .missed
            }
            .map { "\(row.workload.name) \(row.workload.mode.rawValue)\($0.1)" }
        }
        return missed.isEmpty ? nil : "missed: " + missed.joined(separator: ", ")
    }

    /// haven-proxy against its second build; empty without one.
    private var baselineTable: [String] {
        guard rows.contains(where: { $0.system == .baseline }) else { return [] }
        let figures: [(Sample) -> Double] = [\.cpuMicroseconds, \.perSecond, \.median, \.worst]
        let lines: [String] = rows.filter { $0.system == .haven && $0.workload.kind != .idle }.map { row in
            let cells: [String] = figures.prefix(row.workload.usesHTTP2 ? 2 : figures.count).map { figure in
                let rounds: [Double] = ratios(row, to: .baseline, figure)
                return "\(Self.fixed(rounds.median, 2)) ± \(Self.fixed(Judgement.noise(rounds), 2))"
            }
            return "| " + ([row.workload.name, row.workload.mode.rawValue] + cells).joined(separator: " | ") + " |"
        }
        return [
            "", "haven-proxy divided by the baseline, with twice the standard error.", "",
            "| workload | mode | CPU/request | requests/s | p50 | p99 |", "|---|---|---|---|---|---|",
        ] + lines
    }

    var table: String {
        var lines = [
            "",
            "Medians of turns of \(seconds) s, against \(haproxyVersion). The ratio is that of CPU time per request; of "
                + "latency, of p99 at a fixed rate; of idle connections, of memory for each.",
            "",
            "| workload | mode | system | CPU us/request | ratio to HAProxy | goal | requests/s | p50 us | p99 us | RSS MiB "
                + "| bytes/connection | requests/s to HAProxy | goal | p99 to HAProxy | goal |",
            "|---|---|---|---|---|---|---|---|---|---|---|---|---|---|---|",
        ]
        for row in rows {
            let isIdle = row.workload.kind == .idle
            // h2load reports no percentiles.
            let hasLatency: Bool = !isIdle && !row.workload.usesHTTP2
            let cells = [
                row.workload.name, row.workload.mode.rawValue, row.system.rawValue,
                Self.fixed(row.median(\.cpuMicroseconds), 1), Self.fixed(ratio(row), 2), score(row)?.text ?? "",
                isIdle ? "" : Self.fixed(row.median(\.perSecond), 0),
                hasLatency ? Self.fixed(row.median(\.median), 0) : "",
                hasLatency ? Self.fixed(row.median(\.worst), 0) : "",
                Self.fixed(row.median { $0.residentBytes / 1_048_576 }, 1), isIdle ? Self.fixed(row.figure, 0) : "",
                throughputRatio(row).map { Self.fixed($0, 2) } ?? "", throughput(row)?.text ?? "",
                latency(row).map { Self.fixed($0.figure, 2) } ?? "", latency(row)?.text ?? "",
            ]
            lines.append("| " + cells.joined(separator: " | ") + " |")
        }
        return (lines + baselineTable).joined(separator: "\n") + "\n"
    }

    /// Keeps the table and the figures.
    func save(to directory: String, appending more: String) throws {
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
                noise: outcome?.noise,
                requestsRatioToHaproxy: throughputRatio(row),
                isRequestsGoalMet: throughput(row).map { $0.judgement == .met },
                p99RatioToHaproxy: latency(row)?.figure,
                isP99GoalMet: latency(row).map { $0.judgement == .met }
            )
        }
        let encoder = JSONEncoder()
        encoder.keyEncodingStrategy = .convertToSnakeCase
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
        let json = [UInt8](try encoder.encode(figures))
        for (name, bytes) in [("lb.md", Array("\(table)\n\(more)".utf8)), ("lb.json", json)] {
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
        return "\(sign)\(scaled / Int64(scale))." + (scaled % Int64(scale)).zeroPadded(to: decimals)
    }
}
