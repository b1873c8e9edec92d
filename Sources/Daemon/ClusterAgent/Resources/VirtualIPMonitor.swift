import ClusterModel
import Consensus
import LinuxIO
import Logging
import NodeCore
import Primitives
import RequestCore
import ResourceRunner

/// Shares the connections and address conflicts of virtual IPs with the peers, and repeats announcements.
final class VirtualIPMonitor {
    let reachability: ReachabilityService
    var ports: PortFindings = PortFindings()
    var addressReturned: (ResourceName) -> Void = { _ in }
    private let operations: OperationDesk
    private let links: PeerLinks
    private let log: Logger
    private var conflicts: AddressConflicts = AddressConflicts()
    /// The peers that were lost and have not been reachable since.
    private var lostPeers: Set<NodeID> = []

    init(operations: OperationDesk, links: PeerLinks, log: Logger) throws(SystemError) {
        reachability = try ReachabilityService(prober: operations.runner.prober, links: links, log: log)
        self.operations = operations
        self.links = links
        self.log = log
    }

    /// Takes an event of the runner; returns it as an input if it concerns the core.
    func handle(_ event: NetworkEvent, core: NodeCore) -> NodeInput? {
        switch event {
        case .obstacles(let obstacles): return .obstacles(obstacles)
        case .check(let resource): return .check(resource)
        case .probed(let round): return .addressesProbed(round)
        case .returned(let resource): addressReturned(resource)
        case .ownAddresses(let addresses): return .addresses(addresses)
        case .connections(let buckets): broadcast(buckets.map { .connections($0) }, core: core)
        case .conflict(let conflict):
            if conflicts.note(conflict, now: Clock.monotonic()) { log.warning("\(AddressConflicts.warning(conflict))") }
            broadcast([.conflict(conflict)], core: core)
        case .portFaults(let faults): ports.faults = faults
        case .warning(let text): log.warning("\(text)")
        }
        return nil
    }

    func handle(_ message: NetworkMessage, from peer: NodeID) {
        switch message {
        case .probe(let report): reachability.receive(report, from: peer, now: Clock.monotonic())
        case .connections(let bucket): operations.runner.learn(bucket, from: peer)
        case .conflict(let conflict): _ = conflicts.note(conflict, now: Clock.monotonic())
        }
    }

    /// Those of some addresses that are on an interface.
    func present(among wanted: Set<IPAddress>) -> [IPAddress] {
        wanted.isEmpty ? [] : operations.presentAddresses.intersection(wanted).sorted()
    }

    /// Sends all connections again, for a peer with a new session.
    func resendConnections() { operations.runner.resendConnections() }

    func probeOwners(of virtual: [Resource]) { operations.runner.probeOwners(of: virtual) }

    /// Announces the virtual IPs when a lost peer returns: during a partition neighbors may have seen another owner.
    func peerChanged(_ peer: NodeID, to state: PeerState) {
        switch state {
        case .lost: lostPeers.insert(peer)
        case .alive: if lostPeers.remove(peer) != nil { operations.runner.announceAgain() }
        case .suspect, .left: break
        }
    }

    /// A warning for each virtual IP for which another host answers.
    func warnings(_ configuration: ClusterConfiguration) -> [String] {
        conflicts.warnings(configured: configuration.virtualAddresses, now: Clock.monotonic())
    }

    private func broadcast(_ messages: [NetworkMessage], core: NodeCore) {
        let now: Instant = Clock.monotonic()
        for peer in core.reachablePeers(atLevel: NetworkMessage.level) {
            for message in messages { links.send(.network(message), to: peer, now: now) }
        }
    }
}
