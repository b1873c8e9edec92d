import Primitives
import ProxyControl

/// Decides what the proxy is asked about this node's drains, and when.
struct DrainSchedule {
    /// The interval between queries while a stop waits.
    private static let interval: Duration = .milliseconds(5)
    /// The same while a writer on a standby node waits for a replacement.
    private static let idleInterval: Duration = .seconds(1)
    /// How long the beginning of a hold keeps back the other work for the proxy.
    private static let exclusiveTime: Duration = .seconds(1)

    var servers: ServerDrains = ServerDrains()
    var addresses: AddressDrain = AddressDrain()
    /// Drained addresses; new connections stay held until they have stopped.
    var stopping: Set<IPAddress> = []
    /// The last query that the proxy answered, and when.
    private var answered: DrainQuery = DrainQuery()
    private var answeredAt: Instant = .zero
    private var exclusiveUntil: Instant = .zero

    /// Whether nothing but a hold is attended to.
    ///
    /// Clients wait during a hold, and a plan, a status or a report on hundreds of listeners takes longer than the hold
    /// should. A paused writer is not kept back, because the requests in flight may need it.
    func isExclusive(now: Instant) -> Bool {
        now < exclusiveUntil && (addresses.hold != .nothing || answered.hold != .nothing) && servers.pausing.isEmpty
    }

    func query(now: Instant) -> DrainQuery {
        var query: DrainQuery = DrainQuery()
        (query.addresses, query.hold, query.stopping) = (addresses.addresses, addresses.hold, stopping)
        if !isExclusive(now: now) { (query.listeners, query.pausing) = (servers.listeners, servers.pausing) }
        return query
    }

    /// When the proxy is to be queried next; nil while nothing drains.
    func nextQuery(now: Instant) -> Instant? {
        let query: DrainQuery = query(now: now)
        if query != answered { return answeredAt }
        if query == DrainQuery() { return nil }
        if query.hold == .all { return answeredAt + AddressDrain.handshakeTime }
        let isUrgent: Bool = servers.isUrgent || !query.addresses.isEmpty || !query.stopping.isEmpty
        return answeredAt + (isUrgent ? Self.interval : Self.idleInterval)
    }

    /// Advances all drains by the answer to a query.
    mutating func take(_ report: DrainReport, for query: DrainQuery, now: Instant) {
        let wasExclusive: Bool = isExclusive(now: now)
        (answered, answeredAt) = (query, now)
        if !query.listeners.isEmpty { servers.take(report, now: now) }
        // The core thread may have added or removed an address meanwhile.
        guard query.addresses == addresses.addresses, query.hold == addresses.hold, !query.addresses.isEmpty else {
            return
        }
        if addresses.take(report.clients, now: now) {
            for address in query.addresses { addresses.remove(address) }
            stopping.formUnion(query.addresses)
        } else if addresses.hold != query.hold, !wasExclusive {
            exclusiveUntil = now + Self.exclusiveTime
        }
    }
}
