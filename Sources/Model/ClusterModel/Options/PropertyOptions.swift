public import ConfigurationSchema
import Primitives

extension ClusterProperties {
    /// The cluster properties in alphabetical order, with Pacemaker's names where it has them.
    public static let options: OptionTable<ClusterProperties> = OptionTable(
        "property",
        [
            PropertyOptions.quorum, PropertyOptions.resources, PropertyOptions.health,
            FencingPropertyOptions.entries, [PropertyOptions.statsSocket], PropertyOptions.proxy,
        ]
        .flatMap { $0 }
        .map { $0.unset(by: "") }
        .sorted { $0.description.name < $1.description.name }
    )

    /// Every property with the value that applies.
    public var listed: [(name: String, value: String, isDefault: Bool)] {
        let settings: [Setting] = Self.options.settings(of: self)
        let derived: [String: Milliseconds] = [
            "fence-grace": effectiveFenceGrace, "startup-fence-grace": effectiveStartupFenceGrace,
        ]
        return Self.options.descriptions.map { option in
            let value: String? = settings.first { $0.name == option.name }?.value
            return (option.name, value ?? derived[option.name]?.description ?? option.defaultText, value == nil)
        }
    }
}

/// `haven property show` prints the defaults of these entries, so each is a value or empty.
private enum PropertyOptions {
    private static let initial: ClusterProperties = ClusterProperties()

    static let quorum: [OptionEntry<ClusterProperties>] = [
        .optional(
            "arbiter",
            \.arbiter,
            .grammar(
                "ADDRESS[,…]",
                examples: ["192.0.2.1,2001:db8::53"],
                separator: ",",
                parse: addresses,
                render: { $0.map(\.description).joined(separator: ",") }
            ),
            default: .text(""),
            level: 1,
            help: """
                Addresses outside the cluster that a node must reach before it continues alone.
                It takes up to \(ConfigurationLimits.arbiterAddresses), such as the default gateway, and has an effect
                only with two voters and `stonith-enabled=false`. When its peer is lost, a node continues only if one of
                the addresses answers its pings. So an isolated node stays passive, but two nodes that both reach an
                arbiter still both continue, and no node takes over while all arbiters are down. Addresses of nodes,
                virtual IPs, and loopback and IPv6 link-local addresses are refused.
                """
        ),
        .optional(
            "heartbeat-fallback",
            \.heartbeatFallback,
            .boolean,
            default: .value(false),
            level: 5,
            help: """
                Also send heartbeats between the nodes' own addresses in the networks of virtual IPs.
                The cluster then survives a failure of its heartbeat network. New clusters start with `true`, and a
                cluster file that does not name the property leaves it as it is.
                """
        ),
        .optional(
            "no-quorum-policy",
            \.withoutQuorum,
            .choice(
                ignoringCase: true,
                aliases: ["suicide": .fence],
                hints: ["ignore": "two partitions that ignore each other run everything twice"]
            ),
            default: .value(.demote),
            level: 2,
            help: """
                What a node does with its resources when it has no quorum and another side may have one.
                Resources with `requires=lease` stop at once, and virtual IPs follow the rule that `haven why` shows.
                Otherwise the policy applies after 15s, or 10s after a longer `fence-grace`, and not in maintenance.

                - `demote`: stop resources that run on one node at a time, and demote promoted instances. Clone
                  instances keep running.
                - `stop`: stop clone instances too.
                - `freeze`: keep running what other nodes recover only after fencing, and start nothing. Requires
                  `stonith-enabled=true`, excludes `self-fence=watchdog`, and has no effect on a node without a fence
                  device. A node that is unreachable when the policy is changed does not learn of it, so its resources
                  still wait for fencing.
                - `fence` (or `suicide`): the node fences itself as `self-fence` says, which must be set first. A node
                  that has just started and waits for the others does not.

                Pacemaker's `ignore` is refused; see `last-node-serves` and `haven quorum unblock`.
                """
        ),
        .optional(
            "last-node-serves",
            \.lastNodeServes,
            .boolean,
            default: .value(false),
            level: 5,
            help: """
                Without a quorum, serve each virtual IP that no other host answers for.
                A ready node keeps or takes it from its stored configuration, also after booting alone, and yields as
                soon as another host answers ARP or NDP. As with keepalived, a split of the address's own network gives
                it two owners. It does not apply to an address that is tied to a resource which requires fencing. A
                cluster file that does not name the property leaves it as it is.
                """
        ),
        .optional(
            "refuse-unsafe-stop",
            \.refusesUnsafeStop,
            .boolean,
            default: .value(false),
            level: 6,
            help: """
                Whether a script needs `--force` for a stop, removal or fence that would end a service.
                Otherwise it gets a warning. On a terminal the command asks. In a cluster that was upgraded from protocol
                level 5, the default is `true`. A cluster file that does not name the property leaves it as it is.
                """
        ),
        .optional(
            "standby-cuts-sessions",
            \.standbyCutsSessions,
            .boolean,
            default: .omitted(true),
            level: 5,
            help: """
                Whether a standby also withdraws the servers that would lose their sessions by it.
                Those are single writers, and TCP servers with `on-marked-down shutdown-sessions`. With `false`, which
                `haven takeover` sets, they serve until their checks fail or their `resource` stops, as under HAProxy. A
                cluster file that does not name the property leaves it as it is.
                """
        ),
        .plain(
            "profile",
            \.profile,
            .choice(ignoringCase: true),
            default: initial.profile,
            help: """
                The timing profile, from which all timers of failure detection, elections and leases derive.
                A node is lost after 150 ms with `fast`, 600 ms with `lan` and 3s with `wan`. `fast` needs a quiet
                network and agents with real-time priority. `haven property show --derived` prints the timers. A second
                change is refused until all leases of the previous profile have ended.
                """
        ),
        .optional(
            "self-fence",
            \.selfFence,
            .choice(),
            default: .text(""),
            level: 1,
            help: """
                The last resort of a node that has lost its lease and cannot kill what ran under it.
                While it is not set, `requires=lease` is refused for everything but virtual IPs.

                - `none`: nothing.
                - `watchdog`: the node feeds `/dev/watchdog` only while it has a lease, so it is reset after
                  `stonith-watchdog-timeout` without one. This is also the last fencing level of every node. Setting the
                  property again restores trust in a watchdog that once failed to reset its node.
                - `reboot`: reboot at once, without a sync.
                - `command`: run `/etc/haven/self-fence` once.
                """
        ),
    ]

