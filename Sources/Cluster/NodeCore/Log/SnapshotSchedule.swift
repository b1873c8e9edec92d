import ClusterModel
import Primitives
import ReplicatedState

/// Decides when a snapshot is needed before the log is full.
///
/// A restarted agent probes with what its snapshot knows, before it has replayed the log.
struct SnapshotSchedule: Sendable {
    /// What a state tells a restarted agent about the resources that it may find running.
    struct KnownResources: Sendable {
        fileprivate let configured: [Resource]
        fileprivate let ledger: ProbeLedger?
        /// With `last-node-serves`, a node that boots alone serves from its snapshot.
        fileprivate let served: ClusterState?

        init(_ state: ClusterState) {
            (configured, ledger) = (state.configuration.resources, state.probes)
            served = state.configuration.properties.lastNodeServes == true ? state : nil
        }
    }

    private var cost: ReplayCost = ReplayCost()
    private var isOutdated: Bool = false

    /// Takes applied entries with that many configuration changes; returns whether a snapshot is due at once.
    mutating func applied(
        _ changes: UInt64,
        from before: KnownResources,
        to state: ClusterState,
        on node: NodeID
    ) -> Bool {
        let releasesDeleted: Bool =
            before.ledger?.unconfigured?.keys.contains { state.probes?.unconfigured?[$0] == nil } == true
        if releasesDeleted || changes > 0 && Self.lacks(anyOf: before.configured, state) { isOutdated = true }
        if let served: ClusterState = before.served ?? KnownResources(state).served,
            changes > 0 || served.certificates != state.certificates || served.standingOrders != state.standingOrders
                || served.failures != state.failures || served.protocolLevel != state.protocolLevel
        {
            isOutdated = true
        }
        // With an older snapshot the agent would misjudge which running resources are its own.
        return cost.add(changes: changes, to: state.configuration)
            || state.probes?.abandoned.last != before.ledger?.abandoned.last
            || state.probes?.leftRunning[node] != before.ledger?.leftRunning[node]
    }

    /// Whether a definition was dropped since the last call.
    ///
    /// A probe with that definition could find a healthy successor, which would then be stopped.
    mutating func takeOutdated() -> Bool { exchange(&isOutdated, with: false) }

    private static func lacks(anyOf former: [Resource], _ state: ClusterState) -> Bool {
        guard former != state.configuration.resources else { return false }
        let known: [Resource] = state.configuration.resources + (state.probes?.unconfigured ?? [:]).values
        let kinds: [ResourceName: ResourceKind] = Dictionary(known.map { ($0.name, $0.kind) }) { first, _ in first }
        return former.contains { kinds[$0.name] != $0.kind }
    }
}
