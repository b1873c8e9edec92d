import ConfigurationSchema
import Primitives

/// The cluster properties for fencing.
enum FencingPropertyOptions {
    private static let initial: ClusterProperties = ClusterProperties()

    static let entries: [OptionEntry<ClusterProperties>] = [
        .optional(
            "fence-grace",
            \.fenceGrace,
            .duration(ConfigurationLimits.fencingDelay),
            default: .value(initial.effectiveFenceGrace),
            level: 4,
            help: """
                How long a lost node may take to return before it is fenced.
                The default is 15s with `profile=wan`. Virtual IPs and load-balanced servers do not wait for it, nor does
                the fence of a node whose BMC reports it off. With `stonith-enabled=false`, it is how long resources keep
                running without a lease. With 0 there is no wait.
                """
        ),
        .optional(
            "startup-fence-grace",
            \.startupFenceGrace,
            .duration(0...3_600_000),
            default: .value(initial.effectiveStartupFenceGrace),
            level: 4,
            help: """
                How long absent nodes may take to appear after a cold start or a regained quorum before they are fenced.
                They get at least `fence-grace`. The default is 0 with `fence-grace=0`.
                """
        ),
        .optional(
            "priority-fencing-delay",
            \.priorityFencingDelay,
            .duration(ConfigurationLimits.fencingDelay),
            default: .value(0),
            level: 2,
            help: """
                How long one half of an even split waits before it fences a half whose resources have more `priority`.
                Without it the leader's half goes 10 s earlier, which avoids a fence race unless a BMC takes longer.
                """
        ),
        .optional(
            "stonith-action",
            \.fencedNodes,
            .choice(),
            default: .value(.reboot),
            level: 2,
            help: """
                Whether a fenced node is powered on again or stays off.
                Either way it is first powered off and verified. `pcmk_reboot_action=off` keeps the nodes of one fence
                device off.
                """
        ),
        .optional(
            "stonith-check-interval",
            \.checkInterval,
            .duration(5000...3_600_000),
            default: .value(ClusterProperties.defaultCheckInterval),
            level: 1,
            help: """
                How often each node checks every fence device that could fence another node.
                A check logs in and reads the power state of each target. Checks cannot be disabled, because the set of
                voters shrinks only while fencing is known to work.
                """
        ),
        .plain(
            "stonith-enabled",
            \.stonithEnabled,
            .boolean,
            default: initial.stonithEnabled,
            help: """
                Whether a lost node is fenced before its resources are recovered.
                With `false`, a node stops its resources after `fence-grace` without a lease, and they then start
                elsewhere. Each of two voters continues alone, so a partition runs everything twice; see `arbiter`.
                """
        ),
        .optional(
            "stonith-loop-limit",
            \.fencingLoopLimit,
            // Unlike for other integers, a value outside the range is a refused change and not a usage error.
            .integer(1...100).parsed { setting, _ throws(WordProblem) in
                if let number: Int = Int(setting.value) { return number }
                throw setting.refused(expected: "a number")
            },
            default: .value(ClusterProperties.defaultFencingLoopLimit),
            level: 2,
            help: """
                How often a fenced node is powered on again within 30 minutes; at the next fence it stays off.
                Fencing that an operator requested does not count.
                """
        ),
        .plain(
            "stonith-timeout",
            \.stonithTimeout,
            .duration(ConfigurationLimits.stonithTimeout),
            default: initial.stonithTimeout,
            help: """
                The time that one fencing attempt may take, shared among the node's fencing levels.
                After a failed attempt, the cluster makes the next one in 5s to 60s.
                """
        ),
        .optional(
            "stonith-watchdog-timeout",
            \.watchdogTimeout,
            .duration(2000...300_000),
            default: .value(ClusterProperties.defaultWatchdogTimeout),
            level: 1,
            help: """
                The time without a lease after which the watchdog resets a node, in whole seconds.
                It applies with `self-fence=watchdog`. A lost node counts as fenced 2.5 times this long after its lease
                ended, and its resources with `requires=lease`, except virtual IPs, wait 1.25 times this long. Use 20s
                with an even number of voters, where a half whose lease has ended gets none until it has fenced the other;
                `haven status` warns there below the time after which `no-quorum-policy` applies.
                """
        ),
    ]
}
