import Balancing
import LoadBalancerModel
import ProxyControl

extension LiveServer {
    /// The most requests at once; nil for any number.
    ///
    /// While the server's share grows, the limit grows with it, as in HAProxy.
    var limit: Int? { configuration.maxConnections.map(grown) }

    /// The same while there is little load; nil where the limit does not follow the load.
    fileprivate var leastLimit: Int? { configuration.minConnections.map(grown) }

    private func grown(_ limit: Int) -> Int { max(1, limit * sixteenths / SlowStart.whole) }
}

extension LiveListener {
    /// Whether any of its servers has a limit.
    var isLimited: Bool { servers.contains { $0.configuration.maxConnections != nil } }

    /// What counts for its servers.
    ///
    /// - Parameter shares: Their shares in new clients.
    /// - Returns: A rule for each server.
    func limits(shares: [Int]) -> [ServerPlaces.Rule] {
        let listener = planned.listener
        let full = listener.fullConnections ?? LoadedLimit.usualFull(maxConnections: listener.maxConnections)
        return zip(servers, shares).map { server, share in
            ServerPlaces.Rule(
                server: server.id,
                limit: server.limit ?? 0,
                least: server.leastLimit ?? 0,
                full: full,
                longest: server.configuration.maxQueue ?? 0,
                takesAnybody: share > 0
            )
        }
    }
}

extension Supervisor {
    /// Notes the limits of a table that was just published.
    ///
    /// They count when every loop has taken over that table: by then all know the servers, and each has counted the requests
    /// that are under way, which take no places while a listener has no limits. Only that a server takes no new clients any
    /// more counts at once.
    func announceLimits(_ limits: [Int32: [ServerPlaces.Rule]]) {
        var rules: [Int32: [ServerPlaces.Rule]] = [:]
        for live in listeners where live.isLimited || limited.contains(live.id) { rules[live.id] = limits[live.id] }
        // What has left the plan hands on nothing any more; its clients are told by the loops.
        for listener in limited where rules[listener] == nil { rules[listener] = [] }
        for rule in rules.values.joined() where !rule.takesAnybody { threads.places.refuseAnybody(rule.server) }
        newLimits = rules.isEmpty ? nil : (publishedSerial, rules)
    }

    /// Puts limits in force whose table every loop uses; `applied` is the oldest one in use.
    func applyLimits(_ applied: UInt64) {
        guard let (serial, rules) = newLimits, serial <= applied else { return }
        newLimits = nil
        for (listener, rules) in rules { threads.places.configure(listener, rules) }
        limited = Set(listeners.filter(\.isLimited).map(\.id))
    }
}
