import ClusterModel
import ProxyControl

extension ProxySupervisor {
    /// How much more than `patience` a proxy has for a plan, per server in it.
    private static let patiencePerServer = Duration.milliseconds(1)

    /// And for each certificate of a listener and each server that is encrypted: libssl takes milliseconds for one.
    private static let patiencePerContext = Duration.milliseconds(20)

    /// How long a proxy may take to follow such a plan.
    static func patience(for listeners: [PlannedListener]) -> Duration {
        listeners.reduce(patience) { sum, planned in
            let certificates = planned.tls.map { $0.certificates.count + ($0.listed?.count ?? 0) } ?? 0
            return sum + patiencePerServer * planned.listener.servers.count
                + patiencePerContext * (certificates + (planned.serverTLS?.count ?? 0))
        }
    }
}
