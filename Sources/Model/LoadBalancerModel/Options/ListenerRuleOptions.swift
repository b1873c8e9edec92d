import ConfigurationSchema
import Primitives
public import RuleLanguage

/// The listener options for rules, routing and server defaults.
///
/// Validation parses the rules, since they refer to each other.
enum ListenerRuleOptions {
    static let entries: [OptionEntry<Listener>] =
        part.entries(rules + routing + responses)
        + part.entries(ListenerServiceOptions.entries + forwarding).map { $0.requiring(.httpMode) }
        + [forwardedProto, defaultServer]

    static let balanceHash: OptionEntry<Listener> = part.entries([
        text(
            "balance-hash",
            \.balanceHash,
            syntax: "EXPRESSION",
            example: "req.hdr(X-Tenant,1)",
            level: 7,
            help: """
                Choose the server by the hash of an expression's value.
                Clients without a value get each server in turn, so `balance` must be `roundrobin`.
                """
        )
    ])[0]

    private static let part: OptionPart<Listener, ListenerRules> = OptionPart(
        \Listener.rules,
        initial: ListenerRules(),
        level: 3,
        isDroppedWhenEmpty: true
    )

    private static let rules: [OptionEntry<ListenerRules>] = [
        list(
            .acl,
            syntax: "NAME CRITERION [FLAG…] [PATTERN…]",
            examples: ["admin path_beg /admin; office src 10.0.0.0/8"],
            help: """
                Named conditions for the rules of this listener or pool.
                Lines with the same name are alternatives. [Rules](rules.md) lists the criteria.

                Like every list of rules, it is a sequence of haproxy.cfg lines in a cluster file. On the command line,
                repeat the option or separate the rules with `;`. A new value replaces the whole list, and
                `haven lb rule` adds or removes one line.
                """
        ),
        .optional(
            "inspect-delay",
            \.inspectDelay,
            .duration(1...Milliseconds.longest),
            default: .text("none"),
            level: 3,
            help: """
                How long rules wait for the client's first bytes in TCP mode.
                This is HAProxy's `tcp-request inspect-delay`, which `req.ssl_sni` needs.
                """
        )
        .unset(by: "0"),
        list(
            .tcpRequest,
            syntax: "connection|session|content ACTION [CONDITION]",
            examples: ["connection reject unless { src 10.0.0.0/8 }"],
            help: """
                Rules that accept, close or track a client's connection.
                A pool can have only `content` rules.
                """
        ),
        text(
            "monitor-uri",
            \.monitorURI,
            syntax: "PATH",
            example: "/healthz",
            help: "A path that the proxy answers itself, with 200, or with 503 while a `monitor-fail` condition holds."
        ),
        list(
            .monitorFail,
            syntax: "if|unless CONDITION",
            examples: ["if { nbsrv(api) lt 1 }"],
            help: "Conditions under which `monitor-uri` answers with 503."
        ),
        list(
            .httpRequest,
            syntax: "ACTION [ARGUMENT…] [CONDITION]",
            examples: ["deny if { path_beg /admin }; del-header Forwarded"],
            help: """
                Rules that change, answer or deny a request.
                The listener's rules run first, then those of the chosen pool.
                """
        ),
        list(
            .redirect,
            syntax: "scheme|location|prefix TARGET [OPTION…] [CONDITION]",
            examples: ["scheme https code 301 unless { ssl_fc }"],
            help: "Redirects, which are tried after the `http-request` rules."
        ),
    ]

