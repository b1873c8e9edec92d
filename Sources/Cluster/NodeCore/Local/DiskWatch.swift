import Consensus
import Primitives
import ReplicatedState
import Timing

/// Times the writes to the log, and decides whether the node can take part.
///
/// A node that cannot write steps aside: it does not vote, acknowledges nothing and gets no lease, so that the others
/// decide without it. It returns with the next write that succeeds. A stall counts only while the others commit
/// entries: if they cannot, nothing could take over from this node.
struct DiskWatch: Sendable {
    /// Why the node steps aside; nil while it takes part.
    private(set) var fault: String?
    private(set) var delay: DiskDelay?
    private(set) var statistics: DiskStatistics = DiskStatistics()
    /// The newest unwritten batch, and when the disk began its current write.
    private var pending: (id: PersistID, since: Instant)?
    /// For how long of that write the others were seen to go on.
    private var outpacedFor: Duration = .zero
    private var nextCheck: Instant?
    private var retestPause: Duration = CoreTimes.diskRetestPauses.lowerBound

    /// When `check` is due.
    var deadline: Instant? { fault == nil ? nextCheck : nil }

    mutating func began(_ id: PersistID, now: Instant) {
        if pending == nil { nextCheck = now + CoreTimes.diskCheckInterval }
        pending = (id, pending?.since ?? now)
    }

    mutating func written(through id: PersistID, now: Instant) {
        (fault, outpacedFor) = (nil, .zero)
        guard let (newest, since): (PersistID, Instant) = pending.take() else { return }
        let time: Duration = now - since
        let isSlow: Bool = time >= CoreTimes.diskCheckInterval || min(time, statistics.last) >= CoreTimes.slowWrite
        delay = isSlow ? DiskDelay(milliseconds: time.milliseconds, isStalled: false) : nil
        (statistics.writes, statistics.total, statistics.last) = (statistics.writes + 1, statistics.total + time, time)
        nextCheck = isSlow ? now + retestPause : nil
        if !isSlow { retestPause = CoreTimes.diskRetestPauses.lowerBound }
        if newest > id { began(newest, now: now) }
    }

    /// A refused write says nothing about the disk's speed.
    mutating func failed(_ reason: String) { (fault, delay, pending, nextCheck) = (reason, nil, nil, nil) }

    /// The receipt may have been waiting for the agent.
    mutating func agentStalled(for time: Duration, now: Instant) {
        pending = pending.map { ($0.id, min(now, $0.since + time)) }
    }

    /// Returns whether a test write is due.
    mutating func check(isOutpaced: Bool, now: Instant) -> Bool {
        guard let since: Instant = pending?.since else {
            (nextCheck, retestPause) = (nil, min(retestPause * 2, CoreTimes.diskRetestPauses.upperBound))
            return true
        }
        nextCheck = now + CoreTimes.diskCheckInterval
        if now - since >= CoreTimes.diskTimeout {
            delay = DiskDelay(milliseconds: (now - since).milliseconds, isStalled: true)
        }
        if isOutpaced { outpacedFor += CoreTimes.diskCheckInterval }
        if outpacedFor >= CoreTimes.diskTimeout {
            (fault, delay) = (
                "the disk has not completed a write for \(CoreTimes.diskTimeout.components.seconds) s", nil
            )
        }
        return false
    }
}

/// The writes to a node's log since its agent started.
public struct DiskStatistics: Sendable {
    /// How many have completed.
    public var writes: UInt64 = 0
    /// The time that they took, including their syncs.
    public var total: Duration = .zero
    /// The time that the last one took.
    public var last: Duration = .zero

    /// No writes yet.
    public init() {}
}
