import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Timing

/// Deciding what each resource needs next.
extension NodeExecutor {
    /// Looks at every resource once.
    ///
    /// One operation at a time runs for each; what waits for another resource's operation is looked at again when that
    /// one ends.
    mutating func advance(now: Instant, into effects: inout [ExecutorEffect]) {
        takeProbeRequests()
        permitWaits.review(cells, now: now)
        var pass: Pass = Pass(now: now, cells: cells.values, path: addressPath)
        var awaited: Set<ResourceName> = []
        for name in pass.order(names) {
            guard var cell = cells[name] else { continue }
            endUnanswered(&cell, name, &pass, into: &effects)
            advance(&cell, name, &pass, into: &effects)
            if let operation = cell.operation { _ = pass.isDue(operation.until) }
            if cell.resource.isAddress, cell.isWanted, needsProbes(cell), cell.isDown || cell.isSuspended {
                awaited.insert(name)
            }
            cells[name] = cell
        }
        awaitedAddresses = awaited
        if hasProbedAll, configuration != nil {
            probed = true
            probedVersion = version
        }
        if lease.isRetaining, lease.isHeld, !cells.values.contains(where: \.isSuspended) { lease.endRetention() }
        forgetWhatIsGone()
        cellDeadline = .earlier(pass.deadline, permitWaits.deadline)
        assert(names.count == cells.count, "a resource is missing from passes and reports")
        assert(!cells.values.contains(where: \.runsClosedEpoch) || faults.ignoreEpoch, "a stopped epoch runs again")
        assert(
            lease.isHeld || !cells.contains { $1.claimsAddress && !outlastsLease($0) } || faults.ignoreLeaseEnd,
            "an address is neither suspended nor being stopped without a lease"
        )
    }

    /// An operation whose end got lost must not hold its resource for ever; a result that comes after all is a late echo.
    private mutating func endUnanswered(
        _ cell: inout ResourceCell,
        _ name: ResourceName,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) {
        guard let operation = cell.operation, pass.isDue(operation.until) else { return }
        effects.append(.cancel(operation: operation.id))
        _ = takeResult(of: operation.id, name, .timedOut, now: pass.now)
        cell = cells[name] ?? cell
    }

    private mutating func advance(
        _ cell: inout ResourceCell,
        _ name: ResourceName,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) {
        if cell.operation != nil {
            let (mayDrain, isDue): (Bool, Bool) = (drainTimeout(of: cell) != nil, !cell.isWanted && isStopDue(cell))
            return cell.interruptOperation(mayDrain: mayDrain, isStopDue: isDue, into: &effects)
        }
        if cell.resource.isAddress, serveClaim(&cell, &pass, into: &effects) { return }
        if abandonIfDue(&cell, pass.now, into: &effects) || delegatesStop(&cell, &pass) { return }
        // Both only restore what was, so they apply in maintenance too.
        adoptIfOrdered(&cell, &pass)
        if cell.isFound, hasOtherRole(name, cell) {
            // The probe saw the promoted role that was adopted under another name.
            cell.wasFound = false
            cell.close(.stopped)
        }
        if probeIfDue(&cell, &pass, into: &effects) { return }
        if cell.isSuspended, cell.phase == .running, cell.isWanted { return resume(&cell, &pass, into: &effects) }
        if isHandsOff(name, cell) || isAgentBusy(cell, into: &effects) { return }
        if cell.isStopping, !isStopDue(cell), notify(&cell, &pass, into: &effects) { return }
        // What runs is looked at all the same.
        if cell.phase != .running, cell.phase != .unprobed, isTurnTaken(name, cell) { return }
        switch cell.phase {
        case .unprobed:
            if hasFormerSelf(name, cell) { return }
            // It lost that name before anybody looked: what a probe found would be what runs under the present one.
            if hasPresentSelf(name, cell) || hasOtherRole(name, cell) {
                cell.close(.stopped)
                // The present one may have waited for that, and no operation ends that would have it looked at.
                pass.runAgain()
                return
            }
            check(&cell, .probe, &pass, into: &effects)
        case .found: lookAtFound(&cell, name, &pass, into: &effects)
        case .stopped, .failed:
            startIfOrdered(&cell, name, &pass, into: &effects)
            monitorStopped(&cell, &pass, into: &effects)
        case .pausing(let until): restartIfWanted(&cell, name, until: until, &pass, into: &effects)
        case .running: keepRunning(&cell, name, &pass, into: &effects)
        case .unknown(let retryAt):
            // Nothing can start it elsewhere any more, and the cluster never ran it.
            if cell.isNew, !units.contains(name), !hasPresentSelf(name, cell) { return cell.close(.stopped) }
            guard pass.isDue(retryAt) else { return }
            // An agent that rejects its parameters can neither probe nor stop, so only corrected ones end the doubt.
            if cell.isOnlyProbed { cell.resource = configuration?.resource(named: name) ?? cell.resource }
            cell.phase = .stopping(.rest)
            stop(&cell, name, pass.now, into: &effects)
        case .stopping:
            if cell.failedProbe.skipsDemotion, cell.skipDemotion(of: cells[instanceName(of: name)], &pass) { return }
            stop(&cell, name, pass.now, into: &effects)
        case .killing(_, let escalation): run(escalation.operation, &cell, pass.now, into: &effects)
        case .starting: break
        }
    }

