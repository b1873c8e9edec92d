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
        /// A node that boots alone claims addresses by its snapshot.
        fileprivate let served: ClusterState?
        /// A cold start fences and reads BMCs by the snapshot.
        fileprivate let fencing: ClusterState?

        init(_ state: ClusterState) {
            (configured, ledger) = (state.configuration.resources, state.probes)
            let configuration: ClusterConfiguration = state.configuration
            served =
                configuration.properties.lastNodeServes == true || !configuration.clonedAddresses.isEmpty ? state : nil
            fencing = state.holdsBackAfterBoot ? state : nil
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
        if before.fencing.map({ !$0.startsCold(like: state) }) ?? state.holdsBackAfterBoot { isOutdated = true }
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

extension ClusterState {
    fileprivate func startsCold(like other: ClusterState) -> Bool {
        guard (bypassed, fenceHosts, misreadings) == (other.bypassed, other.fenceHosts, other.misreadings) else {
            return false
        }
        if version == other.version { return true }
        let (old, new): (ClusterConfiguration, ClusterConfiguration) = (configuration, other.configuration)
        return old.properties == new.properties && old.fenceDevices == new.fenceDevices
            && old.fencingLevels == new.fencingLevels
            && old.nodes.elementsEqual(new.nodes) {
                ($0.id, $0.role, $0.maintenance) == ($1.id, $1.role, $1.maintenance)
            }
    }
}
