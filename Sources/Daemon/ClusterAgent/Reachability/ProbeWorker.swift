import ClusterModel
import LinuxIO
import Netlink
import Primitives
import Readiness
import Supervision

/// Runs rounds of probes on the networks of all virtual IPs, off the core thread.
final class ProbeWorker {
    /// What the cluster knows at the start of a round.
    struct Demand: Sendable {
        var targets: [(virtual: VirtualIP, holder: ReachabilityCore.Holder)] = []
        /// All virtual IPs, which are neither sources nor references.
        var virtual: Set<IPAddress> = []
        var peers: [NodeID: [IPAddress]] = [:]
        var witnesses: Set<NodeID> = []
        var reports: [IPAddress: [NodeID: ProbeReport]] = [:]
    }

    /// The kernel's view of the network.
    struct Tables {
        var links: [Link] = []
        var addresses: [InterfaceAddress] = []
        var neighbours: [Neighbour] = []
        var bridgeEntries: [Neighbour] = []
    }

    private struct Key: Hashable {
        let interface: String
        let family: IPAddress.Family
    }

    /// How many rounds share one listing while all probes pass; a node may have thousands of interfaces.
    private static let roundsPerListing: Int = 10

    private let prober: AddressProber
    private let loop: EventLoop
    private var networks: [Key: ProbedNetwork] = [:]
    private var tables: Tables = Tables()
    private var rounds: Int = 0

    init(prober: AddressProber, loop: EventLoop) {
        self.prober = prober
        self.loop = loop
    }

    /// Returns the reports and verdicts of all networks.
    func advance(_ demand: Demand) -> ReachabilityCore.Output {
        // The first rounds learn the uplinks of bridges.
        if rounds < Self.roundsPerListing || rounds.isMultiple(of: Self.roundsPerListing) || !demand.reports.isEmpty
            || networks.values.contains(where: \.isTroubled)
        {
            tables = (try? Self.list()) ?? tables
        }
        rounds += 1
        var groups: [Key: (link: Link, holders: [IPAddress: ReachabilityCore.Holder])] = [:]
        for (virtual, holder) in demand.targets {
            let link: Link? = try? InterfaceChoice.find(
                virtual.address,
                prefix: virtual.prefix,
                named: virtual.interface,
                links: tables.links,
                addresses: tables.addresses
            ).link
            guard let link, link.isEthernet else { continue }
            let key: Key = Key(interface: link.name, family: virtual.address.family)
            groups[key, default: (link, [:])].holders[virtual.address] = holder
        }
        networks = networks.filter { groups[$0.key] != nil }
        var all: ReachabilityCore.Output = ReachabilityCore.Output()
        for (key, group) in groups {
            let network: ProbedNetwork = networks[key] ?? ProbedNetwork(prober: prober, loop: loop)
            networks[key] = network
            let output: ReachabilityCore.Output = network.advance(group.holders, on: group.link, tables, demand)
            all.reports += output.reports
            all.verdicts.merge(output.verdicts) { $1 }
        }
        return all
    }

    private static func list() throws(SystemError) -> Tables {
        var route: RouteSocket = try RouteSocket()
        return try Tables(
            links: route.links(),
            addresses: route.addresses(),
            neighbours: route.neighbours(),
            bridgeEntries: route.bridgeEntries()
        )
    }
}
