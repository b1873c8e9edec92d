import ClusterModel
public import Primitives
import ReplicatedState

/// What the leader has begun and not finished, apart from the state of single resources.
public struct RecoveryProgress: Hashable, Sendable {
    /// Whether the plan is for the current configuration, and everything that was proposed for it is committed.
    public let isPlanned: Bool
    /// The reachable nodes that have no lease yet, or have not confirmed the current configuration and their actions.
    public let lagging: [NodeID]
    /// Until when a node that has recovered may turn out to be flapping.
    public internal(set) var watchesFlapsUntil: Instant?
}

extension RecoveryCore {
    /// What the leader has begun and not finished.
    public var progress: RecoveryProgress {
        guard let state else { return RecoveryProgress(isPlanned: false, lagging: []) }
        let lagging: [NodeID] = state.configuration.nodes.map(\.id).filter { node in
            guard isHeard(node, state), let view: NodeView = nodes[node] else { return false }
            // These never catch up, and placement already does without them.
            if view.report?.storageFault != nil || denied.contains(node) { return false }
            return !view.holdsLease || view.sent?.answered != true || view.report?.version != state.version
                || view.report?.probes.map { !$0.pending.isEmpty || $0.request < state.probes?.last ?? 0 } == true
        }
        let isPlanned: Bool = plannedVersion == state.version && proposals.deadline == nil
        return RecoveryProgress(isPlanned: isPlanned, lagging: lagging, watchesFlapsUntil: flaps.watchedUntil)
    }
}

extension NodeExecutor {
    /// The resources that wait for an operation, or are in one other than a monitor.
    ///
    /// The node's report does not show a reload or a notification: the resource is running throughout.
    public var busyResources: [ResourceName] {
        names.filter { name in
            guard let cell: ResourceCell = cells[name] else { return false }
            if let operation: ResourceCell.RunningOperation = cell.operation, operation.kind != .monitor { return true }
            guard cell.phase == .running, cell.response != .blocked, !isHandsOff(name, cell) else { return false }
            return configuration?.resource(named: name).map { $0.kind != cell.resource.kind } ?? false
        }
    }
}
