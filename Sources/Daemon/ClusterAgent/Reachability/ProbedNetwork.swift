import LinuxIO
import Netlink
import Primitives
import ProbeEvidence
import Readiness
import Supervision

/// Sends the probes of one interface and address family, and passes the answers to its `ReachabilityCore`.
final class ProbedNetwork {
    /// A host that drops ICMP has to be found and then asked, so a round repeats its unanswered probes.
    private static let repetitions: Int = 3
    private static let repeatInterval: Duration = .milliseconds(100)

    private let prober: AddressProber
    private let loop: EventLoop
    private var core: ReachabilityCore = ReachabilityCore()
    private var round: (addresses: [IPAddress], start: Instant) = ([], .zero)
    private var link: Link?
    /// The ports of a bridge behind which other nodes have answered; the others lead to containers and guests.
    private var uplinks: Set<UInt32> = []

    init(prober: AddressProber, loop: EventLoop) {
        self.prober = prober
        self.loop = loop
    }

    var isTroubled: Bool { core.isTroubled }

    /// Runs one round; without a socket or a carrier there is no verdict, and the latter is reported as an obstacle.
    func advance(
        _ holders: [IPAddress: ReachabilityCore.Holder],
        on link: Link,
        _ tables: ProbeWorker.Tables,
        _ demand: ProbeWorker.Demand
    ) -> ReachabilityCore.Output {
        let family: IPAddress.Family = holders.keys.first?.family ?? .v4
        if exchange(&self.link, with: link) != link { reset() }
        guard let origin = ProbeOrigin(link, links: tables.links, addresses: tables.addresses, virtual: demand.virtual)
        else { return ReachabilityCore.Output() }
        let peers: [NodeID: [IPAddress]] = demand.peers.mapValues { $0.filter { origin.neighbour(of: $0) != nil } }
        let anchors: [IPAddress?] = peers.filter { !demand.witnesses.contains($0.key) }.map(\.value.first)
        prober.follow(Array(holders.keys), peers: anchors, from: origin)
        let verdicts: [IPAddress: ProbeVerdict] = verdicts(from: origin)
        let answers: [IPAddress: Set<[UInt8]>] = verdicts.mapValues(\.hosts)
        var input: ReachabilityCore.Input = ReachabilityCore.Input()
        (input.holders, input.reports) = (holders, demand.reports)
        input.undecided = Set(verdicts.filter { $1 == .unknown }.keys)
        input.peers = peers.compactMapValues { $0.first { $0.family == family } }
        let ofCluster: Set<IPAddress> = demand.virtual.union(demand.peers.values.joined())
        // A holder does not probe its address, but its peers' probes put them into its neighbour table.
        let nodes: Set<[UInt8]> = Set(answers.filter { ofCluster.contains($0.key) }.values.joined())
            .union(tables.neighbours.filter { $0.address.map(ofCluster.contains) == true }.map(\.hardwareAddress))
        let local: Set<[UInt8]> = localHosts(on: link, nodes: nodes, tables)
        input.answers = Set(answers.filter { !$0.value.isSubset(of: local) }.keys)
        input.neighbours = tables.neighbours.filter { $0.link == link.index && !local.contains($0.hardwareAddress) }
            .sorted { $0.age < $1.age }.compactMap(\.address).filter { $0.family == family && !ofCluster.contains($0) }
        let output: ReachabilityCore.Output = core.advance(input)
        guard let start: Instant = prober.probe(output.probes, for: .reachability, from: origin) else {
            reset()
            return ReachabilityCore.Output()
        }
        round = (output.probes, start)
        if !output.probes.isEmpty { repeatUnanswered(from: origin, times: Self.repetitions) }
        return output
    }

    private func reset() {
        core.reset()
        round.addresses = []
    }

    private func verdicts(from origin: ProbeOrigin) -> [IPAddress: ProbeVerdict] {
        prober.verdicts(on: round.addresses, for: .reachability, from: origin, since: round.start).verdicts
    }

    private func repeatUnanswered(from origin: ProbeOrigin, times: Int) {
        loop.schedule(at: Clock.monotonic() + Self.repeatInterval) { [weak self] in
            guard let self else { return }
            let unanswered: [IPAddress] = verdicts(from: origin).filter(\.value.hosts.isEmpty).keys.sorted()
            guard !unanswered.isEmpty else { return }
            prober.probe(unanswered, for: .reachability, from: origin)
            if times > 1 { repeatUnanswered(from: origin, times: times - 1) }
        }
    }

    /// The hardware addresses inside this node, whose answers prove nothing about the network.
    private func localHosts(on link: Link, nodes: Set<[UInt8]>, _ tables: ProbeWorker.Tables) -> Set<[UInt8]> {
        let ports: Set<UInt32> = Set(
            tables.links.filter { $0.master == link.index || $0.master != nil && $0.master == link.parent }.map(\.index)
        )
        let entries: [Neighbour] = tables.bridgeEntries.filter { ports.contains($0.link) }
        uplinks = uplinks.intersection(ports).union(entries.filter { nodes.contains($0.hardwareAddress) }.map(\.link))
        let guests: [[UInt8]] =
            uplinks.isEmpty ? [] : entries.filter { !uplinks.contains($0.link) }.map(\.hardwareAddress)
        return Set(guests + tables.links.map(\.hardwareAddress))
    }
}
