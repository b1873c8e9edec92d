import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// What follows a stop or a demotion (docs/internals/safety.md#proof-of-a-stop).
extension ResourceCell {
    /// Whether it is a promoted role that the stop of its instance must not wait for.
    var awaitsInstanceStop: Bool {
        if case .killing(_, .instanceStop) = phase { true } else { false }
    }

    private var isPromotion: Bool { resource.copy?.isPromotion == true }

    /// The response to an earlier failure, unless the stop has ended it.
    private var remainingResponse: FailureResponse? { response == .ignored || response == .blocked ? nil : response }

    /// Whether its stop may still be waiting for a drain.
    var isDraining: Bool { operation.map { $0.drains && !$0.isCancelled } == true && phase == .stopping(.rest) }

    /// Cancels the running operation, unless it is cancelled already.
    mutating func cancelOperation(into effects: inout [ExecutorEffect]) {
        guard let running: RunningOperation = operation, !running.isCancelled else { return }
        operation?.isCancelled = true
        effects.append(.cancel(operation: running.id))
    }

    /// Cancels the running operation if it delays what is due, or aborts a drain whose move was called off.
    mutating func interruptOperation(mayDrain: Bool, isStopDue: Bool, into effects: inout [ExecutorEffect]) {
        guard let running: RunningOperation = operation, !running.isCancelled else { return }
        if isDraining, mayDrain, !running.isAborted, isWanted, wanted ?? 0 > epoch {
            operation?.isAborted = true
            return effects.append(.abortStop(operation: running.id))
        }
        // Everything else ends by itself or was cut short with the lease.
        let delaysStart: Bool = running.kind == .probe && isDown && isWanted && !running.isRequestedProbe
        let delaysStop: Bool = running.kind.yieldsToStop && !isWanted && isStopDue
        if running.drains && !mayDrain || delaysStart || delaysStop { cancelOperation(into: &effects) }
    }

    mutating func endStop(_ outcome: OperationOutcome, _ after: AfterStop, now: Instant) {
        switch outcome {
        case .notRunning where isPromotion: phase = .killing(after, .instanceStop(isGone: true))
        case .succeeded, .notRunning: finishStop(after, now: now)
        case .failed, .failedPromoted, .obstructed, .timedOut, .timedOutWithReason, .cancelled, .exited:
            let failure: OperationFailure = OperationFailure(.stop, outcome)
            (cause, reason) = (failure.cause, failure.reason)
            failStop(after, now: now)
        }
    }

    /// Applies the `on-fail` of a stop or demotion.
    private mutating func failStop(_ after: AfterStop, now: Instant) {
        let onFail: OnFail? = resource.onStopFailure
        if onFail == .ignore {
            fail(reason, .ignored)
            return finishStop(after, now: now)
        }
        if resource.blocksAfterFailedStop {
            if onFail == .standby { response = .standby }
            return leaveInDoubt(now: now)
        }
        if isPromotion, failedStops == 0 { fail(reason, onFail?.response ?? remainingResponse) }
        phase = .killing(after, isPromotion ? .instanceStop(isGone: false) : .kill)
    }

    /// Takes the result of the operation of an escalation.
    mutating func escalate(_ outcome: OperationOutcome, _ faults: RecoveryFaults, now: Instant) {
        guard case .killing(let after, let escalation) = phase else { return }
        // For the other classes the kill is a stop of Haven's own, and the probe reads the real state.
        let hasAgent: Bool = if case .ocf = resource.kind { true } else { false }
        switch (escalation, outcome) {
        case (.kill, _) where outcome == .succeeded || !hasAgent: phase = .killing(after, .probe)
        case (.probe, .notRunning) where hasAgent && !faults.trustProbeAfterKill: phase = .killing(after, .secondStop)
        case (.probe, .notRunning), (.secondStop, .succeeded):
            if failedStops == 0, !isPromotion, !faults.hideKill { fail("\(reason); it was killed", remainingResponse) }
            finishStop(after, now: now)
        // It never ran here.
        case (.secondStop, .notRunning): finishStop(after, now: now)
        default: leaveInDoubt(now: now)
        }
    }

    /// Has the instance of this promoted role stop; nil stands for one that cannot, so that the role is killed.
    mutating func delegateStop(to instance: inout ResourceCell?, now: Instant) {
        guard case .killing(let after, .instanceStop(let isGone)) = phase else { return }
        switch instance?.phase {
        case .running: instance?.phase = .stopping(.restart)
        case .found: instance?.phase = .stopping(.rest)
        case .unprobed, .starting, .stopping, .killing: break
        case .unknown: if instance?.resource.blocksAfterFailedStop == false { failedStops = max(failedStops, 1) }
        case .stopped, .failed, .pausing, nil:
            if isGone { finishStop(after, now: now) } else { phase = .killing(after, .kill) }
        }
    }

    /// Ends a promoted role that has waited for this.
    mutating func instanceHasStopped(now: Instant) {
        if case .killing(let after, .instanceStop) = phase { finishStop(after, now: now) }
    }

    /// Counts a failed stop, and schedules its repetition.
    private mutating func leaveInDoubt(now: Instant) {
        if failedStops == 0 { fail(reason, remainingResponse) }
        let pause: Duration = RecoveryLimits.pause(
            CoreTimes.stopPause,
            longest: CoreTimes.longestRetryPause,
            repetition: failedStops
        )
        failedStops += 1
        phase = .unknown(retryAt: now + pause)
    }

    mutating func finishStop(_ after: AfterStop, now: Instant) {
        (failedStops, isSuspended, isRefreshed) = (0, false, false)
        switch after {
        case .rest: close(.stopped)
        case .fail: close(isWanted ? .failed : .stopped)
        case .restart where isWanted: phase = .pausing(until: now + restartPause)
        case .restart: close(.stopped)
        }
    }

    /// None the first time, so that a process that died is back at once; then growing.
    private var restartPause: Duration {
        guard repetition > 1 else { return .zero }
        return RecoveryLimits.pause(
            CoreTimes.restartPause,
            longest: CoreTimes.longestStartPause,
            repetition: repetition - 2
        )
    }
}
