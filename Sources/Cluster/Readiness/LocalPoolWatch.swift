import ClusterModel
import LoadBalancerModel
import Placement
import Primitives
import ReplicatedState

/// Watches the pools of node-local servers behind a virtual IP that takes other resources along.
///
/// One of those resources may be the server, which is then down on every node but the address's holder.
struct LocalPoolWatch {
    private struct Pool {
        /// The single-instance resources that run with its virtual IPs.
        var services: Set<ResourceName>
        /// Since when it has been served here while all of them ran on other nodes.
        var servedAloneSince: Instant?
        var isIndependent: Bool = false
    }

    private var pools: [String: Pool] = [:]
    private var version: ConfigurationVersion?

    /// Nil if there is nothing to report.
    mutating func report(
        _ faults: [String: ListenerFault],
        of applied: ConfigurationVersion,
        _ planned: [RoutedListener],
        state: ClusterState,
        on node: NodeID,
        now: Instant
    ) -> LocalPools? {
        guard state.protocolLevel >= LocalPools.protocolLevel else { return nil }
        if exchange(&version, with: applied) != applied { findPools(planned, state.configuration) }
        if pools.isEmpty { return nil }
        let closed: Set<String> = Set(planned.filter { faults[$0.listener.name]?.isClosed == true }.flatMap(\.reach))
        var result: LocalPools = LocalPools()
        for listener in planned.lazy.map(\.listener) {
            guard var pool: Pool = pools[listener.name] else { continue }
            let isServed: Bool = faults[listener.name] == nil
            let isAlone: Bool = pool.services.allSatisfy { state.assignments[$0]?.node ?? node != node }
            pool.servedAloneSince = isServed && isAlone ? pool.servedAloneSince ?? now : nil
            // A check that passed before the resources left proves nothing.
            let isProven: Bool =
                pool.servedAloneSince.map { now >= $0 + ListenerWatch.checkRound(of: listener) } == true
            pool.isIndependent = isServed && (pool.isIndependent || isProven)
            pools[listener.name] = pool
            if pool.isIndependent {
                result.independent.insert(listener.name)
            } else if !closed.contains(listener.name) {
                result.undecided.insert(listener.name)
            }
        }
        return result
    }

    private mutating func findPools(_ planned: [RoutedListener], _ configuration: ClusterConfiguration) {
        let former: [String: Pool] = exchange(&pools, with: [:])
        let local: Set<String> = Set(
            planned.lazy.map(\.listener).filter { $0.hasMovableServer(in: configuration) }.map(\.name)
        )
        if local.isEmpty { return }
        let groups: EffectiveGroups = ColocationGraph(configuration).groups
        let services: [ResourceName] = configuration.units.filter { $0.enabled && $0.heldAddress == nil }.map(\.name)
        let entrances: [RoutedListener] = planned.filter { !local.isDisjoint(with: $0.reach) }
        for resource in configuration.resources {
            guard let address: IPAddress = resource.heldAddress else { continue }
            let reached: [String] = entrances.filter { $0.listener.binds.contains { $0.accepts(address) } }
                .flatMap(\.reach).filter(local.contains)
            let along: [ResourceName] =
                reached.isEmpty ? [] : services.filter { groups.areColocated($0, resource.name) }
            for name in reached where !along.isEmpty {
                pools[name, default: Pool(services: [])].services.formUnion(along)
            }
        }
        for (name, pool) in former where pools[name]?.services == pool.services { pools[name] = pool }
    }
}

extension Listener {
    /// Whether it has a node-local server that is not known to be an instance of a plain clone.
    fileprivate func hasMovableServer(in configuration: ClusterConfiguration) -> Bool {
        servers.contains { server in
            server.isNodeLocal
                && server.resource.flatMap { configuration.clone(of: $0) }.map { $0.promoted != nil } != false
        }
    }
}

extension Server {
    /// Whether each node reaches its own server at this address.
    fileprivate var isNodeLocal: Bool {
        if path != nil || host == "localhost" { return true }
        let bytes: [UInt8] = endpoint.address.bytes
        return endpoint.address.family == .v4 ? bytes.first == 127 : bytes.drop { $0 == 0 } == [1]
    }
}
