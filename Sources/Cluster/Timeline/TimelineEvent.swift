public import Primitives

/// Something that happened in the cluster.
///
/// The property names are stored, sent between agents and printed by `haven history --json`.
public struct TimelineEvent: Hashable, Codable, Sendable {
    /// How urgent an event is.
    public enum Severity: String, Hashable, Comparable, Codable, Sendable, CaseIterable {
        case info
        case warning
        case critical

        /// Orders by urgency.
        public static func < (left: Severity, right: Severity) -> Bool {
            left != right && (left == .info || right == .critical)
        }
    }

    /// A finding of the health check.
    public struct Problem: Hashable, Codable, Sendable {
        /// Its stable code, as in `no-server-up`.
        public var code: String
        /// The kind of its subject, as in `listener`.
        public var kind: String
        /// What it is about; nil for the cluster.
        public var subject: String?
        /// What the operator can do.
        public var remedy: String?
        /// True if other events report it, so that it is recorded only for Alertmanager.
        public var isHidden: Bool?

        /// Creates a problem.
        public init(code: String, kind: String, subject: String?, remedy: String?) {
            (self.code, self.kind, self.subject, self.remedy) = (code, kind, subject, remedy)
        }
    }

    /// The protocol level from which causes and problems are recorded.
    public static let causeLevel: UInt8 = 4

    /// Identifies what happened.
    ///
    /// Nodes that observe the same thing choose the same ID.
    public var id: String
    /// When it happened, in milliseconds since 1970 by the clock of `origin`.
    public var time: Int64
    /// What happened.
    public var kind: EventKind
    /// How urgent it is.
    public var severity: Severity
    /// The node that recorded it.
    public var origin: NodeName
    /// One line for the operator.
    ///
    /// It holds no secret, no parameter value, and no text of an agent, server or BMC.
    public var message: String
    /// The node that it is about; for an operator's change, the node on which the command ran.
    public var node: NodeName?
    /// The resource that it is about.
    ///
    /// A clone instance has the name of its resource.
    public var resource: ResourceName?
    /// The listener or pool of `server`.
    public var listener: String?
    /// The server that it is about.
    public var server: String?
    /// The Unix user who asked for it.
    public var user: String?
    /// `start`, `stop`, `promote`, `demote` or `monitor` for a resource; `off` for a fence.
    public var operation: String?
    /// The OCF exit code of `operation`; for a fence, 0 on success and 1 on failure.
    public var resultCode: Int?
    /// Whether the failed `operation` of a resource timed out; nil below protocol level 5.
    public var timedOut: Bool?
    /// The cause in the words of a resource agent, a fence device or a health check, which may quote parameters.
    public var reason: String?
    /// The incarnation of `node`, for membership and fence events.
    public var incarnation: Incarnation?
    /// When the operation began, or when a lost node was last heard, in milliseconds since 1970.
    public var beganAt: Int64?
    /// Whether `resource` is a virtual IP; nil for no.
    public var isVirtualIP: Bool?
    /// The resources concerned that can run on another node; for an operator's change, the names of what it changed.
    public var affected: [ResourceName]?
    /// The ID of the event that this one is a consequence of, such as the loss, return or standby of a node.
    public var cause: String?
    /// What the loss of a node takes with it, as in `VIP and 38 servers`.
    public var impact: String?
    /// The nodes that a change puts into standby (true) or takes out of it (false).
    public var standby: [NodeName: Bool]?
    /// The finding of the health check that it raises or clears.
    public var problem: Problem?
    /// The severity of the server failure or problem that it ends.
    public var ends: Severity?
    /// Whether a fence has ended by an operator's word, which no device has verified; nil for no.
    public var isConfirmation: Bool?

    /// Whether its cause is a change of membership or quorum, which has an alert of its own.
    public var followsMembership: Bool { cause.map { EventSubject(id: $0).category == .cluster } ?? false }

    /// Whether it is part of a problem.
    public var followsProblem: Bool { cause?.hasPrefix("\(EventCategory.resource)/problem/") == true }

    /// Whether its cause is a loss of quorum.
    public var followsQuorumLoss: Bool { cause?.hasPrefix("\(EventCategory.cluster)/quorum/") == true }

    /// Whether a resource failed by a timeout.
    public var isTimeout: Bool {
        if let timedOut { return timedOut }
        // An older record has only the reason. Its beginning is Haven's, and the rest may be the agent's.
        guard kind == .resourceFailed, let reason else { return false }
        return ["timed out", "timed out; it was killed"].contains(reason)
            || reason.hasPrefix("\(operation ?? "monitor") timed out")
    }

    /// The message, followed by the reason if there is one.
    public var text: String { reason.map { "\(message): \($0)" } ?? message }

    /// Creates an event; set the optional details afterwards.
    public init(id: String, time: Int64, kind: EventKind, severity: Severity, origin: NodeName, message: String) {
        self.id = id
        self.time = time
        self.kind = kind
        self.severity = severity
        self.origin = origin
        self.message = message
    }
}

/// An event that has just reached this node.
public struct TimelineArrival: Hashable, Sendable {
    /// The event.
    public let event: TimelineEvent
    /// How long ago it happened by this node's clock; long for an event that was merged after an absence.
    public let age: Duration
    /// Whether this node recorded it itself.
    ///
    /// Several nodes may do so for one ID.
    public let isLocal: Bool

    /// Creates an arrival.
    public init(event: TimelineEvent, age: Duration, isLocal: Bool) {
        self.event = event
        self.age = age
        self.isLocal = isLocal
    }
}
