public import ConfigurationSchema
import Primitives

extension Server {
    /// The options of a server: those of a `server` line in haproxy.cfg.
    public static let options: OptionTable<Server> = OptionTable(
        "server option",
        [
            [ServerOptions.cookie], ServerCheckOptions.entries, ServerTLSOptions.entries, HTTP2Options.server,
            ServerOptions.traffic, [ServerOptions.resolvers], ServerOptions.addressing,
        ]
        .flatMap { $0 },
        unsupported: ServerOptions.unsupported
    )
}

/// The server options other than those of health checks and TLS.
enum ServerOptions {
    static let cookie: OptionEntry<Server> = .optional(
        "cookie",
        \.cookie,
        .grammar("VALUE", examples: ["controller1"], parse: { $0 }, render: { $0 }),
        default: .text("none"),
        level: 1,
        help: """
            The value of the listener's persistence cookie that selects this server.
            The listener must have `cookie`. The value has at most \(NameRule.longest) bytes and must not contain `|`,
            or `~` in `prefix` mode. If servers share a value, the first usable one is taken.
            """
    )

    /// The C library's resolver takes no more.
    private static let mostNameServers: Int = 3

    static let resolvers: OptionEntry<Server> = .optional(
        "resolvers",
        \.nameServers,
        .grammar(
            "ADDRESS[:PORT][,…]",
            examples: ["192.0.2.53:8600"],
            separator: ",",
            parse: { text throws(WordProblem) in try nameServers(text) },
            render: { $0.map(\.description).joined(separator: ",") }
        ),
        default: .text("the system resolver"),
        level: 4,
        help: """
            The DNS servers that resolve the server's host name, such as Consul's.
            Up to \(mostNameServers) are asked in turn, by default on port 53. Neither `/etc/hosts` nor a search domain applies.
            """
    )
    .requiring(.hostName)

    static let addressing: [OptionEntry<Server>] = [
        .optional(
            "resolve-prefer",
            \.preferredFamily,
            .choice(),
            default: .omitted(.ipv4),
            level: 5,
            help: "The address family to use if the server's host name has both."
        )
        .requiring(.hostName),
        .optional(
            "resolve-slot",
            \.addressSlot,
            .integer(1...1024),
            default: .text("none"),
            level: 5,
            help: """
                Give servers with the same host name one of its addresses each, like HAProxy's `server-template`.
                Each needs its own number. A server keeps its address while the name has it, and is in maintenance
                while the name has too few.
                """
        )
        .requiring(.hostName),
        .optional(
            "resolve-interval",
            \.resolveInterval,
            .duration(100...Milliseconds.longest),
            default: .value(Server.usualResolveInterval),
            level: 7,
            help: """
                How often the server's host name is resolved, like HAProxy's `timeout resolve`.
                While the server is down or refuses connections, it is also resolved every second.
                """
        )
        .requiring(.hostName),
        .optional(
            "shared-address",
            \.sharesAddress,
            .flag,
            default: .omitted(false),
            level: 7,
            help: """
                Allow the server to have the address and port of another one.
                That is otherwise refused, because it is usually a typing error.
                """
        ),
        .optional(
            "port-offset",
            \.portOffset,
            .integer(-65_534...65_534),
            default: .text("none"),
            level: 5,
            help: """
                Connect to the port that the client connected to, plus this number.
                With 0, this is HAProxy's server without a port. The server's own port is then used only for checks
                and for clients of a Unix socket, and each connection serves one client.
                """
        ),
    ]

    private static func nameServers(_ text: String) throws(WordProblem) -> [Endpoint] {
        let items: [String] = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        let servers: [Endpoint] = items.compactMap { item in
            Endpoint(item) ?? IPAddress(item).map { Endpoint(address: $0, port: 53) }
        }
        guard servers.count == items.count, servers.count <= mostNameServers else {
            let remedy: String = "list up to \(mostNameServers) IP addresses, such as 192.0.2.53,192.0.2.54:8600"
            throw WordProblem("resolvers", "\"\(text)\" is not a list of DNS servers", remedy: remedy)
        }
        return servers
    }

