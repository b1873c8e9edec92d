import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// One resource on one node, as its executor knows it.
struct ResourceCell: Sendable {
    /// The resource as it was started last, or as it would be started.
    @Indirect var resource: Resource
    /// What the executor knows of it.
    var phase: Phase = .unprobed { didSet { phase.assertFollows(oldValue) } }
    /// The operation that runs; every resource has one at most.
    var operation: RunningOperation?
    /// The epoch under which it was started last; 0 for what was found running.
    var epoch: Epoch = 0
    /// The highest epoch that was stopped here: never started again.
    var floor: Epoch = 0
    /// The epoch under which it shall run; nil when it shall not.
    var wanted: Epoch?
    /// Whether it ran when the agent looked, and has not been started since.
    var wasFound = false
    /// Whether the epoch it runs under is void: it is stopped whatever is ordered.
    var isVoid = false
    /// Whether it is an address that is configured, and has no valid instruction.
    var isSuspended: Bool = false
    var claim: Claim?
    /// Whether it is monitored at once, whatever its interval.
    var isCheckDue: Bool = false
    /// Whether a probe was requested and has not begun.
    var isProbeDue: Bool = false
    /// Whether later members of its group may be running without it, so that they stop before it starts.
    var restartsDependents: Bool = false
    /// As configured now, which `resource` may not be.
    var stoppedMonitorInterval: Duration = .zero
    /// Whether it runs with outdated parameters until the leader restarts it.
    var needsRestart: Bool = false
    /// Whether its start failed and it was left as it is (on-fail=block).
    var hasFailedStart: Bool = false
    /// Whether it was created while this agent ran, and has neither been started nor found running here.
    var isNew: Bool = false
    /// Failures under `epoch`, and what the newest said.
    var failures = 0
    var reason = ""
    var cause: FailureCause?
    /// What the newest of them led to; nil for the usual.
    var response: FailureResponse?
    /// Whether a monitor is due whose failure does not count: after a cleanup, an adoption or a kill by the guard.
    var isReviewed = false
    /// Failures in a row that decide about the next pause.
    var repetition = 0
    /// When it began to run; nil while it does not.
    var runningSince: Instant?
    /// The operation that started it.
    var startedBy: UInt64 = 0
    /// When it is looked at next; nil for never.
    var nextMonitorAt: Instant?
    /// Which of its newest monitors took too long; a bit for each, the newest lowest.
    var lateMonitors: UInt32 = 0
    /// From when the restart of this clone instance begins with a `RecoveryRecheck`; nil for never.
    var recheckFrom: Instant?
    /// Stops that failed in a row.
    var failedStops = 0
    /// Whether a probe was requested after its stop had failed: an operator may have stopped it by hand.
    var isRefreshed: Bool = false
    /// The resource with new parameters that its agent was asked to take while it runs; nil where nobody asked.
    @Indirect var offered: Resource?
    /// What the agent is being told, or was told last.
    @Indirect var told: CloneNotification?
    /// What came of the newest notification; nil before the first.
    var heard: Hearing?

    init(resource: Resource) { self.resource = resource }

    /// What came of a notification.
    struct Hearing: Hashable, Sendable {
        var number: UInt64
        /// 0 once the copy was started anew: it may have forgotten.
        var epoch: Epoch
        var failure: String?
    }

    /// The operation that runs.
    struct RunningOperation: Hashable, Sendable {
        var id: UInt64
        var kind: OperationKind
        /// When it counts as timed out though nobody said so.
        var until: Instant
        var isCancelled = false
        /// Nil for other operations.
        var stopBegan: Instant?
        /// Whether it is a stop that begins with a drain.
        var drains: Bool = false
        /// Whether `abortStop` was sent for it.
        var isAborted: Bool = false
        /// Whether it is a probe that starts wait for, unlike the monitor of the stopped role.
        var isRequestedProbe: Bool = false
        /// Whether it is the monitor of a `RecoveryRecheck`.
        var isRecheck: Bool = false
        var isClaim: Bool = false
    }

    /// Whether it may run under an epoch that is ordered and valid.
    var isWanted: Bool {
        guard let wanted, !isVoid else { return false }
        return wanted > floor && wanted >= epoch
    }

    /// Whether its reported state is unverified; a start or stop that is under way counts as active anyway.
    var awaitsProbe: Bool {
        phase == .unprobed
            || (isProbeDue || operation?.isRequestedProbe == true) && (isDown || phase == .running || isFound)
    }

    /// Whether its dependents may start.
    var isRunning: Bool { phase == .running && !hasFailedStart && !isSuspended }

    /// Whether a monitor has yet to show that it runs, as after the cleanup of a failure with `on-fail=block`.
    var awaitsReview: Bool { isReviewed || response == .blocked && wanted ?? 0 > epoch }

    /// Whether it was neither started nor found running here.
    var isOnlyProbed: Bool { epoch == 0 && !wasFound }

