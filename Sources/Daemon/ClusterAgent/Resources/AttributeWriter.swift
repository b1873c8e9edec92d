import AdminAPI
import Primitives
import ReplicatedState
import RequestCore

/// Takes the node attributes that resource agents set, and decides when each caller gets its reply.
///
/// While there is a leader, a permanent attribute is in the log before its caller continues, as it would be in
/// Pacemaker's CIB. The Redis agent relies on that: it records the primary on promotion, and the other clone instances
/// read it as soon as they are notified.
struct AttributeWriter {
    enum Outcome: Equatable {
        case refused(String)
        /// The caller gets its reply now.
        case accepted
        /// `takeDueReplies` returns the reply later.
        case deferred
    }

    private struct Waiter {
        let changes: [AttributeChange]
        let deadline: Instant
        let reply: AdminReply
    }

    /// The lowest protocol level whose log can hold attributes.
    static let protocolLevel: UInt8 = 2
    /// How long a caller waits for its attributes to reach the log.
    static let commitTimeout: Duration = .seconds(2)
    /// How many callers may wait; further ones get their reply at once.
    static let mostWaiters: Int = 64

    private var pending: AttributeDesk
    private var waiters: [Waiter] = []

    init(_ pending: AttributeDesk) { self.pending = pending }

    /// When a batch or a reply is due.
    ///
    /// `canRecord`, here and below, is whether there is a leader that takes attributes.
    func nextDeadline(canRecord: Bool) -> Instant? {
        .earlier(canRecord ? pending.nextDeadline : nil, waiters.lazy.map { $0.deadline }.min())
    }

    /// The attributes as resource agents on this node see them.
    func visible(over recorded: RecordedAttributes?) -> RecordedAttributes { pending.seen(over: recorded) }

    /// Takes all changes or none, and keeps `reply` only if the outcome is `deferred`.
    mutating func set(
        _ changes: [AttributeChange],
        delay: Milliseconds,
        _ recorded: RecordedAttributes?,
        roles: [ResourceName]? = nil,
        canRecord: Bool,
        now: Instant,
        reply: @escaping AdminReply
    ) -> Outcome {
        let dampening: Duration = min(delay, AttributeDesk.longestDelay).duration
        if let reason: String = pending.take(changes, delay: dampening, recorded, roles: roles, now: now) {
            return .refused(reason)
        }
        let permanent: [AttributeChange] = changes.filter(\.isPermanent)
        guard !permanent.isEmpty, canRecord, waiters.count < Self.mostWaiters else { return .accepted }
        waiters.append(Waiter(changes: permanent, deadline: now + Self.commitTimeout, reply: reply))
        return .deferred
    }

    /// The batch to send to the leader now, if any; `batchEnded` must follow.
    mutating func nextRequest(_ recorded: RecordedAttributes?, now: Instant) -> AdminRequest? {
        pending.next(recorded, now: now).map { .record($0, $1) }
    }

    /// Returns whether the batch was dropped because the leader keeps rejecting it.
    mutating func batchEnded(_ end: AttributeDesk.End, now: Instant) -> Bool { pending.ended(end, now: now) }

    /// The replies of the callers whose attributes are in the log, whose time is up, or who have lost the leader.
    mutating func takeDueReplies(canRecord: Bool, now: Instant) -> [AdminReply] {
        var due: [AdminReply] = []
        for waiter in exchange(&waiters, with: []) {
            if canRecord, now < waiter.deadline, pending.isWaiting(for: waiter.changes) {
                waiters.append(waiter)
            } else {
                due.append(waiter.reply)
            }
        }
        return due
    }
}

extension AttributeChange {
    /// Whether it outlasts a reboot.
    fileprivate var isPermanent: Bool {
        if case .node(_, .reboot) = owner { false } else { true }
    }
}
