import Primitives
public import RuleLanguage

/// What one listener or pool serves by `service` or the `stats-*` options.
public struct ServiceSite: Hashable, Sendable {
    /// What is served.
    public let service: ProxyService
    /// The URI prefix that its routes are relative to.
    public let root: [UInt8]
    /// Whether it takes the requests under `root` from other traffic, as HAProxy's stats page does.
    public let intercepts: Bool
    /// The only listeners and pools that it shows; nil for all.
    public let scope: Set<String>?
    /// `stats-refresh`.
    public let refreshSeconds: Int64?
    /// `stats-hide-version`.
    public let hidesVersion: Bool
    /// `stats-hide-addresses`.
    public let hidesAddresses: Bool

    /// The site of the listener or pool `owner`; nil if it has none.
    public init?(_ rules: ListenerRules, owner: String) {
        let prefix: String? = rules.statsPrefix
        guard rules.service != nil || prefix != nil else { return nil }
        service = rules.service ?? .dashboard
        root = Array((prefix ?? rules.statsURI ?? (service == .metrics ? "/metrics" : "/")).utf8)
        intercepts = prefix != nil
        scope = rules.statsScope.map { names in Set(names.map { $0 == "." ? owner : $0 }) }
        refreshSeconds = rules.statsRefresh.map { $0.count / 1000 }
        hidesVersion = rules.statsHideVersion == true
        hidesAddresses = rules.statsHideAddresses == true
    }
}
