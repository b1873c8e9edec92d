public import ClusterModel
public import LoadBalancerModel
public import Primitives

/// When drains of servers are over, by this node's own clock: see ``TimedOrders``.
public struct DrainWatch: Sendable {
    private var orders = TimedOrders<DrainedServer>()

    /// Nothing to watch.
    public init() {}

    /// Takes in a configuration that was applied.
    ///
    /// - Parameters:
    ///   - configuration: The configuration.
    ///   - isCurrent: Whether this node had all that was decided before it, and so learns of it now as the others do.
    ///   - now: The present moment.
    ///   - wallClock: The same in milliseconds since 1970.
    public mutating func follow(
        _ configuration: ClusterConfiguration,
        isCurrent: Bool,
        now: Instant,
        wallClock: Int64
    ) {
        orders.follow(
            configuration.drains.map { ($0.drained, $0.drain.begun, $0.drain.within) },
            isCurrent: isCurrent,
            now: now,
            wallClock: wallClock
        )
    }

    /// Whether the time of one is over.
    public func isAnyOver(at now: Instant) -> Bool { orders.isAnyOver(at: now) }

    /// Drains whose time is over.
    public func over(at now: Instant) -> Set<DrainedServer> { orders.over(at: now) }

    /// When the next one is over after that moment; nil when none is.
    public func next(after now: Instant) -> Instant? { orders.next(after: now) }

    /// How long a server's drain still lasts; nil for one without an end.
    public func left(listener: String, server: String, now: Instant) -> Duration? {
        orders.left(now: now) { $0.listener == listener && $0.server == server }
    }
}
