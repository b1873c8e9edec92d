import Balancing
import LoadBalancerModel

/// The metrics of HAProxy's built-in exporter, and Haven's latency histograms.
extension ProxyStatistics {
    /// Appends the metrics of a scope.
    public func writeMetrics(_ scope: MetricsScope = MetricsScope(), to writer: inout MetricsWriter) {
        if scope.parts.contains(.global) { writer.write(process) }
        if scope.parts.contains(.frontend) { writer.write(.frontend, labelled(\.frontend)) }
        if scope.parts.contains(.backend) {
            writer.write(.backend, labelled(\.backend))
            writer.writePools(listeners.filter { $0.backend != nil })
        }
        if scope.parts.contains(.sticktable) { writer.write(tables) }
        guard scope.parts.contains(.server) else { return }
        var servers: [LabelledRow] = []
        for listener in listeners {
            for server in listener.servers where server.state != .maint || !scope.hidesMaintenance {
                servers.append(LabelledRow(row: server, labels: ["proxy": listener.name, "server": server.name]))
            }
        }
        writer.write(.server, servers)
        writer.writeChecks(servers)
    }

    private func labelled(_ side: (ListenerStatistics) -> StatisticsRow?) -> [LabelledRow] {
        listeners.compactMap { listener in
            side(listener).map { LabelledRow(row: $0, labels: ["proxy": listener.name]) }
        }
    }
}

private final class LabelledRow {
    let row: StatisticsRow
    let labels: MetricLabels

    init(row: StatisticsRow, labels: MetricLabels) {
        self.row = row
        self.labels = labels
    }
}

extension MetricsWriter {
    private static let states: [(state: ServerStatus, label: MetricLabels)] =
        [ServerStatus.down, .up, .maint, .drain, .stopping].map { ($0, ["state": $0.rawValue]) }

    /// All of HAProxy's check results, so that a query for one that Haven never has still finds its series.
    private static let checkResults: [(result: CheckResult?, label: MetricLabels)] = [
        "HANA", "SOCKERR", "L4OK", "L4TOUT", "L4CON", "L6OK", "L6TOUT", "L6RSP", "L7TOUT", "L7RSP", "L7OK", "L7OKC",
        "L7STS", "PROCERR", "PROCTOUT", "PROCOK",
    ].map { (name: String) in (CheckResult(rawValue: name), ["state": name]) }

    private static let responseClasses: [(field: StatisticsField, label: MetricLabels)] = [
        (.responses1xx, ["code": "1xx"]), (.responses2xx, ["code": "2xx"]), (.responses3xx, ["code": "3xx"]),
        (.responses4xx, ["code": "4xx"]), (.responses5xx, ["code": "5xx"]), (.responsesOther, ["code": "other"]),
    ]

    /// In HAProxy's exporter, exactly the names that end in `_total` are counters.
    private mutating func family(_ name: String, help: String) {
        family(name, name.hasSuffix("_total") ? .counter : .gauge, help: help)
    }

    fileprivate mutating func write(_ process: ProcessStatistics) {
        family("haproxy_process_build_info", help: "The version of the proxy.")
        sample(1, ["version": process.compatibleVersion])
        family("haproxy_process_nbproc", help: "Always 1.")
        sample(1)
        family("haproxy_process_relative_process_id", help: "Always 1.")
        sample(1)
        for metric in ProcessMetric.all {
            family("haproxy_process_\(metric.name)", help: metric.help)
            if let value: Int64 = process[metric.field] { sample(value) }
        }
    }

    fileprivate mutating func write(_ kind: StatisticsRow.Kind, _ rows: [LabelledRow]) {
        let prefix: String = ["haproxy_frontend_", "haproxy_backend_", "haproxy_server_"][Int(kind.rawValue)]
        family(prefix + "status", help: "1 for the current state.")
        for entry in rows {
            for (state, label) in Self.states.prefix(kind == .server ? Self.states.count : 2) {
                sample(entry.row.state == state ? 1 : 0, entry.labels, label)
            }
        }
        for metric in RowMetric.all where metric.kinds.contains(kind) {
            family(prefix + metric.name, help: metric.help)
            let needsHTTP: Bool = metric.field == .requests || metric.field == .maxRequestRate
            for entry in rows where !needsHTTP || entry.row[.responses2xx] != nil {
                guard let value: Int64 = entry.row[metric.field] else { continue }
                if metric.isInMilliseconds {
                    sample(milliseconds: value, entry.labels)
                } else {
                    sample(value, entry.labels)
                }
            }
        }
        family(prefix + "http_responses_total", help: "HTTP responses by class of status.")
        for (field, label) in Self.responseClasses {
            for entry in rows {
                if let value: Int64 = entry.row[field] { sample(value, entry.labels, label) }
            }
        }
    }

    fileprivate mutating func write(_ all: [TableUsage]) {
        // A listener with both counters and persistence has two tables, and the first stands for it.
        var names: Set<String> = []
        let tables: [TableUsage] = all.filter { names.insert($0.name).inserted }
        guard !tables.isEmpty else { return }
        family("haproxy_sticktable_size", help: "The most entries of a stick table.")
        for table in tables { sample(Int64(table.size), ["name": table.name, "type": table.type]) }
        family("haproxy_sticktable_used", help: "The entries of a stick table.")
        for table in tables { sample(Int64(table.used), ["name": table.name, "type": table.type]) }
    }

    fileprivate mutating func writeChecks(_ servers: [LabelledRow]) {
        family("haproxy_server_check_status", help: "1 for the result of the last check.")
        for entry in servers where entry.row.details?.isChecked == true && entry.row.state != .maint {
            if entry.row.details?.isCheckPaused == true { continue }
            let last: CheckResult? = entry.row.checkResult
            for (result, label) in Self.checkResults {
                sample(last != nil && result == last ? 1 : 0, entry.labels, label)
            }
        }
    }

    fileprivate mutating func writePools(_ pools: [ListenerStatistics]) {
        let labels: [MetricLabels] = pools.map { ["proxy": $0.name] }
        // The second name is HAProxy's older one for the same values.
        for name in ["haproxy_backend_agg_server_status", "haproxy_backend_agg_server_check_status"] {
            family(name, help: "Servers in each state.")
            for (pool, own) in zip(pools, labels) where !pool.servers.isEmpty {
                for (state, label) in Self.states {
                    sample(Int64(pool.servers.count { $0.state == state }), own, label)
                }
            }
        }
        family("haproxy_backend_agg_check_status", help: "Servers by the result of their last check.")
        for (pool, own) in zip(pools, labels) where !pool.servers.isEmpty {
            let results: [CheckResult] = pool.servers.compactMap(\.checkResult)
            for (result, label) in Self.checkResults { sample(Int64(results.count { $0 == result }), own, label) }
        }
        family("haven_pool_response_time_seconds", .histogram, help: "Time from the request head to the response head.")
        for (pool, own) in zip(pools, labels) where pool.isHTTP { write(pool.latency, own) }
        family("haven_pool_connect_time_seconds", .histogram, help: "Time until a TCP session reaches its server.")
        for (pool, own) in zip(pools, labels) where !pool.isHTTP { write(pool.latency, own) }
    }

    private mutating func write(_ latency: LatencyHistogram?, _ labels: MetricLabels) {
        guard let latency else { return }
        histogram(bounds: LatencyHistogram.bounds, counts: latency.counts, sum: Int64(clamping: latency.sum), labels)
    }
}
