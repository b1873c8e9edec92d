public import ConfigurationSchema
import Primitives

extension OperationSettings {
    /// The options of all operations, each named `OPERATION OPTION`, such as `start timeout`.
    public static let options: OptionTable<OperationSettings> = OptionTable(
        "operation option",
        [OperationOptions.actions, OperationOptions.monitor, OperationOptions.promotedMonitor].flatMap { $0 }
            + OperationOptions.stoppedMonitor
    )
    /// The operations that can be configured.
    public static let operationNames: [String] = ["start", "stop", "promote", "demote", "notify", "monitor"]
    /// What stands for the operation in the names of the options of `monitor role=Promoted`.
    public static let promotedMonitorName: String = "promoted monitor"
    /// The same for `monitor role=Stopped`.
    public static let stoppedMonitorName: String = "stopped monitor"
}

private enum OperationOptions {
    private static let timeout: OptionType<Milliseconds> = .duration(100...86_400_000)
    private static let interval: OptionType<Milliseconds> = .duration(100...86_400_000).spelling("0", as: 0)
    private static let checkLevel: OptionType<Int> = .integer(0...100)
    private static let byClass: String = "depends on the resource class"

    static let actions: [OptionEntry<OperationSettings>] = [
        .plain("start timeout", \.startTimeout, timeout, default: nil, help: "The time after which a start has failed.")
            .defaulting(to: byClass),
        onFail(
            of: "start",
            \.start,
            default: .restart,
            help: """
                The response to a failed start.
                `restart` retries with a growing back-off, and bans the node after `migration-threshold` failures, or at
                once with `start-failure-is-fatal=true`. The other values are those of the monitor's `on-fail`.
                """
        ),
        .plain("stop timeout", \.stopTimeout, timeout, default: nil, help: "The time after which a stop has failed.")
            .defaulting(to: byClass),
        onFail(
            of: "stop",
            \.stop,
            default: .fence,
            help: """
                The response to a failed stop.
                `fence` kills the resource's processes, and fences the node if that does not help. With `block` and
                `standby` nothing is killed or fenced, and the stop is retried. `ignore` counts the resource as stopped.
                """
        ),
        .optional(
            "promote timeout",
            \.promoteTimeout,
            timeout,
            default: .text("as start timeout"),
            level: 2,
            help: "The time after which a promotion has failed."
        ),
        onFail(of: "promote", \.promote, default: .restart, help: "The response to a failed promotion."),
        .optional(
            "demote timeout",
            \.demoteTimeout,
            timeout,
            default: .text("as stop timeout"),
            level: 2,
            help: "The time after which a demotion has failed."
        ),
        onFail(of: "demote", \.demote, default: .restart, help: "The response to a failed demotion."),
        .optional(
            "notify timeout",
            \.notifyTimeout,
            timeout,
            default: .text("as start timeout"),
            level: 3,
            help: "The time after which a notification has failed. It applies to clones with `notify=true`."
        ),
    ]

