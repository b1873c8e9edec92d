import Primitives

extension ResourceCell {
    /// What is known of a resource, with the values that hold only then.
    enum Phase: Hashable, Sendable {
        /// Not probed since the agent started.
        case unprobed
        /// It was found running, and the leader decides about it; without a sheet, it waits until that time.
        case found(adoptableUntil: Instant?)
        /// Verified not running.
        case stopped
        /// Stopped after a failure that this node does not repair by itself.
        case failed
        /// A start is under way.
        case starting
        /// Stopped, to be started again under the same epoch then.
        case pausing(until: Instant)
        case running
        /// A stop is due or under way.
        case stopping(AfterStop, FailedProbe = FailedProbe())
        /// Its stop failed, and the escalation is due.
        case killing(AfterStop, Escalation)
        /// Whether it runs is not known; its stop is tried again then.
        case unknown(retryAt: Instant)

        /// Whether nothing of the resource is left here.
        var isDown: Bool {
            switch self {
            case .stopped, .failed, .pausing: true
            case .unprobed, .found, .starting, .running, .stopping, .killing, .unknown: false
            }
        }

        var isStopping: Bool {
            switch self {
            case .stopping, .killing: true
            default: false
            }
        }

        func assertFollows(_ former: Phase) {
            switch (former, self) {
            case (_, .starting): assert(former.isDown, "a resource starts that may be running")
            case (_, .killing), (_, .failed): assert(former.isStopping, "a failure skips the stop")
            case (.killing, .running), (.unknown, .running): assertionFailure("a resource runs on after a failed stop")
            case (_, .running): assert(!former.isDown, "a resource runs without a start or a probe")
            default: break
            }
        }
    }

    /// What follows a stop.
    enum AfterStop: Hashable, Sendable {
        /// Nothing: the stop was wanted.
        case rest
        /// The leader decides: a start failed.
        case fail
        /// A start under the same epoch, if that is still wanted.
        case restart
    }

    /// What a failed probe means for the stop that it has made due.
    struct FailedProbe: Hashable, Sendable {
        /// Whether it has ended with `exited`, and no operation has since.
        var hasExited: Bool = false
        /// Whether it is that of a promoted role, and has not reported that role.
        var skipsDemotion: Bool = false
    }

    /// The next step after a failed stop or demotion.
    enum Escalation: Hashable, Sendable {
        /// A promoted role ends with the stop of its instance; `isGone` if the demotion answered "not running".
        case instanceStop(isGone: Bool)
        case kill
        case probe
        /// Only an OCF agent knows what its resource has besides processes, so its stop must succeed.
        case secondStop

        var operation: OperationKind {
            switch self {
            case .instanceStop, .kill: .kill
            case .probe: .probe
            case .secondStop: .stop
            }
        }
    }

    var isDown: Bool { phase.isDown }
    /// Whether it is being stopped, for good or to be started again.
    var isStopping: Bool { phase.isStopping }
    var isFound: Bool { if case .found = phase { true } else { false } }

    /// Empty outside the phase `stopping`, where setting it has no effect.
    var failedProbe: FailedProbe {
        get { if case .stopping(_, let probe) = phase { probe } else { FailedProbe() } }
        set { if case .stopping(let after, _) = phase { phase = .stopping(after, newValue) } }
    }
}
