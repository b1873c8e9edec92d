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

    /// One sentence for each new server that fails its first health check on this node; the edit began at `start`.
    static func failedServers(
        from before: ClusterConfiguration,
        to after: ClusterConfiguration,
        since start: Instant,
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
            let age: Milliseconds = Milliseconds((Clock.monotonic() - start).milliseconds)
            var isPending: Bool = false
            failures = []
            for listener in report.nodes.filter(\.proxyRuns).flatMap(\.listeners) {
                for server in listener.servers where names.contains([listener.name, server.name]) {
                    if server.isWithdrawn == true { continue }
                    // An older state is that of the server's former address.
                    if server.reason.isEmpty || server.since.map({ $0 > age }) != false {
                        isPending = true
                    } else if server.health == .down || server.isGoingDown == true {
                        let name: String = "\(listener.name)/\(server.name) at \(server.path ?? "\(server.endpoint)")"
                        failures.append("server \(name) fails its check: \(server.reason)")
                    }
                }
            }
            guard isPending else { break }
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