    static let monitor: [OptionEntry<OperationSettings>] = [
        .plain(
            "monitor interval",
            \.monitorInterval,
            interval,
            default: nil,
            help: "The interval between monitors. `0` disables them."
        )
        .defaulting(to: byClass),
        .plain(
            "monitor timeout",
            \.monitorTimeout,
            timeout,
            default: nil,
            help: "The time after which a monitor is late. It is then repeated at once; see `late`."
        )
        .defaulting(to: byClass),
        .optional(
            "monitor late",
            \.latePatience,
            .grammar(
                "N[/M]",
                examples: ["3/10", "1"],
                parse: { text throws(WordProblem) in
                    if let limit: LatePatience = LatePatience(text) { return limit }
                    throw Setting(name: "late", value: text).refused(expected: "N/M for N late monitors of M, or N")
                },
                render: { $0.description }
            ),
            default: .value(.usual),
            level: 2,
            help: """
                How many of the last M monitors must time out to count as a failure.
                This keeps a busy node from restarting its resources. M is at most \(LatePatience.longestWindow), and
                `N` alone means `N/N`; `late=1` is Pacemaker's behaviour. A monitor that reports a failure counts at
                once. The option applies to both roles.
                """
        )
        .unset(by: ""),
        .optional(
            "monitor on-fail",
            \.onFail,
            .choice(ignoringCase: true),
            default: .text("the cluster property"),
            level: 2,
            help: """
                The response when a monitor fails or a process exits.

                - `restart`: restart the resource on its node with a growing back-off, and move it after
                  `migration-threshold` failures.
                - `ignore`: count and show the failure, but ban no node.
                - `block`: leave the resource as it is until `haven resource cleanup`, or until its node is fenced.
                - `stop`: stop the resource until `haven resource cleanup`, or until its node rejoins.
                - `standby`: move all resources off the node until `haven resource cleanup`, or until it rejoins.
                - `fence`: fence the node. Requires `stonith-enabled=true`.
                - `demote`: demote a promoted instance without stopping it, then promote again; elsewhere after
                  `migration-threshold` failures. An unpromoted or stopped instance is restarted. Requires a promotable
                  clone.
                """
        )
        .unset(by: ""),
        .optional(
            "monitor OCF_CHECK_LEVEL",
            \.checkLevel,
            checkLevel,
            default: .omitted(0),
            level: 2,
            help: "The depth of the monitor, as the OCF resource agent defines it."
        ),
    ]

    static let promotedMonitor: [OptionEntry<OperationSettings>] =
        OptionPart(\OperationSettings.promotedMonitor, initial: RoleMonitor(), level: 3, isDroppedWhenEmpty: true)
        .entries([
            promoted("interval", \.interval, interval, help: "The interval between monitors of a promoted instance."),
            promoted("timeout", \.timeout, timeout, help: "The timeout of the monitor of a promoted instance."),
            promoted(
                "on-fail",
                \.onFail,
                .choice(ignoringCase: true),
                help: "The response to a failed monitor of a promoted instance."
            ),
            promoted(
                "OCF_CHECK_LEVEL",
                \.checkLevel,
                checkLevel,
                help: "The depth of the monitor of a promoted instance."
            ),
        ])

    static let stoppedMonitor: [OptionEntry<OperationSettings>] =
        OptionPart(\OperationSettings.stoppedMonitor, initial: RoleMonitor(), level: 4, isDroppedWhenEmpty: true)
        .entries([
            .optional(
                "stopped monitor interval",
                \.interval,
                interval,
                default: .text("as monitor interval for systemd resources, otherwise 0"),
                level: 4,
                help: """
                    The interval between monitors on the nodes where the resource is stopped. `0` disables them.

                    `multiple-active` applies to a second instance that they find.
                    """
            ).unset(by: ""),
            .optional(
                "stopped monitor timeout",
                \.timeout,
                timeout,
                default: .text("as monitor timeout"),
                level: 4,
                help: "The timeout of the monitor on the nodes where the resource is stopped."
            ).unset(by: ""),
        ])

    private static func onFail(
        of operation: String,
        _ field: any WritableKeyPath<ActionFailurePolicies, OnFail?> & Sendable,
        default policy: OnFail,
        help: String
    ) -> OptionEntry<OperationSettings> {
        let type: OptionType<OnFail> = .choice(ActionFailurePolicies.choices(for: operation), ignoringCase: true)
        let entry: OptionEntry<ActionFailurePolicies> =
            .optional("\(operation) on-fail", field, type, default: .omitted(policy), level: 3, help: help)
        return OptionPart(\.failurePolicies, initial: ActionFailurePolicies(), level: 3, isDroppedWhenEmpty: true)
            .entries([entry.unset(by: "")])[0]
    }

    private static func promoted<Value>(
        _ option: String,
        _ field: any WritableKeyPath<RoleMonitor, Value?> & Sendable,
        _ type: OptionType<Value>,
        help: String
    ) -> OptionEntry<RoleMonitor> {
        let name: String = "\(OperationSettings.promotedMonitorName) \(option)"
        return .optional(name, field, type, default: .text("as monitor \(option)"), level: 3, help: help).unset(by: "")
    }
}
