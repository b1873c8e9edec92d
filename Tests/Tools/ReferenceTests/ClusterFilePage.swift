import ClusterModel

/// The reference page of the cluster file.
///
/// `ReferenceTests` compares its keys with the reader's and parses its examples.
enum ClusterFilePage {
    static let sections: [ClusterFileSection] = [
        [top, nodes], resources, constraints, attachments, fencing, [listeners], routing, alerts, [agentState],
    ].flatMap(\.self)

    static func text() -> String {
        var page = Markdown("The cluster file", source: "Tests/Tools/ReferenceTests/ClusterFilePage.swift")
        page.code(
            "haven plan -f cluster.yaml     # preview\nhaven apply -f cluster.yaml    # replace the configuration"
        )
        page.prose(
            """
            A cluster file describes the whole configuration in YAML; `haven config export` writes one. `haven apply`
            replaces the configuration atomically, and deletes what the file leaves out. Unknown keys are errors, and
            every error is reported with its line and column. A name has 1 to 64 letters, digits, `.`, `_` and `-`, and
            begins with a letter or digit. See also the [limits](limits.md).
            """
        )
        page.heading("Syntax", depth: 2)
        page.table(["subject", "rule"], syntax.map { [$0.key, $0.value] })
        for section in sections {
            page.heading(section.title, depth: section.depth)
            page.prose(section.text)
            page.code(section.example, language: "yaml")
            page.table(["key", "meaning"], section.keys.map { ["`\($0.key)`", $0.value] })
        }
        return page.text
    }

    private static let syntax: KeyValuePairs<String, String> = [
        "Encoding": "UTF-8, UTF-16 or UTF-32, with or without a byte order mark, and any line ends.",
        "Values":
            "Every value is read as the text that it is: `010` and `no` need no quotes. `~` and `null` are empty.",
        "Times": """
        Properties, meta attributes, operations and fence delays take `90s`, `90` (seconds) or ISO 8601 without years
        and months (`PT1M30S`). Listener options need a unit. In a server line a bare number is milliseconds, as in
        HAProxy.
        """,
        "Anchors": """
        An alias can be any value, but not a key. `<<: *a` and `<<: [*a, *b]` merge mappings, one level deep: own keys
        override merged ones, and `a` overrides `b`. Top-level keys that begin with `x-` or `.` are ignored, so they can
        hold anchors.
        """,
        "Lists": """
        An option that takes several values, arguments or rules can be a list. A parameter or attribute is one string,
        because only its reader knows the separator; without `format: 2` a list is joined by commas, with a warning.
        """,
    ]

    private static let top = ClusterFileSection(
        title: "Top level",
        text: """
            Only `cluster` is required. With `merge: true` the file adds to the running configuration and deletes
            nothing: each entry replaces the one with the same name, path or constraint ID, or is added. A location
            constraint replaces the one for the same resource and node. Properties and node settings that the file
            leaves out keep their values.
            """,
        example: "cluster: openstack\nformat: 2\nproperties:\n  stonith-timeout: 90s\n  resource-stickiness: 200",
        keys: [
            "cluster": "The name of the cluster, which must match the running one.",
            "format": """
            `2` keeps the [operator state](../guide/configuration.md#operator-state) that the file does not name, such
            as a standby or a drain. With `1`, the default, the file ends it.
            """,
            "merge": "`true` keeps what the file leaves out, and makes `cluster` optional.",
            "inline-secrets":
                "`true` allows `{value: TEXT}` for a secret, as `config export --with-secrets` writes it.",
            "nodes": "A list of [nodes](#nodes).",
            "properties": "A mapping of [cluster properties](cluster-properties.md).",
            "resources": "A list of [resources](#resources).",
            "groups": "A list of [groups](#groups).",
            "clones": "A list of [clones](#clones).",
            "constraints": "The [constraints](#constraints).",
            "node-checks": "A list of [node checks](#node-checks).",
            "notify-scripts": "A list of [notify scripts](#notify-scripts).",
            "stonith": "A list of [fence devices](#fence-devices).",
            "stonith-levels": "A list of [fencing levels](#fencing-levels).",
            "listeners": "A list of the load balancer's [listeners](#listeners).",
            "pools": "A list of [pools](#pools).",
            "userlists": "A list of [user lists](#user-lists).",
            "alerts": "A list of [alerts](#alerts).",
            "files": "A list of the [files](#files) that rules read.",
            "agent-state": "The [initial attributes](#agent-state) of resource agents.",
        ],
        forms: ["?"]
    )

