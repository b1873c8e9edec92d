import Balancing
import LoadBalancerModel
import Primitives
import ProxyControl

/// `http-check send-state`.
extension Supervisor {
    /// What a check tells a server about itself, in HAProxy's format.
    func stateHeader(for server: Int32) -> CheckHeader? {
        guard let place = places[server] else { return nil }
        let pool: LiveListener = listeners[place.listener]
        let live: LiveServer = pool.servers[place.server]
        let isUnix: Bool = live.configuration.path != nil
        let weights: Int = pool.servers.reduce(0) { $0 + ($1.condition.isEligible ? $1.condition.weight : 0) }
        let sessions: UInt64 = pool.servers.reduce(0) { $0 &+ threads.connections(to: $1.id) }
        let parts: [String] = [
            Self.state(of: live),
            "address=\(isUnix ? "unix" : live.configuration.endpoint.address.description)",
            "port=\(isUnix ? "" : String(live.configuration.endpoint.port))",
            "name=\(pool.planned.listener.name)/\(live.configuration.name)",
            "node=\(HostName.text)",
            "weight=\(live.condition.weight)/\(weights)",
            "scur=\(threads.connections(to: server))/\(sessions)",
            "qcur=\(live.limit == nil ? 0 : threads.places.waiting(for: server))",
        ]
        return CheckHeader("x-haproxy-server-state", parts.joined(separator: "; "))
    }

    private static func state(of live: LiveServer) -> String {
        let word: String = !live.health.isUp ? "DOWN" : live.isStopping ? "NOLB" : "UP"
        let (count, limit): (Int, Int) = live.health.progress
        return live.health.pace == .inTransition ? "\(word) \(count)/\(limit)" : word
    }
}
