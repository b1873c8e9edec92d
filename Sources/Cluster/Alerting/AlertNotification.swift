public import ClusterModel
public import Primitives
public import Timeline

/// An event that is reported to recipients.
public struct AlertNotification: Hashable, Codable, Sendable {
    private static let problemKinds: [String: AlertKind] = [
        "resource": .resource, "fencing": .fencing, "listener": .server,
    ]

    /// The event; its id is the alert's id on every node.
    public var event: TimelineEvent
    /// The severity of the problem that this event ends; nil if it is no recovery.
    public var resolves: AlertSeverity?
    /// The number of simultaneous events that it stands for; nil for one.
    public var count: Int?
    /// The services of the first of those events.
    public var services: [String]?

    /// Wraps an event.
    public init(_ event: TimelineEvent, resolves: AlertSeverity? = nil) {
        self.event = event
        self.resolves = resolves
    }

    /// What `haven alert test` sends from a node.
    public static func test(id: String, from node: NodeName, time: Int64) -> AlertNotification {
        let message: String = "test alert from \(node)"
        var event: TimelineEvent = TimelineEvent(
            id: id,
            time: time,
            kind: .alertTest,
            severity: .info,
            origin: node,
            message: message
        )
        event.node = node
        return AlertNotification(event)
    }

    /// The event's severity.
    public var severity: AlertSeverity { AlertSeverity(event.severity) }

    /// The kind that recipients select; nil for an event that is only in the timeline.
    public var kind: AlertKind? {
        switch event.kind {
        case .nodeJoined, .nodeLost, .nodeLeft, .storageFailed, .storageRecovered, .alertTest: .node
        case .quorumLost, .quorumRegained: .quorum
        case .fenceSucceeded, .fenceFailed: .fencing
        case .resourceStarted, .resourceStopped, .resourcePromoted, .resourceDemoted, .resourceFailed, .resourceFound:
            .resource
        case .serverUp, .serverDown: .server
        case .configurationChanged, .operatorAction: .configuration
        case .problemRaised, .problemCleared: Self.problemKinds[event.problem?.kind ?? ""] ?? .node
        default: nil
        }
    }

    /// What the alert is about: a resource, `LISTENER/SERVER` or a node.
    public var service: String {
        if let server: String = event.server { return "\(event.listener ?? "")/\(server)" }
        return event.problem?.subject ?? event.resource ?? event.node ?? event.origin
    }

    /// One line for people, such as `[CRITICAL] openstack: ctl1 has lost quorum`.
    public func summary(cluster: String) -> String {
        "[\(resolves == nil ? severity.rawValue.uppercased() : "RECOVERED")] \(cluster): \(event.text)"
            + (event.impact.map { "; this affects \($0)" } ?? "") + (event.problem?.remedy.map { "; \($0)" } ?? "")
    }
}

extension AlertSeverity {
    init(_ severity: TimelineEvent.Severity) {
        switch severity {
        case .info: self = .info
        case .warning: self = .warning
        case .critical: self = .critical
        }
    }
}

extension EventKind {
    /// A test alert, which is never in the timeline.
    static let alertTest: EventKind = EventKind(rawValue: "test")
}
