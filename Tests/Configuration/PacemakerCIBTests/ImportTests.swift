import ClusterConfig
import ClusterModel
import ImportReport
import PacemakerCIB
import Placement
import Primitives
import Testing

@Suite
struct ImportTests {
    @Test
    func `A resource keeps its agent, its parameters, its times and its attributes`() throws {
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                <primitive id="db" class="ocf" provider="heartbeat" type="mysql">
                <instance_attributes id="i"><nvpair id="a" name="binary" value="/usr/sbin/mysqld"/>
                </instance_attributes>
                <meta_attributes id="m"><nvpair id="b" name="target_role" value="stopped"/>
                <nvpair id="c" name="is-managed" value="0"/><nvpair id="d" name="priority" value="5.0"/>
                <nvpair id="e" name="resource-stickiness" value="infinity"/>
                <nvpair id="f" name="multiple-active" value="block"/><nvpair id="g" name="requires" value="nothing"/>
                </meta_attributes><operations><op id="o1" name="start" timeout="2min" interval="0s"/>
                <op id="o2" name="stop" timeout="90" interval="0"/>
                <op id="o3" name="monitor" timeout="PT1M" interval="15s"/>
                </operations></primitive>
                <primitive id="web" class="systemd" type="nginx"><operations><op id="o4" name="monitor" interval="60"
                timeout="100"/></operations></primitive>
                """
            )
        )
        #expect(cluster.specific == [])
        let (db, web) = try (
            #require(cluster.configuration.resources.first), #require(cluster.configuration.resources.last)
        )
        #expect(db.kind.agentName == "ocf::heartbeat:mysql" && web.kind.agentName == "systemd:nginx")
        var expected = [
            OperationSettings(start: 120_000, stop: 90_000, monitor: 60_000, interval: 15_000),
            OperationSettings(start: 20_000, stop: 20_000, monitor: 100_000, interval: 60_000),
        ]
        for index in expected.indices { expected[index].latePatience = LatePatience("1") }
        #expect([db.operations, web.operations] == expected)
        #expect(!db.enabled && !db.managed && db.stickiness == .infinity && db.priority == Score(5))
        #expect(db.multipleActive == .block && db.requires == .nothing)
        #expect(web.enabled && web.managed && web.stickiness == nil && web.priority == nil && web.requires == nil)
    }

    @Test(arguments: [
        ("45", 45_000), ("500msec", 500), ("1hr", 3_600_000), (" 2 min ", 120_000), ("PT1H30M", 5_400_000),
        ("P0DT12H", 43_200_000), ("2000000us", 2000),
    ])
    func `Times are read in every spelling`(text: String, count: Int64) throws {
        let operation = "<operations><op id=\"o\" name=\"start\" timeout=\"\(text)\"/></operations>"
        let cluster = try ImportText.imported(ImportText.cib(ImportText.dummy("a", operation)))
        #expect(cluster.configuration.resources.map(\.operations.startTimeout) == [Milliseconds(count)])
        #expect(cluster.specific == [])
    }

    @Test(arguments: [("P1W", 604_800_000), ("p1w1dt1s", 691_201_000)])
    func `A duration may count weeks, as in commands`(text: String, count: Int64) throws {
        let resource = ImportText.dummy("a", ImportText.meta("failure-timeout", text))
        let cluster = try ImportText.imported(ImportText.cib(resource))
        #expect(cluster.configuration.resources.map(\.failureTimeout) == [Milliseconds(count)])
        #expect(cluster.specific == [])
    }

    @Test(arguments: ["soon", "", "0", "-5", "P", "PT5", "P1H", "P1M", "99999999999999999999s"])
    func `What is no time is told, and the usual one taken`(text: String) throws {
        let operation = "<operations><op id=\"o\" name=\"stop\" timeout=\"\(text)\"/></operations>"
        let cluster = try ImportText.imported(ImportText.cib(ImportText.dummy("a", operation)))
        #expect(cluster.configuration.resources.map(\.operations.stopTimeout) == [20_000])
        #expect(cluster.lost.map(\.reason) == ["its timeout is not a valid time"])
    }

    @Test(arguments: [("24", 24), ("255.255.255.0", 24), ("255.255.254.0", 23)])
    func `IPaddr2 becomes a virtual IP`(mask: String, bits: Int) throws {
        let parameters = [
            "ip": "10.0.0.9", "cidr_netmask": mask, "nic": "eth0:1", "arp_interval": "200", "lvs_support": "1",
        ]
        let pairs = parameters.sorted { $0.key < $1.key }.map { ImportText.pair($0.key, $0.value) }.joined(
            separator: "\n"
        )
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="i">\(pairs)
                </instance_attributes><operations><op id="m" name="monitor" interval="5s"/></operations></primitive>
                """
            )
        )
        let address = try #require(IPAddress("10.0.0.9"))
        var expected = VirtualIP(address: address, prefixLength: bits, interface: "eth0")
        expected.options = VirtualIPOptions()
        expected.options?.label = "1"
        expected.options?.arpInterval = 200
        #expect(cluster.configuration.resources.map(\.kind) == [.virtualIP(expected)])
        #expect(
            cluster.told == [
                "7 not carried over: lvs_support of primitive \"vip\": the built-in virtual IP does not support "
                    + "it; add it with native: false, which runs the distribution's IPaddr2 agent"
            ]
        )
    }

    @Test
    func `Attributes of a group and of all hold for what is in it and says nothing itself`() throws {
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                <group id="g">\(ImportText.meta("target-role", "Stopped"))
                \(ImportText.dummy("a"))
                \(ImportText.dummy("b", ImportText.meta("target-role", "Started")))
                </group>
                \(ImportText.dummy("c"))
                """,
                rest: """
                    <rsc_defaults>\(ImportText.meta("is-managed", "false"))
                    \(ImportText.meta("resource-stickiness", "7"))
                    </rsc_defaults><op_defaults>\(ImportText.meta("timeout", "44s"))</op_defaults>
                    """
            )
        )
        #expect(cluster.specific == [])
        let configuration = cluster.configuration
        #expect(configuration.groups == [ResourceGroup(name: "g", resources: ["a", "b"])])
        #expect(configuration.resources.map(\.enabled) == [false, true, true])
        #expect(configuration.resources.allSatisfy { !$0.managed && $0.stickiness == nil })
        #expect(configuration.resources.allSatisfy { $0.operations.startTimeout == 44_000 })
        #expect(configuration.properties.resourceStickiness == Score(7))
    }

    @Test
    func `A promoted copy that fails is only demoted if the monitor of that role says so`() throws {
        let monitors = """
            <operations><op id="1" name="monitor" interval="10s" role="Unpromoted"/>
            <op id="2" name="monitor" interval="11s" role="Promoted" on-fail="demote"/></operations>
            """
        let clone = "<clone id=\"c\">\(ImportText.meta("promotable", "true"))\(ImportText.dummy("x", monitors))</clone>"
        let cluster = try ImportText.imported(ImportText.cib(clone))
        let operations = try #require(cluster.configuration.resources.first).operations
        #expect(operations.onFail == nil && operations.whilePromoted.onFail == .demote && cluster.lost.isEmpty)
    }

    @Test
    func `How thoroughly a monitor looks is carried over`() throws {
        let level =
            "<instance_attributes id=\"i\"><nvpair id=\"p\" name=\"OCF_CHECK_LEVEL\" value=\"20\"/></instance_attributes>"
        let monitor = "<operations><op id=\"1\" name=\"monitor\" interval=\"10s\">\(level)</op></operations>"
        let cluster = try ImportText.imported(ImportText.cib(ImportText.dummy("x", monitor)))
        #expect(cluster.configuration.resources.map(\.operations.checkLevel) == [20])
        #expect(!cluster.lost.contains { $0.element.contains("OCF_CHECK_LEVEL") })
        let words = ResourceWords.operations(cluster.configuration.resources[0]).last?.settings.map { "\($0)" }
        #expect(words?.contains { $0.contains("OCF_CHECK_LEVEL") } == true)
    }

    @Test
    func `What failures lead to is carried over, for one resource, a group and all`() throws {
        let monitor = { (onFail: String) in
            "<operations><op id=\"o\" name=\"monitor\" interval=\"10s\" on-fail=\"\(onFail)\"/></operations>"
        }
        let own = ImportText.meta("migration-threshold", "INFINITY") + ImportText.meta("failure-timeout", "90")
        let kind = "class=\"ocf\" provider=\"heartbeat\" type=\"Dummy\""
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                <primitive id="a" \(kind)>\(own)\(monitor("standby"))</primitive>
                <group id="g">\(ImportText.meta("migration-threshold", "5"))
                <primitive id="b" \(kind)>\(monitor("restart"))</primitive></group>
                <primitive id="c" \(kind)>\(monitor("demote"))</primitive>
                """,
                properties: ImportText.pair("start-failure-is-fatal", "true"),
                rest: """
                    <rsc_defaults>\(ImportText.meta("migration-threshold", "2"))
                    \(ImportText.meta("failure-timeout", "PT5M"))</rsc_defaults>
                    <op_defaults>\(ImportText.meta("on-fail", "Block"))</op_defaults>
                    """
            )
        )
        let resources = cluster.configuration.resources
        #expect(resources.map(\.migrationThreshold) == [0, 5, nil])
        #expect(resources.map(\.failureTimeout) == [90_000, nil, nil])
        #expect(resources.map(\.operations.onFail) == [.standby, .restart, nil])
        var expected = ClusterProperties()
        (expected.migrationThreshold, expected.failureTimeout) = (2, 300_000)
        (expected.onFail, expected.startFailureIsFatal) = (.block, true)
        (expected.resourceStickiness, expected.withoutQuorum) = (Score(0), .stop)
        #expect(cluster.configuration.properties == expected)
        #expect(cluster.lost.map(\.lines) == [[7]] && cluster.specific.count == 1)
    }

    @Test
    func `How much room nodes have and resources need is carried over`() throws {
        func room(_ id: String, _ pairs: (String, String)...) -> String {
            "<utilization id=\"\(id)\">\(pairs.map(ImportText.pair).joined())</utilization>"
        }
        let text = ImportText.cib(
            ImportText.dummy("a", room("u", ("memory", "2048"), ("cpu", "0"), ("disk", "large"))),
            properties: ImportText.pair("placement-strategy", "Balanced")
        ).replacing("uname=\"n1\"/>", with: "uname=\"n1\">\(room("v", ("memory", "8192")))</node>")
        let cluster = try ImportText.imported(text)
        #expect(cluster.configuration.properties.placementStrategy == .balanced)
        #expect(cluster.configuration.nodes.map(\.utilization) == [["memory": 8192], nil])
        #expect(cluster.configuration.resources.map(\.utilization) == [["memory": 2048]])
        #expect(cluster.lost.map(\.element) == ["utilization disk=large of primitive \"a\""])
    }

    @Test(arguments: ["stonith", "fencing"])
    func `Properties of all versions are read, and what has no counterpart is told`(word: String) throws {
        let properties = [
            ("cluster_name", "x"), ("\(word)-enabled", "off"), ("\(word)-action", "poweroff"),
            ("\(word)-timeout", "2min"),
            ("maintenance_mode", "1"), ("default-resource-stickiness", "INFINITY"), ("symmetric-cluster", "true"),
            ("dc-version", "1.1"), ("last-lrm-refresh", "1"), ("batch-limit", "9"), ("no-quorum-policy", "freeze"),
            ("stop-all-resources", "true"), ("frobnicate", "yes"),
        ]
        let text = properties.map { ImportText.pair($0.0, $0.1) }.joined(separator: "\n")
        let cluster = try ImportText.imported(ImportText.cib("", properties: text), nil)
        var expected = ClusterProperties()
        (expected.stonithEnabled, expected.fencedNodes, expected.stonithTimeout) = (false, .off, 120_000)
        (expected.maintenanceMode, expected.resourceStickiness) = (true, .infinity)
        (expected.migrationThreshold, expected.failureTimeout, expected.startFailureIsFatal) = (0, 0, true)
        #expect(cluster.configuration.properties == expected && cluster.configuration.name == "x")
        #expect(cluster.lost.map(\.lines) == [[11], [12], [13]])
        #expect(
            cluster.lost.map(\.element) == ["no-quorum-policy=freeze", "stop-all-resources=true", "frobnicate=yes"]
        )
        #expect(cluster.findings.contains { $0.element == "dc-version, last-lrm-refresh" && $0.lines == [8, 9] })
    }

    @Test
    func `Clones of resources are carried over, and others listed with the way to do without them`() throws {
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                <clone id="lb"><primitive id="haproxy" class="systemd" type="haproxy"/></clone>
                <clone id="api"><meta_attributes id="m">\(ImportText.pair("clone-max", "2"))\
                \(ImportText.pair("interleave", "true"))\(ImportText.pair("notify", "true"))\
                \(ImportText.pair("priority", "5"))</meta_attributes>\
                <primitive id="nova" class="systemd" type="nova-api"/></clone>
                <master id="ms"><meta_attributes id="n">\(ImportText.pair("master-max", "3"))</meta_attributes>\
                <primitive id="sql" class="ocf" provider="heartbeat" type="galera"/></master>
                <bundle id="b"/>
                \(ImportText.dummy("vip"))
                """,
                """

                <rsc_colocation id="c1" rsc="vip" with-rsc="lb" score="INFINITY"/>
                <rsc_order id="o1" first="vip" then="lb" kind="Optional"/>
                <rsc_colocation id="c2" rsc="vip" with-rsc="ms" with-rsc-role="Master" score="INFINITY"/>
                """
            )
        )
        #expect(cluster.configuration.resources.map(\.name) == ["nova", "sql", "vip"])
        #expect(cluster.configuration.resources.first?.priority == Score(5))
        var copies = [
            ResourceClone(of: "nova", name: "api", maximum: 2), ResourceClone(of: "sql", name: "ms", promoted: 3),
        ]
        copies[1].interleave = false
        #expect(cluster.configuration.clones == copies)
        #expect(cluster.configuration.colocations.map(\.primaryText) == ["Promoted sql"])
        #expect(cluster.lost.map { $0.lines[0] } == [4, 5, 7])
        #expect(cluster.told[0].contains("haven lb listener create"))
        #expect(cluster.lost[1].element == "notify=true of clone \"api\"")
    }

    @Test
    func `A clone of a group is carried over, with what follows it, and a promotable one is not`() throws {
        let maximum = ImportText.pair("clone-max", "2")
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                <clone id="shops"><meta_attributes id="m">\(maximum)\(ImportText.pair("priority", "5"))</meta_attributes>
                <group id="shop"><primitive id="lb" class="systemd" type="haproxy"/>
                \(ImportText.dummy("fs"))\(ImportText.dummy("db"))</group></clone>
                <clone id="ms"><meta_attributes id="n">\(ImportText.pair("promotable", "true"))</meta_attributes>
                <group id="pair">\(ImportText.dummy("one"))</group></clone>
                \(ImportText.dummy("vip"))
                """,
                """

                <rsc_colocation id="c1" rsc="vip" with-rsc="shops" score="INFINITY"/>
                <rsc_location id="l1" rsc="shops" node="n1" score="5"/>
                """
            )
        )
        #expect(cluster.configuration.resources.map(\.name) == ["fs", "db", "vip"])
        #expect(cluster.configuration.resources.map(\.priority) == [Score(5), Score(5), nil])
        #expect(cluster.configuration.groups == [ResourceGroup(name: "shop", resources: ["fs", "db"])])
        var clone = ResourceClone(of: "shop", name: "shops", maximum: 2)
        clone.interleave = false
        #expect(cluster.configuration.clones == [clone])
        #expect(cluster.configuration.colocations.map { [$0.resource, $0.with] } == [["vip", "db"]])
        #expect(cluster.configuration.locations.map(\.resource) == ["fs"])
        #expect(cluster.lost.map(\.element) == ["primitive \"lb\"", "clone \"ms\""])
        #expect(cluster.told.contains { $0.contains("promotable groups are not supported") }, "\(cluster.told)")
    }

    @Test
    func `How a clone's copies start and differ is carried over where they can`() throws {
        func clone(_ id: String, _ options: [(String, String)]) -> String {
            let pairs = options.map { ImportText.pair($0.0, $0.1) }.joined()
            let meta = "<meta_attributes id=\"m\(id)\">\(pairs)</meta_attributes>"
            return "<clone id=\"\(id)-clone\">\(meta)\(ImportText.dummy(id))</clone>"
        }
        let unique = [("globally-unique", "true"), ("clone-node-max", "2")]
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                \(clone("a", [("ordered", "true"), ("clone-min", "2"), ("clone-node-max", "1")]))
                \(clone("b", unique))
                \(clone("c", unique + [("notify", "true")]))
                \(ImportText.dummy("d"))
                """,
                "<rsc_colocation id=\"l\" rsc=\"d\" with-rsc=\"a-clone\" score=\"5\" influence=\"false\"/>",
                properties: ImportText.pair("no-quorum-policy", "freeze")
            )
        )
        let clones = try #require(cluster.configuration.clones)
        #expect(clones[0].ordered == true && clones[0].minimum == 2 && clones[0].copiesPerNode == nil)
        #expect(clones.map(\.copiesPerNode) == [nil, 2, nil])
        #expect(cluster.lost.map(\.element) == ["globally-unique=true of clone \"c-clone\""])
        #expect(cluster.configuration.colocations.map(\.influence) == [false])
        #expect(cluster.configuration.properties.withoutQuorum == .freeze)
    }

    @Test
    func `A promotable clone keeps its roles, and what follows the promoted copy`() throws {
        let role =
            "\(ImportText.pair("promotable", "true"))\(ImportText.pair("promoted-node-max", "1"))"
            + ImportText.pair("notify", "true") + ImportText.pair("target-role", "Slave")
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                <clone id="c"><meta_attributes id="m">\(role)</meta_attributes>
                <primitive id="db" class="ocf" provider="heartbeat" type="redis"><operations>
                <op id="a" name="monitor" interval="5s" role="Promoted"/>
                <op id="b" name="monitor" interval="6s" role="Unpromoted"/>
                <op id="d" name="promote" interval="0s" timeout="90s"/>
                </operations></primitive></clone>
                \(ImportText.dummy("vip"))
                """,
                "<rsc_colocation id=\"l\" rsc=\"vip\" with-rsc=\"c\" with-rsc-role=\"Master\" score=\"INFINITY\"/>"
            )
        )
        #expect(cluster.lost.isEmpty, "\(cluster.told)")
        var clone = ResourceClone(of: "db", name: "c", promoted: 1)
        (clone.notify, clone.interleave) = (true, false)
        #expect(cluster.configuration.clones == [clone])
        #expect(cluster.configuration.colocations.first?.withRole == .promoted)
        #expect(cluster.configuration.resources.map(\.staysUnpromoted) == [true, nil])
        let operations = cluster.configuration.resources[0].operations
        #expect(operations.monitorInterval == 6000 && operations.whilePromoted.monitorInterval == 5000)
        #expect(operations.promoteTimeout == 90_000)
    }

    @Test
    func `What the configuration would be refused for is told with the line that it comes from`() throws {
        let address = """
            <instance_attributes id="i">\(ImportText.pair("ip", "10.0.0.1"))\(ImportText.pair("cidr_netmask", "99"))
            </instance_attributes>
            """
        let cluster = try ImportText.imported(
            ImportText.cib(
                """
                \(ImportText.dummy("a"))
                <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">\(address)</primitive>
                """,
                """

                <rsc_colocation id="c1" rsc="a" with-rsc="vip" score="INFINITY"/>
                <rsc_colocation id="c2" rsc="vip" with-rsc="a" score="INFINITY"/>
                """
            )
        )
        #expect(
            cluster.told.filter { !$0.contains("no monitor") } == [
                "5 not carried over: cidr_netmask of primitive \"vip\": it is not a netmask",
                "5 to be corrected: resource \"vip\": address 10.0.0.1 is also used by node \"n1\"",
                """
                9 to be corrected: colocation constraint "c2": it creates a cycle: a is already colocated with vip; delete one \
                of them
                """,
            ]
        )
    }

    @Test(arguments: [false, true])
    func `A location of the replaced HAProxy is a loss if it places something else`(isColocated: Bool) throws {
        let cib = ImportText.cib(
            "<primitive id='lb' class='systemd' type='haproxy'/>" + ImportText.dummy("vip"),
            "<rsc_location id='l' rsc='lb' node='n1' score='50'/>"
                + (isColocated ? "<rsc_colocation id='c' rsc='vip' with-rsc='lb' score='INFINITY'/>" : "")
        )
        let cluster = try ImportedCluster(cib: Array(cib.utf8), corosync: ImportText.corosync, replacesHAProxy: true)
        #expect(cluster.lost.contains { "\($0)".contains("it also places") } == isColocated)
    }
}