    /// What was found running is left alone while the leader wants that, and looked at: the operator may have ended it.
    private mutating func lookAtFound(
        _ cell: inout ResourceCell,
        _ name: ResourceName,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) {
        guard awaitsDecision(on: &cell, &pass), !cell.isVoid, !leaving else {
            cell.phase = .stopping(.rest)
            return stop(&cell, name, pass.now, into: &effects)
        }
        let due = cell.nextMonitorAt ?? pass.now + CoreTimes.foundInterval
        cell.nextMonitorAt = due
        guard pass.isDue(due) else { return }
        cell.nextMonitorAt = nil
        check(&cell, .probe, &pass, into: &effects)
    }

    private mutating func startIfOrdered(
        _ cell: inout ResourceCell,
        _ name: ResourceName,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) {
        guard let wanted = cell.wanted, wanted > cell.floor && wanted >= cell.epoch || faults.ignoreEpoch,
            mayStart(name), units.contains(name), !hasFormerSelf(name, cell),
            let configured = configuration?.resource(named: name)
        else { return }
        guard hasStartSlot(name, pass) else { return }
        if awaitsLaterMembers(&cell, now: pass.now, into: &effects) { return }
        cell.resource = configured
        cell.epoch = wanted
        cell.failures = 0
        cell.repetition = 0
        cell.reason = ""
        cell.response = nil
        start(&cell, isRequested: true, &pass, into: &effects)
    }

    private mutating func restartIfWanted(
        _ cell: inout ResourceCell,
        _ name: ResourceName,
        until: Instant,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) {
        // Meanwhile it may have been deleted, or lost that name.
        guard cell.isWanted, units.contains(name) else { return cell.close(.stopped) }
        guard pass.isDue(until), mayStart(name), hasStartSlot(name, pass) else { return }
        if isAboveWaitingMember(name) || awaitsPermit(cell, now: pass.now) { return }
        if awaitsLaterMembers(&cell, now: pass.now, into: &effects) { return }
        if let configured = configuration?.resource(named: name) { cell.resource = configured }
        start(&cell, isRequested: false, &pass, into: &effects)
    }

    private mutating func start(
        _ cell: inout ResourceCell,
        isRequested: Bool,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) {
        pass.countStart(isOnAddressPath: addressPath.starts.contains(cell.resource.name))
        cell.phase = .starting
        (cell.wasFound, cell.isNew, cell.isReviewed) = (false, false, false)
        cell.offered = nil
        cell.startedBy = nextOperation
        cell.heard?.epoch = 0
        (cell.isSuspended, cell.isCheckDue, cell.needsRestart, cell.hasFailedStart) = (false, false, false, false)
        run(.start, &cell, pass.now, isRequested: isRequested, into: &effects)
    }

    private mutating func keepRunning(
        _ cell: inout ResourceCell,
        _ name: ResourceName,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) {
        guard cell.isWanted, let wanted = cell.wanted else {
            guard cell.isVoid || addressPath.stops.contains(name) || pass.hasStopSlot(), mayStop(name, cell) else {
                return
            }
            defer { pass.countStop(cell) }
            cell.phase = .stopping(.rest)
            return stop(&cell, name, pass.now, isRequested: !cell.isVoid && sheet != nil, into: &effects)
        }
        if wanted > cell.epoch {
            // Given to this node anew while it runs here: the same run goes on under the new number.
            cell.epoch = wanted
            cell.failures = 0
            if cell.response == .blocked { cell.isReviewed = true }
            cell.response = nil
        }
        if cell.response == .blocked { return }
        if cell.isReviewed { return check(&cell, .monitor, &pass, into: &effects) }
        cell.needsRestart = false
        if let configured = configuration?.resource(named: name), configured.kind != cell.resource.kind {
            if isTurnTaken(name, cell) || reload(&cell, as: configured, &pass, into: &effects) { return }
            guard defersRestart(of: configured) else {
                cell.phase = .stopping(.restart)
                return stop(&cell, name, pass.now, into: &effects)
            }
            cell.needsRestart = true
        }
        if notify(&cell, &pass, into: &effects) { return }
        if let since = cell.runningSince, cell.repetition > 0, pass.now >= since + CoreTimes.stableTime {
            cell.repetition = 0
        }
        if cell.isCheckDue {
            check(&cell, .monitor, &pass, into: &effects)
            cell.isCheckDue = cell.operation == nil
            return
        }
        let interval = monitored(cell).operations.monitorInterval.duration
        guard interval > .zero else { return }
        let due = min(cell.nextMonitorAt ?? pass.now + interval, pass.now + interval)
        cell.nextMonitorAt = due
        if pass.isDue(due) { check(&cell, .monitor, &pass, into: &effects) }
    }