    static let statsSocket: OptionEntry<ClusterProperties> = .optional(
        "stats-socket",
        \.statsSockets,
        .socketPaths(limit: 8),
        default: .text(""),
        level: 3,
        help: """
            Further paths of the HAProxy-compatible stats socket, such as `/run/haproxy/admin.sock`.
            Every node serves it at `/run/haven/stats.sock` in any case. A socket that another program still listens
            on is not replaced until that program ends.
            """
    )

    static let proxy: [OptionEntry<ClusterProperties>] = [
        .optional(
            "nbthread",
            \.proxyThreads,
            .integer(1...64),
            default: .text(""),
            level: 5,
            help: """
                The threads of each node's proxy; by default one for each processor, up to 16.
                After a change, a new process takes over as in an upgrade. If it has fewer threads, a connection that
                arrives at that instant may be reset.
                """
        ),
        .optional(
            "hard-stop-after",
            \.hardStopAfter,
            .duration(1...2_147_483_647),
            default: .text(""),
            level: 5,
            help: """
                How long a replaced proxy process may finish its connections; by default there is no limit.
                A node keeps up to 8 such processes, and ends the oldest for one more.
                """
        ),
    ]

    static let resources: [OptionEntry<ClusterProperties>] = [
        .optional(
            "default-action-timeout",
            \.actionTimeout,
            .duration(100...86_400_000),
            default: .text(""),
            level: 3,
            help: """
                The start, stop and monitor timeout of resources that have no other.
                It replaces the defaults of the resource classes, except those of virtual IPs. When it changes, every
                timeout that equals the previous default changes with it. `haven resource op defaults timeout=` also
                sets it.
                """
        ),
        .optional(
            "drain-timeout",
            \.drainTimeout,
            // A move may drain twice, and must end within the timeout of an operator's request.
            .duration(0...240_000),
            default: .value(ClusterProperties.defaultDrainTimeout),
            level: 3,
            help: "The longest wait for requests in flight before a planned stop. With 0 there is no wait."
        ),
        .optional(
            "failure-timeout",
            \.failureTimeout,
            .duration(0...Milliseconds.longest),
            default: .value(ClusterProperties.defaultFailureTimeout),
            level: 2,
            help: """
                The time after a resource's last failure at which its failures expire.
                With 0 they never do, as in Pacemaker. The meta attribute of the same name overrides it.
                """
        ),
        .plain(
            "maintenance-mode",
            \.maintenanceMode,
            .boolean,
            default: initial.maintenanceMode,
            help: """
                Start, stop, monitor, move and fence nothing.
                Operations under way finish, and `haven stonith fence` still works. On a node without a lease, each
                virtual IP follows the rule that `haven why` shows.
                """
        ),
        .optional(
            "migration-threshold",
            \.migrationThreshold,
            .failureCount,
            default: .value(ClusterProperties.defaultMigrationThreshold),
            level: 2,
            help: """
                The number of failures that ban a resource from a node.
                0 and INFINITY mean no limit, as in Pacemaker. The meta attribute of the same name overrides it.
                """
        ),
        .optional(
            "on-fail",
            \.onFail,
            .choice(),
            default: .value(.restart),
            level: 2,
            help: """
                The response to a failed monitor, for resources whose monitor has no `on-fail`.
                It does not apply to other operations. `demote` can be set only on a promotable clone's own monitor.
                """
        ),
        .optional(
            "placement-strategy",
            \.placementStrategy,
            .choice(ignoringCase: true),
            default: .value(.default),
            level: 2,
            help: """
                Whether utilization limits placement, and how a node is chosen among those with the highest score.

                - `default`: ignore utilization, and take the node with the fewest resources.
                - `utilization`: of the nodes with enough capacity, take the one with the fewest resources.
                - `minimal`: of the nodes with enough capacity, take the first, so that the others stay free.
                - `balanced`: of the nodes with enough capacity, take the one with the most free capacity.

                A node has no capacity of a kind that is not set for it.
                """
        ),
        .plain(
            "resource-stickiness",
            \.resourceStickiness,
            .score(from: Score(0)),
            default: initial.resourceStickiness,
            help: """
                The score that a resource gives to the node where it runs.
                With 0, Pacemaker's default, resources move to even out the nodes; those that others start after by a
                mandatory, symmetrical order keep a stickiness of 1. The meta attribute of the same name overrides it.
                """
        ),
        .optional(
            "start-failure-is-fatal",
            \.startFailureIsFatal,
            .boolean,
            default: .omitted(false),
            level: 2,
            help: """
                Ban a resource from a node after one failed start, instead of after `migration-threshold` failures.
                Pacemaker's default is `true`.
                """
        ),
        .optional(
            "symmetric-cluster",
            \.symmetricCluster,
            .boolean,
            default: .omitted(true),
            level: 2,
            help: """
                Whether resources may run on any node by default.
                With `false`, a resource runs only on nodes for which it has a location constraint or a matching rule
                with a score of 0 or more. `haven resource move` does not enable a node.
                """
        ),
    ]

