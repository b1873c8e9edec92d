import LinuxIO
import Netlink
import Primitives

/// Sends the probes of one interface and address family, and passes the answers to its `ReachabilityCore`.
final class ProbedNetwork {
    private var core: ReachabilityCore = ReachabilityCore()
    private var socket: RivalQuestion?
    private var link: Link?
    /// The ports of a bridge behind which other nodes have answered; the others lead to containers and guests.
    private var uplinks: Set<UInt32> = []

    var isTroubled: Bool { core.isTroubled }

    /// Runs one round; without a socket or a carrier there is no verdict, and the latter is reported as an obstacle.
    func advance(
        _ holders: [IPAddress: ReachabilityCore.Holder],
        on link: Link,
        _ tables: ProbeWorker.Tables,
        _ demand: ProbeWorker.Demand
    ) -> ReachabilityCore.Output {
        let family: IPAddress.Family = holders.keys.first?.family ?? .v4
        if exchange(&self.link, with: link) != link || socket == nil {
            core.reset()
            socket = nil
            if link.isUp, link.hasCarrier { socket = try? RivalQuestion(on: link, family: family) }
        }
        guard let answers: [IPAddress: Set<[UInt8]>] = socket?.answers() else { return ReachabilityCore.Output() }
        let own: [InterfaceAddress] = tables.addresses.filter {
            $0.link == link.index && $0.address.family == family && !$0.isTentative
                && !demand.virtual.contains($0.address)
        }
        func source(for target: IPAddress) -> IPAddress? {
            own.first { $0.address.shares(prefix: Int($0.prefix), with: target) }?.address
        }
        var input: ReachabilityCore.Input = ReachabilityCore.Input(holders: holders, reports: demand.reports)
        input.peers = demand.peers.compactMapValues { $0.first { source(for: $0) != nil } }
        let ofCluster: Set<IPAddress> = demand.virtual.union(demand.peers.values.joined())
        // A holder sends no probes, but those of its peers put them into its neighbour table.
        let nodes: Set<[UInt8]> = Set(answers.filter { ofCluster.contains($0.key) }.values.joined())
            .union(tables.neighbours.filter { $0.address.map(ofCluster.contains) == true }.map(\.hardwareAddress))
        let local: Set<[UInt8]> = localHosts(on: link, nodes: nodes, tables)
        input.answers = Set(answers.filter { !$0.value.isSubset(of: local) }.keys)
        input.neighbours = tables.neighbours.filter { $0.link == link.index && !local.contains($0.hardwareAddress) }
            .sorted { $0.age < $1.age }.compactMap(\.address).filter { $0.family == family && !ofCluster.contains($0) }
        let output: ReachabilityCore.Output = core.advance(input)
        for target in output.probes {
            // A solicitation without a source would make the target's duplicate address detection fail.
            let sender: IPAddress? = source(for: target) ?? (family == .v6 ? own.last?.address : nil)
            if sender != nil || family == .v4 { socket?.ask(target, from: sender) }
        }
        return output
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
