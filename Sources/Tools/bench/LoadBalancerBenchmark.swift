import CLinux
import FoundationEssentials
import LinuxIO

/// Compares haven-proxy with the distribution's HAProxy and nginx side by side in a network of its own.
///
/// CPU time per request is the main figure: on a small host the load generator and the origin limit requests per second,
/// which are therefore judged only where the proxy is capped. The systems take turns, and medians over the turns count.
struct LoadBalancerBenchmark {
    private var workloads = Workload.all
    /// Many short turns: a shared machine changes its speed by half within seconds.
    private var runs = 15
    private var seconds = 1
    private var proxy = Programs.beside("haven-proxy")
    private var haproxy: String?
    private var baseline: String?
    private var includesNginx: Bool = true
    private var includesSingleRequests: Bool = true

    /// Latencies at the far end vary more than sums of time.
    private static let leastPacedRuns = 7

    init?(_ words: ArraySlice<String>) {
        var rest = words
        while let option = rest.popFirst() {
            guard let value = rest.popFirst() else { return nil }
            switch option {
            case "--workloads":
                let names: [Substring] = value.split(separator: ",")
                let others: [Substring] = names.filter { $0 != SingleRequestBenchmark.workload }
                guard let some = Workload.named(others.joined(separator: ",")) else { return nil }
                (workloads, includesSingleRequests) = (some, others != names)
            case "--runs":
                guard let count = Int(value), (1...100).contains(count) else { return nil }
                runs = count
            case "--seconds":
                guard let count = Int(value), (1...60).contains(count) else { return nil }
                seconds = count
            case "--proxy": proxy = value
            case "--haproxy": haproxy = value
            case "--baseline": baseline = value
            case "--nginx":
                guard value == "yes" || value == "no" else { return nil }
                includesNginx = value == "yes"
            default: return nil
            }
        }
    }

    /// Whether haven-proxy meets all goals, as far as the noise of the turns lets one say.
    func run() throws -> Bool {
        for case let path? in [haproxy, baseline] where access(path, X_OK) != 0 {
            throw BenchmarkError("\(path) is not an executable file")
        }
        var programs = try Programs(isolated: true, proxy: proxy)
        programs.haproxy = haproxy ?? programs.haproxy
        programs.baseline = baseline
        let version: String = try programs.haproxyVersion()
        let bench = try TestBed(programs: programs, proxy: proxy)
        defer { bench.close() }
        var rows: [Row] = []
        for workload in workloads { rows += try measure(workload, bench) }
        let report = Report(rows: rows, seconds: seconds, haproxyVersion: version)
        if !rows.isEmpty { print(report.table) }
        let single: (table: String, isGood: Bool) =
            includesSingleRequests ? try SingleRequestBenchmark(bench).run() : ("", true)
        print(single.table)
        try report.save(to: "bench-results", appending: single.table)
        let missed: [String] = [report.shortfalls, single.isGood ? nil : "missed: single requests"].compactMap(\.self)
        print(missed.isEmpty ? "no goal is missed by more than the noise of the turns" : missed.joined(separator: "\n"))
        return missed.isEmpty
    }

    private func measure(_ workload: Workload, _ bench: TestBed) throws -> [Row] {
        let systems = System.allCases.filter { bench.programs.serves($0, workload) && ($0 != .nginx || includesNginx) }
        var samples: [System: [Sample]] = [:]
        // Memory hardly varies, and nine thousand connections take their time.
        let turns =
            switch workload.kind {
            case .load: runs
            case .paced: max(runs, Self.leastPacedRuns)
            case .idle: 1
            }
        for turn in 1...turns {
            for system in systems {
                let sample = try bench.sample(system, workload, seconds: seconds)
                samples[system, default: []].append(sample)
                let cost = "\(Report.fixed(sample.cpuMicroseconds, 1)) us/request"
                let name = "\(workload.name) \(workload.mode.rawValue)"
                Benchmark.complain("\(name) turn \(turn)/\(turns) \(system.rawValue): \(cost)\n")
            }
        }
        return systems.map { Row(workload: workload, system: $0, samples: samples[$0] ?? []) }
    }
}
