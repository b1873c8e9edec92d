public import Balancing
public import Primitives

/// Asks a proxy what is in flight, and sets how it treats the clients of virtual IPs that are about to stop.
///
/// Each query replaces the previous one. The proxy returns to normal when the queries cease or their connection closes.
public struct DrainQuery: Hashable, Codable, Sendable {
    /// Which new connections to `addresses` are held back.
    public enum Hold: String, Codable, Sendable {
        /// None.
        case nothing
        /// Those of HTTP listeners.
        case http
        /// Those of all listeners.
        case all
    }

    /// The listeners whose servers are reported.
    public var listeners: Set<String> = []
    /// Single writers that are about to be withdrawn, by listener.
    ///
    /// The listener leaves new connections in its queue, and each session of the server is cut when it pauses.
    public var pausing: [String: Set<String>] = [:]
    /// The draining addresses; their HTTP listeners answer with `Connection: close`.
    public var addresses: Set<IPAddress> = []
    /// A hold also closes the idle HTTP connections of `addresses`.
    public var hold: Hold = .nothing
    /// Drained addresses that are being removed; all new connections to them are held back.
    public var stopping: Set<IPAddress> = []

    /// A query that asks for nothing and ends all holds.
    public init() {}
}

/// The answer to a `DrainQuery`.
public struct DrainReport: Hashable, Codable, Sendable {
    /// A server of a listener that was asked for.
    public struct Server: Hashable, Codable, Sendable {
        /// Its state.
        public var status: ServerStatus
        /// Whether its service was started and has not passed its checks yet.
        public var isStarting: Bool
        /// The work that it does for clients.
        public var load: InFlight
        /// Whether its weight is 0, so that it cannot replace another server; nil for no.
        public var hasZeroWeight: Bool?

        /// Describes a server.
        public init(status: ServerStatus, isStarting: Bool = false, load: InFlight = InFlight()) {
            self.status = status
            self.isStarting = isStarting
            self.load = load
        }
    }

    /// By the names of listener and server.
    public var servers: [String: [String: Server]] = [:]
    /// The work for clients of the query's `addresses`.
    public var clients: InFlight = InFlight()

    /// A report of nothing in flight.
    public init() {}

    /// Adds the work of an earlier proxy that still finishes its connections.
    public mutating func add(_ other: DrainReport) {
        clients.add(other.clients)
        for (listener, others) in other.servers {
            for (name, server) in others { servers[listener]?[name]?.load.add(server.load) }
        }
    }
}
