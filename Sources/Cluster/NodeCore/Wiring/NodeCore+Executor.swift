import ClusterModel
import Consensus
import LoadBalancerModel
import Primitives
import Recovery
import ReplicatedState

/// Runs the executor of this node's resources, and keeps it informed of the lease, the disk and a departure.
extension NodeCore {
    /// Passes one input to the executor and acts on the result.
    mutating func execute(_ input: ExecutorInput, now: Instant, into effects: inout [NodeEffect]) {
        executor.receive(input, now: now, into: &executorEffects.effects)
        guard executorEffects.begin() else { return }
        while let effect: ExecutorEffect = executorEffects.next() {
            switch effect {
            case .dropAllVirtualIPs: addresses.endRetention()
            case .suspendVirtualIPs:
                addresses.endLease(except: executor.unsuspendedAddresses, now: now)
                claims.hasten(now: now)
            case .run(let operation): run(operation, now: now, into: &effects)
            case .cancel(let operation): effects.append(.cancel(operation: operation))
            case .abortStop(let operation): effects.append(.abortStop(operation: operation))
            case .report(let report): publish(report, now: now, into: &effects)
            }
            addresses.publish(into: &effects)
        }
    }

    private mutating func run(_ operation: Operation, now: Instant, into effects: inout [NodeEffect]) {
        if operation.resource.isAddress, operation.kind != .monitor { claims.hasten(now: now) }
        addresses.begin(operation, isAssignedElsewhere: state.assignments[operation.resource.name]?.node ?? id != id)
        addresses.publish(into: &effects)
        effects.append(.run(operation))
    }

    mutating func updateProbeRequests(now: Instant, into effects: inout [NodeEffect]) {
        guard state.probes != nil else { return }
        execute(.probeRequests(ProbeRequests(state, node: id, incarnation: incarnation)), now: now, into: &effects)
    }

    mutating func applyGraceTimes(now: Instant, into effects: inout [NodeEffect]) {
        executor.prepare(state.graceTimes, retainsAddresses: retainsAddresses, now: now)
        killDeadline.timesChanged(to: state.graceTimes, into: &effects)
    }

    mutating func take(_ sheet: OrderSheet, from leader: NodeID, now: Instant, into effects: inout [NodeEffect]) {
        execute(.sheet(sheet, from: leader), now: now, into: &effects)
        notifyExecutorOfAppliedIndex(now: now, into: &effects)
    }

    /// Wakes the executor if the entry that it waits for is applied.
    mutating func notifyExecutorOfAppliedIndex(now: Instant, into effects: inout [NodeEffect]) {
        guard let awaited: LogIndex = executor.awaitedEntry, unpublished == nil, applier.appliedIndex >= awaited else {
            return
        }
        execute(.applied(applier.appliedIndex), now: now, into: &effects)
    }

    private mutating func publish(_ report: NodeReport, now: Instant, into effects: inout [NodeEffect]) {
        let hadProbed: Bool = peers.hasProbed(id)
        take(report, now: now, into: &effects)
        if report.probed || faults.leaseBeforeProbe, !hadProbed { step(.leaseEligible(true), now: now, into: &effects) }
        // A node that cannot write follows no new leader, but that leader must learn what has stopped here.
        let reportsToAnyLeader: Bool = disk.fault != nil && !faults.reportOnlyToOwnLeader
        let leader: NodeID? = consensus.leader ?? (reportsToAnyLeader ? consensus.announcedLeader : nil)
        if let leader, leader != id { effects.append(.send(.report(report), to: leader)) }
    }

    mutating func updateCircumstances(
        _ observation: CircumstanceTracker.Observation? = nil,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        let changed: NodeCircumstances? = circumstances.update(
            observation,
            clusterLevel: state.protocolLevel,
            storageFault: disk.fault,
            diskDelay: disk.delay,
            fences: state.fences
        ) { [id] node in
            guard node != id, consensus.isHeard(node) else { return nil }
            return peers.session(of: node)?.incarnation
        }
        if let changed { execute(.circumstances(changed), now: now, into: &effects) }
    }

    /// Withdraws from consensus if the disk has failed, and reports a change of its state.
    mutating func diskChanged(from formerFault: String?, now: Instant, into effects: inout [NodeEffect]) {
        guard disk.fault != formerFault || disk.delay != circumstances.reported.diskDelay else { return }
        if (disk.fault == nil) != (formerFault == nil) { effects.append(.event(.storage(fault: disk.fault))) }
        if disk.fault != nil { step(.storage(working: false), now: now, into: &effects) }
        updateCircumstances(now: now, into: &effects)
    }

    mutating func leaseChanged(_ end: Instant?, now: Instant, into effects: inout [NodeEffect]) {
        if let end {
            // Addresses must be suspended before the kernel gets a lease that follows a gap.
            if executor.hasLapsed(at: now) { execute(.tick, now: now, into: &effects) }
            addresses.retain(until: end + state.graceTimes.noQuorumTimeout)
            killDeadline.hasReplayedLog = killDeadline.hasReplayedLog || isPastStoredLog
            killDeadline.leaseRenewed(until: end, times: state.graceTimes, into: &effects)
        }
        addresses.renew(until: end)
        addresses.publish(into: &effects)
        effects.append(.lease(until: end))
        departure.leaseChanged(end, now: now)
        if end == nil {
            effects.append(.event(.leaseLost))
            releaseGuardIfLeft(into: &effects)
        }
        execute(.lease(until: end, term: consensus.leaseTerm), now: now, into: &effects)
        // The lease may have admitted a sheet that was held back.
        notifyExecutorOfAppliedIndex(now: now, into: &effects)
        updateLiveness(of: id, now: now, into: &effects)
    }

    mutating func updateAnnouncements() {
        let holders: NodeSet = consensus.leaseHolders
        let isInGrace: Bool = state.configuration.nodes.contains {
            consensus.isLost($0.id) && state.mayRun($0.id) && state.isLeftToDevices($0.id)
        }
        addresses.setContended(isInGrace || state.hasContender(of: id, isAnswering: holders.contains))
    }

    mutating func beginLeaving(now: Instant, into effects: inout [NodeEffect]) {
        departure.begin()
        updateQuorumSettings(now: now, into: &effects)
        execute(.leave, now: now, into: &effects)
    }

    mutating func leaveIfDone(now: Instant, into effects: inout [NodeEffect]) {
        guard departure.hasBegun else { return }
        let isIdle: Bool = peers.reports[id]?.hasProbedAll == true && !peers.hasActiveResources(id)
        let mayLeave: Bool = departure.advance(
            isCommitted: (state.departures[id] ?? 0) >= incarnation || faults.leaveAtOnce,
            hasLeader: consensus.leader != nil,
            isIdle: isIdle
        )
        if mayLeave {
            if consensus.leaseEnd == nil { releaseGuardIfLeft(into: &effects) }
            updateQuorumSettings(now: now, into: &effects)
            step(.leaving, now: now, into: &effects)
        }
        guard isIdle, departure.preemptReset(watchdog: peers.reports[id]?.watchdog?.time.duration, now: now) else {
            return
        }
        updateQuorumSettings(now: now, into: &effects)
        step(.leavingAtOnce, now: now, into: &effects)
        releaseGuardIfLeft(into: &effects)
    }

    private mutating func releaseGuardIfLeft(into effects: inout [NodeEffect]) {
        guard departure.releasesGuard(as: consensus.role) else { return }
        departure.guardReleased()
        effects.append(.releaseGuard)
    }
}
