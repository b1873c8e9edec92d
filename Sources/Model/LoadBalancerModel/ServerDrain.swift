public import Primitives

/// A drain that ends by itself: how long clients may stay with a server, and what happens to those who have not gone.
///
/// While it lasts the server is in ``ServerAdminState/drain``; when the time is over the leader puts it into
/// ``ServerAdminState/maint`` on all nodes at once, so that no cookie leads to it any more.
public struct ServerDrain: Hashable, Codable, Sendable {
    /// How long clients with its cookie may stay; `ConfigurationLimits.drainTime`.
    public var within: Milliseconds
    /// Whether connections that only pass bytes on (TCP mode, WebSocket) are ended then, too.
    public var cuts: Bool
    /// When it was ordered, in milliseconds since 1970 by the clock of the leader of that time: it tells one drain from the
    /// next; 0 until the order stands in the log.
    public var begun: Int64 = 0

    /// Describes a drain that begins now.
    public init(within: Milliseconds, cuts: Bool = false) {
        self.within = within
        self.cuts = cuts
    }
}

/// One drain of one server.
public struct DrainedServer: Hashable, Sendable {
    /// The listener's name.
    public var listener: String
    /// The server's name.
    public var server: String
    /// See ``ServerDrain/begun``.
    public var begun: Int64

    /// States all three.
    public init(listener: String, server: String, begun: Int64) {
        self.listener = listener
        self.server = server
        self.begun = begun
    }
}
