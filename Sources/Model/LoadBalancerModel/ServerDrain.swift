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

extension ClusterConfiguration {
    /// Drains that end by themselves and are under way.
    public var drains: [(drained: DrainedServer, drain: ServerDrain)] {
        listeners.flatMap { listener in
            listener.servers.compactMap { server in
                guard server.state == .drain, let drain = server.drain else { return nil }
                return (DrainedServer(listener: listener.name, server: server.name, begun: drain.begun), drain)
            }
        }
    }

    /// Notes the time on drains that were just ordered.
    mutating func beginDrains(at time: Int64) {
        for listener in listeners.indices {
            for server in listeners[listener].servers.indices
            where listeners[listener].servers[server].drain?.begun == 0 {
                listeners[listener].servers[server].drain?.begun = max(1, time)
            }
        }
    }

    /// This configuration with the servers of those drains in maintenance.
    public func ending(_ over: Set<DrainedServer>) -> ClusterConfiguration {
        var copy = self
        for (drained, _) in drains where over.contains(drained) {
            guard let listener = copy.listeners.firstIndex(where: { $0.name == drained.listener }),
                let server = copy.listeners[listener].servers.firstIndex(where: { $0.name == drained.server })
            else { continue }
            copy.listeners[listener].servers[server].state = .maint
        }
        return copy
    }

    /// A listener from elsewhere, with the drains of its servers that this configuration knows: files say only that a server is
    /// in drain or in maintenance, and not since when or how long.
    func keepingDrains(_ listener: Listener) -> Listener {
        guard let known = listeners.first(where: { $0.name == listener.name }) else { return listener }
        var result = listener
        for index in result.servers.indices where result.servers[index].drain == nil {
            let before = known.servers.first { $0.name == result.servers[index].name }
            if before?.state == result.servers[index].state { result.servers[index].drain = before?.drain }
        }
        return result
    }
}
