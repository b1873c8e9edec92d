import Primitives

/// How one attempt to deliver an alert ended.
public enum DeliveryOutcome: Hashable, Sendable {
    /// The recipient has it.
    case delivered
    /// It failed for this reason, and a retry may succeed.
    case failed(String)
    /// The recipient refuses this alert, so a retry would only hold up the next ones.
    case refused(String)

    /// Why it was not delivered; nil if it was.
    public var error: String? {
        switch self {
        case .delivered: nil
        case .failed(let reason), .refused(let reason): reason
        }
    }
}

/// The deliveries of one node to one route: one at a time, in the order of the events.
public struct AlertLane: Sendable {
    /// The destination.
    public internal(set) var route: AlertRoute
    /// Alerts that were delivered.
    public internal(set) var delivered: UInt64 = 0
    /// Attempts that failed.
    public internal(set) var failedAttempts: UInt64 = 0
    /// Alerts that were never delivered.
    public internal(set) var dropped: UInt64 = 0
    /// Alerts that this node has yet to send.
    public internal(set) var pending: Int = 0
    /// The last failure; nil after a success.
    public internal(set) var error: String?

    /// The alert that is being attempted or retried.
    var current: String?
    var isRunning: Bool = false
    /// The failed attempts of `current`.
    var failures: Int = 0
    var retryAt: Instant?
    /// The state of an Alertmanager, which gets no events.
    var firing: FiringAlerts = FiringAlerts()
    /// When the next of its alerts is due.
    var publishAt: Instant?

    private var backOff: Duration {
        min(AlertLimits.firstBackOff * (1 << min(failures - 1, 16)), AlertLimits.longestBackOff)
    }

    /// Begins a request to Alertmanager, if one is due.
    mutating func beginPublishing(isSender: Bool, now: Instant) -> [AlertmanagerAlert]? {
        let times: [Instant] = firing.dueTimes(isSender: isSender)
        (pending, publishAt) = (times.count { $0 <= now }, nil)
        guard !isRunning, retryAt ?? now <= now else { return nil }
        (current, retryAt, isRunning) = (nil, nil, pending > 0)
        if !isRunning { publishAt = times.min() }
        return isRunning ? firing.takeBatch(isSender: isSender, now: now) : nil
    }

    /// Records the end of that request, which is retried for as long as its alerts matter.
    mutating func endPublishing(_ outcome: DeliveryOutcome, now: Instant) {
        (isRunning, error) = (false, outcome.error)
        if outcome == .delivered {
            (delivered, failures) = (delivered + 1, 0)
            firing.acknowledge(now: now)
        } else {
            (failedAttempts, failures) = (failedAttempts + 1, failures + 1)
            retryAt = now + backOff
        }
    }

    /// Records the end of an attempt, and returns whether `current` needs no further one.
    mutating func endAttempt(_ outcome: DeliveryOutcome, now: Instant) -> Bool {
        (isRunning, error) = (false, outcome.error)
        if outcome == .delivered {
            delivered += 1
            return true
        }
        failedAttempts += 1
        failures += 1
        guard case .failed = outcome, failures <= route.retries else {
            dropped += 1
            return true
        }
        retryAt = now + backOff
        return false
    }
}
