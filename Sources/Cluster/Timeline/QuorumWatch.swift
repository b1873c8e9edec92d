public import Primitives

/// Tells a loss of quorum from an election, during which no node has quorum either.
public struct QuorumWatch: Sendable {
    /// A lasting change of this node's quorum.
    public struct Transition: Hashable, Sendable {
        /// Whether the node has quorum now.
        public let isQuorate: Bool
        /// How long ago that began.
        public let age: Duration
    }

    /// Nil until the node first has quorum: a node that is starting has not lost it.
    private var reported: Bool?
    private var lostAt: Instant?

    /// Starts without quorum.
    public init() {}

    /// Takes the present state; a loss counts once it has lasted for `grace`.
    public mutating func update(isQuorate: Bool, grace: Duration, now: Instant) -> Transition? {
        if isQuorate {
            lostAt = nil
            defer { reported = true }
            return reported == true ? nil : Transition(isQuorate: true, age: .zero)
        }
        guard reported == true else { return nil }
        let since: Instant = lostAt ?? now
        lostAt = since
        guard now - since >= grace else { return nil }
        reported = false
        return Transition(isQuorate: false, age: now - since)
    }
}

extension QuorumWatch.Transition {
    /// The event for this transition; nil for quorum that the timeline does not show as lost.
    public func event(
        of node: NodeID,
        named name: NodeName,
        incarnation: Incarnation,
        unreachable: [NodeName],
        log: EventLog,
        wallClock: Int64
    ) -> TimelineEvent? {
        let subject: EventSubject = EventSubject(.cluster, "quorum/\(node.rawValue)")
        let latest: TimelineEvent? = log.latest(of: subject)
        guard !isQuorate || latest?.kind == .quorumLost else { return nil }
        let cause: String = unreachable.isEmpty ? "" : ": it cannot reach \(unreachable.joined(separator: ", "))"
        var event: TimelineEvent = TimelineEvent(
            id: subject.id("\(incarnation).\((latest?.step ?? 0) + 1)"),
            time: wallClock - age.milliseconds,
            kind: isQuorate ? .quorumRegained : .quorumLost,
            severity: isQuorate ? .info : .critical,
            origin: name,
            message: isQuorate ? "\(name) has quorum again" : "\(name) lost quorum\(cause)"
        )
        event.node = name
        event.incarnation = incarnation
        return event
    }
}

extension EventLog {
    /// A node's loss of quorum, unless it has regained it.
    public func quorumLoss(of node: NodeID) -> TimelineEvent? {
        latest(of: EventSubject(.cluster, "quorum/\(node.rawValue)")).flatMap { $0.kind == .quorumLost ? $0 : nil }
    }
}
