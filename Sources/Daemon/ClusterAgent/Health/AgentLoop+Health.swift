import AdminAPI
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Netlink
import NodeCore
import Primitives
import ProxyControl
import Readiness
import ReplicatedState
import RequestCore

/// What this node last reported about its health, and from which inputs.
struct HealthSampler {
    fileprivate static let shortestInterval: Duration = .milliseconds(50)
    /// How often the workers and the firewall are sampled.
    fileprivate static let hostInterval: Duration = .milliseconds(250)

    let survival: SurvivalWatch = SurvivalWatch()
    fileprivate let firewall: FirewallProbe = FirewallProbe()
    fileprivate var workers: WorkerWatch = WorkerWatch()
    fileprivate var readiness: ReadinessCore = ReadinessCore()
    fileprivate var observed: ReadinessCore.Observations = ReadinessCore.Observations()
    fileprivate var nextHostSample: Instant = .zero
    fileprivate var report: HealthReport?
    fileprivate var nextPoll: Instant = .zero
    fileprivate var nextReport: Instant = .zero
}

/// Reports this node's faults and readiness to the leader, so that all nodes give the same verdict.
extension AgentLoop {
    /// Call it in every iteration; the heartbeats wake the loop often enough.
    func sampleHealth(now: Instant) {
        guard now >= health.nextPoll, !shutdown.hasLeft else { return }
        health.nextPoll = now + HealthSampler.shortestInterval
        // If a forecast has caused a crash, repeating it at once would keep the agent from leading.
        if !safeMode.policy.hasCrashedLately(now: now) {
            health.survival.refresh(core, servers: proxy.lastServerChange, now: now) {
                SurvivalSample(
                    core: core,
                    health: proxy.reportedListeners,
                    links: links.allViews(core.state.configuration)
                )
            }
        }
        addresses.reachability.advance(core, now: now)
        var seen: ReadinessCore.Observations = observe(now: now)
        guard standby.advance(core, now: now) || now >= health.nextReport || seen != health.observed else { return }
        (health.observed, health.nextReport) = (seen, now + ReadinessCore.interval)
        hostWatch.refresh(
            isWitness ? [] : core.state.configuration.listeners,
            node: core.nodeName(core.id),
            state: core.isKeepingUp(now: now) ? core.state : nil
        )
        let isUpgraded: Bool = core.state.protocolLevel >= TakeoverChecks.protocolLevel
        if isUpgraded { seen.proxy = standby.excuse(seen.proxy, now: now) }
        var report: HealthReport = health.readiness.report(
            seen,
            listeners: proxy.planned.map { ($0.listener, $0.reach, $0.isOptional == true) },
            state: core.state,
            on: core.id,
            now: now,
            wallClock: Clock.wallMilliseconds()
        )
        (report.findings, report.takeover) = (localFindings, isUpgraded ? standby.report : nil)
        report.boundAddresses = addresses.present(among: core.state.unlistedBindAddresses)
        if exchange(&health.report, with: report) != report { feed(.health(report)) }
        standby.reported(now: now)
    }

    private func observe(now: Instant) -> ReadinessCore.Observations {
        var seen: ReadinessCore.Observations = core.observations
        (seen.isStalled, seen.isFirewallReloading) = (health.observed.isStalled, health.observed.isFirewallReloading)
        if now >= health.nextHostSample {
            health.nextHostSample = now + HealthSampler.hostInterval
            health.workers.sample(now: now)
            seen.isStalled = health.workers.isImpaired
            // Without nf_tables, each query would wait for the kernel's attempt to load it.
            seen.isFirewallReloading = core.retainsAddresses && health.firewall.isReloading()
        }
        seen.proxy =
            health.workers.isStalled(proxy.activity)
            ? .down("haven-proxy is not supervised") : proxy.condition(now: now)
        (seen.checks, seen.networks) = (nodeChecks.states, addresses.reachability.verdicts)
        return seen
    }

    /// The current faults that only this node can see, the worst first.
    var localFindings: [Finding] {
        let (configuration, name): (ClusterConfiguration, NodeName) = (core.state.configuration, core.nodeName(core.id))
        var own: [Finding] = safeMode.policy.findings(isLeading: core.isLeading, now: Clock.monotonic()) + directOutages
        own += health.workers.findings + resources.warnings.map { Finding(.leaseUnenforced, $0) }
        for case (let check, .failed(let reason, _)) in health.observed.checks.sorted(by: { $0.key < $1.key })
        where configuration.node(core.id)?.standby != true && !isWitness
            && health.readiness.failedChecks.contains(check)
        {
            own.append(Finding(.nodeCheckFailing, subject: check, "node check \(check) fails", cause: reason))
        }
        // A witness need not have the certificates, or reach the servers.
        if !isWitness { own += addresses.reachability.findings + proxy.findings(excusing: standby.files.expects) }
        own += standby.findings
        own += links.views(configuration).compactMap { $0.explainedFinding(on: name) }
        own += storage.findings + hostWatch.findings
        own += addresses.ports.findings(in: core.state, on: core.id, now: Clock.monotonic())
        own += alerts.statistics.warnings.map { Finding(.alertFailing, $0) }
        own += statsSocket.warnings.map { Finding(.statsSocketFailing, $0) }
        // Failing requests are a fault of the servers, and not of the node that counts them.
        var all: [Finding] = own.map {
            [.requestsFailing, .serverFailing].contains($0.code) ? $0 : $0.attributed(to: name)
        }
        all += arbiter.warnings(node: name).map { Finding(.arbiterSilent, node: name, $0) }
        all += addresses.warnings(configuration).map { Finding(.addressConflict, $0) }
        return Array(all.prefix(HealthReport.mostFindings))
    }

    private var isWitness: Bool { core.state.configuration.node(core.id)?.role.runsResources == false }

    /// The outages that no failover ends: on this node's own addresses, or unseen by health checks.
    private var directOutages: [Finding] {
        let planned: [PlannedListener] = proxy.planned
        let faults: [String: ListenerFault] = health.readiness.faults
        guard !faults.isEmpty else { return [] }
        let virtual: Set<IPAddress> = core.state.configuration.virtualAddresses
        let direct: [PlannedListener] = planned.filter { entry in
            entry.listener.binds.contains {
                $0.address.isUnspecified && !isWitness || core.state.owner(of: $0.address) == core.id
            }
                && !entry.listener.binds.contains { virtual.contains(where: $0.accepts) }
        }
        let outages: [Finding] = direct.flatMap(\.reach).compactMap { name in
            switch faults[name] {
            case .notListening(let reason, _):
                Finding(.notListening, .critical, subject: name, "\(name) is not listening", cause: reason)
            case .noServer: Finding(.noServerUp, .critical, subject: name, "\(name) has no server up")
            case .uncertain, .clientsFail, nil: nil
            }
        }
        let active: Set<String> = Set(planned.filter(\.getsClients).flatMap(\.reach))
        let unreached: [Finding] = faults.filter { $0.value == .clientsFail && active.contains($0.key) }.keys.sorted()
            .map {
                Finding(.clientsFailing, .critical, subject: $0, "the clients of \($0) reach no server")
            }
        return Array((outages + unreached).prefix(HealthReport.mostFindings / 2))
    }
}
