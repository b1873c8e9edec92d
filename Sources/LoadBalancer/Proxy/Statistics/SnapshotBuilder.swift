import Balancing
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Statistics

/// Joins the loops' counters with what the control thread knows of configuration and health.
struct SnapshotBuilder {
    private let supervisor: Supervisor
    private let reader: TrafficReader
    private let now: Instant = Clock.monotonic()
    private let wallClock: Int64 = Clock.wallMilliseconds()

    init(_ supervisor: Supervisor) {
        self.supervisor = supervisor
        reader = TrafficReader(traffic: supervisor.threads.traffic, now: (now - Instant.zero).milliseconds)
    }

    /// Adds the changing values to those that are fixed when the process starts.
    func process(_ fixed: ProcessStatistics, started: Instant) -> ProcessStatistics {
        var process: ProcessStatistics = fixed
        let clients: Int = supervisor.clients
        let checks: Int = supervisor.listeners.reduce(0) { sum, live in
            sum + live.planned.listener.servers.count { $0.activeCheck != nil }
        }
        process[.uptimeSeconds] = (now - started).milliseconds / 1000
        process[.currentConnections] = Int64(clients)
        process[.connections] = reader.sum(.started, .process)
        process[.requests] = reader.sum(.requests, .process)
        process[.bytesOut] = reader.sum(.bytesOut, .process)
        process[.connectionRate] = Int64(clamping: reader.traffic.rate(.started, at: .process, now: reader.now))
        process[.maxConnectionRate] = Int64(clamping: reader.traffic.maxRate(.started, at: .process))
        process[.usedPipes] = reader.sum(.usedPipes)
        process[.freePipes] = reader.sum(.freePipes)
        process[.runQueue] = reader.sum(.runQueue)
        process[.tasks] = Int64(clients + checks)
        process[.droppedLogs] = Int64(clamping: supervisor.logs.droppedLines)
        process[.stopping] = supervisor.isLeaving ? 1 : 0
        process[.listeningSockets] = Int64(supervisor.listeners.reduce(0) { $0 + $1.places.count })
        reader.addMeters(to: &process)
        return process
    }

    func listener(_ live: LiveListener) -> ListenerStatistics {
        let listener: Listener = live.planned.listener
        let isHTTP: Bool = listener.mode == .http
        var result: ListenerStatistics = ListenerStatistics(name: listener.name, id: Int(live.id) + 1, isHTTP: isHTTP)
        if !listener.isPool {
            var row: StatisticsRow = reader.frontend(live.id, isHTTP: isHTTP)
            let isFull: Bool = row[.currentSessions] ?? 0 >= listener.maxConnections
            row[.sessionLimit] = Int64(listener.maxConnections)
            row[.sessionRateLimit] = listener.sessionRateLimit.map { Int64($0) }
            row[text: .status] = supervisor.isLeaving ? "STOP" : isFull ? "FULL" : "OPEN"
            row.state = supervisor.isLeaving ? .down : .up
            result.frontend = row
        }
        guard listener.isPool || !live.servers.isEmpty else { return result }
        result.servers = live.servers.enumerated().map { server($1, position: $0 + 1, isHTTP: isHTTP) }
        result.backend = backend(live, servers: result.servers)
        result.latency = reader.latency(ofPool: live.id)
        return result
    }

    private func backend(_ live: LiveListener, servers: [StatisticsRow]) -> StatisticsRow {
        let listener: Listener = live.planned.listener
        var row: StatisticsRow = reader.backend(live.id, isHTTP: listener.mode == .http)
        let candidates: [ActiveServers.Candidate] = live.servers.map {
            ActiveServers.Candidate($0.condition, isBackup: $0.configuration.isBackup)
        }
        let shares: [Int] = ActiveServers.weights(candidates, allBackups: listener.allBackups)
        row.state = live.history.isDown ? .down : .up
        row[text: .status] = row.state.rawValue
        row[.queue] = Int64(supervisor.threads.places.waiting(at: live.id))
        row[.sessionLimit] = Int64(
            listener.fullConnections ?? LoadedLimit.usualFull(maxConnections: listener.maxConnections)
        )
        row[.weight] = zip(servers, shares).reduce(0) { $0 + ($1.1 > 0 ? $1.0[.weight] ?? 0 : 0) }
        row[.userWeight] = Int64(shares.reduce(0, +))
        row[.active] = Int64(candidates.count { $0.condition.isEligible && !$0.isBackup })
        row[.backup] = Int64(candidates.count { $0.condition.isEligible && $0.isBackup })
        row[.downTransitions] = live.history.downTransitions
        row[.lastChange] = (now - (live.history.changed ?? live.created)).milliseconds / 1000
        if !servers.isEmpty { row[.downtime] = live.history.downtime(now: now).milliseconds / 1000 }
        row[text: .cookie] = listener.cookie?.name
        row[text: .algorithm] = listener.rules?.balanceHash == nil ? listener.balance.rawValue : "hash"
        return row
    }

