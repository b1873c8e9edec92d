import ClusterModel
import LoadBalancerModel

extension ClusterConfiguration {
    /// Leaves out the log targets that the release of protocol level 5 does not import, so that all nodes sync the same.
    mutating func reduceToLevel5() {
        for index in listeners.indices {
            let requestLevel: LogTarget.Level = listeners[index].requestLogLevel
            listeners[index].logTargets.removeAll { !$0.accepts(requestLevel) }
            if listeners[index].logTargets.isEmpty { listeners[index].accessLog?.tag = nil }
            if listeners[index].accessLog == AccessLogSettings() { listeners[index].accessLog = nil }
        }
    }
}
