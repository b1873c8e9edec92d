import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// The facts about one node that decide whether it must be fenced, and whether its watchdog has done that already.
struct FenceTarget {
    let node: NodeID
    let view: NodeView
    /// Its newest known incarnation; 0 if it never started.
    let incarnation: Incarnation
    /// Nil unless a voter with a lease hears it; then the newest incarnation that others report, or 0.
    let heardElsewhere: Incarnation?
    /// Before this moment it may hold a lease of an earlier leader.
    let recoverByLeaseAt: Instant
    /// The end of its `startup-fence-grace`.
    let startupGraceEnd: Instant

    /// Whether a fence device that is in use can power it off.
    func hasFenceDevice(_ state: ClusterState) -> Bool {
        !state.usableLevels(for: node).isEmpty
    }

    /// Why it must be powered off; nil when it need not.
    func need(_ state: ClusterState) -> (reason: String, resource: ResourceName?)? {
        // Who goes when all go is not missed.
        guard state.configuration.properties.stonithEnabled, state.stopped == nil else { return nil }
        // A node that never started runs nothing; one that left or was verified off runs nothing either.
        guard incarnation > 0, !state.isProvenDead(node, incarnation) else { return nil }
        if view.isLost { return (FenceRecord.lossReason, nil) }
        return culprit(state).map { ($0.reason, $0.resource) }
    }

    /// A resource for which a node that is heard must be powered off, and why.
    func culprit(_ state: ClusterState) -> (resource: ResourceName, reason: String)? {
        if let resource = resourceWithFailedStop(state) {
            return (resource, "the stop of \(resource) failed")
        }
        let failed = view.report?.resources.filter { entry in
            entry.response == .fence && state.configuration.resource(named: entry.resource) != nil
                && !state.hasForgotten(entry, on: node)
        }
        guard let resource = failed?.map(\.resource).min() else { return nil }
        return (resource, "\(resource) failed there and has on-fail=fence")
    }

    /// A resource that was given to a node, or was found there while another node has it, and whose state there is not
    /// known since its stop failed.
    private func resourceWithFailedStop(_ state: ClusterState) -> ResourceName? {
        guard let report = view.report else { return nil }
        return report.resources.filter { entry in
            guard entry.state == .unknown else { return false }
            if state.configuration.resource(named: entry.resource)?.blocksAfterFailedStop == true { return false }
            guard let assignment = state.assignments[entry.resource] else {
                return blocksFailover(entry.resource, state)
            }
            if assignment.node != node { return entry.found == true }
            // It was assigned before its probe failed, and never started. It stays assigned, so it starts nowhere else;
            // a fence would only pass wrong parameters on to the next node.
            let isOnlyProbed: Bool = view.failedProbe(of: entry.resource) != nil && assignment.adopted != true
            return isOnlyProbed
                ? assignment.incarnation < report.incarnation : assignment.incarnation <= report.incarnation
        }.map(\.resource).min()
    }

    /// Whether it has booted after the fence for its loss, before another node's instance could get this promoted role.
    private func blocksFailover(_ unit: ResourceName, _ state: ClusterState) -> Bool {
        guard UnitName.isPromotion(unit), let fence: FenceRecord = state.fences[node] else { return false }
        let isFirstReturn: Bool =
            fence.outcome == .verified
            ? fence.isForLoss && fence.incarnation + 1 == incarnation : fence.incarnation == incarnation
        return isFirstReturn
            && state.assignments.contains {
                $0.value.node != node && UnitName.resource(ofCopy: $0.key) == UnitName.resource(ofCopy: unit)
            }
    }

    /// Whether it is lost but still heard by a voter with a lease, and leadership had no time yet to move there.
    ///
    /// Only the fence waits: what needs no more than the end of a lease is recovered meanwhile.
    func mayBeReachedElsewhere(_ round: inout Round) -> Bool {
        guard heardElsewhere != nil, let since: Instant = view.lostSince else { return false }
        if round.isDue(since + CoreTimes.heardElsewherePatience) { return false }
        round.conditions.append(.fencePostponed(node))
        return true
    }

    /// Whether its own watchdog has certainly reset that incarnation.
    ///
    /// Nobody may hear that incarnation: if it is heard after that time, the watchdog does not work. A later one was started
    /// by the reset, or is ended by it, as long as it has had no lease.
    func watchdogHasReset(_ incarnation: Incarnation, _ round: inout Round) -> Bool {
        guard let watchdog: WatchdogRecord = round.state.watchdog(of: node, incarnation), let leaseOverAt else {
            return false
        }
        let heard: Incarnation? = view.heard ?? heardElsewhere.map { max(incarnation, $0) }
        if let heard, heard <= watchdog.incarnation { return false }
        return round.isDue(max(leaseOverAt, recoverByLeaseAt) + watchdog.patience)
    }

    /// When no lease is left that anybody can have granted to it; nil while it may get one.
    private var leaseOverAt: Instant? {
        if case .lost(let end, _)? = view.liveness { return end }
        guard !view.holdsLease, let deniedSince: Instant = view.deniedSince else { return nil }
        // Pledges may have extended the lease of an earlier incarnation after the denial.
        let pledged: Instant? = view.provenLeaseEnd ?? view.presentSince.map { $0 + CoreTimes.longestLease }
        return max(deniedSince + CoreTimes.longestLease, pledged ?? deniedSince)
    }
}

extension WatchdogRecord {
    /// How long after the end of a lease the machine has certainly been reset, by a clock that may be off by 10% from the
    /// device's.
    ///
    /// A guard that did not run for a moment may have fed it once more when that time was nearly over.
    var patience: Duration { time.duration * 2 * 5 / 4 }
}
