import Statistics

/// Turns the loops' counters into the rows of a snapshot.
struct TrafficReader {
    private typealias Mapping = [(shown: StatisticsField, counted: TrafficRow.Field)]

    let traffic: TrafficCounters
    /// In milliseconds of the loops' clock.
    let now: Int64

    private static let everyRow: Mapping = [
        (.currentSessions, .open), (.bytesIn, .bytesIn), (.bytesOut, .bytesOut), (.deniedResponses, .deniedResponses),
        (.failedRewrites, .failedRewrites), (.internalErrors, .internalErrors), (.failedHandshakes, .failedHandshakes),
        (.fullHandshakes, .fullHandshakes), (.resumedHandshakes, .resumedHandshakes),
    ]
    private static let responses: Mapping = [
        (.responses1xx, .responses1xx), (.responses2xx, .responses2xx), (.responses3xx, .responses3xx),
        (.responses4xx, .responses4xx), (.responses5xx, .responses5xx), (.responsesOther, .responsesOther),
    ]
    private static let clientSide: Mapping = [
        (.sessions, .admitted), (.connections, .started), (.requests, .requests), (.deniedRequests, .deniedRequests),
        (.requestErrors, .requestErrors), (.deniedConnections, .deniedConnections), (.deniedSessions, .deniedSessions),
    ]
    private static let serverSide: Mapping = [
        (.sessions, .started), (.connectionErrors, .connectionErrors), (.responseErrors, .responseErrors),
        (.retries, .retries), (.redispatches, .redispatches), (.balanced, .balanced), (.clientAborts, .clientAborts),
        (.serverAborts, .serverAborts), (.connectionAttempts, .connectionAttempts),
        (.connectionReuses, .connectionReuses),
    ]
    private static let averages: Mapping = [
        (.queueTime, .queueTime), (.connectTime, .connectTime), (.responseTime, .responseTime),
        (.totalTime, .totalTime),
    ]
    private static let maxima: Mapping = [
        (.maxQueue, .maxQueue), (.maxQueueTime, .maxQueueTime), (.maxConnectTime, .maxConnectTime),
        (.maxResponseTime, .maxResponseTime), (.maxTotalTime, .maxTotalTime),
    ]

    func frontend(_ id: Int32, isHTTP: Bool) -> StatisticsRow {
        let index: TrafficCounters.Index = .frontend(id)
        var row: StatisticsRow = common(StatisticsRow(.frontend, name: "FRONTEND"), index, isHTTP: isHTTP)
        fill(&row, Self.clientSide, index)
        (row[.connectionRate], row[.maxConnectionRate]) = (row[.sessionRate], row[.maxSessionRate])
        row[.requestRate] = Int64(clamping: traffic.rate(.requests, at: index, now: now))
        row[.maxRequestRate] = Int64(clamping: traffic.maxRate(.requests, at: index))
        if isHTTP { row[.intercepted] = sum(.intercepted, index) }
        return row
    }

    func backend(_ id: Int32, isHTTP: Bool) -> StatisticsRow {
        var row: StatisticsRow = pooled(StatisticsRow(.backend, name: "BACKEND"), .backend(id), isHTTP: isHTTP)
        row[.deniedRequests] = sum(.deniedRequests, .backend(id))
        return row
    }

    func server(_ id: Int32, name: String, isHTTP: Bool) -> StatisticsRow {
        pooled(StatisticsRow(.server, name: name), .server(id), isHTTP: isHTTP)
    }

    func latency(ofPool id: Int32) -> LatencyHistogram {
        var histogram: LatencyHistogram = LatencyHistogram()
        histogram.sum = traffic.sum(.latency(id)) { $0[word: 0] }
        for bucket in histogram.counts.indices {
            histogram.counts[bucket] = traffic.sum(.latency(id)) { $0[word: 1 + bucket] }
        }
        return histogram
    }

    /// Sets the idle time and the TLS values of the process.
    func addMeters(to process: inout ProcessStatistics) {
        func rate(_ meter: TrafficCounters.Meter) -> Int64 {
            Int64(clamping: traffic.rate(.started, at: .meter(meter), now: now))
        }
        func rates(_ meter: TrafficCounters.Meter) -> (Int64?, Int64?) {
            (rate(meter), Int64(clamping: traffic.maxRate(.started, at: .meter(meter))))
        }
        // One percent of a loop's second is 10 ms.
        process[.idlePercent] = max(0, 100 - rate(.busyTime) / Int64(10 * traffic.loops))
        process[.currentTLSConnections] = sum(.open, .meter(.tlsConnections))
        process[.tlsConnections] = sum(.started, .meter(.tlsConnections))
        (process[.tlsRate], process[.maxTLSRate]) = rates(.clientHandshakes)
        (process[.clientKeyRate], process[.maxClientKeyRate]) = rates(.fullClientHandshakes)
        (process[.serverKeyRate], process[.maxServerKeyRate]) = rates(.fullServerHandshakes)
        let (all, full): (Int64, Int64) = (rate(.clientHandshakes), rate(.fullClientHandshakes))
        process[.tlsReusePercent] = all > full ? 100 * (all - full) / all : 0
    }

    func sum(_ field: TrafficRow.Field, _ index: TrafficCounters.Index) -> Int64 {
        Int64(clamping: traffic.sum(index) { $0[field] })
    }

    func sum(_ load: TrafficCounters.LoopLoad) -> Int64 {
        Int64(clamping: traffic.sum(.load) { $0[word: load.rawValue] })
    }

    private func common(_ empty: StatisticsRow, _ index: TrafficCounters.Index, isHTTP: Bool) -> StatisticsRow {
        var row: StatisticsRow = empty
        fill(&row, Self.everyRow, index)
        if isHTTP { fill(&row, Self.responses, index) }
        row[.maxSessions] = max(row[.currentSessions] ?? 0, Int64(clamping: traffic.highest(index) { $0[.peak] }))
        row[.sessionRate] = Int64(clamping: traffic.rate(.started, at: index, now: now))
        row[.maxSessionRate] = Int64(clamping: traffic.maxRate(.started, at: index))
        return row
    }

    private func pooled(_ empty: StatisticsRow, _ index: TrafficCounters.Index, isHTTP: Bool) -> StatisticsRow {
        var row: StatisticsRow = common(empty, index, isHTTP: isHTTP)
        fill(&row, Self.serverSide, index)
        if isHTTP { row[.requests] = Self.responses.reduce(0) { $0 + (row[$1.shown] ?? 0) } }
        let timed: UInt64 = max(1, traffic.sum(index) { $0.recent(.timed) })
        for (shown, counted) in Self.averages {
            row[shown] = Int64(clamping: (traffic.sum(index) { $0.recent(counted) } + timed - 1) / timed)
        }
        for (shown, counted) in Self.maxima { row[shown] = Int64(clamping: traffic.highest(index) { $0[counted] }) }
        let lastWindow: Int64 = Int64(clamping: traffic.highest(index) { $0[.startedWindow] })
        row[.lastSession] = lastWindow == 0 ? -1 : max(0, RateMeter.windowEnd(at: now) - lastWindow) / 1000
        return row
    }

    private func fill(_ row: inout StatisticsRow, _ mapping: Mapping, _ index: TrafficCounters.Index) {
        for (shown, counted) in mapping { row[shown] = sum(counted, index) }
    }
}
