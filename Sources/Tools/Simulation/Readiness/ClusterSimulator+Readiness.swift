import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import Readiness
import ReplicatedState

/// What one agent uses to find out what it could serve.
final class SimulatedMonitors {
    fileprivate var obstacles: ObstacleFilter = ObstacleFilter()
    fileprivate var probes: SimulatedProbes = SimulatedProbes()
    fileprivate var wakeAt: TrueTime?
    var readiness: ReadinessCore = ReadinessCore()
    private var checks: SimulatedNodeChecks = SimulatedNodeChecks()
    private var proxy: SimulatedProxy = SimulatedProxy()
    private var proxyDownAt: Instant?
    private var observed: ReadinessCore.Observations?
    private var report: HealthReport?
    private var nextReport: Instant = .zero

    fileprivate func deadline(after now: Instant) -> Instant? {
        .earliest(
            min(nextReport, probes.deadline),
            checks.deadline,
            proxy.deadline,
            proxyDownAt.flatMap { $0 > now ? $0 : nil }
        )
    }

    fileprivate func runChecks(
        on host: SimulatedHost,
        _ state: ClusterState,
        hang: Bool,
        at time: TrueTime,
        _ random: inout SeededGenerator
    ) {
        let (now, isOpen): (Instant, Bool) = (host.clock.local(time), !host.has(.firewall, at: time))
        checks.advance(state.configuration.checks ?? [], hang: hang, now: now, &random) {
            isOpen && !host.has(.nodeCheck, at: time) && ($0.ping == nil || host.isOnNetwork(at: time))
        }
        guard !host.has(.proxy, at: time) else {
            (proxy, proxyDownAt) = (SimulatedProxy(), proxyDownAt ?? now + ReadinessCore.restartGrace)
            return
        }
        proxy.follow(state, now: now, &random)
        proxy.check(hang: hang, now: now) { server in
            // A local server is the resource of its name.
            if server.host == "localhost" { return host.active[server.name] != nil }
            return isOpen && !host.has(.servers, at: time)
                && (host.isOnNetwork(at: time) || server.host == "n\(host.id.rawValue)")
        }
        proxy.readStatus(busyPort: host.has(.port, at: time) ? ClusterOptions.latePort : nil, now: now)
        if proxy.condition != .unknown { proxyDownAt = nil }
    }

    /// Nil unless the report has changed.
    fileprivate func nextReport(
        of host: SimulatedHost,
        at time: TrueTime,
        wallClock: Int64
    ) -> HealthReport? {
        guard let agent: SimulatedHost.Agent = host.agent else { return nil }
        let now: Instant = host.clock.local(time)
        var seen: ReadinessCore.Observations = agent.core.observedReadiness()
        seen.proxy = proxyDownAt.map { now >= $0 } == true ? .down("haven-proxy is not running") : proxy.condition
        (seen.checks, seen.networks, seen.isFirewallReloading) = (
            checks.states, probes.verdicts, host.has(.firewall, at: time)
        )
        guard now >= nextReport || seen != observed else { return nil }
        (observed, nextReport) = (seen, now + ReadinessCore.interval)
        let new: HealthReport = readiness.report(
            seen,
            listeners: agent.core.state.configuration.listeners.map { ($0, [$0.name], false) },
            state: agent.core.state,
            on: host.id,
            now: now,
            wallClock: wallClock
        )
        return exchange(&report, with: new) == new ? nil : new
    }
}

extension ClusterSimulator {
    private static let noCarrier: String = "no carrier"

    mutating func wakeMonitors(_ index: Int) {
        if hosts[index].agent?.monitors.wakeAt == now { monitor(index) }
    }

    /// Runs an agent's checks and probes that are due, and passes the results to its core.
    mutating func monitor(_ index: Int) {
        let host: SimulatedHost = hosts[index]
        guard let agent: SimulatedHost.Agent = host.agent else { return }
        if let pause = host.pause { return queue.insert(.serviceChanges(index), at: pause.until) }
        let (monitors, local): (SimulatedMonitors, Instant) = (agent.monitors, host.clock.local(now))
        if host.has(.carrier, at: now) || !monitors.obstacles.reported.isEmpty || monitors.obstacles.nextDeadline != nil
        {
            let addresses: [Resource] =
                host.has(.carrier, at: now) ? options.configuration.resources.filter(\.isAddress) : []
            let found: [ResourceName: String] = addresses.reduce(into: [:]) { $0[$1.name] = Self.noCarrier }
            if monitors.obstacles.update(found, held: Set(host.active.keys), now: local) {
                feed(index, .obstacles(monitors.obstacles.reported))
            }
        }
        var next: Instant? = monitors.obstacles.nextDeadline
        if options.reportsReadiness {
            monitors.runChecks(on: host, agent.core.state, hang: options.failedChecksHang, at: now, &random)
            send(monitors.probes.advance(on: host, among: hosts, at: now), from: host)
            if let report: HealthReport = monitors.nextReport(
                of: host,
                at: now,
                wallClock: wallClock(index)
            ) {
                note(index, "reports \(report.readiness.summary)")
                feed(index, .health(report))
            }
            next = .earlier(next, monitors.deadline(after: local))
        }
        monitors.wakeAt = next.map { max(now + 1, host.clock.trueTime(of: $0)) }
        if let time: TrueTime = monitors.wakeAt { queue.insert(.monitorsWake(index), at: time) }
    }

    private mutating func send(_ reports: [ProbeReport], from host: SimulatedHost) {
        if reports.isEmpty { return }
        for peer in hosts where peer !== host && host.agent?.core.hears(peer.id) == true {
            host.load.probes += 1
            guard network.reaches(from: host.id, to: peer.id, random: &random) else { continue }
            peer.agent?.monitors.probes.receive(reports, from: host.id, now: peer.clock.local(now))
        }
    }
}

extension NodeReadiness {
    fileprivate var summary: String {
        let parts: [Faults] = [checks, networks ?? Faults()] + listeners.values
        let lists: [[String]] = [\Faults.failed, \.uncertain, \.recovering].map { path in
            Set(parts.flatMap { $0[keyPath: path] }).sorted()
        }
        return "failed \(lists[0]), uncertain \(lists[1]), recovering \(lists[2])\(version == nil ? ", no proxy" : "")"
    }
}
