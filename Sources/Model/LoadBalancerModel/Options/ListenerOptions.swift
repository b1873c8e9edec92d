public import ConfigurationSchema
import Primitives
import RuleLanguage

extension Listener {
    /// The options of a listener: HAProxy's keywords, with `-` in place of a space.
    public static let options: OptionTable<Listener> = OptionTable(
        "listener option",
        ListenerOptions.groups.flatMap { group in group.entries.map { $0.under(group.heading) } },
        unsupported: ListenerOptions.unsupported
    )

    /// The options that `--help` lists first.
    public static let commonOptions: Set<String> = [
        "bind", "mode", "balance", "cookie", "timeout-connect", "timeout-client", "timeout-server", "forwardfor",
        "maxconn", "httpchk", "crt", "default-server",
    ]
}

extension OptionCondition<Listener> {
    static var httpMode: OptionCondition { OptionCondition("mode=http") { $0.mode == .http } }
}

/// The listener options other than timeouts, retries, health checks and TLS.
enum ListenerOptions {
    /// The whole table, by the headings of `--help`.
    fileprivate static let groups: [(heading: String, entries: [OptionEntry<Listener>])] = [
        ("Balancing", balancing),
        ("Timeouts", ListenerTimingOptions.timeouts),
        ("Retries", ListenerTimingOptions.retries),
        ("Connections, stickiness and limits", connections + ListenerConnectionOptions.entries),
        ("Health checks", ListenerCheckOptions.entries),
        ("TLS", ListenerTLSOptions.entries),
        ("Rules, headers and the dashboard", ListenerRuleOptions.entries),
        ("Logging", ListenerLogOptions.entries),
    ]

