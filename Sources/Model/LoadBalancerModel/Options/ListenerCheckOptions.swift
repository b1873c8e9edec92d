import ConfigurationSchema

/// The listener options that define the health check of its servers.
enum ListenerCheckOptions {
    static let entries: [OptionEntry<Listener>] =
        OptionPart(\Listener.httpCheck, initial: HTTPCheck(), level: 1).entries(http) + services

    private static let http: [OptionEntry<HTTPCheck>] = [
        .custom(
            "httpchk",
            .text(
                syntax: "'[METHOD] [URI] [VERSION]'",
                examples: ["GET /healthcheck", "HEAD / HTTP/1.0"],
                separator: " "
            ),
            default: "a TCP connection",
            level: 1,
            help: """
                Check servers with an HTTP request, in TCP mode too.
                An empty value sends `OPTIONS /`. The method is GET, HEAD, OPTIONS, POST or PUT. The version is HTTP/1.1
                with a Host and HTTP/1.0 without one. HAProxy's old form `'GET / HTTP/1.1\\r\\nHost:\\ NAME'` is
                accepted. Only servers with `check` are checked, and a listener has one kind of check.
                """,
            isSet: { _ in true },
            parse: { setting, _, check throws(WordProblem) in try HTTPCheckWords.setRequest(setting.value, of: &check)
            },
            render: { "\($0.method) \($0.uri)\($0.version.map { " \($0.rawValue)" } ?? "")" }
        )
        .level(2, for: "an explicit version") { $0.version != nil },
        .optional(
            "httpchk-host",
            \.host,
            .grammar("HOST", examples: ["api.example.org"], parse: { $0 }, render: { $0 }),
            default: .text("none"),
            level: 1,
            help:
                "The Host header of the HTTP check. With `\(HTTPCheck.noHost)`, an HTTP/1.1 check is sent without one."
        )
        .level(4, for: "`\(HTTPCheck.noHost)`") { $0.host == HTTPCheck.noHost }
        .refining("httpchk"),
        .plain(
            "expect-status",
            \.expectStatus,
            .grammar(
                "CODE[-CODE][,…]",
                examples: ["200,300-302"],
                separator: ",",
                parse: { text throws(WordProblem) in try HTTPCheckWords.statuses("expect-status", text) },
                render: { $0.map(\.description).joined(separator: ",") }
            ),
            default: HTTPCheck().expectStatus,
            help: """
                The status codes with which the HTTP check passes.
                Up to \(ConfigurationLimits.statusRanges) ranges. It cannot be combined with `http-check='expect …'`.
                """
        )
        .refining("httpchk"),
        .custom(
            "http-check",
            .rules(
                syntax: "'RULE[; RULE…]'",
                examples: [
                    "send hdr Accept text/plain body ping; expect ! string error", "disable-on-404", "send-state",
                ]
            ),
            default: "none",
            level: 2,
            help: """
                HAProxy's `http-check` rules.
                Separate them with `;` or line breaks; a cluster file also takes a list.

                - `send [meth METHOD] [uri URI] [ver VERSION] [hdr NAME VALUE]… [body TEXT]`: the request, with up to
                  \(ConfigurationLimits.checkHeaders) headers. A `Connection` header replaces `Connection: close`, and needs protocol level 7.
                - `expect [!] status CODES`, `rstatus REGEX`, `string TEXT` or `rstring REGEX`: up to
                  \(ConfigurationLimits.checkRules) conditions, all of which must hold. The first 16 KiB of the response
                  are examined.
                - `disable-on-404`: after a 404, a server that is up takes only persistent clients (`stopping` in
                  `haven lb status`). For a server that is down, 404 is a failure.
                - `send-state`: add HAProxy's header `X-Haproxy-Server-State`, with the server's state and load on the
                  checking node.

                Text takes HAProxy's quotes and the escapes `\\r \\n \\t \\xHH`; spaces need quotes or a backslash.
                Regular expressions run in linear time and support `. [ ] ( ) | * + ? {n,m} ^ $ \\d \\w \\s` and a
                leading `(?i)`, but no back-references or look-around.
                """,
            isSet: {
                $0.headers != nil || $0.body != nil || $0.expect != nil || $0.disableOn404 != nil
                    || $0.sendsState != nil
            },
            parse: { setting, _, check throws(WordProblem) in try HTTPCheckWords.setRules(setting.value, of: &check) },
            render: HTTPCheckWords.rules
        )
        .level(7, for: "`send-state`") { $0.sendsState != nil }
        .refining("httpchk"),
    ]

