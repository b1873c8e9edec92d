import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives

/// Detects a single-writer listener that would share its port with another load balancer on this node.
struct SharedWriter: Sendable {
    /// The binds that a change adds and that lead to a single writer.
    private(set) var binds: [(endpoint: Endpoint, place: ConfigurationPlace)] = []

    init(from current: ClusterConfiguration, to wanted: ClusterConfiguration) {
        let writers: Set<String> = Set(wanted.listeners.lazy.filter(\.sticksTogether).map(\.name))
        if writers.isEmpty { return }
        let added: Set<Endpoint> = Set(wanted.listeners.flatMap(\.binds)).subtracting(
            current.listeners.flatMap(\.binds)
        )
        if added.isEmpty { return }
        let routing: PoolRouting = PoolRouting(wanted.listeners, files: wanted.ruleFiles ?? [])
        for (index, listener) in wanted.listeners.enumerated()
        where !writers.isDisjoint(with: [listener.name] + routing.pools(of: listener.name)) {
            let place: ConfigurationPlace = .init(.listeners, index: index, label: "listener \"\(listener.name)\"")
            binds += listener.binds.filter(added.contains).map { ($0, place.at("bind")) }
        }
    }

    func objections(listening: Set<Endpoint>) -> [ConfigurationProblem] {
        binds.filter { listening.contains($0.endpoint) }.map { bind, place in
            ConfigurationProblem(
                place,
                "another program listens on \(bind) and may use a different server, so clients could write to two servers",
                remedy: "stop that program first, or use haven takeover or --force"
            )
        }
    }
}
