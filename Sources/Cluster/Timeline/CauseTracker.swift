public import Primitives

/// Finds the loss, return or standby of a node that explains an event about a resource or a server.
public struct CauseTracker: Sendable {
    /// How long, in milliseconds, the consequences of such a change may take; services start slowly after a boot.
    public static let window: Int64 = 60_000

    /// The changes of membership that this node has seen and the leader has yet to record.
    ///
    /// A virtual IP can start here before the event of the loss arrives, but the ID of that event is predictable.
    public var expected: [TimelineEvent] = []
    private var members: [NodeName: TimelineEvent] = [:]
    private var standbys: [NodeName: TimelineEvent] = [:]
    /// The latest event that moves resources; the ID is nil for a failure or for an operator's other change.
    private var latest: (id: String?, time: Int64) = (nil, 0)
    private var failed: Set<ResourceName> = []

    /// Starts without knowledge of any node.
    public init() {}

    /// Takes an event that has been added to `log`.
    public mutating func observe(_ event: TimelineEvent, log: EventLog) {
        switch event.kind {
        case .nodeLost, .nodeJoined, .nodeLeft:
            if let node: NodeName = event.node { members[node] = log.latest(of: EventSubject(id: event.id)) }
            if event.kind != .nodeLeft { advance(to: event.id, at: event.time) }
        case .quorumLost:
            if !isRecent(latest.time, at: event.time) || latest.id == nil { advance(to: event.id, at: event.time) }
        case .fenceSucceeded: advance(to: event.node.flatMap(loss(of:)) ?? event.id, at: event.time)
        case .configurationChanged where event.standby != nil:
            for node in (event.standby ?? [:]).keys where standbys[node]?.time ?? 0 <= event.time {
                standbys[node] = event
            }
            advance(to: event.id, at: event.time)
        case .configurationChanged, .operatorAction: if event.user != nil { advance(to: nil, at: event.time) }
        case .resourceFailed:
            if failed.count >= TimelineLimits.tracked { failed.removeAll() }
            failed.insert(event.resource ?? "")
            advance(to: nil, at: event.time)
        case .resourceStarted, .resourcePromoted: failed.remove(event.resource ?? "")
        default: break
        }
    }

    /// The cause of a resource's start, stop or change of role; nil for other events, and after a failure.
    public func cause(of event: TimelineEvent) -> String? {
        guard event.operation != nil, event.severity == .info, let resource: ResourceName = event.resource,
            !failed.contains(resource)
        else { return nil }
        return current(at: event.time)
    }

    /// The change whose consequences are in progress at a time.
    public func current(at time: Int64) -> String? {
        let newest: (id: String?, time: Int64) = expected.reduce(latest) { $1.time > $0.time ? ($1.id, $1.time) : $0 }
        return isRecent(newest.time, at: time) ? newest.id : nil
    }

    /// The loss of a node that has not returned.
    public func loss(of node: NodeName) -> String? { members[node].flatMap { $0.kind == .nodeLost ? $0.id : nil } }

    /// Whether a node has left cleanly.
    public func hasLeft(_ node: NodeName) -> Bool { members[node]?.kind == .nodeLeft }

    /// The change that put a node into its present standby.
    public func standby(of node: NodeName) -> String? {
        standbys[node].flatMap { $0.standby?[node] == true ? $0.id : nil }
    }

    /// The recent return of a node, or the recent end of its standby.
    public func comeback(of node: NodeName, at time: Int64) -> String? {
        [members[node], standbys[node]].compactMap(\.self)
            .filter { ($0.kind == .nodeJoined || $0.standby?[node] == false) && isRecent($0.time, at: time) }
            .max { $0.time < $1.time }?.id
    }

    private func isRecent(_ earlier: Int64, at time: Int64) -> Bool { abs(time - earlier) <= Self.window }

    private mutating func advance(to id: String?, at time: Int64) {
        if time >= latest.time { latest = (id, time) }
    }
}