    /// Whether the operator looks after a resource now (S7): nothing is done to it but looking once for what runs.
    ///
    /// What the end of a lease makes free to be recovered elsewhere is stopped all the same, for the others may have
    /// ended the maintenance since; so is everything when the node was told to leave.
    func isHandsOff(_ name: ResourceName, _ cell: ResourceCell) -> Bool {
        guard isInMaintenance || unmanaged.contains(name) || isManagedElsewhere(name), !faults.ignoreMaintenance else {
            return false
        }
        // A silent address that is no longer assigned here only keeps local clients from reaching its holder.
        if cell.isSuspended, sheet != nil, cell.wanted == nil,
            !(cell.isFound ? isTolerated(name) : left.contains(name))
        {
            return false
        }
        return cell.phase != .unprobed && !cell.isVoid && !leaving
    }

    /// Whether the same resource still runs here as it did before it was cloned, or before that was taken back: what is
    /// done to one is done to the other.
    ///
    /// A copy is no former self of its promoted role, though it may be of no use any more where that is: it even has to wait
    /// until it is known whether that role is there.
    func hasFormerSelf(
        _ name: ResourceName,
        _ cell: ResourceCell,
        where fits: (ResourceCell) -> Bool = { _ in true }
    ) -> Bool {
        units.contains(name) && hasOtherSelf(cell) { !units.contains($0) && !$1.isDown && fits($1) }
    }

    /// Whether a name is of no use any more, since the same resource is cloned by now, or is so no more.
    private func hasPresentSelf(_ name: ResourceName, _ cell: ResourceCell) -> Bool {
        !units.contains(name) && hasOtherSelf(cell) { other, _ in units.contains(other) }
    }

    private func hasOtherSelf(_ cell: ResourceCell, where fits: (ResourceName, ResourceCell) -> Bool) -> Bool {
        // Without a rest of former configurations there is none.
        guard names.count > units.count else { return false }
        let (instance, isCloned) = (cell.resource.instance, cell.resource.copy != nil)
        return cells.contains { other, state in
            (state.resource.copy != nil) != isCloned && state.resource.instance == instance && fits(other, state)
        }
    }

    /// Whether a start may go out now: under a lease, knowing the configuration that the order was made for, after
    /// looking for what already ran here, and after all that it must run with.
    ///
    /// Never on a node that leaves: it has said that it has nothing, and its departure may be on its way into the log behind
    /// an assignment that was decided before.
    private func mayStart(_ name: ResourceName) -> Bool {
        guard lease.isHeld, probed, !leaving, let sheet, version >= sheet.version, let graph else { return false }
        if addressRules.inUse.contains(name) || cells[name].map(awaitsProbes) == true { return false }
        // Its agent computes a score from the attributes.
        if awaitedEntry != nil, cells[name]?.resource.isPromotableInstance == true { return false }
        return !isObstructed(name) && !isHeld(name) && hasWhatItNeeds(name, graph) && !isOvertaking(name, graph)
    }

    private func hasStartSlot(_ name: ResourceName, _ pass: Pass) -> Bool {
        (addressPath.starts.contains(name) ? pass.addressStarts : pass.starts) < ExecutorLimits.concurrentStarts
    }

    /// Whether a stop may go out now: what must run with it is stopped first, unless the stop is urgent.
    private func mayStop(_ name: ResourceName, _ cell: ResourceCell) -> Bool {
        guard !isStopUrgent(cell), let graph else { return true }
        if cell.isVoid { return !awaitsEarlierStop(name, graph) && !isTurnTaken(name, cell) }
        return !isFollowerLeaving(name, graph) && !isTurnTaken(name, cell)
    }

