public import Primitives

/// When orders of operators are over that last for a time, by this node's own clock.
///
/// Every node counts each order, on its monotonic clock, from the moment at which it learnt of it. So whoever leads when
/// the time is over ends it in time, whatever leader took the order, and wall clocks that jump or disagree change
/// nothing. Only a node that learns of an order later than the others, because it was away, asks its wall clock how old the
/// order is; the answer counts as something between nothing and the whole time, so that with a wrong clock the order holds for
/// up to that much longer, or ends sooner. An order that counted from its start anew on every such node would last
/// longer than was asked for at each upgrade of the cluster.
public struct TimedOrders<Order: Hashable & Sendable>: Sendable {
    private var ends: [Order: Instant] = [:]
    /// All ends, the earliest first: they are asked for with every message.
    @usableFromInline var moments: [Instant] = []

    /// Nothing to watch.
    public init() {}

    /// Takes in all orders that hold.
    ///
    /// - Parameters:
    ///   - orders: Each with when it was given, in milliseconds since 1970, and for how long.
    ///   - isCurrent: Whether this node had all that was decided before, and so learns of new ones now as the others do.
    ///   - now: The present moment.
    ///   - wallClock: The same in milliseconds since 1970.
    public mutating func follow(
        _ orders: [(order: Order, begun: Int64, lasts: Milliseconds)],
        isCurrent: Bool,
        now: Instant,
        wallClock: Int64
    ) {
        var fresh: [Order: Instant] = [:]
        for (order, begun, lasts) in orders {
            let age = isCurrent ? 0 : min(max(0, wallClock - begun), lasts.count)
            fresh[order] = ends[order] ?? now + .milliseconds(lasts.count - age)
        }
        ends = fresh
        moments = fresh.values.sorted()
    }

    /// Whether the time of one is over.
    @inlinable
    public func isAnyOver(at now: Instant) -> Bool { moments.first.map { $0 <= now } ?? false }

    /// Orders whose time is over.
    public func over(at now: Instant) -> Set<Order> { Set(ends.lazy.filter { $0.value <= now }.map(\.key)) }

    /// When the next one is over after that moment; nil when none is.
    @inlinable
    public func next(after now: Instant) -> Instant? { moments.first { $0 > now } }

    /// How long an order still holds; nil for one without an end.
    public func left(of order: Order, now: Instant) -> Duration? { ends[order].map { max(.zero, $0 - now) } }

    /// How long the first order still holds that is meant; nil for one without an end.
    func left(now: Instant, where isMeant: (Order) -> Bool) -> Duration? {
        ends.keys.first(where: isMeant).flatMap { left(of: $0, now: now) }
    }
}
