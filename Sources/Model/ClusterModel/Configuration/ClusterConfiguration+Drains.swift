public import LoadBalancerModel

extension ClusterConfiguration {
    /// The timed drains that are in progress.
    public var drains: [(drained: DrainedServer, drain: ServerDrain)] {
        listeners.flatMap { listener in
            listener.servers.compactMap { server in
                guard server.state == .drain, let drain = server.drain else { return nil }
                return (DrainedServer(listener: listener.name, server: server.name, begun: drain.begun), drain)
            }
        }
    }

    /// Records the start time of drains that have none yet.
    package mutating func beginDrains(at time: Int64) {
        for listener in listeners.indices {
            for server in listeners[listener].servers.indices
            where listeners[listener].servers[server].drain?.begun == 0 {
                listeners[listener].servers[server].drain?.begun = max(1, time)
            }
        }
    }

    /// This configuration with the servers of those drains in maintenance.
    public func ending(_ over: Set<DrainedServer>) -> ClusterConfiguration {
        var changed: ClusterConfiguration = self
        for (drained, _) in drains where over.contains(drained) {
            guard let listener = changed.listeners.firstIndex(where: { $0.name == drained.listener }),
                let server = changed.listeners[listener].servers.firstIndex(where: { $0.name == drained.server })
            else { continue }
            changed.listeners[listener].servers[server].state = .maint
        }
        return changed
    }

    /// The listener with the drain times of this configuration, since a cluster file holds only server states.
    func keepingDrains(_ listener: Listener) -> Listener {
        guard let known = listeners.first(where: { $0.name == listener.name }) else { return listener }
        var result: Listener = listener
        for index in result.servers.indices where result.servers[index].drain == nil {
            let before: Server? = known.servers.first { $0.name == result.servers[index].name }
            if before?.state == result.servers[index].state { result.servers[index].drain = before?.drain }
        }
        return result
    }
}