    /// Takes over the configured definition, unless the present one is still needed for a stop.
    mutating func follow(_ configured: Resource, former: ClusterConfiguration?, isReplay: Bool, now: Instant) {
        if resource.kind == configured.kind {
            resource = configured
        } else if resource.isAddress || isReplay, phase == .stopped, epoch == 0, operation == nil, claim == nil {
            // It was probed under a replayed definition, and an earlier agent may have started the present one.
            self = ResourceCell(resource: configured)
        } else if former?.resource(named: configured.name)?.kind != configured.kind {
            endBackOff(now: now)
        }
    }

    /// Takes charge of what a probe has found running.
    mutating func adopt(under epoch: Epoch, now: Instant) {
        (failures, reason, response, restartsDependents) = (0, "", nil, false)
        if resource.copy?.notify == true { heard = .init(number: 0, epoch: epoch) }
        (phase, self.epoch, wasFound) = (.running, epoch, false)
        (runningSince, nextMonitorAt) = (now, nil)
        // It may have ended since the probe.
        isReviewed = !isSuspended
    }

    /// Notes that the kernel has silenced it, if it is a running virtual IP.
    mutating func suspendAddress() {
        guard resource.isAddress, phase == .running else { return }
        (isSuspended, nextMonitorAt) = (true, nil)
        // Its result is from before the suspension.
        operation?.isCancelled = true
    }

    /// Has it monitored at once, and restarted without a failure if the guard has killed it.
    mutating func reviewAfterGuard() {
        guard phase == .running, !resource.isAddress, response != .blocked else { return }
        isReviewed = true
        // Its result may be from before the kill.
        if operation?.kind == .monitor { operation?.isCancelled = true }
    }

    /// A failed notification blocks nothing, and a cancelled one is repeated while it applies.
    mutating func endNotification(_ outcome: OperationOutcome) {
        guard let told, outcome != .cancelled else { return }
        let failure = outcome == .succeeded ? nil : String(outcome.sentence.prefix(RecoveryLimits.longestReason))
        heard = .init(number: told.number, epoch: told.epoch, failure: failure)
    }

    /// Makes its next recurring monitor due.
    mutating func hastenMonitor(now: Instant) {
        if isRunning, nextMonitorAt != nil { nextMonitorAt = now }
    }

    /// Records the outcome of a monitor, and returns whether it is a timeout that `late` tolerates.
    mutating func toleratesTimeout(_ outcome: OperationOutcome) -> Bool {
        if outcome == .cancelled { return false }
        lateMonitors = lateMonitors << 1 | (outcome == .timedOut ? 1 : 0)
        guard outcome == .timedOut else { return false }
        guard (resource.operations.latePatience ?? .usual).isOver(lateMonitors) else { return true }
        lateMonitors = 0
        return false
    }

    /// Whether it may be running with another agent or other parameters than the configured ones.
    func mayRun(unlike configured: Resource) -> Bool { !isDown && resource.kind != configured.kind }

    /// The cause of its failures may be gone: the next start is not delayed.
    mutating func endBackOff(now: Instant) {
        repetition = 0
        if case .pausing = phase { phase = .pausing(until: now) }
        if case .unknown = phase, isOnlyProbed { phase = .unknown(retryAt: now) }
    }

    /// Counts a run that ended by itself; one that was long and good starts the count again.
    mutating func noteRun(now: Instant) {
        if let since = runningSince, now >= since + CoreTimes.stableTime { repetition = 0 }
        repetition += 1
        runningSince = nil
        nextMonitorAt = nil
    }

    /// Stops what the former definition left, and then starts without a back-off.
    mutating func restartWithNewDefinition() {
        (repetition, runningSince, nextMonitorAt) = (0, nil, nil)
        phase = .stopping(.restart)
    }

    /// How its state is told to the leader; nil while it is not known.
    var reportedState: ResourceRunState? {
        switch phase {
        case .unprobed: nil
        case .stopped: .stopped
        case .failed: .failed
        case .starting, .pausing: .starting
        case .running, .found: hasFailedStart ? .starting : .running
        // A stop that failed leaves it in doubt until one succeeds.
        case .stopping where failedStops > 0, .killing where failedStops > 0: .unknown
        case .stopping(.restart, _): isWanted ? .starting : .stopping
        case .stopping, .killing: .stopping
        case .unknown: .unknown
        }
    }

    /// Whether it is about to be stopped or being stopped for good.
    var isLeaving: Bool { !isDown && phase != .unprobed && !isWanted }

    /// The number of the epoch is over: nothing is ever started under it here again.
    mutating func close(_ phase: Phase) {
        self.phase = phase
        floor = max(floor, epoch)
        (isVoid, isSuspended, needsRestart, hasFailedStart) = (false, false, false, false)
        runningSince = nil
        nextMonitorAt = nil
    }

    func reportedCause(atLevel level: UInt8) -> FailureCause? {
        failures > 0 && level >= FailureCause.protocolLevel ? cause : nil
    }

    mutating func fail(_ failure: OperationFailure, _ response: FailureResponse?) {
        cause = failure.cause
        fail(failure.reason, response)
    }

    /// Counts a failure whose cause is already set.
    mutating func fail(_ reason: String, _ response: FailureResponse? = nil) {
        failures += 1
        self.response = response
        self.reason = String(reason.prefix(RecoveryLimits.longestReason))
    }
}
