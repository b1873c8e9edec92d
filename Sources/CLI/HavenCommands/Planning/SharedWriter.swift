import ClusterModel
import LoadBalancerModel
import Primitives

/// Detects a single-writer listener that would share its port with another load balancer on this node.
enum SharedWriter {
    static func objections(
        from current: ClusterConfiguration,
        to wanted: ClusterConfiguration,
        on host: HostAccess
    ) -> [String] {
        let own: Set<Endpoint> = Set(current.listeners.flatMap(\.binds))
        let added: [Listener] = wanted.listeners.filter { $0.sticksTogether && own.isDisjoint(with: $0.binds) }
        if added.isEmpty { return [] }
        let taken: Set<Endpoint> = Set(TCPSocket.all(on: host).filter(\.isListening).map(\.local))
        return added.compactMap { listener in
            listener.binds.first(where: taken.contains).map { bind in
                "listener \(listener.name): another program listens on \(bind) and may use a different server, so "
                    + "clients could write to two servers; stop that program first, or use haven takeover or --force"
            }
        }
    }
}
