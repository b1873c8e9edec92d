import ClusterModel
import NodeCore
import Primitives
import Readiness
import ReplicatedState

/// The rounds of probes on the service network, around the production `ReachabilityCore`.
struct SimulatedProbes {
    static let gateway: IPAddress = address(254)

    private(set) var verdicts: [IPAddress: ReachabilityCore.Verdict] = [:]
    private(set) var deadline: Instant = .zero
    private var core: ReachabilityCore = ReachabilityCore()
    private var answers: Set<IPAddress> = []
    private var reports: [(from: NodeID, report: ProbeReport, end: Instant)] = []

    mutating func receive(_ new: [ProbeReport], from peer: NodeID, now: Instant) {
        reports += new.map { (peer, $0, now + ProbeReport.lifetime) }
    }

    /// Runs a round if one is due, and returns the reports for the peers.
    mutating func advance(on host: SimulatedHost, among hosts: [SimulatedHost], at time: TrueTime) -> [ProbeReport] {
        let now: Instant = host.clock.local(time)
        guard now >= deadline, let agent: SimulatedHost.Agent = host.agent else { return [] }
        deadline = now + ReachabilityCore.interval
        reports.removeAll { $0.end <= now }
        guard !host.has(.carrier, at: time), agent.core.state.protocolLevel >= ProbeReport.protocolLevel else {
            core.reset()
            (verdicts, answers) = ([:], [])
            return []
        }
        var input: ReachabilityCore.Input = ReachabilityCore.Input()
        (input.answers, input.neighbours) = (answers, [Self.gateway])
        var alive: [IPAddress] = [Self.gateway]
        for resource in agent.core.state.configuration.resources where resource.enabled {
            guard let address: IPAddress = resource.virtualAddress else { continue }
            input.holders[address] = agent.core.observedHolder(of: resource.name, now: now)
            if !host.rivals(for: resource.name, among: hosts, at: time).isEmpty { alive.append(address) }
        }
        for peer in hosts where peer !== host && peer.isMember {
            let address: IPAddress = Self.address(peer.id.rawValue)
            input.peers[peer.id] = address
            if peer.isPowered, peer.isOnNetwork(at: time) { alive.append(address) }
        }
        reports.removeAll { input.holders[$0.report.address] == .absent }
        for entry in reports { input.reports[entry.report.address, default: [:]][entry.from] = entry.report }
        let output: ReachabilityCore.Output = core.advance(input)
        (verdicts, answers) = (
            output.verdicts, host.isOnNetwork(at: time) ? Set(output.probes.filter(alive.contains)) : []
        )
        return output.reports
    }

    private static func address(_ last: UInt8) -> IPAddress { IPAddress(bytes: [10, 0, 0, last]) ?? .unspecified }
}
