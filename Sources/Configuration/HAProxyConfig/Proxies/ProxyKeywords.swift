import ImportReport

/// Where HAProxy honours the keywords of a proxy, and what the report says of those that are not converted.
enum ProxyKeywords {
    /// What the report says of a keyword.
    typealias Listing = (kind: ImportFinding.Kind, explanation: Explanation)

    static let frontendOnly: Set<String> = [
        "bind", "maxconn", "backlog", "default_backend", "use_backend", "monitor-uri", "monitor fail", "monitor-net",
        "timeout client", "timeout client-fin", "option clitcpka", "clitcpka-cnt", "clitcpka-idle", "clitcpka-intvl",
        "unique-id-format", "unique-id-header", "rate-limit", "option accept-invalid-http-request",
        "option disable-h2-upgrade",
    ]
    static let backendOnly: Set<String> = Set(
        [
            "server", "server-template", "default-server", "balance", "hash-type", "cookie", "dynamic-cookie-key",
            "fullconn", "http-check", "tcp-check", "http-reuse", "retries", "retry-on", "stick", "source",
            "timeout check", "timeout connect", "timeout queue", "timeout server", "timeout server-fin",
            "timeout tunnel", "option allbackups", "option persist", "option redispatch", "option srvtcpka",
            "srvtcpka-cnt", "srvtcpka-idle", "srvtcpka-intvl", "option accept-invalid-http-response",
            "option abortonclose", "option prefer-last-server", "use-server", "force-persist", "ignore-persist",
            "option forwarded", "option http-pretend-keepalive",
        ] + checks
    )
    static let httpOnly: Set<String> = [
        "http-request", "http-response", "http-after-response", "redirect", "cookie", "dynamic-cookie-key",
        "http-reuse", "retry-on", "errorfile", "errorfiles", "errorloc", "errorloc302", "errorloc303", "http-error",
        "monitor-uri", "monitor fail", "unique-id-header", "unique-id-format", "option forwardfor", "option persist",
        "option http-keep-alive", "option http-server-close", "option httpclose", "option http-buffer-request",
        "option accept-invalid-http-request", "option accept-invalid-http-response", "option originalto",
        "option http-restrict-req-hdr-names", "option http-pretend-keepalive", "timeout http-request",
        "timeout http-keep-alive", "compression", "reqdeny", "reqideny", "reqdel", "reqidel", "reqrep", "reqirep",
        "stats", "option forwarded", "option prefer-last-server",
    ]
    /// The options that select the kind of health check; the last one wins.
    static let checks: [String] = [
        "option httpchk", "option tcp-check", "option mysql-check", "option pgsql-check", "option redis-check",
        "option smtpchk", "option ssl-hello-chk", "option ldap-check", "option spop-check", "option external-check",
    ]

    static let harmless: Explanation = Explanation("it only tunes or labels HAProxy itself")
    static let logging: Explanation = Explanation("Haven's access log has no equivalent")
    static let headerCase: String = "Haven keeps the case in which a header name arrives, which is lower case in HTTP/2"

    /// Keywords that only observe or tune, and so never decide what becomes of a request.
    static let incidental: [String: Listing] = table([
        (.warning, logging, ["log-format-sd", "error-log-format", "declare", "log-steps"]),
        (
            .note, Explanation("Haven never answers a silent connection, and logs it unless dontlognull is set"),
            ["option http-ignore-probes"]
        ),
        (.warning, Explanation("Haven logs a request when it ends, with its whole size and time"), ["option logasap"]),
        (.warning, Explanation("Haven counts the bytes of a stream when it ends"), ["option contstats"]),
        (.warning, Explanation("Haven counts by listener, not by bind"), ["option socket-stats"]),
        (.missing, Explanation("Haven closes connections in order, not with a reset"), ["option nolinger"]),
        (.missing, Explanation("alerts are set for the whole cluster", "use haven alert create"), ["email-alert"]),
        (.note, Explanation("it only labels the proxy"), ["description", "id", "guid"]),
        (
            .note, Explanation("Haven keeps the state of servers by itself"),
            ["load-server-state-from-file", "server-state-file-name"]
        ),
        (
            .note, Explanation("it tunes HAProxy's own I/O"),
            [
                "option splice-auto", "option splice-request", "option splice-response", "option tcp-smart-accept",
                "option tcp-smart-connect", "option http-no-delay", "option idle-close-on-response",
                "backlog", "bind-process", "grace", "max-keep-alive-queue", "max-session-srv-conns",
                "option http-use-htx",
            ]
        ),
    ])

    /// Keywords without an equivalent for which there is more to say than that.
    static let unsupported: [String: Listing] = table([
        (
            .missing, Explanation("the cluster generates the key, so clients get new cookie values once"),
            ["dynamic-cookie-key"]
        ),
        (
            .warning, Explanation(headerCase),
            ["option h1-case-adjust-bogus-client", "option h1-case-adjust-bogus-server"]
        ),
        (.missing, Explanation("Haven refuses requests without delay"), ["timeout tarpit"]),
        (.missing, Explanation("Haven rejects malformed requests"), ["option accept-invalid-http-request"]),
        (.missing, Explanation("Haven has no external checks", "use agent-check"), ["external-check"]),
        (.missing, Explanation("the kernel chooses the source address"), ["source"]),
        (.missing, Explanation("Haven has no such persistence", "use cookie NAME prefix"), ["appsession"]),
        (
            .missing, Explanation("Haven has no error redirects", "use errorfile"),
            ["errorloc", "errorloc302", "errorloc303"]
        ),
        (
            .missing, Explanation("the pattern is not about one header", "use http-request or http-response"),
            ["reqrep", "reqirep", "rsprep", "rspirep", "reqdel", "reqidel", "rspdel", "rspidel", "reqdeny", "reqideny"]
        ),
    ])

    static func table(_ rows: [(ImportFinding.Kind, Explanation, [String])]) -> [String: Listing] {
        Dictionary(uniqueKeysWithValues: rows.flatMap { row in row.2.map { ($0, (row.0, row.1)) } })
    }
}