    /// Stops a unit once nothing runs on top of it any more; its phase says what follows.
    private mutating func stop(
        _ cell: inout ResourceCell,
        _ name: ResourceName,
        _ now: Instant,
        isRequested: Bool = false,
        into effects: inout [ExecutorEffect]
    ) {
        if stopDependents(of: cell, now: now, into: &effects) { return }
        if cell.wasFound, !cell.resource.isAddress, !isStopUrgent(cell), let graph, awaitsEarlierStop(name, graph) {
            return
        }
        guard isRequested else { return stopIfPermitted(&cell, now: now, into: &effects) }
        run(.stop, &cell, now, isRequested: true, into: &effects)
    }

    mutating func check(
        _ cell: inout ResourceCell,
        _ kind: OperationKind,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) {
        // That stop would cancel it, and a monitor that is then repeated at once would keep the stop from beginning.
        if kind == .monitor, isOtherStopDue(cell) { return }
        // The check of an address runs no program, and must not queue behind slow ones.
        guard pass.checks < ExecutorLimits.concurrentChecks || kind == .probe && cell.resource.isAddress else { return }
        pass.checks += 1
        run(kind, &cell, pass.now, into: &effects)
    }

    mutating func run(
        _ kind: OperationKind,
        _ cell: inout ResourceCell,
        _ now: Instant,
        isRequested: Bool = false,
        isClaim: Bool = false,
        into effects: inout [ExecutorEffect]
    ) {
        assert(cell.operation == nil, "two operations run on one resource")
        assert(kind != .start || isClaim || lease.isHeld, "a resource starts without a lease")
        assert(
            kind != .start || isClaim || sheet != nil || faults.resumeWithoutSheet,
            "a resource starts without a sheet"
        )
        let resource = kind == .monitor ? monitored(cell) : cell.resource
        let timeout: Duration = cell.timeout(of: kind, resource.operations)
        var operation = Operation(id: nextOperation, kind: kind, resource: resource, timeout: timeout)
        (operation.isRequested, operation.isClaim) = (isRequested, isClaim)
        operation.leavesRunning = kind == .stop && !isClaim && isAbandoned(cell)
        if case .killing = cell.phase { operation.followsKill = kind != .kill }
        operation.resumes = kind == .start && cell.isSuspended
        if kind == .stop, isRequested, !operation.leavesRunning { operation.drainTimeout = drainTimeout(of: cell) }
        LocalInstance(cell, self)?.describe(&operation)
        if kind == .monitor { (operation.mayLead, operation.isRecheck) = (mayLead(cell.resource), cell.isStopping) }
        if kind == .reload, let offered = cell.offered {
            operation.changed = cell.resource.kind.changedParameters(to: offered.kind) ?? []
            operation.resource = offered
        }
        nextOperation += 1
        cell.begin(operation, now: now)
        effects.append(.run(operation))
    }
}

extension ResourceCell {
    fileprivate mutating func begin(_ new: Operation, now: Instant) {
        var running: RunningOperation = RunningOperation(id: new.id, kind: new.kind, until: now + new.longestWait)
        (running.drains, running.isRecheck) = (new.drainTimeout != nil, new.isRecheck)
        running.isRequestedProbe = new.kind == .probe && exchange(&isProbeDue, with: false)
        if new.kind == .stop { running.stopBegan = now }
        running.isClaim = new.isClaim
        if claim != nil, !new.isClaim, new.kind == .start || new.kind == .stop {
            claim = new.kind == .stop ? .paused(until: now + CoreTimes.claimMonitorInterval) : nil
        }
        operation = running
    }

    fileprivate func timeout(of kind: OperationKind, _ settings: OperationSettings) -> Duration {
        switch kind {
        case .start, .reload: settings.startTimeout.duration
        case .notify: (settings.notifyTimeout ?? settings.startTimeout).duration
        case .stop: settings.stopTimeout.duration
        case .probe where isDown && !isProbeDue:
            (settings.stoppedMonitor?.timeout ?? settings.monitorTimeout).duration
        case .monitor where isStopping: min(settings.monitorTimeout.duration, CoreTimes.recheckTime)
        case .probe, .monitor: settings.monitorTimeout.duration
        case .kill: CoreTimes.killTimeout
        }
    }

    /// Whether it runs, or is about to, under an epoch that was stopped here.
    fileprivate var runsClosedEpoch: Bool {
        switch phase {
        case .starting, .running, .pausing: epoch <= floor
        case .unprobed, .found, .stopped, .failed, .stopping, .killing, .unknown: false
        }
    }

    /// Whether it is an address that this node means to answer for.
    fileprivate var claimsAddress: Bool {
        (phase == .starting || phase == .running) && !isSuspended && !isVoid && resource.isAddress
    }
}
