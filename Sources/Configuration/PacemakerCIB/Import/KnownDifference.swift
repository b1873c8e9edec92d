import ClusterModel

/// A way in which Haven behaves differently from Pacemaker that no setting changes.
///
/// The import lists those that can affect the imported cluster.
public enum KnownDifference: String, CaseIterable, Sendable {
    /// The choice among nodes with equal scores.
    case ties = "equal scores"
    /// A failed resource stays on the last node that can run it.
    case lastNode = "migration-threshold"
    /// A disabled dependent has no influence.
    case disabledDependent = "disabled resources"
    /// Optional anti-colocations that cannot all be met.
    case antiColocation = "optional anti-colocation"
    /// The sequence in which a resource's colocations are applied.
    case severalColocations = "several colocations"
    /// A mandatory colocation also orders.
    case colocationOrder = "mandatory colocation"
    /// The rules for clones, which Pacemaker 2.1 does not always keep.
    case cloneLimits = "clones"
    /// An instance that has missed writes waits for the node that has them.
    case staleReplica = "stale replicas"
    /// The neighbours of a blocked resource.
    case blocked = "blocked resources"
    /// Unmanaged resources and nodes in maintenance.
    case unmanaged = "unmanaged resources"
    /// A node without quorum.
    case noQuorum = "loss of quorum"
    /// Who fences, and when.
    case fencing = "fencing"
    /// How soon a silent node is lost.
    case detection = "failure detection"

    /// What Haven does.
    public var reason: String {
        switch self {
        case .ties:
            "Haven may choose another of the best nodes: it does not count fence devices as resources, places running "
                + "resources first and clones last, and moves fewer resources only to even out the nodes"
        case .lastNode: "a resource that reaches it keeps running if no other node can take it"
        case .disabledDependent: "they do not influence where their colocation primaries or groups run"
        case .antiColocation: "if not all of it can be met, Haven may give up a different constraint"
        case .severalColocations: "those of one resource apply in the order of the resources, not of their names"
        case .colocationOrder: "the dependent also starts after its primary and stops before it"
        case .cloneLimits:
            "clone-min, promoted-max and mandatory constraints hold for every instance, and a failed member of a "
                + "cloned group stops only those after it"
        case .staleReplica:
            "an instance that was stopped while the primary ran is not promoted until the node with the newer data "
                + "returns, or haven stonith confirm accepts the loss"
        case .blocked:
            "after a failed stop, on-fail=block or multiple-active=block, the resources that depend on one, and those "
                + "it depends on, may keep running where Pacemaker stops them, or the reverse; so may a second instance"
        case .unmanaged:
            "they are not monitored, draw their colocation primaries to their node, and stop if it leaves or on a second "
                + "node; a node in maintenance is never fenced"
        case .noQuorum:
            "a node without quorum starts, promotes and fences nothing, and no-quorum-policy also applies to "
                + "resources that are unmanaged or have requires=nothing"
        case .fencing:
            "a node is fenced only by another one, and stays off at its 4th fence in 30 minutes (stonith-loop-limit); a "
                + "failed stop is first followed by a kill"
        case .detection:
            "a silent node is lost after 0.6 s; for Corosync's default of 3 s, set the property profile=wan"
        }
    }

    func applies(to configuration: ClusterConfiguration) -> Bool {
        let resources: [Resource] = configuration.resources
        let colocations: [ColocationConstraint] = configuration.allColocations
        return switch self {
        case .ties, .noQuorum, .detection: !resources.isEmpty
        case .lastNode: resources.contains { configuration.migrationThreshold(of: $0) != nil }
        case .disabledDependent: !colocations.isEmpty && resources.contains { !$0.enabled }
        case .antiColocation: colocations.contains { $0.score < Score(0) && $0.score != .minusInfinity }
        case .severalColocations: !configuration.colocations.isEmpty && colocations.count > 1
        case .colocationOrder: configuration.colocations.contains { $0.score == .infinity }
        case .cloneLimits: configuration.clones != nil
        case .staleReplica: configuration.clones?.contains { $0.promoted != nil } == true
        case .blocked:
            !colocations.isEmpty || !configuration.allOrders.isEmpty || configuration.clones != nil
                || resources.contains { $0.operations.stoppedMonitor != nil }
        case .unmanaged: resources.contains { !$0.managed } || configuration.nodes.contains(where: \.maintenance)
        case .fencing: configuration.properties.stonithEnabled && !configuration.fenceDevices.isEmpty
        }
    }
}
