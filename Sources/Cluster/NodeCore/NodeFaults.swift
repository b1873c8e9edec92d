package import FaultInjection
package import Recovery

/// Planted bugs of a whole node, each known to break an invariant; compiled out of shipped programs.
package struct NodeFaults: Hashable, Sendable {
    /// The bugs that the node passes on to recovery and the executor.
    package var recovery: RecoveryFaults = RecoveryFaults()
    /// Leases are granted to nodes with a pending fence.
    @Planted package var forgetDeniedLease: Bool
    /// A node asks for a lease before it has probed its resources.
    @Planted package var leaseBeforeProbe: Bool
    /// A departing node does not wait until its resources have stopped.
    @Planted package var leaveAtOnce: Bool
    /// A node that is heard never counts as lost, even if it does not hear the leader.
    @Planted package var trustHeardNodes: Bool
    /// A lost node is fenced even though other nodes hear it.
    @Planted package var forgetHeardElsewhere: Bool
    /// Half of the voters fences the other half although a device check has failed.
    @Planted package var shootWhomItCan: Bool
    /// Entries go into the log regardless of the cluster's protocol level.
    @Planted package var ignoreClusterLevel: Bool
    /// The cluster's protocol level is raised before all nodes support it.
    @Planted package var raiseLevelEarly: Bool
    /// A node that cannot write its log sends no reports to a leader that it does not follow.
    @Planted package var reportOnlyToOwnLeader: Bool
    /// A leader answers a request that changes nothing while an earlier change is undecided.
    @Planted package var ignoreUndecidedChanges: Bool
    /// A leader plans an edit again that an earlier leader has committed.
    @Planted package var forgetKnownAnswers: Bool
    /// A node keeps a claimed address although another host answers for it.
    @Planted package var neverYield: Bool
    /// An instruction starts an address without probes.
    @Planted package var startBesideHolder: Bool
    /// The kernel serves claimed addresses without a time limit.
    @Planted package var claimForever: Bool
    /// A minority that has booted trusts its voter set.
    @Planted package var leadAfterBoot: Bool
    /// A majority keeps its own attributes when a bypassed node returns.
    @Planted package var keepStaleAttributes: Bool
    /// A half counts its turn in a fence race from the loss, even if its devices were silent.
    @Planted package var countTurnFromLoss: Bool

    /// All off.
    package init() {}
}
