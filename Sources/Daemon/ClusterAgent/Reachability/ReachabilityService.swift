import ClusterModel
import LinuxIO
import Logging
import Netlink
import NodeCore
import Primitives
import Readiness
import ReplicatedState
import RequestCore
import Supervision

/// The core thread's side of the probes of virtual IPs: it paces the rounds and exchanges their reports.
final class ReachabilityService {
    private let worker: Worker<ProbeWorker.Demand?>
    private let results: Locked<(output: ReachabilityCore.Output, at: Instant)?> = Locked(nil)
    private let links: PeerLinks
    private let log: Logger
    /// Nil while a round runs.
    private var nextRound: Instant? = .zero
    private var names: [IPAddress: ResourceName] = [:]
    private var reports: [IPAddress: [NodeID: (report: ProbeReport, end: Instant)]] = [:]
    private(set) var verdicts: [IPAddress: ReachabilityCore.Verdict] = [:]

    init(prober: AddressProber, links: PeerLinks, log: Logger) throws(SystemError) {
        (self.links, self.log) = (links, log)
        worker = try Worker(name: "address-probes", limit: 1) { [results] loop in
            let probes: ProbeWorker = ProbeWorker(prober: prober, loop: loop)
            return { demand in
                guard let demand else { return loop.stop() }
                let output: ReachabilityCore.Output = probes.advance(demand)
                results.withLock { $0 = (output, Clock.monotonic()) }
            }
        }
    }

    deinit { worker.deliver(nil) }

    func receive(_ report: ProbeReport, from peer: NodeID, now: Instant) {
        guard names[report.address] != nil else { return }
        reports[report.address, default: [:]][peer] = (report, now + ProbeReport.lifetime)
    }

    /// Starts a round if one is due, or takes its result.
    func advance(_ core: NodeCore, now: Instant) {
        if let due: Instant = nextRound {
            guard now >= due, core.state.protocolLevel >= ProbeReport.protocolLevel else { return }
            let wasIdle: Bool = names.isEmpty
            let demand: ProbeWorker.Demand = demand(core, now: now)
            nextRound = !(wasIdle && names.isEmpty) && worker.post(demand) ? nil : now + ReachabilityCore.interval
            return
        }
        guard let (output, end) = results.withLock({ $0.take() }) else { return }
        nextRound = end + ReachabilityCore.interval
        for peer in core.reachablePeers(atLevel: ProbeReport.protocolLevel) {
            for report in output.reports { links.send(.network(.probe(report)), to: peer, now: now) }
        }
        guard verdicts != output.verdicts else { return }
        let known: [Finding] = findings
        verdicts = output.verdicts
        for finding in findings where !known.contains(finding) { log.warning("\(finding.message)") }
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
            let holder: ReachabilityCore.Holder = core.probedHolder(of: resource.name, now: now)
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
}
