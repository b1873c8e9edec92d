import Primitives
import ReplicatedState
import Timing

/// The node's permission to run resources, and the timers that start when it ends.
///
/// Three run from the end of a lease: the retention of suspended addresses, the stop and kill delays of resources with
/// `requires=lease`, and the timeout of `no-quorum-policy`. A new lease cancels the last two and prolongs the first.
struct NodeLease: Sendable {
    /// What a grant has changed.
    enum Renewal {
        case extended
        case newTerm
        /// There was no lease before it.
        case begun
    }

    /// How resources with `requires=lease` are treated as the time without a lease grows; see `GraceTimes`.
    private enum StopStage {
        case deferred
        case orderly
        case immediate
    }

    /// When the last lease ended, while something runs on without one.
    private(set) var endedAt: Instant?
    /// Whether the node has been without a lease for so long that `no-quorum-policy` applies.
    private(set) var isQuorumTimeoutOver: Bool = false
    /// How long suspended addresses stay, and how long what was found running waits to be adopted.
    ///
    /// Zero drops addresses with the lease, and stops what is found running.
    private(set) var retention: Duration = .zero
    private var grant: (until: Instant, term: Term)?
    private var times: GraceTimes = .immediate
    private var stage: StopStage = .deferred
    /// When suspended addresses are removed; nil while none can be suspended.
    private var retainedUntil: Instant?
    private var rejoinDeadline: Instant?

    var isHeld: Bool { grant != nil }
    /// The term of the leader that granted it; nil without a lease.
    var term: Term? { grant?.term }
    /// Whether addresses may be suspended at present.
    var isRetaining: Bool { retainedUntil != nil }
    /// Whether resources with `requires=lease` may still run on.
    var defersStops: Bool { times.stopDelay > .zero && stage == .deferred }
    /// Whether the guard kills them as soon as a lease ends.
    var killsAtOnce: Bool { times.killDelay == .zero }
    /// Whether the agent noticed the end of the lease only after the guard had to act.
    var hasOverrun: Bool { endedAt != nil && rejoinDeadline != nil }
    /// Whether no time is left to stop them in order.
    var areStopsUrgent: Bool { killsAtOnce || stage == .immediate }

    /// The earliest timer; `no-quorum-policy=freeze` has no timeout.
    func deadline(freezes: Bool) -> Instant? {
        .earliest(grant?.until, freezes ? nil : quorumDeadline, retainedUntil, stageDeadline)
    }

    func hasLapsed(at now: Instant) -> Bool { grant.map { now >= $0.until } ?? false }

    func isRetentionDue(at now: Instant) -> Bool { retainedUntil.map { now >= $0 } ?? false }

    func isQuorumTimeoutDue(at now: Instant) -> Bool { quorumDeadline.map { now >= $0 } ?? false }

    mutating func configure(_ times: GraceTimes, retainsAddresses: Bool) {
        self.times = times
        retention = retainsAddresses ? times.noQuorumTimeout : .zero
    }

    mutating func renew(until: Instant, term: Term, now: Instant) -> Renewal {
        let before: Term? = self.term
        grant = (until, term)
        (endedAt, isQuorumTimeoutOver, stage) = (nil, false, .deferred)
        if let before { return before == term ? .extended : .newTerm }
        // The sheet that reactivates suspended addresses is a round trip away.
        retainedUntil = retainedUntil.map { max($0, now + retention) }
        return .begun
    }

    /// Ends the lease and starts its timers; the retention only if `mayRetain` and it is not over already.
    ///
    /// - Returns: When the lease ended, which may have been before `now`.
    mutating func end(now: Instant, mayRetain: Bool) -> Instant {
        assert(isHeld && endedAt == nil && stage == .deferred, "a lease ends twice, or its timers ran early")
        let end: Instant = min(now, grant?.until ?? now)
        (grant, endedAt) = (nil, end)
        // The guard has killed the resources by now. A crashed database can be recovered, but its plain stop fails.
        rejoinDeadline = now > end + times.noQuorumTimeout + CoreTimes.guardTime ? now + CoreTimes.quorumWait : nil
        retainedUntil = mayRetain && now < end + retention ? end + retention : nil
        return end
    }

    /// Extends a lease that has lapsed, and returns which of the guard's deadlines have passed.
    mutating func bridge(until end: Instant, now: Instant) -> (killedLeased: Bool, overran: Bool) {
        assert(hasLapsed(at: now), "a stall is bridged although the lease has not lapsed")
        let gap: Duration = now - (grant?.until ?? now)
        grant?.until = end
        return (gap >= times.killDelay, gap >= times.noQuorumTimeout)
    }

    /// For `RecoveryFaults.ignoreLeaseEnd`: drops the lease and starts no timer.
    mutating func forget() { grant = nil }

    /// Moves to the next stop stage if that is due, and returns whether it did.
    mutating func advanceStopStage(now: Instant) -> Bool {
        guard let stageDeadline, now >= stageDeadline else { return false }
        stage = stage == .deferred ? .orderly : .immediate
        return true
    }

    mutating func endQuorumTimeout() {
        assert(!isHeld, "no-quorum-policy applies under a lease")
        (endedAt, isQuorumTimeoutOver) = (nil, true)
    }

    /// Retains addresses for a whole retention from now on, if there is one.
    mutating func retainAddresses(now: Instant) {
        if retention > .zero { retainedUntil = max(retainedUntil ?? now, now + retention) }
    }

    /// Makes the retention end by that time.
    mutating func limitRetention(to end: Instant) { retainedUntil = .earlier(retainedUntil, end) }

    mutating func endRetention() { retainedUntil = nil }

    private var quorumDeadline: Instant? { endedAt.map { rejoinDeadline ?? $0 + times.noQuorumTimeout } }

    private var stageDeadline: Instant? {
        guard let endedAt, stage != .immediate else { return nil }
        return endedAt + (stage == .deferred ? times.stopDelay : times.killDelay)
    }
}
