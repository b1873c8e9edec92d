import ClusterModel
import Primitives
import ReplicatedState

/// What the end of an operation means.
extension NodeExecutor {
    /// Takes the end of an operation; one that is not the resource's present one is a late echo and changes nothing.
    ///
    /// - Returns: Whether anything changed.
    mutating func takeEnd(
        of operation: UInt64,
        _ resource: ResourceName,
        _ outcome: OperationOutcome,
        now: Instant
    ) -> Bool {
        guard var cell = cells[resource], let running = cell.operation, running.id == operation else { return false }
        (cell.operation, cell.failedProbe.hasExited) = (nil, false)
        switch (cell.phase, running.kind) {
        case _ where running.isClaim: cell.endClaimOperation(running.kind, outcome)
        case (_, .notify): cell.endNotification(outcome)
        case (_, .reload): endReload(&cell, outcome)
        case (.found, _):
            if outcome == .notRunning {
                (cell.wasFound, cell.isSuspended) = (false, false)
                cell.phase = .stopped
            }
        case (.unprobed, _): endProbe(&cell, outcome, by: operation, now: now)
        case (.stopped, .probe), (.failed, .probe), (.pausing, .probe), (.running, .probe):
            endRepeatedProbe(&cell, outcome, running, now: now)
        case (.running, .start): endResume(&cell, outcome, isCancelled: running.isCancelled, now: now)
        case (.running, .monitor) where cell.isSuspended || cell.isReviewed && running.isCancelled: break
        case (.starting, _): endStart(&cell, outcome, now: now)
        case (.running, .monitor):
            if cell.toleratesTimeout(outcome) {
                // It is asked again at once: what hangs will not be better in an interval.
                cell.nextMonitorAt = now
            } else if !demotes(&cell, outcome, now: now) {
                endMonitor(&cell, outcome, now: now)
            }
        case (.stopping(let after, _), .stop) where running.isAborted && outcome == .cancelled:
            // Otherwise the stop runs again.
            if after == .rest, cell.isWanted, !running.isCancelled { (cell.phase, cell.isCheckDue) = (.running, true) }
        case (.stopping, .stop) where isAbandoned(cell): cell.finishStop(.rest, now: now)
        case (.stopping(let after, _), .stop): cell.endStop(outcome, after, now: now)
        case (.killing(_, let escalation), let kind) where kind == escalation.operation:
            cell.escalate(outcome, faults, now: now)
        case (.unknown, .probe) where outcome == .notRunning:
            cell.finishStop(.rest, now: now)
            cell.isProbeDue = isSuperseded(cell)
        // A monitor that ends after its resource was found dead: the stop is next.
        default: break
        }
        cells[resource] = cell
        if cell.isDown, let copy: ResourceCopy = cell.resource.copy, !copy.isPromotion {
            for role in roles(of: copy) { cells[role]?.instanceHasStopped(now: now) }
        }
        return true
    }

    /// Forgets that a resource is down here, so that it is looked at again, as it is configured now.
    ///
    /// - Returns: Whether anything changed.
    mutating func lookAgain(at resource: ResourceName) -> Bool {
        guard var cell = cells[resource], cell.isDown, cell.operation == nil else { return false }
        cell.resource = configuration?.resource(named: resource) ?? cell.resource
        (cell.phase, cell.isNew) = (.unprobed, false)
        cells[resource] = cell
        return true
    }

    /// Takes the death of a process.
    ///
    /// - Returns: Whether anything changed.
    mutating func takeExit(
        of resource: ResourceName,
        startedBy: UInt64,
        reason: String,
        now: Instant,
        into effects: inout [ExecutorEffect]
    ) -> Bool {
        guard var cell = cells[resource], cell.phase == .running, cell.startedBy == startedBy else { return false }
        cell.cancelOperation(into: &effects)
        // It has to stop anyway, and the guard may have been faster.
        if cell.isVoid { cell.isReviewed = true }
        failRunning(&cell, OperationFailure(exit: reason), now: now)
        cells[resource] = cell
        return true
    }

    /// What was running when the agent started is stopped first, unless the leader has it adopted or left alone (RULE F10).
    ///
    /// So is what could not be probed.
    private mutating func endProbe(
        _ cell: inout ResourceCell,
        _ outcome: OperationOutcome,
        by probe: UInt64,
        now: Instant
    ) {
        switch outcome {
        case .notRunning where isSuperseded(cell):
            // It stays unprobed, because it may run under the present definition.
            cell.resource = configuration?.resource(named: cell.resource.name) ?? cell.resource
        case .notRunning: cell.phase = .stopped
        case .succeeded: markFound(&cell, by: probe, now: now)
        case .failed(let reason), .failedPromoted(let reason), .obstructed(let reason), .timedOutWithReason(let reason):
            cell.reason = String(reason.prefix(RecoveryLimits.longestReason))
            cell.phase = .stopping(.rest)
        case .timedOut, .cancelled: cell.phase = .stopping(.rest)
        case .exited: cell.phase = .stopping(.rest, .init(hasExited: true))
        }
        if cell.isStopping, isSuperseded(cell) { cell.isProbeDue = true }
    }

