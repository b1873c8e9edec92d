public import ConfigurationSchema
import Primitives

extension AlertMeta {
    /// The meta attributes of alerts and recipients.
    public static let options: OptionTable<AlertMeta> = OptionTable(
        "alert meta attribute",
        [
            .optional(
                "enabled",
                \.enabled,
                .boolean,
                default: .value(true),
                level: 3,
                help: "Whether events are sent. `haven alert test` also delivers to a disabled alert."
            ),
            .optional(
                "severity",
                \.severity,
                .choice(ignoringCase: true),
                default: .value(.info),
                level: 3,
                help: "The lowest severity that is sent. The recovery from a problem of that severity is sent too."
            ),
            .optional(
                "kinds",
                \.kinds,
                kindList,
                default: .value(defaultKinds),
                level: 3,
                help: "The kinds of event that are sent. `configuration` adds changes by operators."
            ),
            .optional(
                "group",
                \.group,
                .boolean,
                default: .value(true),
                level: 4,
                help:
                    "Whether consequences are grouped under their cause. With `false`, each event is an alert."
            ),
            .optional(
                "group-outages",
                \.groupsOutages,
                .boolean,
                default: .value(false),
                level: 6,
                help: "Whether `no-server-up` replaces the `server-down` and `server-up` of a pool's last servers."
            ),
            .optional(
                "timeout",
                \.timeout,
                .duration(100...600_000),
                default: .value(defaultTimeout),
                level: 3,
                help: "The time after which an attempt has failed. An agent is then killed with its process group."
            ),
            .optional(
                "retries",
                \.retries,
                .integer(0...100),
                default: .text("\(defaultAgentRetries) for an agent, \(defaultWebhookRetries) for a webhook or mail"),
                level: 3,
                help: """
                    How often a failed delivery is repeated.
                    The back-off doubles from 1 s to 30 s. An alert is dropped 15 minutes after its event.
                    """
            ),
            .optional(
                "timestamp-format",
                \.timestampFormat,
                format,
                default: .value(defaultTimestampFormat),
                level: 3,
                help:
                    "The format of an agent's `CRM_alert_timestamp`, as for `date`. The time is the event's, in local time."
            ),
            .optional(
                "user",
                \.user,
                .name,
                default: .text("hacluster if it exists, otherwise haven-alert"),
                level: 3,
                help: "The account that runs the agent, or `curl` for a webhook."
            ),
        ]
    )

    private static let format: OptionType<String> = OptionType(
        .text(syntax: "FORMAT", examples: ["%Y-%m-%dT%H:%M:%S.%03N"]),
        parse: { setting, _ in setting.value },
        render: { $0 },
        validate: OptionType<String>.textViolation
    )

    private static let kindList: OptionType<[AlertKind]> = OptionType(
        .text(syntax: "KIND[,KIND…]", examples: ["node,fencing"], separator: ","),
        parse: { setting, _ throws(WordProblem) in
            let words: [String] = setting.value.lowercased().split { ", ".contains($0) }.map(String.init)
            guard !words.isEmpty, words.allSatisfy({ AlertKind(rawValue: $0) != nil }) else {
                let known: String = AlertKind.allCases.map(\.rawValue).joined(separator: ", ")
                throw setting.refused(expected: "one or more of \(known)")
            }
            return AlertKind.allCases.filter { words.contains($0.rawValue) }
        },
        render: { $0.map(\.rawValue).joined(separator: ",") },
        validate: { $0.isEmpty ? "is empty" : nil }
    )
}
