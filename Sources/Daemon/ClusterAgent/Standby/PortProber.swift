import ClusterModel
import Consensus
import LinuxIO
import LoadBalancerModel
import Netlink
import NodeCore
import Placement
import Primitives
import ReplicatedState
import RequestCore
import Supervision

/// Probes the listeners' ports on the virtual IPs of other nodes, one port in each interval.
final class PortProber {
    private static let interval: Duration = .seconds(2)
    private static let timeout: Duration = .seconds(1)
    /// How many nodes probe each address, so that the load does not grow with the cluster.
    private static let probers: Int = 2

    private(set) var reach: PortReach = PortReach()
    /// The ports that this node has reached, and that the log lacks.
    private(set) var unrecorded: [ReachedPort] = []
    private let results: Locked<(target: PortReach.Target, isAnswered: Bool)?> = Locked(nil)
    private lazy var worker: JobWorker? = try? JobWorker(name: "port-probes", isBackground: true)
    private var nextProbe: Instant = .zero

    /// `isServing` tells whether a node has confirmed that it has started an address.
    func advance(_ core: NodeCore, now: Instant, isServing: (ResourceName, NodeID) -> Bool) {
        if let (target, isAnswered) = results.withLock({ $0.take() }) {
            reach.take(isAnswered: isAnswered, by: target)
            // After a move, a closed port must not wait its turn behind many open ones.
            if isAnswered, reach.hasUnprobed { nextProbe = now }
        }
        guard now >= nextProbe, core.state.protocolLevel >= TakeoverChecks.protocolLevel else { return }
        nextProbe = now + Self.interval
        let recorded: Set<ReachedPort> = Set(core.state.reachedPorts ?? [])
        let chosen: PortReach.Target? = reach.next(of: Self.targets(core, isServing: isServing)) { target in
            // A firewall may admit only some nodes. The holder's word counts, because it has changed places with this one.
            [core.id, core.state.assignments[target.address]?.node ?? core.id].contains {
                recorded.contains(target.reached(by: $0))
            }
        }
        if core.state.protocolLevel >= ReachedPort.protocolLevel {
            let new: [ReachedPort] = reach.reached.map { $0.reached(by: core.id) }.filter { !recorded.contains($0) }
            unrecorded = Array(new.sorted { "\($0.endpoint)" < "\($1.endpoint)" }.prefix(TakeoverChecks.mostEntries))
        }
        guard let chosen else { return }
        _ = worker?.offer { [results] in
            // A probe that this node cannot send says nothing about the port.
            guard let reply = try? HandshakeProbe.reply(of: chosen.endpoint, within: Self.timeout) else { return }
            results.withLock { $0 = (chosen, reply == .accepted) }
        }
    }

    private static func targets(
        _ core: NodeCore,
        isServing: (ResourceName, NodeID) -> Bool
    ) -> [(PortReach.Target, PortReach.Holder?)] {
        let configuration: ClusterConfiguration = core.state.configuration
        let addresses: [(name: ResourceName, address: IPAddress, holder: PortReach.Holder?)] =
            configuration.resources.compactMap { resource in
                resource.heldAddress.map { (resource.name, $0, holder(of: resource, core, isServing: isServing)) }
            }
        return configuration.listeners.flatMap { listener in
            listener.binds.compactMap { bind in
                guard let entry = addresses.first(where: { bind.accepts($0.address) }) else { return nil }
                let target: PortReach.Target = PortReach.Target(
                    listener: listener.name,
                    endpoint: Endpoint(address: entry.address, port: bind.port),
                    address: entry.name,
                    refresh: core.state.probes?.request(for: entry.name) ?? 0
                )
                return (target, entry.holder)
            }
        }
    }

    /// Nil unless this node is to probe the address, and has no known fault of its own network.
    private static func holder(
        of address: Resource,
        _ core: NodeCore,
        isServing: (ResourceName, NodeID) -> Bool
    ) -> PortReach.Holder? {
        let configuration: ClusterConfiguration = core.state.configuration
        guard address.enabled, core.consensus.isQuorate, let given: Assignment = core.state.assignments[address.name],
            core.isHeard(given.node), configuration.isManaged(address.name, on: given.node),
            !core.fitness(of: core.id, for: address.name).isCutOff
        else { return nil }
        let others: [Node] = configuration.nodes.filter {
            $0.id != given.node && $0.role.runsResources && core.isHeard($0.id)
        }
        guard others.prefix(probers).contains(where: { $0.id == core.id }) else { return nil }
        let name: NodeName = core.nodeName(given.node)
        return PortReach.Holder(name: name, epoch: given.epoch, isServing: isServing(address.name, given.node))
    }
}

extension PortReach.Target {
    fileprivate func reached(by node: NodeID) -> ReachedPort {
        ReachedPort(node: node, address: address, endpoint: endpoint, refresh: refresh)
    }
}