    private func endStart(_ cell: inout ResourceCell, _ outcome: OperationOutcome, now: Instant) {
        switch outcome {
        case .succeeded:
            cell.phase = .running
            cell.runningSince = now
            cell.lateMonitors = 0
            let interval = cell.resource.operations.monitorInterval.duration
            cell.nextMonitorAt = interval > .zero ? now + interval : nil
        case .cancelled:
            cell.phase = .stopping(.rest)
        case .obstructed where circumstances.isUnderstood:
            cell.repetition += 1
            cell.phase = .stopping(.restart)
        case .notRunning, .failed, .failedPromoted, .obstructed, .timedOut, .timedOutWithReason, .exited:
            failStart(&cell, OperationFailure(.start, outcome), now: now)
        }
    }

    /// Whether the unit was redefined after it started, so that a failure says nothing about the current definition.
    private func isSuperseded(_ cell: ResourceCell) -> Bool {
        configuration?.resource(named: cell.resource.name).map { $0.kind != cell.resource.kind } ?? false
    }

    /// Applies the `on-fail` of a start or promotion.
    private func failStart(_ cell: inout ResourceCell, _ failure: OperationFailure, now: Instant) {
        if isSuperseded(cell) { return cell.restartWithNewDefinition() }
        let onFail = cell.resource.onStartFailure ?? .restart
        let isFatal = configuration?.properties.startFailureIsFatal == true
        cell.fail(failure, onFail.response ?? (isFatal ? .fatalStart : nil))
        switch onFail {
        case .ignore: endStart(&cell, .succeeded, now: now)
        case .block: (cell.phase, cell.hasFailedStart) = (.running, true)
        case .restart, .demote, .stop, .standby, .fence: cell.phase = .stopping(.fail)
        }
    }

    private func endMonitor(_ cell: inout ResourceCell, _ outcome: OperationOutcome, now: Instant) {
        switch outcome {
        case .succeeded, .cancelled:
            if outcome == .succeeded { (cell.isReviewed, cell.hasFailedStart) = (false, false) }
            cell.nextMonitorAt = now + monitored(cell).operations.monitorInterval.duration
        case .obstructed where circumstances.isUnderstood:
            cell.isReviewed = false
            cell.nextMonitorAt = now + cell.resource.operations.monitorInterval.duration
        case .notRunning, .failed, .failedPromoted, .obstructed, .timedOut, .timedOutWithReason, .exited:
            failRunning(&cell, OperationFailure(.monitor, outcome), now: now)
        }
    }

    /// Blames the promoted role for the failure of a copy that has it, where that is to be demoted and not restarted.
    ///
    /// If the copy is still not well then, its next monitor has it restarted. One that runs no more has nothing to demote.
    ///
    /// - Returns: Whether that is all there is to do about the copy.
    private mutating func demotes(_ cell: inout ResourceCell, _ outcome: OperationOutcome, now: Instant) -> Bool {
        switch outcome {
        case .failed, .failedPromoted, .timedOut, .timedOutWithReason: break
        case .succeeded, .notRunning, .obstructed, .cancelled, .exited: return false
        }
        guard let copy = cell.resource.copy, !copy.isPromotion, configuration?.onFail(of: monitored(cell)) == .demote,
            let name = UnitName.promotions(of: copy.resource, copy.promoted).first(where: {
                cells[$0]?.phase == .running
            }),
            var role = cells[name], role.operation == nil
        else { return false }
        failRunning(&role, OperationFailure(.monitor, outcome), now: now)
        cells[name] = role
        cell.nextMonitorAt = now + cell.resource.operations.monitorInterval.duration
        return true
    }

    /// Does about a resource that ran and failed what `on-fail` says; the leader does the rest.
    private func failRunning(_ cell: inout ResourceCell, _ failure: OperationFailure, now: Instant) {
        if cell.isReviewed {
            // This failure has been counted already, or Haven has caused it.
            cell.isReviewed = false
            cell.noteRun(now: now)
            cell.phase = .stopping(.restart)
            return
        }
        if isSuperseded(cell) { return cell.restartWithNewDefinition() }
        let onFail = configuration?.onFail(of: monitored(cell)) ?? .restart
        cell.fail(failure, onFail.response)
        switch onFail {
        case .ignore: cell.nextMonitorAt = now + cell.resource.operations.monitorInterval.duration
        case .block: cell.nextMonitorAt = nil
        case .restart, .demote:
            cell.noteRun(now: now)
            cell.phase = .stopping(.restart)
        case .stop, .standby, .fence:
            cell.noteRun(now: now)
            cell.phase = .stopping(.fail)
        }
    }
}

extension OperationOutcome {
    /// For the reason of a failure.
    var sentence: String {
        switch self {
        case .succeeded: "done"
        case .notRunning, .exited: "not running"
        case .failed(let reason), .failedPromoted(let reason), .obstructed(let reason), .timedOutWithReason(let reason):
            reason
        case .timedOut: "timed out"
        case .cancelled: "cancelled"
        }
    }
}
