public import LoadBalancerModel

/// A snapshot of one proxy's counters, in the terms of HAProxy's statistics.
public struct ProxyStatistics: Hashable, Sendable {
    /// The process as a whole.
    public var process: ProcessStatistics
    /// Listeners and pools, in the order of the configuration.
    public var listeners: [ListenerStatistics]

    /// The stick tables, for the proxy's own metrics; the binary form leaves them out.
    public var tables: [TableUsage] = []

    /// Assembles a snapshot.
    public init(process: ProcessStatistics = ProcessStatistics(), listeners: [ListenerStatistics] = []) {
        self.process = process
        self.listeners = listeners
    }
}

/// A listener or pool: what HAProxy calls a proxy.
public struct ListenerStatistics: Hashable, Sendable {
    /// Its name.
    public var name: String
    /// HAProxy's `iid`, from 1; it lasts as long as the proxy process.
    public var id: Int
    /// Whether its mode is `http`.
    public var isHTTP: Bool
    /// The client side; nil for a pool.
    public var frontend: StatisticsRow?
    /// The server side; nil for a listener without servers of its own.
    public var backend: StatisticsRow?
    /// Its servers, in the order of the configuration.
    public var servers: [StatisticsRow] = []
    /// The time until the response head, or in TCP mode until the server connection is open; nil without a backend.
    public var latency: LatencyHistogram?

    /// One without rows.
    public init(name: String, id: Int, isHTTP: Bool) {
        self.name = name
        self.id = id
        self.isHTTP = isHTTP
    }

    /// All rows in HAProxy's order.
    public var rows: [StatisticsRow] { (frontend.map { [$0] } ?? []) + servers + (backend.map { [$0] } ?? []) }
}

/// The values behind `show info` and `haproxy_process_*`.
public struct ProcessStatistics: Hashable, Sendable {
    /// A numeric value of the process.
    public enum Field: Int, CaseIterable, Sendable {
        case threads, processID, uptimeSeconds, startTimeSeconds, descriptorLimit, connectionLimit
        case currentConnections, connections, requests, connectionRate, maxConnectionRate
        case pipeLimit, usedPipes, freePipes, tasks, runQueue, stopping, listeningSockets, droppedLogs, bytesOut
        case idlePercent, currentTLSConnections, tlsConnections, tlsRate, maxTLSRate, tlsReusePercent
        case clientKeyRate, maxClientKeyRate, serverKeyRate, maxServerKeyRate

        /// Whether it only ever grows.
        var isCounter: Bool { [.connections, .requests, .bytesOut, .droppedLogs, .tlsConnections].contains(self) }
    }

    /// Haven's version, such as `0.1.731`.
    public var version: String = ""
    /// The date of the program, as `YYYY/MM/DD`.
    public var releaseDate: String = ""
    /// The host name.
    public var node: String = ""
    private var values: [Int64?] = [Int64?](repeating: nil, count: Field.allCases.count)

    /// One without values.
    public init() {}

    /// A value; nil if it is not known.
    public subscript(field: Field) -> Int64? {
        get { values[field.rawValue] }
        set { values[field.rawValue] = newValue }
    }

    /// The version for scripts, which compare it with HAProxy's to decide which commands they may use.
    public var compatibleVersion: String { "2.6.0-haven-\(version)" }

    /// Adds the counters of an earlier process.
    public mutating func continueCounting(from earlier: ProcessStatistics) {
        for field in Field.allCases where field.isCounter {
            if let other: Int64 = earlier[field] { self[field] = (self[field] ?? 0) &+ other }
        }
        for field: Field in [.maxConnectionRate, .maxTLSRate, .maxClientKeyRate, .maxServerKeyRate] {
            if let other: Int64 = earlier[field] { self[field] = max(self[field] ?? 0, other) }
        }
    }
}

/// How many latencies fell into each of a fixed set of ranges.
public struct LatencyHistogram: Hashable, Sendable {
    /// The inclusive upper bounds in milliseconds; one more bucket takes everything above.
    public static let bounds: [Int64] = [1, 2, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000]

    /// The count of each bucket, not cumulative.
    public var counts: [UInt64] = [UInt64](repeating: 0, count: Self.bounds.count + 1)
    /// The sum of all latencies, in milliseconds.
    public var sum: UInt64 = 0

    /// An empty one.
    public init() {}

    /// The index in `counts` for a latency.
    public static func bucket(of milliseconds: UInt64) -> Int {
        // These repeat `bounds`, because the proxy's loops must not touch an array.
        switch milliseconds {
        case ...1: 0
        case ...2: 1
        case ...5: 2
        case ...10: 3
        case ...25: 4
        case ...50: 5
        case ...100: 6
        case ...250: 7
        case ...500: 8
        case ...1000: 9
        case ...2500: 10
        case ...5000: 11
        case ...10_000: 12
        case ...30_000: 13
        case ...60_000: 14
        default: 15
        }
    }

    /// The number of latencies.
    public var count: UInt64 { counts.reduce(0, &+) }

    /// Adds the latencies that an earlier process recorded.
    public mutating func continueCounting(from earlier: LatencyHistogram) {
        for (index, count) in zip(counts.indices, earlier.counts) { counts[index] &+= count }
        sum &+= earlier.sum
    }
}
