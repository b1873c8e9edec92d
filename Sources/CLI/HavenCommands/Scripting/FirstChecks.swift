import AdminAPI
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Primitives

/// Reports the first check of what an edit has added, which shows a wrong port or password at once.
enum FirstChecks {
    /// Longer than the default interval of a health check, and than a login to a BMC that answers.
    private static let timeout: Duration = .seconds(3)
    private static let interval: Duration = .milliseconds(100)

    /// One sentence for each new server that fails its first health check on this node.
    static func failedServers(
        from before: ClusterConfiguration,
        to after: ClusterConfiguration,
        _ session: Session
    ) -> [String] {
        let new: Set<[String]> = checkedServers(of: after).subtracting(checkedServers(of: before))
        let names: Set<[String]> = Set(new.map { Array($0.prefix(2)) })
        let deadline: Instant = Clock.monotonic() + timeout
        let bounded: Session = session.bounded(by: timeout)
        var failures: [String] = []
        while !names.isEmpty, Clock.monotonic() < deadline,
            let report: LoadBalancerReport = try? bounded.query(.loadBalancerStatus(listener: nil, everyNode: false))
        {
            let servers: [(listener: String, view: ServerView)] = report.nodes.flatMap(\.listeners).flatMap { each in
                each.servers.filter { names.contains([each.name, $0.name]) && $0.isWithdrawn != true }
                    .map { (each.name, $0) }
            }
            failures = servers.filter { $0.view.health == .down || $0.view.isGoingDown == true }
                .filter { !$0.view.reason.isEmpty }
                .map { "server \($0)/\($1.name) at \($1.path ?? "\($1.endpoint)") fails its check: \($1.reason)" }
            // The reason is empty until the first check has ended.
            guard servers.contains(where: { $0.view.reason.isEmpty }) else { break }
            Pause.until(Clock.monotonic() + interval)
        }
        return failures
    }

    /// Each as its listener, name and address.
    private static func checkedServers(of configuration: ClusterConfiguration) -> Set<[String]> {
        Set(
            configuration.listeners.flatMap { listener in
                listener.servers.filter { $0.activeCheck != nil && $0.state == .ready }
                    .map { [listener.name, $0.name, $0.host ?? $0.path ?? "", "\($0.endpoint)"] }
            }
        )
    }

    /// Logs in to a fence device that has a password, and warns if that fails.
    static func warnOfFailedLogin(to device: FenceDevice, _ session: Session) {
        guard !session.isStaged, !device.secrets.isEmpty, device.disabled == nil,
            let checks: [FenceCheckView] = try? session.bounded(by: timeout).query(.checkFenceDevices([device.name])),
            let failure: String = checks.first(where: { $0.device == device.name })?.failure
        else { return }
        session.printError(
            "warning: fence device \(device.name) fails on this node: \(TerminalText.escaped(failure)); "
                + "correct it with haven stonith update \(device.name)"
        )
    }
}
