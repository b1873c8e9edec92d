public import Primitives

/// Turns the health of servers, as one proxy sees it, into events.
///
/// Every proxy checks every server, so only the node that serves a listener's clients reports its servers. When that
/// changes, the new node compares its view with the timeline and records only what differs.
public struct ServerWatch: Sendable {
    /// The health of one server.
    public struct Sample: Hashable, Sendable {
        /// The listener or pool.
        public let listener: String
        /// The server.
        public let server: String
        /// Whether it is up.
        public let isUp: Bool
        /// Since when, in milliseconds since 1970.
        public let since: Int64
        /// The node that it belongs to.
        public var node: NodeName?
        /// The event that would explain a change to this state.
        public var cause: String?
        /// Whether the cluster has taken it out on purpose, so that being down is no fault.
        public var isPlanned: Bool = false

        /// Creates a sample.
        public init(listener: String, server: String, isUp: Bool, since: Int64) {
            self.listener = listener
            self.server = server
            self.isUp = isUp
            self.since = since
        }
    }

    /// The previous samples, so that a state whose event has been dropped from the timeline is not recorded again.
    private var wasUp: [EventSubject: Bool] = [:]
    /// Since when each server is down although the cause of that has ended.
    private var unexplainedSince: [EventSubject: Int64] = [:]

    /// Starts without knowledge of any server.
    public init() {}

    /// Takes all servers that this node reports at present, and returns their changes.
    ///
    /// A server that stays down after the cause has ended gets a second event, as a fault of its own.
    public mutating func events(
        for samples: [Sample],
        log: EventLog,
        origin: NodeName,
        wallClock: Int64,
        reason: (Sample) -> String?
    ) -> [TimelineEvent] {
        var isUp: [EventSubject: Bool] = Dictionary(minimumCapacity: samples.count)
        defer { wasUp = isUp }
        let unexplained: [EventSubject: Int64] = exchange(&unexplainedSince, with: [:])
        return samples.compactMap { sample in
            let subject: EventSubject = EventSubject(.server, "\(sample.listener)/\(sample.server)")
            isUp[subject] = sample.isUp
            guard !sample.isUp || wasUp[subject] != true else { return nil }
            let latest: TimelineEvent? = log.latest(of: subject)
            let wasExplained: Bool = latest?.kind == .serverDown && (latest?.cause != nil || latest?.severity == .info)
            let isChange: Bool = sample.isUp != (latest.map { $0.kind == .serverUp } ?? wasUp[subject] ?? true)
            if isChange {
                guard wasUp[subject] != sample.isUp else { return nil }
            } else {
                guard wasExplained, sample.cause == nil, !sample.isPlanned else { return nil }
                let since: Int64 = min(unexplained[subject] ?? wallClock, wallClock)
                unexplainedSince[subject] = since
                guard wallClock - since >= CauseTracker.window else { return nil }
            }
            let state: String = sample.isUp ? "up" : isChange ? "down" : "still down"
            var event: TimelineEvent = TimelineEvent(
                id: subject.id("\((latest?.step ?? 0) + 1)"),
                time: isChange && sample.since > latest?.time ?? 0 ? sample.since : wallClock,
                kind: sample.isUp ? .serverUp : .serverDown,
                severity: sample.isUp || sample.isPlanned ? .info : .warning,
                origin: origin,
                message: "server \(sample.listener)/\(sample.server) is \(state)"
            )
            (event.listener, event.server, event.node) = (sample.listener, sample.server, sample.node)
            event.reason = reason(sample)
            // The end of a fault that was reported by itself is reported likewise.
            event.cause = !sample.isUp ? sample.cause : wasExplained ? sample.cause ?? latest?.cause : nil
            // Recipients that got the failure with its outage need its end, even if a node's return explains that.
            if sample.isUp, latest?.followsProblem == true { event.cause = latest?.cause }
            // An outage that was too short to become a problem would otherwise raise no alert at all.
            if sample.isUp, event.followsProblem, event.cause.flatMap({ log[$0] }) == nil { event.cause = nil }
            if sample.isUp, latest?.severity != .info { event.ends = .warning }
            return event
        }
    }
}