    static let traffic: [OptionEntry<Server>] = [
        proxyHeader(
            "send-proxy",
            .v1,
            help: """
                Begin each connection with a PROXY protocol header of version 1.
                It precedes TLS and carries the client's address and the address that the client connected to. Such a
                connection serves only one client, whatever `http-reuse` says.
                """
        ),
        proxyHeader(
            "send-proxy-v2",
            .v2,
            help: "Like `send-proxy`, with version 2. The header carries only addresses and ports."
        ),
        .plain(
            "backup",
            \.isBackup,
            .flag,
            default: false,
            help: """
                Use the server only while no other server takes new clients.
                The others may be down, draining, in maintenance or at weight 0. Only the first backup is used, unless
                the listener has `allbackups=true`. Persistent clients stay on it after the others return.
                """
        ),
        .plain(
            "weight",
            \.weight,
            .integer(0...256),
            default: 1,
            help: "The server's share of new clients. With 0 it gets none, but keeps its persistent clients."
        ),
        .optional(
            "initial-weight",
            \.initialWeight,
            .integer(0...256),
            default: .text("`weight`"),
            level: 3,
            help: """
                The weight that a percentage on the stats socket refers to.
                `set weight` on that socket records it, so that `100%` restores the weight. Setting `weight` with
                `haven lb server set` removes it.
                """
        ),
        .optional(
            "slowstart",
            \.slowStart,
            .duration(1...86_400_000),
            default: .text("none"),
            level: 2,
            help: """
                The time over which the weight and `maxconn` of a recovered server ramp up.
                They grow in sixteen steps after failed checks, maintenance or the loss of its node. There is no ramp
                when the proxy starts, for a new server, or after a drain.
                """
        )
        .unset(by: "0"),
        .optional(
            "maxconn",
            \.maxConnections,
            .integer(1...1_000_000),
            default: .text("no limit"),
            level: 2,
            help: """
                The most concurrent requests, or connections in TCP mode, from each node's proxy.
                The limit is exact over all threads; idle connections do not count. While the server is full, persistent
                and hashed clients queue for it. Others go to another server, or queue for the first free slot if all
                are full. The queue is first in, first out, and bounded in time by `timeout-queue`.
                """
        )
        .unset(by: "0"),
        .optional(
            "minconn",
            \.minConnections,
            .integer(1...1_000_000),
            default: .text("as maxconn"),
            level: 2,
            help: """
                Make the connection limit dynamic, starting at this value.
                The limit rises to `maxconn` as the listener's load approaches `fullconn`. Requires a `maxconn` that is
                at least as high.
                """
        )
        .unset(by: "0"),
        .optional(
            "maxqueue",
            \.maxQueue,
            .integer(1...1_000_000),
            default: .text("no limit"),
            level: 2,
            help: """
                The most clients that queue for this particular server.
                The next one is redispatched, or gets 503 (`queue-full`) with `redispatch=false`. Requires `maxconn`.
                """
        )
        .unset(by: "0"),
        .custom(
            "disabled",
            .flag,
            default: "",
            level: 1,
            help: "Put the server into maintenance, in which it gets no clients and is not checked.",
            isSet: { $0.state == .maint },
            parse: { _, _, server in server.state = .maint }
        ),
        .custom(
            "enabled",
            .flag,
            default: "",
            level: 1,
            help: "Make the server ready, which ends maintenance or a drain. A new server is ready.",
            isSet: { _ in false },
            parse: { _, _, server in server.state = .ready }
        ),
    ]

    private static func proxyHeader(_ name: String, _ version: ProxyHeaderVersion, help: String) -> OptionEntry<Server>
    {
        .custom(
            name,
            .flag,
            default: "",
            level: 2,
            help: help,
            isSet: { $0.sendProxy == version },
            parse: { _, _, server throws(WordProblem) in
                guard server.sendProxy == nil else {
                    let text: String = "\"send-proxy\" and \"send-proxy-v2\" are mutually exclusive"
                    throw WordProblem(name, text, remedy: "keep the one that the server expects")
                }
                server.sendProxy = version
            }
        )
    }

    static let unsupported: [String: String] = [
        "agent-addr": "the agent check connects to the server's own address; use agent-port",
        "agent-send": "the agent check sends nothing; use agent-check agent-port PORT",
        "no-check-ssl": "remove it; checks with port or addr use TLS only with check-ssl",
        "ws": "remove it; WebSocket connections use HTTP/1.1",
        "send-proxy-v2-ssl": "use send-proxy-v2, which sends only addresses and ports",
        "send-proxy-v2-ssl-cn": "use send-proxy-v2, which sends only addresses and ports",
        "proxy-v2-options": "use send-proxy-v2, which sends only addresses and ports",
        "set-proxy-v2-tlv-fmt": "use send-proxy-v2, which sends only addresses and ports",
        "init-addr": "remove it; an unresolved name takes only its server down, and the last answer is kept",
        "source": "remove it",
        "redir": "remove it",
    ]
}

extension OptionCondition<Server> {
    fileprivate static var hostName: OptionCondition {
        OptionCondition("a host name as the address") { $0.host != nil }
    }
}
