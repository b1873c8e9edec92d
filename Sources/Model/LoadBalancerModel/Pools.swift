package import ConfigurationSchema

extension Listener {
    /// The options that concern the client's connection or routing, which a pool does not have.
    public static let clientSideOptions: Set<String> = Set(
        ListenerTLSOptions.names + ListenerLogOptions.names + [
            "bind", "accept-proxy", "maxconn", "head-size", "head-fields", "timeout-client", "timeout-http-request",
            "timeout-http-keep-alive", "clitcpka", "clitcpka-idle", "clitcpka-intvl", "clitcpka-cnt",
            "forwarded-proto", "use_backend", "default_backend", "monitor-uri", "monitor-fail", "unique-id-format",
            "unique-id-header", "timeout-client-fin", "h2-max-concurrent-streams", "rate-limit-sessions",
            "http-buffer-request",
        ]
    )

    /// "pool" or "listener", for messages.
    public var kindName: String { isPool ? "pool" : "listener" }

    /// Whether a computed `use_backend` name may select it.
    ///
    /// As in HAProxy, a plain frontend is no pool.
    public var takesRoutedRequests: Bool { isPool || !servers.isEmpty }

    /// Whether `X-Forwarded-For` is added unless `forwardfor` is set.
    ///
    /// A pool leaves that to the listener.
    public var forwardsForByDefault: Bool { mode == .http && !isPool }

    /// The error for one of `clientSideOptions` on a pool.
    package static func refusalOnPool(_ option: String) -> WordProblem {
        let remedy: String =
            option == "bind"
            ? "create a listener that routes to it with default_backend or use_backend"
            : "set it on the listeners that route to this pool"
        return WordProblem(option, "a pool cannot have \(option)", remedy: remedy)
    }
}