    static let balancing: [OptionEntry<Listener>] = [
        .custom(
            "bind",
            .text(
                syntax: "ADDRESS:PORT[,…]",
                examples: [
                    "192.168.0.30:80,[2001:db8::30]:80", "*:80,unix@/run/web.sock mode 660 group www-data",
                    "*:80 interface eth0 accept-proxy,*:443 ssl crt /etc/haven/tls/web.pem",
                ],
                separator: ","
            ),
            default: "required",
            level: 1,
            help: """
                Where the listener accepts connections.
                Up to \(ConfigurationLimits.bindsPerListener) binds, in HAProxy's spellings; no two listeners may share one.
                `*:PORT` and `:PORT` mean every IPv4 address. `[::]:PORT` and `:::PORT` mean every IPv6 and IPv4
                address, and are stored as two binds. `FIRST-LAST` is a range of ports. The prefixes `ipv4@`, `ipv6@`,
                `tcp@`, `tcp4@` and `tcp6@` are accepted. A host name is resolved once, where the command runs, and its
                address is stored. The address may be a virtual IP that the node does not hold yet, as with HAProxy's
                `transparent`.

                Keywords after an address apply to that address alone:

                - `ssl`: use TLS. Once a bind has `ssl`, those without it are clear text. Any TLS option may follow as a
                  keyword, such as `crt PATH` or `strict-sni`, and replaces the listener's for this bind.
                - `accept-proxy`: expect a PROXY protocol header.
                - `v6only`: leave IPv4 out of `[::]`. `v4v6` is the default.
                - `interface NAME`: accept only connections that arrive on this network interface.

                `unix@PATH [mode OCTAL] [user NAME] [group NAME]` listens on a Unix socket on each node, by default with
                mode 660 and owner root. The path has at most \(ConfigurationLimits.boundPath) bytes. The agent creates
                and removes the socket, and replaces an existing file only if it is a socket without a listener. Its
                clients have no address: they get no `X-Forwarded-For`, and `balance=source` and `stick='on src'` treat
                them as one client. `abns@NAME` listens in the abstract namespace, where every local user can connect.
                `fd@`, `sockpair@`, UDP and QUIC are not supported.
                """,
            isSet: { !$0.isPool },
            parse: { setting, _, listener throws(WordProblem) in try BindWords.set(setting.value, of: &listener) },
            render: BindWords.text
        )
        .level(2, for: "Unix sockets") { $0.localBinds != nil }
        .level(3, for: "`ssl`, `accept-proxy`, `interface`, `abns@` or more than 16 binds; 2 for Unix sockets") {
            $0.bindSettings != nil || $0.binds.count + ($0.localBinds?.count ?? 0) > BindWords.shortList
                || $0.localBinds?.contains { ListeningPlace.local($0.path).isAbstract } == true
        },
        .plain(
            "mode",
            \.mode,
            .choice(),
            default: .tcp,
            alwaysWritten: true,
            help: "Whether the proxy relays a byte stream or parses HTTP requests and responses."
        ),
        .plain(
            "balance",
            \.balance,
            .choice(aliases: ["random(2)": .random]),
            default: .roundRobin,
            alwaysWritten: true,
            help: """
                The load-balancing algorithm.
                It applies when neither a cookie nor a stick table selects the server.

                - `roundrobin`, `static-rr`: each server in turn, by weight.
                - `leastconn`: the fewest connections for its weight, counted over all threads of this node's proxy.
                - `source`: a hash of the client's address, which gives the same server on every node.
                - `uri`: a hash of the path without its query. Requires `mode=http`.
                - `first`: the first usable server in the order of the configuration.
                - `random`, `random(2)`: of two servers drawn by weight, the one with fewer connections.

                `hdr(NAME)`, `url_param NAME` and `hash EXPRESSION` set `balance-hash`. `rdp-cookie` and other counts
                for `random` are not supported.
                """
        )
        .shorthand { setting, listener in
            guard let key: String = ListenerRules.balanceHash(setting.value) else { return false }
            listener.balance = .roundRobin
            listener.changeRules { $0.balanceHash = key }
            return true
        },
        ListenerRuleOptions.balanceHash,
        .plain(
            "hash-type",
            \.hashType,
            .choice(),
            default: .mapBased,
            help: """
                How `balance=source`, `balance=uri` and `balance-hash` map a hash to a server.
                `map-based` spreads clients evenly, but a change of the servers moves most of them. `consistent` moves
                only the clients of the server that left or joined. A hashed client is redispatched like one with a
                cookie. The shares match HAProxy's, but the server of a given client does not. Hash functions and
                modifiers are not supported.
                """
        ),
        .plain(
            "allbackups",
            \.allBackups,
            .boolean,
            default: false,
            help: "Balance over all `backup` servers instead of using only the first."
        ),
        .optional(
            "cookie",
            \.cookie,
            .grammar(
                "'NAME [KEYWORD…]'",
                examples: [
                    "SERVERID insert indirect nocache", "JSESSIONID prefix",
                    "SRV insert preserve postonly maxidle 30m maxlife 8h dynamic",
                    "SRV insert httponly secure domain .example.org attr SameSite=Lax",
                ],
                separator: " ",
                parse: CookieWords.parse,
                render: CookieWords.text
            ),
            default: .text("none"),
            level: 1,
            help: cookieHelp
        )
        .requiring(.httpMode)
        .level(2, for: "anything but `insert`, `indirect` and `nocache`") { listener in
            listener.cookie.map { $0 != CookiePersistence(name: $0.name, indirect: $0.indirect, noCache: $0.noCache) }
                ?? false
        },
    ]