    private static let routing: [OptionEntry<ListenerRules>] = [
        list(
            .useBackend,
            syntax: "POOL [CONDITION]",
            examples: ["api if { path_beg /api }"],
            help: """
                Rules that choose a pool; the first one that matches decides.
                The target is a pool or another listener of the same mode. Its name may be computed, as in
                `%[req.hdr(host),lower,map(/etc/haven/hosts.map)]`.
                """
        ),
        .optional(
            "default_backend",
            \.defaultBackend,
            .name,
            default: .text("the listener's own servers"),
            level: 3,
            help: """
                The pool for clients that no `use_backend` rule takes.
                As in HAProxy, the listener's own servers then get only the clients that a rule sends to it by name.
                """
        )
        .unset(by: ""),
        list(
            .ignorePersist,
            syntax: "if|unless CONDITION",
            examples: ["if { path_beg /static }"],
            level: 4,
            help: """
                Conditions under which a request is balanced whatever its persistence cookie says.
                Its response gets no cookie either.
                """
        ),
        list(
            .useServer,
            syntax: "SERVER [CONDITION]",
            examples: ["ctl1 if { req.cook(SESSION) -m end ctl1 }"],
            level: 4,
            help: """
                Rules that choose one of the own servers, before cookies, stick tables and `balance`.
                The first rule whose server is usable decides, even if that server drains or has weight 0. The name may
                be computed; if it is no server's, the request is balanced.
                """
        ),
    ]

    private static let responses: [OptionEntry<ListenerRules>] = [
        list(
            .compression,
            syntax: "algo ALGORITHM…|type CONTENT-TYPE…|offload",
            examples: ["algo gzip; type text/html application/json"],
            level: 4,
            help: """
                Compress responses for clients that accept it.
                The algorithms are `gzip`, `deflate` and `raw-deflate`. Without `type`, all content types but
                `multipart` are compressed. `offload` hides `Accept-Encoding` from the servers. The pool's `algo` and
                `type` replace the listener's. [Rules](rules.md#compression) has the conditions.
                """
        ),
        list(
            .httpResponse,
            syntax: "ACTION [ARGUMENT…] [CONDITION]",
            examples: ["set-header X-Frame-Options DENY"],
            help: """
                Rules that change a server's response.
                The pool's rules run first, then those of the listener.
                """
        ),
        list(
            .httpAfterResponse,
            syntax: "ACTION [ARGUMENT…] [CONDITION]",
            examples: ["set-header Strict-Transport-Security max-age=31536000"],
            level: 5,
            help: """
                Rules that change every response, including the proxy's own redirects and errors.
                They run after `http-response`, and cannot replace the response.
                """
        ),
        text(
            "server-sni",
            \.serverSNI,
            syntax: "EXPRESSION",
            example: "ssl_fc_sni",
            level: 5,
            help: """
                Compute the server name for TLS servers without `sni`, such as `req.hdr(host),host_only`.
                A verified server's certificate must have that name. Its own settings apply to checks, and when the
                expression has no value. Connections are reused only for the same name, and resume no TLS sessions.
                """
        ),
        list(
            .errorFile,
            syntax: "STATUS PATH",
            examples: ["503 /etc/haven/errors/503.http"],
            help: """
                Complete HTTP responses that replace the proxy's own error pages.
                The file's content is stored in the configuration; `haven lb file load` updates it.
                """
        ),
        text(
            "unique-id-format",
            \.uniqueIDFormat,
            syntax: "FORMAT",
            example: "req-%[uuid]",
            help: "The format of an ID for each request, without HAProxy's quotes and escapes."
        ),
        text(
            "unique-id-header",
            \.uniqueIDHeader,
            syntax: "NAME",
            example: "X-Request-ID",
            help: "The request header that carries the ID of `unique-id-format` to the server."
        ),
    ]

    private static let forwarding: [OptionEntry<ListenerRules>] = [
        text(
            "forwarded",
            \.forwarded,
            syntax: "'PARAMETER…'",
            example: "proto host for",
            level: 4,
            help: """
                Add the `Forwarded` header of RFC 7239 to requests for the own servers.
                The parameters are `proto`, `host`, `by`, `by_port`, `for` and `for_port`; HAProxy's plain
                `option forwarded` is `proto for`. All but `proto` also take an expression, as in
                `for-expr req.hdr_ip(X-Real-IP)`. A header that the client sent stays in front of it.
                """
        ),
        text(
            "forwardfor-except",
            \.forwardForExcept,
            syntax: "NETWORK",
            example: "127.0.0.0/8",
            help: "The network whose clients `forwardfor` leaves out."
        ),
        text(
            "forwardfor-header",
            \.forwardForHeader,
            syntax: "NAME",
            example: "X-Real-IP",
            help: "The header that `forwardfor` adds."
        )
        .defaulting(to: "X-Forwarded-For"),
        .optional(
            "forwardfor-if-none",
            \.forwardForIfNone,
            .boolean,
            default: .omitted(false),
            level: 3,
            help: """
                Add the header of `forwardfor` only if the request has none.
                Any client can then claim any address, so let only trusted proxies reach the listener.
                """
        ),
    ]