    private static let nodes = ClusterFileSection(
        title: "Nodes",
        text: """
            Without `nodes`, the nodes stay as they are. With it, the file must name exactly the nodes of the cluster,
            and attributes that it leaves out are removed. Attributes that resource agents set are not affected.
            """,
        example: """
            nodes:
              - name: controller1
                addresses: [192.168.0.10, 10.0.0.10]
                attributes: {rack: 7}
                utilization: {cpu: 8, memory: 16384}
              - name: controller2
                addresses: [192.168.0.11, 10.0.0.11]
                standby: true
            """,
        keys: [
            "name": "Required.",
            "addresses": "Required. The heartbeat address of each link.",
            "id": "The node's number, 1 to 255. Default: its position in the list.",
            "role":
                "`member` (default), `witness` (votes, runs nothing) or `satellite` (runs resources, does not vote).",
            "standby": "`true` moves all resources off the node.",
            "maintenance": "`true` leaves the node and its resources unmanaged.",
            "attributes": "Node attributes, for rules and node health.",
            "utilization": "The node's capacity, as positive whole numbers by name.",
        ],
        forms: ["nodes: [{?}]"]
    )

    private static let resources = [
        ClusterFileSection(
            title: "Resources",
            text: "Each entry of `operations` is a mapping; `monitor` may also be a list with one mapping per role.",
            example: """
                resources:
                  - name: Redis
                    agent: ocf:heartbeat:redis
                    parameters: {port: 6379}
                    operations:
                      start: {timeout: 2m}
                      monitor:
                        - interval: 20s
                        - {role: Promoted, interval: 2s}
                    meta: {migration-threshold: 5}
                    utilization: {memory: 4096}
                """,
            keys: [
                "name": "Required.",
                "agent": """
                Required. `IPaddr2`, `process`, `systemd:UNIT` or `ocf:PROVIDER:TYPE`; `TYPE` alone means the provider
                `heartbeat`.
                """,
                "parameters": "The parameters of the agent. A systemd unit has none.",
                "secrets": """
                Parameters of an OCF agent, or `env.NAME` of a process, that stay out of the file: `"@FILE"` reads the
                first line of a file, and `"****"` keeps the stored value. They are stored like other parameters, so
                `haven resource config` shows them.
                """,
                "operations": "[Operation options](operation-options.md) by operation.",
                "meta": "[Meta attributes](meta-attributes.md).",
                "inherited":
                    "The names in `meta` that only repeat the values of its group. JSON exports have this list.",
                "utilization": "The capacity that the resource, or each clone instance, needs.",
            ],
            forms: ["resources: [{?}]"]
        ),
        ClusterFileSection(
            title: "Virtual IP parameters",
            depth: 3,
            text: """
                `haven resource create` takes the same parameters.
                """,
            example: """
                resources:
                  - name: VirtualIP
                    agent: IPaddr2
                    parameters: {ip: 192.168.0.30, cidr_netmask: 24, nic: eth0}
                """,
            keys: [
                "ip": "Required. The IPv4 or IPv6 address; an address of a node is refused.",
                "cidr_netmask":
                    "A prefix length or dotted mask. Default: that of the node's own address in the subnet.",
                "nic": "The interface. Default: the one with an address in the subnet. `eth0:0` also sets the label.",
                "iflabel": "IPv4: the label is `INTERFACE:IFLABEL`, at most 15 bytes.",
                "broadcast": "IPv4: an address, `+` (host bits set) or `-` (host bits cleared).",
                "preferred_lft":
                    "IPv6: seconds, or `forever`. Default: 0, so that it is not chosen as a source address.",
                "nodad": "IPv6: `false` runs duplicate address detection.",
                "noprefixroute": "`true` adds no route for the subnet.",
                "arp_interval": "Milliseconds between announcements after a start, 1 to 60000.",
                "arp_count": """
                The number of announcements after a start, 1 to 1000. Without this and `arp_interval` they are sent
                after 0, 50, 200, 500 and 1000 ms.
                """,
                "arp_count_refresh": "The number of announcements at each monitor, 0 to 1000.",
                "arp_bg": "`false` makes a start wait until its last announcement is due.",
                "label": "IPv4: the whole label, at most 15 bytes, instead of `iflabel`. Needs protocol level 6.",
                "native": """
                `false` runs the distribution's `ocf:heartbeat:IPaddr2` with any of its parameters. The address then
                moves from a lost node only after fencing, is not drained, and is no virtual IP to the load balancer.
                """,
            ],
            acceptedKeys: ["ip", "native"] + VirtualIP.parameterNames
        ),
        ClusterFileSection(
            title: "Process parameters",
            depth: 3,
            text: "The agent starts and supervises the program itself, without a shell.",
            example: """
                resources:
                  - name: App
                    agent: process
                    parameters: {command: /usr/bin/app --serve, user: app, env.MODE: production}
                """,
            keys: [
                "command": """
                Required. An absolute path and arguments: a list with one argument per item, or one string that is quoted
                as in a shell but not expanded. Without `format: 2`, a list of one item is read as that string.
                """,
                "directory": "The working directory. Default: `/`.",
                "user": "Default: root.",
                "env.NAME": "An environment variable.",
            ],
            forms: ["resources: [{name: r, agent: process, parameters: {?}}]"]
        ),
        ClusterFileSection(
            title: "Groups",
            text: "The members of a group run on one node, start in order and stop in reverse.",
            example: "groups:\n  - name: Shop\n    resources: [Storage, Database, VirtualIP]",
            keys: [
                "name": "Required.", "resources": "Required. The members; a resource can be in one group.",
                "ordered": "`false` lets a member restart or be disabled [without the later ones](cluster.md#groups). "
                    + "It is not stored below protocol level 6.",
                "meta": "[Meta attributes](meta-attributes.md) for the members that do not name them. "
                    + "Below protocol level 7, only the members store them.",
            ],
            forms: ["groups: [{?}]"]
        ),
        ClusterFileSection(
            title: "Clones",
            text: "Other keys are [clone options](meta-attributes.md#clones); `promoted-max` makes a clone promotable.",
            example: "clones:\n  - resource: Redis\n    name: Redis-clone\n    promoted-max: 1\n    notify: true",
            keys: ["resource": "Required. The resource or group to clone.", "name": "Default: `RESOURCE-clone`."]
        ),
    ]