    private func server(_ live: LiveServer, position: Int, isHTTP: Bool) -> StatisticsRow {
        let server: Server = live.configuration
        let condition: ServerCondition = live.condition
        var row: StatisticsRow = reader.server(live.id, name: server.name, isHTTP: isHTTP)
        row.state = condition.status
        row[text: .status] = Self.statusText(live, condition.status)
        row[.serverID] = Int64(position)
        row[.queue] = Int64(supervisor.threads.places.waiting(for: live.id))
        row[.queueLimit] = server.maxQueue.map { Int64($0) }
        row[.sessionLimit] = server.maxConnections.map { Int64($0) }
        row[.userWeight] = Int64(condition.weight)
        row[.weight] = Int64((condition.weight * live.sixteenths + SlowStart.whole - 1) / SlowStart.whole)
        if live.sixteenths < SlowStart.whole { row[.throttle] = Int64(live.sixteenths * 100 / SlowStart.whole) }
        (row[.active], row[.backup]) = server.isBackup ? (0, 1) : (1, 0)
        row[.lastChange] = max(0, wallClock - live.since) / 1000
        row[.idleConnections] = Int64(clamping: supervisor.threads.total { $0.value(.idle, server: live.id) })
        row[.usedConnections] = row[.currentSessions]
        row[text: .tracked] = server.track.map { "\($0.listener)/\($0.server)" }
        row[text: .address] = server.path == nil ? server.endpoint.description : "unix"
        row[text: .cookie] = server.cookie
        row[text: .lastAgent] = live.agentText
        if let check: ServerCheck = server.activeCheck { addCheck(check, of: live, to: &row) }
        row.details = details(live, isHTTP: isHTTP)
        return row
    }

    private func addCheck(_ check: ServerCheck, of live: LiveServer, to row: inout StatisticsRow) {
        row[.checkFailures] = live.failedChecks
        row[.downTransitions] = live.history.downTransitions
        row[.downtime] = live.history.downtime(now: now).milliseconds / 1000
        guard row.state != .maint else { return }
        (row[.checkRise], row[.checkFall]) = (Int64(check.rise), Int64(check.fall))
        row[.checkHealth] = Int64(live.health.health)
        row[text: .checkStatus] = live.lastCheck?.result.rawValue ?? "INI"
        guard let report: CheckReport = live.lastCheck else { return }
        row[.checkCode] = report.httpStatus.map { Int64($0) }
        row[.checkDuration] = report.milliseconds
        row[text: .checkDescription] = report.result.summary
        row[text: .lastCheck] = report.info
    }

    private func details(_ live: LiveServer, isHTTP: Bool) -> ServerDetails {
        let server: Server = live.configuration
        var details: ServerDetails = ServerDetails()
        if server.path == nil {
            (details.address, details.port) = (server.endpoint.address.description, server.endpoint.port)
        }
        details.host = server.host
        (details.configuredState, details.configuredWeight) = (server.state, UInt16(clamping: server.weight))
        details.initialWeight = UInt16(clamping: server.initialWeight ?? server.weight)
        details.usesTLS = server.tls != nil
        details.isChecked = server.check != nil
        (details.isCheckPaused, details.isAgentPaused) = (
            server.check?.isPaused == true, server.agent?.isPaused == true
        )
        details.isDraining = live.condition.admin == .drain || live.condition.status == .drain
        details.checkAddress = server.check?.address?.description
        details.checkPort = server.check?.port ?? 0
        details.agentPort = server.agent?.port ?? 0
        details.latencySum = UInt64(reader.sum(isHTTP ? .responseTime : .connectTime, .server(live.id)))
        details.latencyCount = UInt64(reader.sum(.timed, .server(live.id)))
        return details
    }

    /// The state in HAProxy's words, with the progress of a change: `UP 1/3` goes down with one more failed check.
    private static func statusText(_ live: LiveServer, _ status: ServerStatus) -> String {
        let server: Server = live.configuration
        if status == .maint {
            guard server.state != .maint, let track = server.track else { return status.rawValue }
            return "MAINT (via \(track.listener)/\(track.server))"
        }
        if status == .down, !live.agent.isUp { return "DOWN (agent)" }
        guard let check: ServerCheck = server.activeCheck else {
            return status == .up && server.track == nil ? "no check" : status.rawValue
        }
        let health: Int = live.health.health
        if status == .down, live.health.pace == .inTransition, !live.health.isUp {
            return "DOWN \(health)/\(check.rise)"
        }
        guard status != .down, live.health.pace == .inTransition, live.health.isUp else { return status.rawValue }
        return "\(status.rawValue) \(health - check.rise + 1)/\(check.fall)"
    }
}
