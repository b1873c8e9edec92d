import ConfigurationSchema
import RuleLanguage

/// The listener options for access logs.
enum ListenerLogOptions {
    static let entries: [OptionEntry<Listener>] =
        part.entries([targets] + formats + filters) + part.entries(http).map { $0.requiring(.httpMode) }
    /// Those about requests, which a pool cannot have; it logs only the events of its servers.
    static let names: [String] = entries.map(\.description.name)
        .filter { !["log", "log-tag", "log-health-checks"].contains($0) }

    private static let part: OptionPart<Listener, AccessLogSettings> = OptionPart(
        \Listener.accessLog,
        initial: AccessLogSettings(),
        level: 3,
        isDroppedWhenEmpty: true
    )

    private static let targets: OptionEntry<AccessLogSettings> = .custom(
        "log",
        .rules(
            syntax: "'ADDRESS [len N] [format FORMAT] [node NODE] [FACILITY [LEVEL]][; …]'",
            examples: [
                "/dev/log local0", "journal; file@/var/log/haven/access.log",
                "192.0.2.11:5140 len 2048 format rfc5424 local1 info",
            ]
        ),
        default: "none",
        level: 3,
        help: """
            Where the access log goes: syslog, the journal or a file.
            Each request, or connection in TCP mode, is one line. A target that cannot keep up loses lines, which
            `haven lb status` counts; it never delays a request. Unless the format is JSON, syslog targets also get changes
            of the servers' states, also in the listener's pools. Up to \(AccessLogLimits.targets) targets:

            - `/dev/log` or another path: a syslog daemon's Unix datagram socket.
            - `HOST[:PORT]`: a syslog server over UDP, by default on port 514.
            - `journal`: systemd's journal.
            - `file@PATH`: a file on each node, which is reopened after rotation.
            - `stdout`, `stderr`: the agent's own output.

            With `node`, only that node sends to the target, and the limit applies to each node.
            [Access logs](../guide/access-logs.md#targets) describes the other arguments.
            """,
        isSet: { $0.targets != nil },
        parse: { setting, _, settings throws(WordProblem) in
            let all: [LogTarget] = try (settings.targets ?? []) + lines(setting).map(LogTarget.init(words:))
            settings.targets = all.isEmpty ? nil : all
        },
        render: { RuleListText.value(($0.targets ?? []).map { RuleText.line($0.words) }) }
    )
    .unset(by: "") { $0.targets = nil }
    .level(4, for: "`node`") { $0.targets?.contains { $0.node != nil } == true }

    private static let formats: [OptionEntry<AccessLogSettings>] = [
        text(
            "log-format",
            \.format,
            .text(syntax: "json|FORMAT", examples: ["json", "%ci [%tr] %b/%s %ST %Ta %{+Q}r"]),
            default: "`httplog` in HTTP mode, `tcplog` in TCP mode",
            help: """
                The access log's lines as JSON, or in a format of HAProxy's tags.
                It overrides `httplog`, `httpslog` and `tcplog`. Write it without HAProxy's quotes and escapes.
                [Log formats](log-formats.md) lists the tags and the JSON keys.
                """
        ),
        text(
            "log-tag",
            \.tag,
            .text(syntax: "NAME", examples: ["haproxy"]),
            default: AccessLogSettings.defaultTag,
            help: "The program name in syslog headers and in the journal."
        ),
        flag("tcplog", \.usesTCPLayout, help: "Log in HAProxy's TCP format, also in HTTP mode."),
    ]

    private static let filters: [OptionEntry<AccessLogSettings>] = [
        flag(
            "dontlognull",
            \.skipsEmptyConnections,
            help: "Do not log connections on which the client sent nothing, such as port probes."
        ),
        flag(
            "dontlog-normal",
            \.skipsNormal,
            help: "Log only errors, timeouts, retries, redispatches and responses with a 5xx status."
        ),
        flag(
            "log-separate-errors",
            \.separatesErrors,
            help: "Log the lines that `dontlog-normal` would keep at the level `err` instead of `info`."
        ),
        .optional(
            "log-health-checks",
            \.logsHealthChecks,
            .boolean,
            default: .omitted(false),
            level: 7,
            help: """
                Also log health checks whose result differs from the last one, or counts towards `rise` or `fall`.
                The lines go to the syslog targets that get the changes of the servers' states.
                """
        ),
    ]

    private static let http: [OptionEntry<AccessLogSettings>] = [
        .optional(
            "httplog",
            \.httpLayout,
            .choice(ignoringCase: true, aliases: ["yes": .standard, "on": .standard, "1": .standard, "no": .off]),
            default: .omitted(.off),
            level: 3,
            help: """
                Log in HAProxy's HTTP format, or with `clf` in its Common Log Format.
                The HTTP format also applies in HTTP mode when no other is set.
                """
        )
        .defaulting(to: "the HTTP format, unless another is set"),
        flag("httpslog", \.usesHTTPSLayout, help: "Log in HAProxy's HTTPS format, which adds SNI, version and cipher."),
        .custom(
            "capture",
            .rules(
                syntax: "'request header|response header|cookie NAME len N[; …]'",
                examples: ["request header Host len 64; response header Location len 128", "cookie SERVERID= len 32"]
            ),
            default: "none",
            level: 3,
            help: """
                Headers and a cookie whose first N bytes are logged.
                The last header of the name counts, as it was before rules changed it. A cookie matches if its
                `NAME=VALUE` starts with the given name. Up to \(AccessLogLimits.captures) captures with
                \(AccessLogLimits.capturedBytes) bytes in all, of which one may be a cookie.
                """,
            isSet: { $0.captures != nil },
            parse: { setting, _, settings throws(WordProblem) in
                let all: [LogCapture] = try (settings.captures ?? []) + lines(setting).map(LogCapture.init(words:))
                settings.captures = all.isEmpty ? nil : all
            },
            render: { RuleListText.value(($0.captures ?? []).map { RuleText.line($0.words) }) }
        )
        .unset(by: "") { $0.captures = nil },
    ]

    private static func lines(_ setting: Setting) throws(WordProblem) -> [[String]] {
        try RuleListText.lines(setting).map { (line: String) throws(WordProblem) -> [String] in
            do throws(RuleError) {
                return try RuleText.words(line)
            } catch {
                throw WordProblem(setting.name, "\(setting.name): \(error.text)", remedy: error.remedy)
            }
        }
    }

    private static func flag(
        _ name: String,
        _ field: any WritableKeyPath<AccessLogSettings, Bool?> & Sendable,
        help: String
    ) -> OptionEntry<AccessLogSettings> {
        .optional(name, field, .boolean, default: .omitted(false), level: 3, help: help)
    }

    private static func text(
        _ name: String,
        _ field: any WritableKeyPath<AccessLogSettings, String?> & Sendable,
        _ values: OptionValues,
        default fallback: String,
        help: String
    ) -> OptionEntry<AccessLogSettings> {
        let type: OptionType<String> = OptionType(
            values,
            parse: { setting, _ in setting.value },
            render: { $0 },
            validate: OptionType<String>.textViolation
        )
        return .optional(name, field, type, default: .text(fallback), level: 3, help: help).unset(by: "")
    }
}
