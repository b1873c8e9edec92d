import ClusterModel
public import Primitives
public import ReplicatedState
import Timing

/// Runs an executor through the end of its lease, to forecast what `no-quorum-policy` leaves running.
public enum LeaseExpiry {
    /// Those of a node's running units that still serve after all timers.
    public static func survivors(
        of running: Set<ResourceName>,
        on node: NodeID,
        in state: ClusterState,
        claims: Claims
    ) -> Set<ResourceName> {
        if running.isEmpty || state.configuration.properties.resetsWithoutQuorum { return [] }
        var executor: NodeExecutor = NodeExecutor(node: node, incarnation: 1, session: SessionID(high: 0, low: 0))
        var effects: [ExecutorEffect] = []
        let end: Instant = .zero + CoreTimes.longestLease
        (executor.fenceHosts, executor.claims) = (state.fenceHosts, claims)
        executor.circumstances.clusterLevel = state.protocolLevel
        executor.prepare(state.graceTimes, retainsAddresses: true, now: .zero)
        _ = executor.take(state.configuration, state.version, now: .zero)
        executor.addressRules = AddressRules(state, graph: executor.graph)
        _ = executor.takeLease(end, term: 1, now: .zero, into: &effects)
        for name in executor.names { executor.cells[name]?.phase = running.contains(name) ? .running : .stopped }
        for time in [end, end + state.graceTimes.noQuorumTimeout] {
            _ = executor.expireTimers(now: time, into: &effects)
        }
        return running.filter { name in
            guard let cell: ResourceCell = executor.cells[name] else { return false }
            return cell.resource.isAddress
                ? claims.addresses.contains(name) || executor.outlastsLease(name) : !cell.isVoid
        }
    }
}
