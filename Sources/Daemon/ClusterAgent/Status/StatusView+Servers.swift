import ClusterModel
import LoadBalancerModel
import ReplicatedState
import RequestCore

extension ClusterState {
    /// Names servers that belong to no node although others of their listener do: they are neither drained for a
    /// standby nor taken out when their node is lost.
    var unownedServerWarnings: [String] {
        configuration.listeners.compactMap { listener in
            let remote: [Server] = listener.servers.filter { $0.path == nil }
            let unowned: [String] = remote.filter { $0.clusterNode(in: self) == nil }.map(\.name)
            guard let first = unowned.first, unowned.count < remote.count else { return nil }
            let subject: String =
                unowned.count == 1 ? "server \(first) belongs" : "\(first) and \(unowned.count - 1) more belong"
            return "\(listener.kindName) \(listener.name): \(subject) to no node, unlike its other servers; "
                + "if it runs on one: haven lb server set \(listener.name) \(first) node NODE"
        }
    }
}
