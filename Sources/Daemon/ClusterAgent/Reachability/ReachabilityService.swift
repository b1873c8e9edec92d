import ClusterModel
import LinuxIO
import Logging
import Netlink
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Supervision
import Synchronization

/// The core thread's side of the probes of virtual IPs: it paces the rounds, and turns verdicts into readiness.
final class ReachabilityService {
    private final class Results: Sendable {
        let newest: Mutex<(output: ReachabilityCore.Output, at: Instant)?> = Mutex(nil)
    }

    /// The time for a probe's answer, from the end of one round to the start of the next.
    private static let interval: Duration = .milliseconds(450)
    /// Outlasts the loss of one report.
    private static let reportLifetime: Duration = .milliseconds(1300)

    private let worker: Worker<ProbeWorker.Demand?>
    private let results: Results = Results()
    private let links: PeerLinks
    private let log: Logger
    /// Nil while a round runs.
    private var nextRound: Instant? = .zero
    private var names: [IPAddress: ResourceName] = [:]
    private var reports: [IPAddress: [NodeID: (report: ProbeReport, end: Instant)]] = [:]
    private var verdicts: [IPAddress: ReachabilityCore.Verdict] = [:]
    private var recent: ReadinessTracker.RecentFailures = ReadinessTracker.RecentFailures()

    init(prober: AddressProber, links: PeerLinks, log: Logger) throws(SystemError) {
        (self.links, self.log) = (links, log)
        worker = try Worker(name: "address-probes", limit: 1) { [results] loop in
            let probes: ProbeWorker = ProbeWorker(prober: prober, loop: loop)
            return { demand in
                guard let demand else { return loop.stop() }
                let output: ReachabilityCore.Output = probes.advance(demand)
                results.newest.withLock { $0 = (output, Clock.monotonic()) }
            }
        }
    }

    deinit { worker.deliver(nil) }

    func receive(_ report: ProbeReport, from peer: NodeID, now: Instant) {
        guard names[report.address] != nil else { return }
        reports[report.address, default: [:]][peer] = (report, now + Self.reportLifetime)
    }

    /// Starts a round if one is due, or takes its result; returns whether a verdict has changed.
    func advance(_ core: NodeCore, now: Instant) -> Bool {
        if let due: Instant = nextRound {
            guard now >= due, core.state.protocolLevel >= ProbeReport.protocolLevel else { return false }
            let wasIdle: Bool = names.isEmpty
            let demand: ProbeWorker.Demand = demand(core, now: now)
            nextRound = !(wasIdle && names.isEmpty) && worker.post(demand) ? nil : now + Self.interval
            return false
        }
        guard let (output, end) = results.newest.withLock({ $0.take() }) else { return false }
        nextRound = end + Self.interval
        for peer in core.reachablePeers(atLevel: ProbeReport.protocolLevel) {
            for report in output.reports { links.send(.network(.probe(report)), to: peer, now: now) }
        }
        guard verdicts != output.verdicts else { return false }
        let known: [Finding] = findings
        verdicts = output.verdicts
        for finding in findings where !known.contains(finding) { log.warning("\(finding.message)") }
        return true
    }

    /// The value of `NodeReadiness.networks`; a firewall reload drops NDP, but not ARP.
    func faults(isFirewallReloading: Bool, now: Instant) -> NodeReadiness.Faults? {
        var faults: NodeReadiness.Faults = NodeReadiness.Faults()
        var verdicts: [IPAddress: ReachabilityCore.Verdict] = verdicts
        for address in verdicts.keys where isFirewallReloading && address.family == .v6 {
            verdicts[address] = .uncertain
        }
        faults.failed = Set(verdicts.filter { $1 == .cutOff || $1 == .unreachable }.keys.compactMap { names[$0] })
        faults.uncertain = Set(verdicts.filter { $1 == .uncertain }.keys.compactMap { names[$0] })
        recent.update(&faults, now: now)
        return faults.all.isEmpty ? nil : faults
    }

    var findings: [Finding] {
        verdicts.sorted { $0.key < $1.key }.compactMap { address, verdict in
            let text: String? =
                switch verdict {
                case .uncertain: nil
                case .cutOff: "cut off from the network of \(address)"
                case .unreachable: "holds \(address), but its network does not reach it"
                case .undecided: "\(address) does not answer, although other hosts of its network do"
                }
            let level: Finding.Level = verdict == .unreachable ? .critical : .warning
            return text.map { Finding(.addressUnreachable, level, subject: names[address], $0) }
        }
    }

    private func demand(_ core: NodeCore, now: Instant) -> ProbeWorker.Demand {
        let configuration: ClusterConfiguration = core.state.configuration
        var demand: ProbeWorker.Demand = ProbeWorker.Demand(virtual: configuration.virtualAddresses)
        names = [:]
        for resource in configuration.resources where resource.enabled {
            guard case .virtualIP(let virtual) = resource.kind else { continue }
            let holder: ReachabilityCore.Holder = Self.holder(of: resource.name, core, now: now)
            names[virtual.address] = resource.name
            demand.targets.append((virtual, holder))
            // Those are about another holder, or about the time before the start.
            if holder == .absent { reports[virtual.address] = nil }
        }
        for node in configuration.nodes where node.id != core.id {
            demand.peers[node.id] = node.addresses + (core.state.addresses?[node.id] ?? [])
            if !node.role.runsResources { demand.witnesses.insert(node.id) }
        }
        reports = reports.mapValues { $0.filter { now < $1.end } }.filter { !$1.isEmpty }
        demand.reports = reports.mapValues { $0.mapValues(\.report) }
        return demand
    }

    private static func holder(of name: ResourceName, _ core: NodeCore, now: Instant) -> ReachabilityCore.Holder {
        guard let node: NodeID = core.state.assignments[name]?.node, core.isHeard(node) else { return .absent }
        if node != core.id { return .peer(node) }
        return core.notifyState(of: name, now: now) == .master ? .this : .absent
    }
}
