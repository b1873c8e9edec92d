public import Primitives

/// The two addresses between which a link runs.
public struct LinkPath: Hashable, Sendable {
    /// This node's address.
    public let local: IPAddress
    /// The peer's address.
    public let remote: IPAddress

    /// Joins both.
    public init(local: IPAddress, remote: IPAddress) {
        self.local = local
        self.remote = remote
    }
}

/// The paths of one link to one peer, while heartbeat addresses change.
///
/// Nodes apply a new address at different times, and a node that was stopped knows only old ones. So a link keeps its
/// former paths as fallbacks and sends on all of them, until the peer is heard on the configured one. The replay window
/// of the receiver drops the duplicates.
public struct LinkPaths: Sendable {
    /// The most fallbacks of a link; the oldest are dropped.
    public static let mostFallbacks: Int = 3
    /// How long fallbacks stay after the peer was first heard on the configured path, for datagrams still in flight.
    public static let settleTime: Duration = .seconds(1)

    /// The path by the configuration that this node has applied.
    public private(set) var configured: LinkPath
    /// Other paths on which the peer may be, oldest first.
    public private(set) var fallbacks: [LinkPath] = []
    /// The path on which the peer is known to be: the configured one unless it was only heard on a fallback.
    public private(set) var working: LinkPath
    private var confirmedAt: Instant?

    /// A link that has only its configured path.
    public init(_ configured: LinkPath) {
        self.configured = configured
        working = configured
    }

    /// The paths to send on, the configured one first.
    public var all: [LinkPath] { [configured] + fallbacks }

    /// The configuration names this path now.
    public mutating func configure(_ path: LinkPath) {
        guard path != configured else { return }
        let former: LinkPath = configured
        configured = path
        fallbacks.removeAll { $0 == path }
        confirmedAt = nil
        offer(former)
    }

    /// Adds a path on which the peer may be.
    public mutating func offer(_ path: LinkPath) {
        guard !all.contains(path), path.local.family == path.remote.family else { return }
        fallbacks.append(path)
        confirmedAt = nil
        if fallbacks.count > Self.mostFallbacks, let index: Int = fallbacks.firstIndex(where: { $0 != working }) {
            fallbacks.remove(at: index)
        }
    }

    /// The peer was heard on a path.
    ///
    /// Returns whether the fallbacks were dropped.
    public mutating func heard(on path: LinkPath, now: Instant) -> Bool {
        guard path == configured else {
            if confirmedAt == nil, fallbacks.contains(path) { working = path }
            return false
        }
        working = path
        let since: Instant = confirmedAt ?? now
        confirmedAt = since
        guard !fallbacks.isEmpty, now - since >= Self.settleTime else { return false }
        fallbacks = []
        return true
    }
}
