import Primitives
import Timing

/// Tells log entries that are being committed now from those that a node only catches up with.
///
/// A node that keeps up with its leader needs no wall clock for that. One that has just started, woken or reconnected
/// does: its first heartbeats may be stale, and a new leader's commit index may lag.
struct ReplayDetector: Sendable {
    private let startedAt: Instant
    /// The latest period without a gap.
    private var keptUp: (from: Instant, until: Instant)?
    private var leaderHeardAt: Instant?
    /// What the leader had committed when this node first heard it after a gap.
    private var missedThrough: LogIndex = 0

    init(now: Instant) { startedAt = now }

    mutating func noteLeaderHeartbeat(commitIndex: LogIndex, now: Instant) {
        if leaderHeardAt.map({ now - $0 > CoreTimes.longestReplayGap }) ?? true, !isKeepingUp(now: now) {
            missedThrough = commitIndex
        }
        leaderHeardAt = now
    }

    /// Records that everything that the leader has committed is applied here.
    mutating func noteUpToDate(now: Instant) {
        let start: Instant = keptUp.flatMap { now - $0.until <= CoreTimes.longestReplayGap ? $0.from : nil } ?? now
        keptUp = (start, now)
    }

    /// Whether the node has been following the log as it grows.
    func isKeepingUp(now: Instant) -> Bool {
        guard let keptUp else { return false }
        return now - keptUp.until <= CoreTimes.longestReplayGap
            && keptUp.until - keptUp.from >= CoreTimes.replaySettleTime
    }

    /// Whether an entry that was not on this node's disk at startup is new.
    ///
    /// - Parameters:
    ///   - index: Its position in the log.
    ///   - age: The time since it was proposed, by this node's wall clock.
    ///   - isLeader: Whether this node commits it. An entry that waited for quorum takes effect only then.
    ///   - now: The monotonic time.
    /// - Returns: False for an entry that took effect while this node was away.
    func isNew(_ index: LogIndex, age: Duration, isLeader: Bool, now: Instant) -> Bool {
        if isLeader && keptUp != nil || isKeepingUp(now: now) { return true }
        return index > missedThrough && age <= min(CoreTimes.replaySettleTime, now - startedAt)
            && .zero - age <= CoreTimes.replaySettleTime
    }
}
