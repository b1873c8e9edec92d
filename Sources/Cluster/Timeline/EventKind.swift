/// The kind of a timeline event.
///
/// It is a string, so that a node can store and forward the kinds of newer versions.
public struct EventKind: RawRepresentable, Hashable, Codable, Sendable, CustomStringConvertible {
    /// The name, as in `node-lost`.
    public let rawValue: String

    /// Wraps any name.
    public init(rawValue: String) { self.rawValue = rawValue }

    /// The name.
    public var description: String { rawValue }

    /// A node came online.
    public static let nodeJoined: EventKind = EventKind(rawValue: "node-joined")
    /// The nodes with quorum declared a node lost.
    public static let nodeLost: EventKind = EventKind(rawValue: "node-lost")
    /// A node left cleanly.
    public static let nodeLeft: EventKind = EventKind(rawValue: "node-left")
    /// A node cannot write its log.
    public static let storageFailed: EventKind = EventKind(rawValue: "storage-failed")
    /// A node can write its log again.
    public static let storageRecovered: EventKind = EventKind(rawValue: "storage-recovered")
    /// A node lost quorum.
    ///
    /// Each such node records that itself.
    public static let quorumLost: EventKind = EventKind(rawValue: "quorum-lost")
    /// A node that had lost quorum has it again.
    public static let quorumRegained: EventKind = EventKind(rawValue: "quorum-regained")
    /// A node became the leader.
    public static let leaderElected: EventKind = EventKind(rawValue: "leader-elected")
    /// A fence was ordered.
    public static let fenceStarted: EventKind = EventKind(rawValue: "fence-started")
    /// A node was verified off, or an operator confirmed that it is.
    public static let fenceSucceeded: EventKind = EventKind(rawValue: "fence-succeeded")
    /// An attempt to fence a node failed.
    public static let fenceFailed: EventKind = EventKind(rawValue: "fence-failed")
    /// A resource started.
    public static let resourceStarted: EventKind = EventKind(rawValue: "resource-started")
    /// A resource stopped.
    public static let resourceStopped: EventKind = EventKind(rawValue: "resource-stopped")
    /// A virtual IP stopped answering because its node's lease ended, as it may during an election.
    public static let resourceSuspended: EventKind = EventKind(rawValue: "resource-suspended")
    /// A suspended virtual IP answers again.
    public static let resourceResumed: EventKind = EventKind(rawValue: "resource-resumed")
    /// A clone instance was promoted.
    public static let resourcePromoted: EventKind = EventKind(rawValue: "resource-promoted")
    /// A clone instance was demoted.
    public static let resourceDemoted: EventKind = EventKind(rawValue: "resource-demoted")
    /// An operation of a resource failed, or its process exited.
    public static let resourceFailed: EventKind = EventKind(rawValue: "resource-failed")
    /// A resource was found running where the cluster had not started it.
    public static let resourceFound: EventKind = EventKind(rawValue: "resource-found")
    /// A server is back in rotation.
    public static let serverUp: EventKind = EventKind(rawValue: "server-up")
    /// A server left rotation because of its health or that of its node.
    public static let serverDown: EventKind = EventKind(rawValue: "server-down")
    /// A finding of the health check has lasted, or has become more severe.
    public static let problemRaised: EventKind = EventKind(rawValue: "problem-raised")
    /// Such a finding has ended.
    public static let problemCleared: EventKind = EventKind(rawValue: "problem-cleared")
    /// The configuration changed.
    public static let configurationChanged: EventKind = EventKind(rawValue: "configuration-changed")
    /// An operator did something that is not configuration, such as a move, a ban or a cleanup.
    public static let operatorAction: EventKind = EventKind(rawValue: "operator-action")
    /// Anything else about the cluster as a whole, such as a new protocol level.
    public static let clusterNotice: EventKind = EventKind(rawValue: "cluster-notice")
}