    static let health: [OptionEntry<ClusterProperties>] =
        OptionPart(\ClusterProperties.nodeHealth, initial: NodeHealthPolicy(), level: 2, isDroppedWhenEmpty: true)
        .entries([
            .optional(
                "node-health-strategy",
                \.strategy,
                .choice(ignoringCase: true),
                default: .value(.nothing),
                level: 2,
                help: """
                    How node attributes whose names begin with `#health` affect placement.
                    Their values are `green`, `yellow`, `red` or a score, and their sum is added to the node's score for
                    every resource.

                    - `none`: ignore them.
                    - `migrate-on-red`: `red` is -INFINITY, so all resources leave the node.
                    - `only-green`: `red` and `yellow` are -INFINITY.
                    - `progressive`: as `custom`, and every node also has `node-health-base`.
                    - `custom`: use `node-health-green`, `node-health-yellow` and `node-health-red`.
                    """
            ),
            score(.base, help: "The health score that every node starts with, for `node-health-strategy=progressive`."),
            score(.green, help: "The score of `green`, for `node-health-strategy=progressive` and `custom`."),
            score(.yellow, help: "The score of `yellow`, for `node-health-strategy=progressive` and `custom`."),
            score(.red, help: "The score of `red`, for `node-health-strategy=progressive` and `custom`."),
        ])

    private static func score(_ name: HealthScore, help: String) -> OptionEntry<NodeHealthPolicy> {
        let fallback: OptionDefault<Score> = .value(NodeHealthPolicy()[name])
        return .optional(
            "node-health-\(name.rawValue)",
            \.scores[name],
            .score(),
            default: fallback,
            level: 2,
            help: help
        )
    }

    /// Addresses between commas, or between spaces as in the `host_list` of Pacemaker's `ping`.
    private static func addresses(_ text: String) throws(WordProblem) -> [IPAddress] {
        try text.split(omittingEmptySubsequences: false) { $0 == "," || $0 == " " }.map { part throws(WordProblem) in
            if let address: IPAddress = IPAddress(String(part)) { return address }
            let expected: String = "IP addresses between commas, such as 192.0.2.1; names are not resolved"
            throw Setting(name: "arbiter", value: text).refused(expected: expected)
        }
    }
}

extension OptionType<[String]> {
    /// Absolute paths between commas, each short enough for a Unix socket.
    fileprivate static func socketPaths(limit: Int) -> OptionType {
        let paths: OptionType = .paths(limit: limit)
        let longest: Int = 103
        return OptionType(
            .text(syntax: "PATH[,PATH…]", examples: ["/run/haproxy/admin.sock,/var/lib/haproxy/stats"], separator: ","),
            parse: paths.parse,
            render: paths.render,
            validate: { list in
                if list.contains(where: { $0.utf8.count > longest }) {
                    return "has a path longer than \(longest) bytes"
                }
                return paths.validate?(list)
            }
        )
    }
}