    private static let fencing = [
        ClusterFileSection(
            title: "Fence devices",
            text: """
                `haven stonith create` takes the `pcmk_` keys beside the agent's parameters. In place of `nodes` it takes
                `pcmk_host_list="NODE …"` or `pcmk_host_map="NODE:PLUG;…"`. Other `pcmk_` attributes are refused.
                """,
            example: """
                stonith:
                  - name: ipmi-controller1
                    agent: fence_haven_ipmi
                    parameters: {ip: 10.0.0.11, username: haven}
                    secrets: {password: "@/root/ipmi-controller1.password"}
                    nodes: [controller1]
                  - name: pdu-a
                    agent: fence_apc
                    parameters: {ip: 10.0.0.20}
                    nodes: {controller1: 1, controller2: 2}
                    pcmk_delay_max: 5s
                """,
            keys: [
                "name": "Required.",
                "agent": "Required. A fence agent.",
                "parameters": "The agent's parameters, except secrets.",
                "secrets": """
                `"@FILE"` reads the first line of a file, and `"****"` keeps the stored value. A parameter is a secret if
                its name contains `passw`, `secret`, `token`, `apikey`, `api_key`, `hexadecimal_kg` or `community`,
                unless it ends in `_file`, `_path` or `_script`.
                """,
                "nodes": """
                The nodes that the device can fence: a list, or a mapping to their plugs. Without it the device is
                [asked for its nodes](../guide/fencing.md#devices-without-a-host-list).
                """,
                "pcmk_host_check": "How the device is asked for its nodes: `dynamic-list`, `status` or `none`.",
                "pcmk_delay_base": """
                The delay before fencing that begins with this device, up to 5m. A node that returns meanwhile is
                spared. It applies only to lost nodes.
                """,
                "pcmk_delay_max": "The upper bound of a random delay, up to 5m.",
                "pcmk_reboot_action": "`off` leaves a fenced node off; with `reboot`, `stonith-action` decides.",
                "pcmk_monitor_timeout":
                    "How long each request of a check may take: 1s to 1h (default 20s). Requires protocol level 5.",
                "pcmk_action_limit":
                    "Concurrent requests from one node to the device: 1 (default) to 256, or -1 for any.",
                "disabled": "`true` keeps the cluster from using the device.",
            ],
            forms: ["stonith: [{?}]"]
        ),
        ClusterFileSection(
            title: "Fencing levels",
            text: "The fencing levels of a node are tried in order. Without any, each device is tried alone.",
            example: "stonith-levels:\n  - {node: controller1, level: 1, devices: [pdu-a, pdu-b]}",
            keys: [
                "node": "Required.", "level": "Required. 1 to 9.",
                "devices": "Required. The devices, all of which must succeed.",
            ],
            forms: ["stonith-levels: [{?}]"]
        ),
    ]

    private static let listeners = ClusterFileSection(
        title: "Listeners",
        text: """
            Other keys are [listener options](listener-options.md). An option that takes values between commas, and
            [rules](#pools), including those of `http-check` and `tcp-check`, may be given as a list.
            """,
        example: """
            listeners:
              - name: horizon
                bind: [192.168.0.30:80, 192.168.0.30:8080]
                mode: http
                cookie: SERVERID insert indirect nocache
                httpchk: GET /healthcheck
                servers:
                  - controller1 192.168.0.10:80 cookie controller1 check inter 1s
                  - server: controller2 192.168.0.11:80 cookie controller2 check inter 1s
                    state: drain
                    within: 10m
                    cut: true
            """,
        keys: [
            "name": "Required.",
            "servers":
                """
            A list of servers, each a line `NAME ADDRESS OPTION…` with [server options](server-options.md). If an
            argument contains a space, write the line as a list of its arguments.
            """,
            "server": "In a server that is written as a mapping: its line.",
            "state": "In a server that is written as a mapping: `ready`, `drain` or `maint`.",
            "within":
                "With `state: drain`: the time after which the server enters maintenance. Applying the file again does not restart it.",
            "cut": "With `within`: `true` also closes tunnels at that time.",
        ]
    )
}
