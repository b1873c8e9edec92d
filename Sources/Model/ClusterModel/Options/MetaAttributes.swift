public import ConfigurationSchema
import Primitives

extension Resource {
    /// The meta attributes of a resource, with Pacemaker's names.
    public static let metaAttributes: OptionTable<Resource> = OptionTable("meta attribute", MetaAttributes.entries)

    /// `enabled` and `staysUnpromoted` as one value.
    fileprivate var targetRole: TargetRole {
        get { !enabled ? .stopped : staysUnpromoted == true ? .unpromoted : .started }
        set { (enabled, staysUnpromoted) = (newValue != .stopped, newValue == .unpromoted ? true : nil) }
    }
}

private enum TargetRole: String, CaseIterable {
    case started = "Started"
    case stopped = "Stopped"
    case unpromoted = "Unpromoted"
}

private enum MetaAttributes {
    static let entries: [OptionEntry<Resource>] = [
        .optional(
            "allow-unhealthy-nodes",
            \.allowsUnhealthyNodes,
            .boolean,
            default: .omitted(false),
            level: 2,
            help: """
                Let the resource run on nodes that `node-health-strategy` counts as unhealthy.
                Health agents need this, because they must keep running to report that a node has recovered.
                """
        ),
        .optional(
            "critical",
            \.critical,
            .boolean,
            default: .omitted(true),
            level: 2,
            help: """
                Whether the resource influences the placement of its colocation primaries.
                With `false`, a resource that cannot run beside its primary or the preceding group member is stopped;
                they are not moved. It is the default for `influence` of the resource's colocations.
                """
        ),
        .optional(
            "failure-timeout",
            \.failureTimeout,
            .duration(0...Milliseconds.longest),
            default: .text("the cluster property"),
            level: 2,
            help: """
                The time after the last failure at which the resource's failures expire.
                With 0 they never do. Failures that wait for `haven resource cleanup` do not expire. A resource that is
                banned from every node is retried after 5s, doubling up to 60s, unless this is 0.
                """
        ),
        .plain(
            "is-managed",
            \.managed,
            .boolean,
            default: true,
            help: """
                Whether the cluster starts, stops and monitors the resource.
                `haven resource unmanage` and `haven resource manage` set it.
                """
        ),
        .optional(
            "migration-threshold",
            \.migrationThreshold,
            .failureCount,
            default: .text("the cluster property"),
            level: 2,
            help: """
                The number of failures that ban the resource from a node.
                0 and INFINITY mean no limit. The ban lasts until `failure-timeout` or `haven resource cleanup`, or
                until the node rejoins.
                """
        ),
        .optional(
            "multiple-active",
            \.multipleActive,
            .choice(),
            default: .value(.stopStart),
            level: 1,
            help: """
                The response when a probe finds the resource active on a second node.

                - `stop_start`: stop all instances, then start one.
                - `stop_only`: stop all instances until `haven resource cleanup`.
                - `stop_unexpected`: stop only the instance that the cluster did not start.
                - `block`: leave all instances alone until only one is left.

                A second virtual IP is only removed.
                """
        ),
        .optional(
            "pinned",
            \.isPinned,
            .boolean,
            default: .omitted(false),
            level: 5,
            help: """
                Declare that the resource is not meant to fail over.
                `haven status` then does not warn that the loss of its node would end it, or what is colocated with it.
                Constraints still decide where it runs.
                """
        ),
        .optional(
            "priority",
            \.priority,
            .score(),
            default: .value(Score(0)),
            level: 2,
            help: """
                Resources with a higher priority are placed first, and so win when not all can run.
                The priorities of a node's resources also count for `priority-fencing-delay`.
                """
        ),
        .optional(
            "resource-stickiness",
            \.stickiness,
            .score(),
            default: .text("the cluster property"),
            level: 1,
            help: "The score that the resource gives to the node where it runs."
        ),
        .optional(
            "requires",
            \.requires,
            .choice(hints: ["quorum": "lease is closest to quorum"]),
            default: .text("lease for a virtual IP, otherwise fencing"),
            level: 1,
            help: """
                What must happen to a lost node before the resource starts elsewhere.

                - `nothing`: the resource may run twice.
                - `lease`: the node's lease and grace period have ended. The node stops the resource as soon as it
                  loses its lease. Except for a virtual IP, this requires the property `self-fence`.
                - `fencing`: the node has been fenced. With `stonith-enabled=false` this acts as `lease`.

                Instances of an anonymous clone keep running on a node without quorum, unless the resource sets
                `requires=fencing`; they then stop after 15s.
                """
        ),
        .plain(
            "target-role",
            \.targetRole,
            .choice(ignoringCase: true, aliases: ["promoted": .started, "master": .started, "slave": .unpromoted]),
            default: .started,
            help: """
                The role that the resource may reach.
                `Stopped` keeps it stopped, as `haven resource disable` does. `Unpromoted` (or `Slave`) runs the
                instances of a promotable clone without promoting any. `Promoted` and `Master` mean `Started`.
                """
        )
        .level(2, for: "`Unpromoted`") { $0.staysUnpromoted != nil },
    ]
}
