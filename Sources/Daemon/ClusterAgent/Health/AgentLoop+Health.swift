import AdminAPI
import ClusterModel
import Consensus
import LinuxIO
import LoadBalancerModel
import NodeCore
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore

/// What this node last reported about its health, and from which inputs.
struct HealthSampler {
    /// How often findings are collected; a change of the proxy or of a check is reported sooner.
    fileprivate static let interval: Duration = .seconds(1)
    fileprivate static let shortestInterval: Duration = .milliseconds(50)

    let survival: SurvivalWatch = SurvivalWatch()
    fileprivate var tracker: ReadinessTracker = ReadinessTracker()
    fileprivate var localPools: LocalPoolWatch = LocalPoolWatch()
    fileprivate var conditions: LocalConditions = LocalConditions()
    fileprivate var proxy: ProxyCondition = .unknown
    /// `proxy` without the faults from which no client suffers.
    fileprivate var served: ProxyCondition = .unknown
    fileprivate var checks: [String: NodeCheckState] = [:]
    fileprivate var isIsolated: Bool = false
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
        let (condition, checks): (ProxyCondition, [String: NodeCheckState]) =
            health.conditions.read(proxy, nodeChecks, core: core, now: now)
        let nodes: [Node] = core.state.configuration.nodes
        let isIsolated: Bool =
            !core.consensus.isQuorate && nodes.count(where: { core.isHeard($0.id) }) * 2 <= nodes.count
        if isIsolated { health.tracker.noteIsolation(now: now) }
        health.tracker.noteObstacles(of: (core.reports[core.id]?.obstacles ?? [:]).keys, now: now)
        // The first report after a return must already show it.
        if exchange(&health.isIsolated, with: isIsolated) != isIsolated { health.nextReport = now }
        if addresses.reachability.advance(core, now: now) { health.nextReport = now }
        if standby.advance(core, now: now) { health.nextReport = now }
        guard now >= health.nextReport || condition != health.proxy || checks != health.checks else { return }
        (health.proxy, health.checks, health.nextReport) = (condition, checks, now + HealthSampler.interval)
        hostWatch.refresh(
            isWitness ? [] : core.state.configuration.listeners,
            node: core.nodeName(core.id),
            state: core.isKeepingUp(now: now) ? core.state : nil
        )
        // An older holder still reports the optional pools, and would lose its address to a node that does not.
        let isUpgraded: Bool = core.state.protocolLevel >= TakeoverChecks.protocolLevel
        health.served = isUpgraded ? standby.excuse(condition.withoutOptionalPools(proxy.planned), now: now) : condition
        reportHealth(health.served, checks: checks, now: now)
        standby.reported(now: now)
        storage.handover.observe(core.servingFaults, now: now)
    }

    private func reportHealth(_ condition: ProxyCondition, checks: [String: NodeCheckState], now: Instant) {
        var report: HealthReport = HealthReport()
        report.findings = localFindings
        report.takeover = core.state.protocolLevel >= TakeoverChecks.protocolLevel ? standby.report : nil
        report.boundAddresses = addresses.present(among: core.state.unlistedBindAddresses)
        let (state, node): (ClusterState, NodeID) = (core.state, core.id)
        health.tracker.noteChecks(checks, in: state.configuration) { state.assignments[$0]?.node == node }
        report.readiness = health.tracker.readiness(
            condition,
            checks: checks,
            planned: proxy.planned,
            resources: core.state.configuration.resources,
            now: now
        )
        report.readiness.networks =
            addresses.reachability.faults(isFirewallReloading: health.conditions.reload.isInGrace(now: now), now: now)
        report.readiness.isStalled = health.conditions.isStalled
        report.readiness.localPools =
            health.localPools.report(condition, planned: proxy.planned, state: core.state, on: core.id, now: now)
        if exchange(&health.report, with: report) != report { feed(.health(report)) }
    }

    /// The current faults that only this node can see, the worst first.
    var localFindings: [Finding] {
        let (configuration, name): (ClusterConfiguration, NodeName) = (core.state.configuration, core.nodeName(core.id))
        var own: [Finding] = safeMode.policy.findings(isLeading: core.isLeading, now: Clock.monotonic()) + directOutages
        own += health.conditions.workers.findings + resources.warnings.map { Finding(.leaseUnenforced, $0) }
        for case (let check, .failed(let reason)) in health.checks.sorted(by: { $0.key < $1.key })
        where configuration.node(core.id)?.standby != true && !isWitness {
            own.append(Finding(.nodeCheckFailing, subject: check, "node check \(check) fails", cause: reason))
        }
        // A witness need not have the certificates, or reach the servers.
        if !isWitness { own += addresses.reachability.findings + proxy.findings.filter { !standby.files.explains($0) } }
        own += standby.ports.reach.findings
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
        let faults: [String: ListenerFault] = health.served.faults(of: planned)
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
            case .notListening(let reason):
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