    private static let forwardedProto: OptionEntry<Listener> = .optional(
        "forwarded-proto",
        \.setsForwardedProto,
        .boolean,
        default: .omitted(true),
        level: 3,
        help: """
            Whether `forwardfor` also sets `X-Forwarded-Proto: https` for TLS clients.
            HAProxy sets that header only by a rule.
            """
    )
    .requiring(.httpMode)

    private static let defaultServer: OptionEntry<Listener> = .custom(
        "default-server",
        .rules(syntax: "'OPTION…'", examples: ["check inter 2s fall 3"]),
        default: "none",
        level: 3,
        help: """
            [Server options](server-options.md) that all servers have unless their own line differs.
            A server negates an option with `no-`, as in `no-check` or `no-maxconn`. Details such as `inter` apply only
            to servers that have the option which they refine. A change applies to the existing servers too, except for
            the options in which they differ from the previous defaults.
            """,
        isSet: { $0.defaultServer != nil },
        parse: { setting, _, listener throws(WordProblem) in
            do throws(WordProblem) {
                let text: String = try ServerDefaults("\(listener.defaultServer ?? "") \(setting.value)").text
                listener.defaultServer = text.isEmpty ? nil : text
            } catch {
                throw WordProblem(setting.name, "default-server: \(error.text)", remedy: error.remedy)
            }
        },
        render: { $0.defaultServer }
    )
    .unset(by: "") { $0.defaultServer = nil }

    /// A list of rules; each setting appends to it.
    static func list(
        _ list: RuleList,
        syntax: String,
        examples: [String],
        level: UInt8 = 3,
        help: String
    ) -> OptionEntry<ListenerRules> {
        .custom(
            list.rawValue,
            .rules(syntax: "'\(syntax)[; …]'", examples: examples),
            default: "none",
            level: level,
            help: help,
            isSet: { !$0[list].isEmpty },
            parse: { setting, _, rules throws(WordProblem) in
                for line in try RuleListText.lines(setting) {
                    let words: [Substring] = line.split(whereSeparator: \.isWhitespace)
                    if list == .tcpRequest, words.count == 2, words[0] == "inspect-delay" {
                        let delay: Milliseconds = try Values.time(setting.name, String(words[1]), .milliseconds)
                        rules.inspectDelay = delay == 0 ? nil : delay
                    } else {
                        rules[list].append(line)
                    }
                }
            },
            render: { RuleListText.value($0[list]) }
        )
        .unset(by: "") { $0[list] = [] }
    }

    private static func text(
        _ name: String,
        _ field: any WritableKeyPath<ListenerRules, String?> & Sendable,
        syntax: String,
        example: String,
        level: UInt8 = 3,
        help: String
    ) -> OptionEntry<ListenerRules> {
        let type: OptionType<String> = OptionType(
            .text(syntax: syntax, examples: [example]),
            parse: { setting, _ in setting.value },
            render: { $0 },
            validate: OptionType<String>.textViolation
        )
        return .optional(name, field, type, default: .text("none"), level: level, help: help).unset(by: "")
    }
}

extension ListenerRules {
    /// The expression that a value of HAProxy's `balance` hashes; nil for the other algorithms.
    public static func balanceHash(_ algorithm: String) -> String? {
        let words: [Substring] = algorithm.split(separator: " ", maxSplits: 1)
        if words.count == 2, words[0] == "url_param" { return "url_param(\(words[1]))" }
        if words.count == 2, words[0] == "hash" { return String(words[1]) }
        return algorithm.hasPrefix("hdr(") && algorithm.hasSuffix(")") ? "req.\(algorithm.dropLast()),1)" : nil
    }
}
