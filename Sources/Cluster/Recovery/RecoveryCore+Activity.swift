import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// The question on which safety rests: can a resource be active on the node that it was given to?
extension RecoveryCore {
    /// Why a resource counts as possibly active on its assigned node; nil when it certainly is not (RULE 4.3-d).
    func activity(of resource: ResourceName, _ assignment: Assignment, _ round: inout Round) -> BlockReason? {
        let node = assignment.node
        if fencer.isDead(node, assignment.incarnation, round.state) { return nil }
        guard let index = nodes.index(of: node), let liveness = nodes.values[index].liveness else {
            return .waitsForLease(node)
        }
        if faults.trustWithdrawal, withdrawals.contains(resource, assignment) { return nil }
        let known = nodes.values[index].report(of: resource)
        if let report = nodes.values[index].report {
            let sheet: UInt64? = withdrawals.firstSheet(without: resource, assignment)
            let isStopped = isStopped(resource, known, assignment, accordingTo: report, withdrawnBy: sheet, round.state)
            if isStopped, !report.foundAsInstance(resource, assignment) { return nil }
        }
        switch liveness {
        case .alive(let incarnation, _, _):
            if incarnation > assignment.incarnation { return .waitsForProbe(node) }
            if let failed: BlockReason = failedProbe(of: resource, on: node) { return failed }
            return known?.state == .unknown ? .stopFailed(node) : .waitsForStop(node)
        case .lost(let leaseOverAt, _):
            return activityOnLostNode(resource, assignment, leaseOverAt: leaseOverAt, &round)
        }
    }

    /// Nil unless a node has neither started nor found a resource, and can neither probe nor stop it.
    func failedProbe(of resource: ResourceName, on node: NodeID) -> BlockReason? {
        nodes[node]?.failedProbe(of: resource).map { .probeFailed(node, reason: $0.reason) }
    }

    /// Whether a node's own word proves the resource stopped.
    ///
    /// A node's session never starts an epoch again that it has stopped, nor obeys a sheet older than one it has
    /// answered, so the word stays true for that session.
    private func isStopped(
        _ unit: ResourceName,
        _ known: ResourceReport?,
        _ assignment: Assignment,
        accordingTo report: NodeReport,
        withdrawnBy sheet: UInt64?,
        _ state: ClusterState
    ) -> Bool {
        let isDown = known?.state.isDown ?? true
        if report.incarnation > assignment.incarnation {
            // A later start of the agent looked for it, knowing the configuration in which it exists.
            return report.probed && report.version >= state.version && isDown
                && report.probes?.pending.contains { UnitName.configured($0) == UnitName.configured(unit) } != true
        }
        guard report.incarnation == assignment.incarnation, isDown else { return false }
        if let known, known.epoch >= assignment.epoch { return true }
        guard let sheet else { return false }
        return report.sheetTerm == term && report.sheetSequence >= sheet
    }

    private func activityOnLostNode(
        _ resource: ResourceName,
        _ assignment: Assignment,
        leaseOverAt: Instant?,
        _ round: inout Round
    ) -> BlockReason? {
        let node = assignment.node
        guard let graph else { return .waitsForLease(node) }
        let configuration = round.state.configuration
        if UnitName.resource(ofCopy: resource) != nil, !configuration.isUnit(resource) {
            // A copy goes on without a lease, and its node may not know that it is none any more.
            return untilProvenOff(node, assignment.incarnation, &round)
        }
        guard let beyond: Duration = timeBeyondLease(of: resource, assignment, round.state) else {
            return untilProvenOff(node, assignment.incarnation, &round)
        }
        switch configuration.requirement(of: resource, in: graph) {
        case .nothing where beyond == .zero: return nil
        case .lease where faults.skipLeaseWait: return nil
        case .fencing where faults.skipFence: return nil
        case .lease where round.state.mayBeFrozen(assignment) && !isAddress(resource, configuration):
            return untilProvenOff(node, assignment.incarnation, &round)
        case .lease, .nothing:
            guard let leaseOverAt else { return nodes[node]?.unprovenLease(of: node, &round) ?? .waitsForLease(node) }
            var over = max(leaseOverAt + (faults.forgetGrace ? .zero : grace), recoverByLeaseAt)
            let silentAt: Instant = over + RecoveryLimits.withClockError(beyond)
            // Where a watchdog is the last to end it, it has its time from the end of the lease on.
            if !graph.groups.isIndependentAddress(resource) {
                let times: GraceTimes = round.state.longestGraceTimes
                // The node may have missed the change after which it is no longer fenced first.
                let delay: Duration =
                    assignment.epoch <= round.state.requirementsEpoch ? times.noQuorumTimeout : times.killDelay
                over = over + configuration.properties.watchdogWait
                let spent: Duration = absences.graceSpent(by: node, electedAt: recoverByLeaseAt, in: round.state)
                if !faults.forgetKillDelay { over = over + RecoveryLimits.withClockError(delay) - spent }
            }
            guard round.isDue(max(over, silentAt)) else { return .waitsForLease(node) }
            return isTaken(resource) ? .stillAnswers : nil
        case .fencing:
            return untilProvenOff(node, assignment.incarnation, &round)
        }
    }

    /// What is waited for where only a power-off proves that something has ended; nil once it is proven.
    private func untilProvenOff(_ node: NodeID, _ incarnation: Incarnation, _ round: inout Round) -> BlockReason? {
        // Whatever became of the node since, its watchdog has ended what ran then.
        if fenceTarget(node, round.state)?.watchdogHasReset(incarnation, &round) == true { return nil }
        guard round.state.configuration.properties.stonithEnabled else { return .needsConfirmation(node) }
        return round.state.lacksFencing(node) ? .needsFenceDevice(node) : .waitsForFence(node)
    }

    func isAddress(_ resource: ResourceName, _ configuration: ClusterConfiguration) -> Bool {
        configuration.resource(named: resource)?.isAddress == true
    }
}

extension NodeReport {
    /// Whether a later incarnation found a resource as a clone instance, although it was started before it was cloned.
    fileprivate func foundAsInstance(_ resource: ResourceName, _ assignment: Assignment) -> Bool {
        incarnation > assignment.incarnation
            && resources.contains { !$0.state.isDown && UnitName.resource(ofCopy: $0.resource) == resource }
    }
}
