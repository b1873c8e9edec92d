import Balancing
import LoadBalancerModel
import ProxyControl
import Statistics

/// A change of a server's state, in the words and at the levels of HAProxy, which log alerts match.
struct ServerEvent {
    typealias Line = (level: LogTarget.Level, text: String)

    let server: LiveServer
    let former: ServerStatus
    let sessions: UInt64
    /// The requests that wait for any server of the pool.
    let queued: Int

    /// `pool` has the states after the change.
    func line(in pool: LiveListener) -> Line {
        let usable: [LiveServer] = pool.servers.filter(\.condition.isEligible)
        let backups: Int = usable.count(where: \.configuration.isBackup)
        let counts: String = "\(usable.count - backups) active and \(backups) backup servers"
        let onBackup: String = backups > 0 && backups == usable.count ? " Running on backup." : ""
        let left: String =
            "\(counts) left.\(onBackup) \(sessions) sessions active, 0 requeued, \(queued) remaining in queue."
        let online: String = "\(counts) online.\(onBackup) 0 sessions requeued, \(queued) total in queue."
        let (level, text): Line =
            switch (former, server.condition.status) {
            case (.down, .maint): (.notice, "was DOWN and now enters maintenance.")
            case (_, .maint): (.notice, "is going DOWN for maintenance. \(left)")
            case (.maint, .up): (.notice, "is UP/READY (leaving forced maintenance).")
            case (.maint, .drain): (.notice, "is UP/DRAIN (leaving forced maintenance).")
            case (.maint, .down): (.notice, "is DOWN/READY (leaving forced maintenance).")
            case (_, .down): (.alert, "is DOWN\(cause(passes: false, in: pool)). \(left)")
            case (.up, .drain), (.stopping, .drain): (.notice, "enters drain state. \(left)")
            case (.drain, .up): (.notice, "is UP (leaving forced drain).")
            case (_, .stopping): (.notice, "is stopping\(cause(passes: true, in: pool)). \(left)")
            case (_, .up), (_, .drain): (.notice, "is UP\(cause(passes: true, in: pool)). \(online)")
            }
        let name: String = "\(pool.planned.listener.name)/\(server.configuration.name)"
        return (level, "\(server.configuration.isBackup ? "Backup " : "")Server \(name) \(text)")
    }

    static func outage(of pool: Listener) -> Line {
        (.emerg, "\(pool.isPool ? "backend" : "proxy") \(pool.name) has no server available!")
    }

    /// The line of `log-health-checks` for a report that the server has not received yet; nil if nothing changes.
    static func check(_ report: CheckReport, of server: LiveServer, in pool: Listener) -> Line? {
        var health: HealthMachine = server.health
        _ = health.receive(passed: report.result.isPass)
        guard health != server.health || report.result != server.lastCheck?.result else { return nil }
        let name: String =
            "\(server.configuration.isBackup ? "backup " : "")server \(pool.name)/\(server.configuration.name)"
        let result: String =
            report.result == .conditionallyPassed
            ? "conditionally succeeded" : report.result.isPass ? "succeeded" : "failed"
        let status: String = "\(health.progress.count)/\(health.progress.limit) \(health.isUp ? "UP" : "DOWN")"
        return (.notice, "Health check for \(name) \(result)\(details(report)), status: \(status).")
    }

    private func cause(passes: Bool, in pool: LiveListener) -> String {
        if let track: TrackedServer = server.configuration.track { return " via \(track.listener)/\(track.server)" }
        if server.node.isGone { return ", reason: node lost" }
        if !server.agent.isUp { return ", reason: agent check" }
        guard let check: CheckReport = server.lastCheck, check.result.isPass == passes else { return "" }
        // The check has a line of its own then.
        return pool.planned.listener.accessLog?.logsHealthChecks == true ? "" : Self.details(check)
    }

    private static func details(_ check: CheckReport) -> String {
        // A server chooses its reason phrase, which must neither end the quotes nor the line.
        let info: String? = check.info.map { String($0.map { $0 == "\"" || $0.asciiValue ?? 0 < 0x20 ? "." : $0 }) }
        return ", reason: \(check.result.summary)" + (check.httpStatus.map { ", code: \($0)" } ?? "")
            + (info.map { ", info: \"\($0)\"" } ?? "") + ", check duration: \(check.milliseconds)ms"
    }
}
