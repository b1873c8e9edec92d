import ReplicatedState
import Synchronization
import Timeline

/// What the other subsystems see of the timeline.
///
/// Any thread may call it, and no call waits for disk or network.
final class TimelineFeed: Sendable {
    typealias Subscriber = @Sendable ([TimelineArrival]) -> Void

    /// The most events that `recent` returns.
    static let recentEvents: Int = 500

    private struct Shared {
        var excerpt: TimelineExcerpt = TimelineExcerpt()
        var subscribers: [Subscriber] = []
        var findings: [Finding]?
        var problems: [TimelineEvent] = []
    }

    private let shared: Mutex<Shared> = Mutex(Shared())

    /// The events of the problems that last, with this node's own loss of quorum.
    var openProblems: [TimelineEvent] { shared.withLock { $0.problems } }

    /// Calls `subscriber` on the timeline's thread with each event that is new to this node.
    ///
    /// It must not block.
    ///
    /// Events that are read from this node's file at startup are not new.
    func subscribe(_ subscriber: @escaping Subscriber) { shared.withLock { $0.subscribers.append(subscriber) } }

    /// The newest events, and all failovers that the timeline still holds.
    func recent(_ count: Int = TimelineFeed.recentEvents) -> TimelineExcerpt {
        let excerpt: TimelineExcerpt = shared.withLock { $0.excerpt }
        return TimelineExcerpt(events: Array(excerpt.events.suffix(count)), failovers: excerpt.failovers)
    }

    /// Replaces what `recent` returns, and then tells the subscribers.
    func publish(_ excerpt: TimelineExcerpt, problems: [TimelineEvent] = [], arrivals: [TimelineArrival]) {
        let subscribers: [Subscriber] = shared.withLock { shared in
            (shared.excerpt, shared.problems) = (excerpt, problems)
            return shared.subscribers
        }
        if !arrivals.isEmpty { for subscriber in subscribers { subscriber(arrivals) } }
    }

    /// Takes the complete, masked findings of a leader with quorum; those that last become events.
    func report(findings: [Finding]) { shared.withLock { $0.findings = findings } }

    /// The newest findings that were reported since the last call.
    func takeFindings() -> [Finding]? { shared.withLock { $0.findings.take() } }
}
