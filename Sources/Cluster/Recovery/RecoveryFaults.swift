package import FaultInjection

/// Planted bugs of recovery and the executor, each known to break an invariant; compiled out of shipped programs.
package struct RecoveryFaults: Hashable, Sendable {
    /// The leader acts on what it has only proposed.
    @Planted package var startBeforeCommit: Bool
    /// The executor runs on when its lease ends.
    @Planted package var ignoreLeaseEnd: Bool
    /// What needs only a lease is recovered without waiting for its end.
    @Planted package var skipLeaseWait: Bool
    /// What needs a fence is recovered without one.
    @Planted package var skipFence: Bool
    /// The leader does not wait for a node's probes.
    @Planted package var ignoreMissingProbes: Bool
    /// What the operator looks after is treated like everything else.
    @Planted package var ignoreMaintenance: Bool
    /// The executor follows any sheet of its session, however old it and whatever lease it was made under.
    @Planted package var ignoreEpoch: Bool
    /// What needs only a lease is recovered at its end, without the grace.
    @Planted package var forgetGrace: Bool
    /// What was withdrawn from a node's orders counts as stopped there.
    @Planted package var trustWithdrawal: Bool
    /// The leader starts and stops without regard to orders between nodes.
    @Planted package var ignoreOrders: Bool
    /// A fence that failed counts as verified.
    @Planted package var trustFailedFence: Bool

    /// A suspended address answers again with any new lease.
    @Planted package var resumeWithoutSheet: Bool
    /// A unit that its node is still probing counts as at rest, so the next instance of an ordered clone starts with it.
    @Planted package var overlookPendingStarts: Bool
    /// A lost node is fenced without its grace.
    @Planted package var skipFenceGrace: Bool
    /// Without fencing, resources are recovered when the lease ends, although their node keeps them for longer.
    @Planted package var forgetKillDelay: Bool
    /// A probe that has not answered counts as "not running".
    @Planted package var startBeforeProbes: Bool
    /// After a failed stop and a kill, the probe of an OCF agent counts as proof.
    @Planted package var trustProbeAfterKill: Bool
    /// A stop that needed a kill is not counted as a failure.
    @Planted package var hideKill: Bool
    /// A node check without a result counts as passed.
    @Planted package var trustPendingChecks: Bool

    /// The fence rule of an address is dropped before its holder knows of the change.
    @Planted package var changeRuleAtOnce: Bool
    /// The agents' scores alone decide which replica is promoted.
    @Planted package var promoteAnyReplica: Bool

    /// None.
    package init() {}
}
