import ConfigurationSchema
import Primitives

/// The listener options for TCP keepalive, for closing HTTP connections and for malformed responses.
package enum ListenerConnectionOptions {
    /// The option that sets all of `keepAliveSwitches` at once, and is never written itself.
    package static let keepAliveShorthand: String = "tcpka"
    /// The options that enable keepalive on one side.
    package static let keepAliveSwitches: [String] = ["clitcpka", "srvtcpka"]

    static let entries: [OptionEntry<Listener>] =
        http + [abortOnClose, preferLastServer] + HTTP2Options.listener + [bothSides]
        + keepAlive("clitcpka", \.clientKeepAlive, peer: "client")
        + keepAlive("srvtcpka", \.serverKeepAlive, peer: "server")

    private static let http: [OptionEntry<Listener>] = [
        .optional(
            "http-connection",
            \.connectionMode,
            .choice(),
            default: .omitted(.keepAlive),
            level: 3,
            help: """
                Which connections are closed after each response.

                - `http-keep-alive`: neither.
                - `http-server-close`: the server connection.
                - `httpclose`: the server connection and the client connection.

                As in HAProxy, the server connection is closed if either the listener or the chosen pool asks for it,
                and only the listener decides about the client connection.
                """
        )
        .requiring(.httpMode),
        .optional(
            "http-pretend-keepalive",
            \.pretendsKeepAlive,
            .boolean,
            default: .omitted(false),
            level: 7,
            help: """
                Do not send `Connection: close` to a server whose connection `http-connection` closes.
                Some servers would otherwise end their responses by closing, without a length. The setting of the chosen
                pool counts.
                """
        )
        .requiring(.httpMode),
        .optional(
            "http-buffer-request",
            \.buffersRequests,
            .boolean,
            default: .omitted(false),
            level: 7,
            help: """
                Wait for a request's body before running rules and choosing a server.
                A slow upload then occupies no server. The wait ends when the request is complete or has 16 KiB, and
                `timeout-http-request` limits it. The proxy answers `Expect: 100-continue` itself, except over HTTP/2,
                where such a request does not wait. The setting of the listener that accepts the client counts.
                """
        )
        .requiring(.httpMode),
        .optional(
            "accept-invalid-http-response",
            \.acceptsInvalidResponses,
            .boolean,
            default: .omitted(false),
            level: 3,
            help: """
                Repair malformed responses that have only one reading, instead of answering 502.
                Examples are lines that end in a bare LF and a `Content-Length` that is repeated with the same value.
                The client always receives a well-formed response. Ambiguous framing, such as two different lengths,
                still becomes 502 with the reason `bad-response`.
                """
        )
        .requiring(.httpMode),
    ]

    private static let abortOnClose: OptionEntry<Listener> = .optional(
        "abortonclose",
        \.abortsOnClose,
        .boolean,
        default: .omitted(false),
        level: 4,
        help: """
            Abort a request as soon as its client closes the connection.
            This frees the server's connection slot when a client abandons a slow request or a long poll. A client that
            only closes its sending side looks the same, and gets 400. In TCP mode the option applies only while a
            connection waits in a queue. The setting of the chosen pool counts.
            """
    )

    private static let preferLastServer: OptionEntry<Listener> = .optional(
        "prefer-last-server",
        \.prefersLastServer,
        .boolean,
        default: .omitted(false),
        level: 5,
        help: """
            Send the requests of one client connection to the same server while that takes new clients.
            Cookies, stick tables and hashes take precedence.
            """
    )
    .requiring(.httpMode)

    private static let bothSides: OptionEntry<Listener> = .custom(
        keepAliveShorthand,
        .boolean,
        default: "true",
        level: 3,
        help: """
            Set both `clitcpka` and `srvtcpka`.
            The configuration shows those two in its place.
            """,
        isSet: { _ in false },
        parse: { setting, bare, listener throws(WordProblem) in
            for name in keepAliveSwitches {
                try Listener.options.apply(Setting(name: name, value: setting.value), to: &listener, bare: bare)
            }
        }
    )

    private static func keepAlive(
        _ name: String,
        _ field: any WritableKeyPath<Listener, TCPKeepAlive?> & Sendable,
        peer: String
    ) -> [OptionEntry<Listener>] {
        let entries: [OptionEntry<TCPKeepAlive>] = [
            .optional(
                name,
                \.isEnabled,
                .boolean,
                default: .omitted(true),
                level: 3,
                help: """
                    Send TCP keepalive probes on idle \(peer) connections.
                    They detect a \(peer) that has vanished, and keep the state in firewalls alive. Unlike in HAProxy,
                    this is on by default.
                    """
            ),
            .optional(
                "\(name)-idle",
                \.idle,
                probeTime,
                default: .text("\(TCPKeepAlive.defaultIdle), or net.ipv4.tcp_keepalive_time if lower"),
                level: 3,
                help: """
                    How long a \(peer) connection is idle before the first keepalive probe.
                    A number without a unit is in seconds, and fractions of a second are rounded up.
                    """
            ),
            .optional(
                "\(name)-intvl",
                \.interval,
                probeTime,
                default: .text("\(TCPKeepAlive.defaultInterval), or net.ipv4.tcp_keepalive_intvl if lower"),
                level: 3,
                help: """
                    The time between keepalive probes to a \(peer).
                    A number without a unit is in seconds, and fractions of a second are rounded up.
                    """
            ),
            .optional(
                "\(name)-cnt",
                \.count,
                .integer(1...TCPKeepAlive.mostProbes),
                default: .text("net.ipv4.tcp_keepalive_probes, usually 9"),
                level: 3,
                help: "The unanswered keepalive probes after which a \(peer) connection is dropped."
            ),
        ]
        return OptionPart(field, initial: TCPKeepAlive(), level: 3, isDroppedWhenEmpty: true).entries(entries)
    }

    /// HAProxy reads these two times in seconds, unlike its timeouts.
    private static var probeTime: OptionType<Milliseconds> {
        let duration: OptionType<Milliseconds> = .duration(1000...TCPKeepAlive.longestTime)
        return duration.parsed { setting, bare throws(WordProblem) in
            try duration.parse(setting, bare == .refused ? .refused : .seconds)
        }
    }
}
