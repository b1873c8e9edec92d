package import Balancing
package import LoadBalancerModel
package import Primitives

/// Why a node is not known to serve a listener or pool.
package enum ListenerFault: Hashable, Sendable {
    case notListening(String, missing: MissingFile? = nil)
    /// Its checks reach no server.
    case noServer(String)
    /// Its clients reach no server, although no check says so. Other nodes have no clients to compare with.
    case clientsFail
    case uncertain

    var isClosed: Bool { if case .notListening = self { true } else { false } }

    /// Nil unless the fault counts for placement.
    package var reason: String? {
        switch self {
        case .notListening(let text, _), .noServer(let text): text
        case .uncertain, .clientsFail: nil
        }
    }
}

/// What a node's proxy serves.
package enum ProxyCondition: Equatable, Sendable {
    /// It is starting, or has not reported yet.
    case unknown
    case down(String)
    case running([String: ListenerFault], version: ConfigurationVersion)
}

/// Judges listeners and pools by the proxy's status.
///
/// Nodes notice a fault of the servers at different times. So a pool is uncertain from the first failed check, has failed
/// only once every node has had time for such a check, and stays uncertain until every node can have seen it recover.
package struct ListenerWatch {
    /// A server in the proxy's status; `failures` counts failed connections and handshakes.
    package typealias Reading = (
        status: ServerStatus, node: NodeCondition, lastCheck: CheckResult?, requests: UInt64, failures: UInt64
    )

    private struct Record {
        /// The servers that the cluster and the operator have in rotation.
        var candidates: [String] = []
        var changedAt: Instant
        var downSince: Instant?
        var uncertainUntil: Instant = .zero
        var connections: ConnectionStreak = ConnectionStreak()
    }

    /// How often the proxy's status is read.
    package static let interval: Duration = .seconds(1)
    /// How much later than this node another one may report the same check.
    private static let reportDelay: Duration = interval + .milliseconds(500)

    private var records: [String: Record] = [:]

    package init() {}

    /// `status` returns why a listener does not listen, and its servers; nil if the proxy does not know it.
    package mutating func judge(
        _ listeners: [Listener],
        now: Instant,
        status: (Listener) -> (failure: ListenerFault?, servers: [Reading])?
    ) -> [String: ListenerFault] {
        let former: [String: Record] = exchange(&records, with: [:])
        var faults: [String: ListenerFault] = [:]
        for listener in listeners {
            guard let report = status(listener), report.servers.count == listener.servers.count else {
                faults[listener.name] = .uncertain
                continue
            }
            var record: Record = former[listener.name] ?? Record(changedAt: now)
            var pool: ListenerFault? = Self.judgeServers(of: listener, report.servers, &record, now: now)
            if record.connections.keepFailing(report.servers, now: now), pool?.reason == nil { pool = .clientsFail }
            records[listener.name] = record
            faults[listener.name] = report.failure ?? pool
        }
        return faults
    }

    private static func judgeServers(
        of listener: Listener,
        _ reports: [Reading],
        _ record: inout Record,
        now: Instant
    ) -> ListenerFault? {
        let candidates: [(server: Server, report: Reading)] = zip(listener.servers, reports).filter {
            $0.state == .ready && $0.weight > 0 && [.available, .standby, .unresolved].contains($1.node)
        }
        let names: [String] = candidates.map(\.server.name)
        if names != record.candidates { (record.candidates, record.changedAt) = (names, now) }
        // Every outcome but "all servers down" ends the period.
        let since: Instant = record.downSince.take() ?? now
        let isServed: Bool = zip(listener.servers, reports).contains {
            $1.status == .up && $0.weight > 0 && ($0.activeCheck == nil || $1.lastCheck?.isPass == true)
        }
        if isServed || listener.servers.isEmpty { return now < record.uncertainUntil ? .uncertain : nil }
        let (round, isDown): (Duration, Bool) = (checkRound(of: listener), !reports.contains { $0.status == .up })
        // A fault that ends one check short of `fall` here may have reached it on another node.
        if isDown || reports.contains(where: { $0.status == .up && $0.lastCheck?.isPass == false }) {
            record.uncertainUntil = now + round
        }
        guard isDown, !candidates.isEmpty, candidates.allSatisfy({ $1.status == .down && $1.lastCheck?.isPass != true })
        else { return .uncertain }
        record.downSince = since
        let wait: Duration = candidates.map { confirmation(of: $0, $1, in: listener) }.max() ?? .zero
        guard now >= since + wait, now >= record.changedAt + round else { return .uncertain }
        return .noServer("it reaches no server of \(listener.name)")
    }

    /// The time in which every node checks all servers of a listener and reports the results.
    static func checkRound(of listener: Listener) -> Duration {
        listener.servers.map { checkRound(of: $0, in: listener) }.max() ?? .zero
    }

    /// The time in which every node checks a server and reports the result.
    private static func checkRound(of server: Server, in listener: Listener) -> Duration {
        let check: ServerCheck = server.check ?? ServerCheck()
        let interval: Duration = max(check.inter, check.downInter ?? 0, server.agent?.inter ?? 0).duration
        let timeout: Duration = check.inter.duration + (listener.timeouts.check?.duration ?? .zero)
        return interval * max(1, listener.passiveCheckFactor ?? 1) + timeout + reportDelay
    }

    /// How long a server must have been down here until every node has reported a failed check of it.
    private static func confirmation(of server: Server, _ report: Reading, in listener: Listener) -> Duration {
        // A server that answers is reached; it may be handing its role to another one.
        guard let check: ServerCheck = server.check, server.observe == nil,
            let result: CheckResult = report.lastCheck,
            result != .wrongStatus, result != .invalidResponse
        else { return checkRound(of: server, in: listener) }
        let sinceFirstFailure: Duration = (check.fastInter ?? check.inter).duration * (check.fall - 1)
        return max(
            .zero,
            check.inter.duration * max(1, listener.passiveCheckFactor ?? 1) + reportDelay - sinceFirstFailure
        )
    }
}

/// Detects that every connection to the servers of a pool fails.
private struct ConnectionStreak {
    /// How many readings of the status must show new failures and no success.
    private static let leastReadings: Int = 3
    /// How long that counts without a further failure.
    private static let memory: Duration = .seconds(30)

    private var totals: (succeeded: UInt64, failed: UInt64) = (0, 0)
    private var readings: Int = 0
    private var end: Instant = .zero

    mutating func keepFailing(_ servers: [ListenerWatch.Reading], now: Instant) -> Bool {
        let succeeded: UInt64 = servers.reduce(0) { $0 &+ $1.requests }
        let failed: UInt64 = servers.reduce(0) { $0 &+ $1.failures }
        // Once the checks have noticed, they also decide when it is over.
        if succeeded != totals.succeeded || now >= end || !servers.contains(where: { $0.status == .up }) {
            readings = 0
        }
        if succeeded == totals.succeeded, failed > totals.failed { (readings, end) = (readings + 1, now + Self.memory) }
        totals = (succeeded, failed)
        return readings >= Self.leastReadings
    }
}