    private static let cookieHelp: String = """
        Cookie persistence: a cookie with a server's `cookie` value sends the client back to that server.
        This holds while the server drains or has weight 0. A cookie that names no usable server is replaced.

        - `insert`: the proxy sets the cookie, unless it followed the one that the client sent.
        - `rewrite`: the application sets the cookie, and the proxy replaces its value. Excludes `indirect`.
        - `prefix`: the application sets the cookie; clients see `VALUE~ORIGINAL`, and servers only `ORIGINAL`.
        - None of these three: the application sets the servers' values, and the proxy only reads them.
        - `indirect`: servers do not see the cookie, and their `Set-Cookie` of that name is removed from responses to
          clients that the cookie sent there.
        - `preserve`: a `Set-Cookie` of that name from the server passes and wins. Requires `insert` or `indirect`.
        - `dynamic`: servers without a `cookie` value get one computed from their address and port. The key is
          generated, replicated with the configuration and never shown; the values differ from HAProxy's.

        These keywords require `insert`; HAProxy ignores them in the other modes:

        - `nocache`: add `Cache-control: private` to a cacheable response that sets the cookie.
        - `postonly`: set the cookie only in responses to POST.
        - `httponly`, `secure`, `domain DOMAIN`, `attr ATTRIBUTE`: attributes of the cookie. `domain` and `attr` may
          each be given \(ConfigurationLimits.cookieAttributes) times, with up to
          \(ConfigurationLimits.cookieAttributeLength) bytes.
        - `maxidle TIME`, `maxlife TIME`: ignore a cookie that was unused for that long, or is that old. The time is at
          least 1s and needs a unit. The cookie becomes `VALUE|last|first`.
        """

    static let connections: [OptionEntry<Listener>] = [
        .optional(
            "http-reuse",
            \.reuse,
            .choice(),
            default: .omitted(.always),
            level: 2,
            help: """
                Which idle server connections may carry a request.

                - `never`: only those that served the same client.
                - `safe`: any, but a client's first request opens a new one.
                - `aggressive`: any, but a client's first request takes only one that has served several requests.
                - `always`: any.

                HAProxy's default is `safe`. Haven resends an idempotent request if the server has just closed the
                connection. In every mode, other requests get a new connection until the server has shown that it keeps
                its connections open. A client that authenticates with NTLM or Negotiate is served as with `never` from
                then on.
                """
        )
        .requiring(.httpMode),
        .optional(
            "accept-proxy",
            \.acceptsProxy,
            .boolean,
            default: .omitted(false),
            level: 2,
            help: """
                Require a PROXY protocol header, version 1 or 2, on every connection.
                Its address replaces the client's everywhere; with LOCAL, UNKNOWN or a Unix socket the peer's own
                address is used. The header precedes TLS, must arrive within `timeout-http-request` and has at most 4096
                bytes; a checksum in it is verified. A connection without one is reset. Any peer can claim any address,
                so let only trusted proxies reach the listener.
                """
        ),
        .custom(
            "stick",
            .text(
                syntax: "'on|match|store-request|store-response EXPRESSION [CONDITION][; …]'",
                examples: ["on src", "on dst", "match req.cook(ID); store-response res.cook(ID)"],
                separator: " "
            ),
            default: "none",
            level: 2,
            help: """
                Persistence by a stick table that all nodes share.
                A valid cookie takes precedence, and `balance` decides for clients without an entry. An entry holds as
                long as its server is usable, even while it drains, has weight 0 or is a backup.

                - `on src`: each client address stays with its server.
                - `on dst`: all clients use one server until it is down, and do not return when it recovers. This suits
                  a database with one writer. The listener must bind one address or a wildcard, and have no
                  `cookie`. Every server needs an IP address and `check`, `agent-check` or `track`. Clients are not
                  redispatched while the server is up, and its connections are closed when it goes down or into
                  maintenance.
                - Up to \(RuleLimits.stickRules) rules with any [expression](rules.md), separated by `;`. The first `match` with
                  an entry decides. The first `store-request` and the first `store-response` with a value store the
                  server; `on` is `match` and `store-request`. These need protocol level 7.
                """,
            isSet: { $0.stick != nil },
            parse: { setting, _, listener throws(WordProblem) in try StickWords.set(setting, of: &listener) },
            render: StickWords.text
        )
        .level(7, for: "rules") { $0.stick?.key == .rules }
        .level(4, for: "`on dst` with a wildcard bind") { $0.sticksTogether && $0.hasWildcardBind },
        StickTableWords.option,
        .custom(
            "forwardfor",
            .boolean,
            default: "true for a listener in HTTP mode",
            level: 1,
            help: """
                Append the client's address to `X-Forwarded-For`.
                Unlike in HAProxy, this is on by default.
                On a TLS listener the proxy also sets `X-Forwarded-Proto: https`, whatever the client sent; on others
                that header passes unchanged. The address is added if the listener or the chosen pool has this option.

                HAProxy's arguments are accepted too: `forwardfor='except 127.0.0.0/8 header X-Real-IP if-none'` turns
                the option on and replaces `forwardfor-except`, `forwardfor-header` and `forwardfor-if-none`.
                """,
            isSet: { $0.forwardFor != $0.forwardsForByDefault },
            parse: { setting, _, listener throws(WordProblem) in
                listener.forwardFor = try Values.boolean(setting.name, setting.value)
            },
            render: { "\($0.forwardFor)" }
        )
        .requiring(.httpMode),
        .plain(
            "maxconn",
            \.maxConnections,
            .integer(1...1_000_000),
            default: 40_000,
            help: "The most concurrent client connections on each node. Further ones wait in the kernel's queue."
        ),
        .optional(
            "rate-limit-sessions",
            \.sessionRateLimit,
            .integer(1...1_000_000),
            default: .text("no limit"),
            level: 4,
            help: """
                The most new client connections per second on each node. Further ones wait in the kernel's queue.
                A drain lifts the limit, so that a planned move loses none of them.
                """
        ),
        .optional(
            "fullconn",
            \.fullConnections,
            .integer(1...1_000_000),
            default: .text("a tenth of maxconn"),
            level: 2,
            help: """
                The load at which servers with `minconn` reach their `maxconn`.
                The load is the number of requests that are at the listener's servers or queued for them, on one node.
                """
        ),
        .optional(
            "head-size",
            \.headSize,
            .integer(1024...1_048_576),
            default: .value(16_384),
            level: 2,
            help: """
                The largest request or response head in bytes, like HAProxy's `tune.bufsize`.
                A larger request gets 414 or 431, and a larger response becomes 502. A connection that sends a large
                head holds that much memory.
                """
        )
        .level(3, for: "more than 65536") { $0.headSize ?? 0 > 65_536 }
        .level(7, for: "more than \(Listener.headSizeBelowLevel7)") { $0.headSize ?? 0 > Listener.headSizeBelowLevel7 }
        .requiring(.httpMode),
        .optional(
            "head-fields",
            \.headFields,
            .integer(10...1024),
            default: .value(100),
            level: 2,
            help: """
                The most header fields in a request or response, like HAProxy's `tune.http.maxhdr`.
                A request with more gets 431, and a response with more becomes 502.
                """
        )
        .level(7, for: "more than \(Listener.headFieldsBelowLevel7)") {
            $0.headFields ?? 0 > Listener.headFieldsBelowLevel7
        }
        .requiring(.httpMode),
    ]

