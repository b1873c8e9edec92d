/// What the proxy can serve itself, in place of servers.
public enum ProxyService: String, Codable, CaseIterable, Sendable {
    /// The page, the JSON API, `;csv` and the metrics.
    case dashboard
    /// Only the Prometheus metrics.
    case metrics
}

extension ListenerRules {
    /// The defaults of HAProxy's `stats uri` and `stats realm`.
    public static let defaultStatsURI: String = "/haproxy?stats"
    package static let defaultStatsRealm: String = "HAProxy Statistics"

    /// The URI prefix under which the dashboard is served beside the listener's other traffic; nil for none.
    ///
    /// As in HAProxy, any `stats-*` option enables it. With `service`, those options apply to the service instead.
    public var statsPrefix: String? {
        guard service == nil else { return nil }
        let isEnabled: Bool =
            statsEnable != nil || statsURI != nil || statsAuth != nil || statsRealm != nil || statsRefresh != nil
            || statsScope != nil || statsHideVersion != nil || statsHideAddresses != nil || statsRequest != nil
        return isEnabled ? statsURI ?? Self.defaultStatsURI : nil
    }

    /// Whether the proxy answers some requests with the dashboard or the metrics.
    public var hasService: Bool {
        service != nil || statsPrefix != nil
            || httpRequest?.contains { $0.drop { !$0.isLetter }.hasPrefix("use-service") } == true
    }
}
