import AdminAPI
import Balancing
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState
import Statistics

/// Finds the pools and servers whose requests keep failing, whatever their checks report.
struct ErrorWatch {
    private struct Pool {
        var own: ErrorRate = ErrorRate()
        var servers: [String: ErrorRate] = [:]
        /// The counters of the last readings that had new errors, the oldest first.
        var readings: [(errors: Int64, answers: [String: UInt64])] = []

        /// The reason for which the proxy itself has answered most of the recent failures, if there is one.
        var commonestReason: String? {
            guard let first = readings.first, let last = readings.last, last.errors > first.errors else { return nil }
            let counts: [(reason: String, count: Int64)] = last.answers.map {
                ($0.key, Int64(clamping: $0.value) - Int64(clamping: first.answers[$0.key] ?? 0))
            }
            // Idle clients are cut all the time, and are no failures.
            return counts.filter { !idleReasons.contains($0.reason) && $0.count * 2 > last.errors - first.errors }
                .max { ($0.count, $0.reason) < ($1.count, $1.reason) }?.reason
        }
    }

    private static let idleReasons: Set<String> = ["client-timeout", "tunnel-timeout"]
    private static let mostReadings: Int = 10

    /// A server stands out above this percentage, if that is `outlierFactor` times the percentage of its best peer.
    private static let outlierThreshold: Int = 20
    private static let outlierFactor: Int = 4
    private static let mostFindings: Int = HealthReport.mostFindings / 2

    private var pools: [String: Pool] = [:]

    mutating func judge(_ planned: [PlannedListener], _ status: [ListenerStatus], now: Instant) -> [Finding] {
        let active: Set<String> = Set(planned.filter(\.getsClients).flatMap(\.reach))
        let listeners: [String: Listener] =
            Dictionary(planned.filter { $0.isOptional != true }.map { ($0.listener.name, $0.listener) }) { $1 }
        let former: [String: Pool] = exchange(&pools, with: [:])
        var findings: [Finding] = []
        for report in status where active.contains(report.name) {
            guard let listener: Listener = listeners[report.name], let figures: ListenerFigures = report.figures else {
                continue
            }
            let threshold: Int = listener.errorThreshold ?? Listener.defaultErrorThreshold
            // Once the checks have noticed a fault, they also decide when it is over.
            let up: [String] = report.servers.filter { $0.status == .up }.map(\.name)
            guard threshold > 0, !up.isEmpty else { continue }
            var pool: Pool = Pool(own: former[report.name]?.own ?? ErrorRate())
            pool.own.take(figures.pool, threshold: threshold, now: now)
            pool.readings = (former[report.name]?.readings ?? []).filter { $0.errors <= figures.pool.errors }
            if pool.readings.last?.errors != figures.pool.errors {
                pool.readings = pool.readings.suffix(Self.mostReadings - 1) + [(figures.pool.errors, report.answers)]
            }
            for name in up {
                var rate: ErrorRate = former[report.name]?.servers[name] ?? ErrorRate()
                rate.take(figures.servers[name] ?? TrafficFigures(), threshold: Self.outlierThreshold, now: now)
                pool.servers[name] = rate
            }
            pools[report.name] = pool
            if let finding: Finding = Self.finding(for: pool, of: listener) { findings.append(finding) }
        }
        return Array(findings.prefix(Self.mostFindings))
    }

    private static func finding(for pool: Pool, of listener: Listener) -> Finding? {
        let (name, title): (String, String) = (listener.name, "\(listener.kindName) \(listener.name)")
        let best: Int = pool.servers.values.compactMap(\.percent).min() ?? 100
        let outliers: [String] = pool.servers.filter { $1.isFailing && $1.percent ?? 0 >= best * outlierFactor }.keys
            .sorted()
        let remedy: String? = outliers.first.map {
            "see haven lb why \(name); to take it out: haven lb server maint \(name) \($0)"
        }
        if pool.own.isFailing, let percent: Int = pool.own.percent {
            let kind: String = listener.mode == .http ? "get a 5xx or no response" : "reach no server"
            let place: String = outliers.isEmpty ? "" : ", mostly on \(outliers.listed())"
            let advice: AnswerAdvice? = pool.commonestReason.flatMap { AnswerAdvice(reason: $0, listener: name) }
            return Finding(
                .requestsFailing,
                percent > Listener.defaultErrorThreshold ? .critical : .warning,
                subject: name,
                "requests to \(title) are failing\(place)",
                cause: "\(percent)% \(kind)" + (advice.map { ": \($0.cause)" } ?? ", although the servers count as up"),
                remedy: remedy ?? advice?.remedy
            )
        }
        guard let worst: Int = outliers.compactMap({ pool.servers[$0]?.percent }).max() else { return nil }
        return Finding(
            .serverFailing,
            subject: name,
            "requests to \(outliers.listed()) of \(title) are failing",
            cause: "\(worst)% fail, against \(best)% on its best server",
            remedy: remedy
        )
    }
}
