import ConfigurationSchema
import Primitives

extension OptionType<Milliseconds> {
    /// The timeout of a wait that must end, where HAProxy's 0 (no timeout) is refused.
    fileprivate static var timeout: OptionType {
        let duration: OptionType = .duration(1...Milliseconds.longest)
        return duration.parsed { setting, bare throws(WordProblem) in
            let time: Milliseconds = try duration.parse(setting, bare)
            if time == 0 { throw setting.refused(expected: "a long timeout instead, such as 1d") }
            return time
        }
    }

    /// An inactivity timeout, where 0 is the longest one, so that a vanished peer is still noticed.
    fileprivate static var idleTimeout: OptionType { timeout.spelling("0", as: .longest) }
}

/// The listener options for timeouts and retries.
enum ListenerTimingOptions {
    static let timeouts: [OptionEntry<Listener>] = [
        .plain(
            "timeout-connect",
            \.timeouts.connect,
            .timeout,
            default: 5000,
            help: """
                The longest wait for a connection to a server.
                If another server can be tried, an unanswered attempt is aborted sooner: after 300 ms or four times
                that server's usual connect time, doubled with each attempt. The last attempt gets the whole timeout.
                """
        ),
        .plain(
            "timeout-client",
            \.timeouts.client,
            .idleTimeout,
            default: 60_000,
            help: """
                The longest inactivity of a client.
                In TCP mode it [ends only the direction](proxy.md#how-connections-end) towards the server.
                A client that stalls in a request body gets 408; one that does not read its response is reset. `0`
                means 49 days.
                """
        ),
        .plain(
            "timeout-server",
            \.timeouts.server,
            .idleTimeout,
            default: 60_000,
            help: """
                The longest inactivity of a server.
                In TCP mode it ends only the direction towards the client.
                The client gets 504 before the response has begun, and a reset after that. `0` means 49 days.
                """
        ),
        .plain(
            "timeout-http-request",
            \.timeouts.httpRequest,
            .timeout,
            default: 10_000,
            help: """
                The time that a client has to send a complete request head.
                It counts from the connection for the first request, and from the first byte for later ones. An
                incomplete head gets 408; a silent client is closed. The timeout also bounds the PROXY protocol header,
                and a TLS handshake has the same time before the first head.
                """
        ),
        .optional(
            "timeout-http-keep-alive",
            \.timeouts.httpKeepAlive,
            .idleTimeout,
            default: .text("as timeout-http-request"),
            level: 2,
            help: "The longest wait for the next request on a keep-alive connection. `0` means 49 days."
        ),
        .optional(
            "timeout-tunnel",
            \.timeouts.tunnel,
            .idleTimeout,
            default: .text("\(ListenerTimeouts.usualTunnel) in HTTP mode, none in TCP mode"),
            level: 1,
            help: """
                The longest inactivity of both sides of a tunnel, such as a WebSocket.
                In TCP mode it replaces `timeout-client` and `timeout-server` once the server is connected. `0` means
                49 days.
                """
        ),
        .optional(
            "tunnel-side-timeouts",
            \.timeouts.isTunnelPerSide,
            .boolean,
            default: .omitted(false),
            level: 7,
            help: "Without `timeout-tunnel`, apply `timeout-client` and `timeout-server` to tunnels, as in TCP mode."
        )
        .requiring(.httpMode),
        .optional(
            "timeout-client-fin",
            \.timeouts.clientFin,
            .timeout,
            default: .text("none"),
            level: 4,
            help: """
                The longest inactivity of a client after the server has closed its side of a tunnel or TCP connection.
                It frees the connections of clients that have vanished, which `timeout-tunnel` would keep for long. It
                also applies to a client that has closed its side and does not read the rest.
                """
        ),
        .optional(
            "timeout-server-fin",
            \.timeouts.serverFin,
            .timeout,
            default: .text("none"),
            level: 4,
            help: """
                The longest inactivity of a server after the client has closed its side of a tunnel or TCP connection.
                It also applies to a server that has closed its side and does not read the rest.
                """
        ),
        .optional(
            "timeout-queue",
            \.timeouts.queue,
            .timeout,
            default: .text("as timeout-connect"),
            level: 2,
            help: """
                The longest wait for a connection slot at a server that has reached its `maxconn`.
                The client then gets 503 with the reason `queue-timeout`.
                """
        ),
        .optional(
            "timeout-check",
            \.timeouts.check,
            .timeout,
            default: .text("none"),
            level: 1,
            help: """
                The longest wait for the response to a health check, once it is connected.
                Without it, a whole check may take the server's `inter`, and at least 1s.
                """
        ),
    ]

    static let retries: [OptionEntry<Listener>] = [
        .plain(
            "retries",
            \.retries,
            .integer(0...100),
            default: 3,
            help: """
                How often a failed attempt to reach a server is repeated.
                A client without persistence goes to the next server at once. A server that refused the connection is
                tried again after 1s, or after `timeout-connect` if that is shorter. A failed TLS handshake counts as a
                failed connection.
                """
        ),
        .custom(
            "redispatch",
            .text(syntax: "true|false|N", examples: ["false", "2"]),
            default: "true",
            level: 1,
            help: """
                Which retries of a persistent client go to another server.
                `N` selects every Nth retry and `-N` the Nth from the end, with N up to 100. `true` is -1, the last
                retry, and `false` is 0, none. When a server's node is lost, its clients go elsewhere in any case.
                Unlike in HAProxy, this is on by default.
                """,
            isSet: { !$0.redispatch || $0.redispatchInterval != nil },
            parse: { setting, _, listener throws(WordProblem) in
                try RetryWords.setRedispatch(setting.value, of: &listener)
            },
            render: RetryWords.redispatch
        )
        .level(2, for: "numbers other than 0 and -1") { $0.redispatchInterval != nil },
        .optional(
            "retry-on",
            \.retryOn,
            .grammar(
                "'CAUSE…'",
                examples: ["conn-failure empty-response 503", "none"],
                separator: ",",
                parse: RetryWords.retryOn,
                render: RetryWords.text
            ),
            default: .omitted([.connectionFailure]),
            level: 2,
            help: """
                The failures after which a request is retried.
                The causes are `conn-failure`, `empty-response`, `junk-response`, `response-timeout`, `401`, `403`,
                `404`, `408`, `425` and `500` to `504`, between spaces or commas. `all-retryable-errors` stands for the
                first four with 500, 502, 503 and 504. `none` disables retries. TCP mode has only `conn-failure`.

                These attempts count towards `retries`; after the last one the client gets the last response. A request
                is resent only if it arrived in one piece of at most 16 KiB and no part of a response has reached the
                client. Unlike in HAProxy, only GET, HEAD, OPTIONS, PUT and DELETE are resent, unless the list contains
                `non-idempotent`.
                """
        ),
        .optional(
            "persist",
            \.persist,
            .boolean,
            default: .omitted(false),
            level: 2,
            help: """
                Send a client to the server of its cookie even if that server is down or in maintenance.
                This is HAProxy's `option persist`. It does not apply to a server whose node is lost, that is withdrawn
                for a planned stop, or whose timed drain has ended.
                """
        )
        .requiring(.httpMode),
    ]
}
