public import Primitives

/// The phases of one failover, derived from the timeline.
///
/// All times are milliseconds since 1970.
public struct FailoverSummary: Hashable, Codable, Sendable {
    /// A resource that had to be recovered.
    public struct Recovery: Hashable, Codable, Sendable {
        /// The resource.
        public var resource: ResourceName
        /// Where it runs again; nil while it does not.
        public var node: NodeName?
        /// When it was started or promoted there.
        public var startedAt: Int64?

        /// Creates a recovery.
        public init(resource: ResourceName, node: NodeName? = nil, startedAt: Int64? = nil) {
            self.resource = resource
            self.node = node
            self.startedAt = startedAt
        }
    }

    /// The ID of the event that caused it.
    public var id: String
    /// The kind of that event: `node-lost`, `resource-failed` or `fence-started`.
    public var trigger: EventKind
    /// The cause, as in `ctl1 was lost`.
    public var cause: String
    /// The `reason` of that event.
    public var reason: String?
    /// The node that failed, or on which a resource failed.
    public var node: NodeName
    /// When a lost node was last heard.
    public var lastHeardAt: Int64?
    /// When the failure was detected.
    public var detectedAt: Int64
    /// When a new leader was elected; nil if the leader did not change.
    public var leaderElectedAt: Int64?
    /// When the last of the affected virtual IPs answered again; nil if none was affected, or none answers yet.
    public var vipAnsweringAt: Int64?
    /// When the fence was ordered; nil without a fence.
    public var fenceStartedAt: Int64?
    /// When the node was verified off, or confirmed to be off.
    public var fenceVerifiedAt: Int64?
    /// Whether an operator has confirmed that; nil for no.
    public var isFenceConfirmed: Bool?
    /// When all resources ran again and the fence, if any, was verified; nil until then.
    public var completedAt: Int64?
    /// The resources that had to be recovered.
    public var resources: [Recovery] = []

    /// The time of the latest phase that it has reached.
    public var lastPhaseAt: Int64 {
        let phases: [Int64?] = [leaderElectedAt, vipAnsweringAt, fenceStartedAt, fenceVerifiedAt]
        return (phases + resources.map(\.startedAt)).compactMap(\.self).reduce(detectedAt, max)
    }

    /// Creates a failover that has only been detected.
    public init(id: String, trigger: EventKind, cause: String, node: NodeName, detectedAt: Int64) {
        self.id = id
        self.trigger = trigger
        self.cause = cause
        self.node = node
        self.detectedAt = detectedAt
    }
}

/// A part of the timeline.
public struct TimelineExcerpt: Hashable, Codable, Sendable {
    /// The events by time, the newest last.
    public var events: [TimelineEvent]
    /// The failovers by time of detection, the newest last.
    public var failovers: [FailoverSummary]

    /// Creates an excerpt.
    public init(events: [TimelineEvent] = [], failovers: [FailoverSummary] = []) {
        self.events = events
        self.failovers = failovers
    }
}