    static let unsupported: [String: String] = [
        "dynamic-cookie-key": "use cookie='NAME insert indirect dynamic'; the cluster generates and stores the key",
        "force-persist": "use persist=true, which applies to every client",
        "timeout-tarpit": "remove it",
        "ssl": "use crt=/path/to/certificate.pem, which enables TLS on all binds of the listener",
        "no-sslv3": "remove it; the lowest version is TLSv1.2",
        "no-tlsv10": "remove it; the lowest version is TLSv1.2",
        "no-tlsv11": "remove it; the lowest version is TLSv1.2",
        "smtpchk": "use tcp-check='expect rstring ^220'",
        "ssl-hello-chk": "use the tcp-check script that haven import writes for it, or check-ssl on each server",
        "ldap-check": "use the tcp-check script that haven import writes for it",
        "external-check": "use agent-check agent-port PORT on each server",
        "stats": "use service=dashboard, or stats-uri=/PATH to serve the dashboard beside other traffic",
        "stats-admin": "remove it; the dashboard is read-only, so change servers with haven lb server",
        "logasap": "remove it; a request is logged when it ends",
        "log-format-sd": "put the values into log-format",
        "log-health-checks": "remove it; state changes are in the journal, and check results in haven lb status",
        "transparent": "remove it; a listener can always bind an address that the node does not hold yet",
    ]
}