    private static let services: [OptionEntry<Listener>] = [
        service(
            "tcp-check",
            .rules(syntax: "'RULE[; RULE…]'", examples: ["connect port 25; expect rstring ^220; send QUIT"]),
            parse: ServiceCheckWords.script,
            help: """
                Check servers with a script of HAProxy's `tcp-check` rules.
                The rules are `connect [port N]`, `send TEXT`, `send-binary HEX`, and `expect [!]` with `string TEXT`,
                `rstring REGEX` or `binary HEX`; at most \(ConfigurationLimits.checkRules), written as for `http-check`.
                `^` and `$` match the start and end of what has arrived since the last `send`. `expect !` passes when
                the server closes without having sent a match. With TLS, only the first connection is encrypted, and not
                that of a `connect port N`.
                """
        ),
        service(
            "redis-check",
            .text(syntax: "[master|replica]", examples: ["", "master", "replica"]),
            parse: ServiceCheckWords.redis,
            help: """
                Check servers with a Redis `PING`.
                `master` also requires `role:master`, and `replica` requires `role:slave`.
                """
        ),
        service(
            "mysql-check",
            .text(syntax: "['user NAME']", examples: ["user haproxy", ""], separator: " "),
            parse: ServiceCheckWords.mysql,
            help: """
                Check servers with a MySQL login without a password.
                Without a user the check reads only the greeting. MySQL counts that towards `max_connect_errors` and
                eventually blocks the node, so give a user. `post-41` is accepted; `pre-41` is not supported.
                """
        ),
        service(
            "pgsql-check",
            .text(syntax: "'user NAME'", examples: ["user haproxy"], separator: " "),
            parse: ServiceCheckWords.postgres,
            help: "Check servers by starting a PostgreSQL session, up to the authentication request."
        ),
        .optional(
            "passive-check-factor",
            \.passiveCheckFactor,
            .integer(1...100),
            default: .value(1),
            level: 2,
            help: """
                Multiply the check interval by this on nodes that hold no virtual IP of the listener.
                A node that takes over such an address checks all servers within 2s.
                """
        ),
        .optional(
            "role-status",
            \.roleStatus,
            .grammar(
                "CODE[-CODE][,…]|none",
                examples: ["429,472-473", "none"],
                separator: ",",
                parse: { text throws(WordProblem) in
                    text == "none" ? [] : try HTTPCheckWords.statuses("role-status", text)
                },
                render: { $0.isEmpty ? "none" : $0.map(\.description).joined(separator: ",") }
            ),
            default: .text("those of Patroni and Vault"),
            level: 5,
            help: """
                The status codes with which a healthy server in another role fails the HTTP check.
                It gets no clients, but is no problem in `haven status`. The default is 503 for Patroni's role paths,
                such as `/primary` and `/replica`, and for `/` on check port 8008; and 429, 472 and 473 for Vault's
                `/v1/sys/health`.
                """
        ),
        .optional(
            "error-threshold",
            \.errorThreshold,
            .integer(0...99),
            default: .value(Listener.defaultErrorThreshold),
            level: 5,
            help: """
                The percentage of failing requests above which `haven status` reports a problem.
                A request fails with a 5xx or without a response, and in TCP mode if it reaches no server. It counts for
                the listener or pool that has the servers. 0 turns this off, and the comparison of its servers too.
                """
        ),
        .optional(
            "critical",
            \.isCritical,
            .boolean,
            default: .text("false for a pool that is idle by design"),
            level: 6,
            help: """
                Whether clients suffer when its servers are down.
                With `false`, its servers raise no finding and move no virtual IP. By default that applies to pools for
                ACME challenges, to maintenance pages and to empty pools that only refuse. `haven lb sync` keeps it.
                """
        ),
    ]

    /// One of the options that share `Listener.serviceCheck`, and so exclude each other.
    private static func service(
        _ name: String,
        _ values: OptionValues,
        parse: @escaping @Sendable (String) throws(WordProblem) -> ServiceCheck,
        help: String
    ) -> OptionEntry<Listener> {
        .custom(
            name,
            values,
            default: "none",
            level: 2,
            help: help,
            isSet: { $0.serviceCheck?.word == name },
            parse: { setting, _, listener throws(WordProblem) in
                let check: ServiceCheck = try parse(setting.value)
                if let other: ServiceCheck = listener.serviceCheck {
                    throw WordProblem(name, "\(other.word) and \(name) are mutually exclusive", remedy: "remove one")
                }
                listener.serviceCheck = check
            },
            render: { $0.serviceCheck.map(ServiceCheckWords.text) }
        )
    }
}
