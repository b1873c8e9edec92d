import ClusterModel
import ImportReport
import PacemakerCIB
import Testing

@Suite
struct ImportConstraintTests {
    private static let resources = ["a", "b", "c", "d"].map { ImportText.dummy($0) }.joined(separator: "\n")

    private static func cluster(_ constraints: String) throws -> ImportedCluster {
        try ImportText.imported(
            ImportText.cib(
                resources,
                constraints,
                rest: "<rsc_defaults>\(ImportText.meta("resource-stickiness", "0"))</rsc_defaults>"
            )
        )
    }

    @Test(arguments: [
        ("INFINITY", Score.infinity), ("+infinity", .infinity), ("-INFINITY", .minusInfinity), ("1000000", .infinity),
        ("99999999999999999999999", .infinity), ("-5", Score(-5)), ("2.0", Score(2)),
    ])
    func `Scores are read in every spelling`(text: String, score: Score) throws {
        let cluster = try Self.cluster("<rsc_location id=\"l\" rsc=\"a\" node=\"n2\" score=\"\(text)\"/>")
        #expect(
            cluster.configuration.locations == [LocationConstraint(id: "l", resource: "a", node: "n2", score: score)]
        )
        #expect(cluster.specific == [])
    }

    @Test(arguments: [("drbd-fence-by-handler-r0-a", true), ("drbd-mine", false)])
    func `A bar of DRBD's handler is kept with a warning`(id: String, isBar: Bool) throws {
        let expression = "<expression id='e' attribute='#uname' operation='ne' value='n1'/>"
        let rule = "<rule id='r' score='-INFINITY'>\(expression)</rule>"
        let cluster = try Self.cluster("<rsc_location id='\(id)' rsc='a'>\(rule)</rsc_location>")
        let warnings = cluster.findings.filter { $0.kind == .warning && "\($0)".contains("stale DRBD replica") }
        #expect(warnings.count == (isBar ? 1 : 0))
        #expect(cluster.lost.isEmpty)
    }

    @Test
    func `Rules about names of nodes become constraints that name them, and one without a date is told`() throws {
        func rule(_ id: String, _ expressions: String, _ more: String = "") -> String {
            """
            <rsc_location id="\(id)" rsc="a"><rule id="r\(id)" score="-9" \(more)>\(expressions)</rule></rsc_location>
            """
        }
        func expression(_ operation: String, _ value: String, _ attribute: String = "#uname") -> String {
            "<expression id=\"e\" attribute=\"\(attribute)\" operation=\"\(operation)\" value=\"\(value)\"/>"
        }
        let cluster = try Self.cluster(
            rule("1", expression("ne", "n1"))
                + rule("2", expression("eq", "n1") + expression("eq", "n7"), "boolean-op=\"or\"")
                + rule("3", expression("eq", "web", "rack")) + rule("4", "<date_expression id=\"d\" operation=\"gt\"/>")
                + rule("5", expression("eq", "n8"))
        )
        #expect(cluster.configuration.locations.map(\.id) == ["1-a-n2", "2-a-n1"])
        #expect(cluster.configuration.locations.allSatisfy { $0.score == Score(-9) })
        #expect(cluster.lost.map(\.element) == ["rule \"r4\" of rsc_location \"4\""])
        let rules = cluster.configuration.locationRules?.map { "\($0.id): \($0.rule) \($0.score)" }
        #expect(rules == ["3: rack eq web -9"])
        #expect(cluster.specific.last?.reason == "it matches no node")
    }

    @Test
    func `Rules about dates are the same, and those that have no words here are told`() throws {
        func rule(_ id: String, _ expression: String) -> String {
            """
            <rsc_location id="\(id)" rsc="a"><rule id="r\(id)" score="5"><date_expression id="d\(id)" \(expression)</rule>\
            </rsc_location>
            """
        }
        let cluster = try Self.cluster(
            [
                rule("1", "operation=\"gt\" start=\"2026-12-24 18:00:00\"/>"),
                rule("2", "operation=\"in_range\" start=\"2026-12-24\" end=\"2026-12-27T12:00Z\"/>"),
                rule(
                    "3",
                    "operation=\"date_spec\"><date_spec id=\"s\" weekdays=\"1-5\" hours=\"9-16\"/></date_expression>"
                ),
                rule(
                    "5",
                    "operation=\"in_range\" start=\"2026-12-24\"><duration id=\"u\" days=\"3\"/></date_expression>"
                ),
                rule("4", "operation=\"date_spec\"><date_spec id=\"t\" moon=\"4\"/></date_expression>"),
            ].joined(separator: "\n")
        )
        #expect(
            cluster.configuration.locationRules?.map { "\($0.rule)" } == [
                "date gt 2026-12-24T18:00", "date in_range 2026-12-24 to 2026-12-27T12:00Z",
                "date-spec hours=9-16 weekdays=1-5", "date in_range 2026-12-24 to 2026-12-27",
            ]
        )
        #expect(cluster.lost.map(\.element) == ["rule \"r4\" of rsc_location \"4\""])
    }

    @Test
    func `A rule about attributes keeps its conditions, and what they are compared as`() throws {
        let cluster = try Self.cluster(
            """
            <rsc_location id="l" rsc="a"><rule id="r" score-attribute="weight" boolean-op="or">
            <expression id="e1" attribute="ping" operation="gt" type="number" value="3"/>
            <rule id="r2" boolean-op="and"><expression id="e2" attribute="ssd" operation="defined"/>
            <expression id="e3" attribute="#kind" operation="eq" value="cluster"/></rule>
            <rule id="r3"><expression id="e4" attribute="os" operation="lte" type="version" value="2.10"/></rule>
            </rule></rsc_location>
            <rsc_location id="m" rsc="a"><rule id="r4" score="1">
            <expression id="e5" attribute="x" operation="eq" value="v" value-source="meta"/></rule></rsc_location>
            """
        )
        let rule = try #require(cluster.configuration.locationRules?.first)
        #expect(
            "\(rule.rule)" == "ping gt number 3 or (defined ssd and #kind eq cluster) or os lte version 2.10"
        )
        #expect(rule.scoreAttribute == "weight" && rule.id == "l" && cluster.configuration.locationRules?.count == 1)
        #expect(cluster.lost.map(\.element) == ["rule \"r4\" of rsc_location \"m\""])
    }

    @Test
    func `Nodes that are not asked what runs there stay so where they may not run it`() throws {
        func location(_ id: String, _ node: String, _ score: String, _ word: String) -> String {
            """
            <rsc_location id="\(id)" rsc="\(id)" node="\(node)" score="\(score)" resource-discovery="\(word)"/>
            """
        }
        let cluster = try Self.cluster(
            location("a", "n1", "-INFINITY", "never") + location("b", "n2", "0", "exclusive")
                + location("c", "n1", "5", "never") + location("d", "n1", "5", "always")
        )
        #expect(cluster.configuration.locations.map(\.discovery) == [.never, .exclusive, nil, nil])
        #expect(cluster.lost.map(\.reason) == ["a resource is always probed on nodes where it may run"])
    }

    @Test
    func `A service keeps to the controllers that have its role`() throws {
        let cluster = try Self.cluster(
            """
            <rsc_location id="l" rsc="a" resource-discovery="exclusive"><rule id="r" score="0">
            <expression id="e" attribute="galera-role" operation="eq" value="true"/></rule></rsc_location>
            """
        )
        #expect(cluster.lost.isEmpty, "\(cluster.told)")
        #expect(cluster.configuration.locationRules?.map(\.discovery) == [.exclusive])
    }

    @Test
    func `Two constraints about the same become one with the sum of their scores`() throws {
        let cluster = try Self.cluster(
            """
            <rsc_location id="l1" rsc="a" node="n1" score="3"/>
            <rsc_location id="cli-ban-a" rsc="a" node="n1" score="-INFINITY"/>
            <rsc_colocation id="c1" rsc="a" with-rsc="b" score="3"/>
            <rsc_colocation id="c2" rsc="a" with-rsc="b" score="4"/>
            """
        )
        #expect(cluster.configuration.locations.map(\.score) == [.minusInfinity])
        #expect(cluster.configuration.colocations.map(\.score) == [Score(7)])
        #expect(cluster.lost == [] && cluster.specific.count == 3)
        #expect(cluster.findings.contains { $0.reason.contains("a manual move or ban") })
    }

    @Test
    func `Orders are carried over, but for those that colocations imply or contradict`() throws {
        let cluster = try Self.cluster(
            """
            <rsc_colocation id="c1" rsc="b" with-rsc="a" score="INFINITY"/>
            <rsc_colocation id="c2" rsc="c" with-rsc="b" score="INFINITY"/>
            <rsc_order id="o1" first="a" then="c" kind="Optional"/>
            <rsc_order id="o2" first="c" then="a" kind="Mandatory"/>
            <rsc_order id="o3" first="a" then="d" kind="Serialize"/>
            <rsc_order id="o4" symmetrical="false"><resource_set id="s">
            <resource_ref id="a"/><resource_ref id="b"/><resource_ref id="c"/>
            </resource_set></rsc_order>
            <rsc_order id="o5" first="a" first-action="stop" then="b" symmetrical="false"/>
            <rsc_order id="o6" first="d" then="a" score="0" symmetrical="false"/>
            <rsc_order id="o7" first="d" then="a"/>
            """
        )
        #expect(cluster.specific.map(\.kind) == [.note, .missing, .note, .note])
        #expect(cluster.lost[0].remedy == "reverse that colocation: a with c")
        // It overrides the stop order that the colocation implies.
        var lateStop = OrderConstraint(id: "o5", first: "a", then: "b", symmetrical: false)
        (lateStop.firstAction, lateStop.thenAction) = (.stop, .stop)
        #expect(StartSequence(cluster.configuration)?.lateStops.contains("b", primary: "a") == true)
        #expect(
            cluster.configuration.orders == [
                OrderConstraint(id: "o3", first: "a", then: "d", kind: .serialize), lateStop,
                OrderConstraint(id: "o6", first: "d", then: "a"),
            ]
        )
    }

    @Test(arguments: [("^web", ["a", "c", "web3"]), ("!^web", ["web1"]), ("^(a|web1|web3)$", ["web3"])])
    func `A pattern matches groups and clones, and not their members`(pattern: String, banned: [String]) throws {
        let resources = """
            <group id="web">\(ImportText.dummy("a"))\(ImportText.dummy("b"))</group>
            <group id="other">\(ImportText.dummy("web1"))\(ImportText.dummy("web2"))</group>
            <clone id="web-clone">\(ImportText.dummy("c"))</clone>\(ImportText.dummy("web3"))
            """
        let location = "<rsc_location id='l' rsc-pattern='\(pattern)' node='n1' score='-INFINITY'/>"
        let cluster = try ImportText.imported(ImportText.cib(resources, location))
        #expect(cluster.lost.isEmpty && cluster.configuration.locations.map(\.resource) == banned)
    }

    @Test(arguments: [
        ("start", "stop", true), ("promote", "start", true), ("start", "promote", false), ("demote", "stop", false),
    ])
    func `An order of a resource with itself is lost, unless it holds anyway`(
        first: String,
        then: String,
        isLost: Bool
    ) throws {
        let clone = "<clone id=\"m\">\(ImportText.meta("promotable", "true"))\(ImportText.dummy("x"))</clone>"
        let order = """
            <rsc_order id="o" first="m" first-action="\(first)" then="m" then-action="\(then)" symmetrical="false"/>
            """
        let cluster = try ImportText.imported(ImportText.cib(clone, order))
        #expect(cluster.lost.map(\.reason) == (isLost ? ["it orders x against itself"] : []))
        #expect(cluster.configuration.orders == nil)
    }

    @Test
    func `Sets of orders become pairs, and a circle is told as what has to be corrected`() throws {
        let cluster = try Self.cluster(
            """
            <rsc_order id="s"><resource_set id="1"><resource_ref id="a"/><resource_ref id="b"/></resource_set>
            <resource_set id="2" sequential="false"><resource_ref id="c"/><resource_ref id="d"/></resource_set></rsc_order>
            <rsc_order id="t" first="d" then="a"/>
            """
        )
        let orders = cluster.configuration.orders?.map { "\($0.id): \($0.first) \($0.then)" }
        #expect(orders == ["s-1: a b", "s-2: b c", "s-3: b d", "t: d a"])
        #expect(cluster.lost.map(\.kind) == [.fault])
        #expect(cluster.lost.first?.reason == "it creates a cycle: a before b before d before a")
    }

    @Test
    func `An order that one of several is enough for stays one`() throws {
        func order(_ id: String, _ more: String) -> String {
            """
            <rsc_order id="\(id)" \(more)><resource_set id="1" sequential="false" require-all="false">
            <resource_ref id="a"/><resource_ref id="b"/></resource_set><resource_set id="2"><resource_ref id="c"/>
            <resource_ref id="d"/></resource_set></rsc_order>
            """
        }
        let cluster = try Self.cluster(order("s", "") + order("t", "kind=\"Optional\""))
        #expect(cluster.configuration.orders?.map { "\($0.id): \($0.first) \($0.then)" } == ["s-1: c d"])
        #expect(cluster.configuration.orderSets?.map(\.id) == ["s-2"])
        #expect(cluster.configuration.orderSets?[0].orders.map(\.firsts) == [["a", "b"]])
        #expect(cluster.lost.map(\.reason) == ["with kind=Optional none of them has to run"])
    }

    @Test
    func `Orders about promotions stay so, also beside a colocation, which would not restart the dependent`() throws {
        let clone = "<clone id=\"m\">\(ImportText.meta("promotable", "true"))\(ImportText.dummy("x"))</clone>"
        let cluster = try ImportText.imported(
            ImportText.cib(
                Self.resources + clone,
                """
                <rsc_colocation id="c" rsc="a" with-rsc="m" with-rsc-role="Promoted" score="INFINITY"/>
                <rsc_order id="1" first="m" first-action="promote" then="a" then-action="start"/>
                <rsc_order id="2" first="m" first-action="promote" then="b" then-action="start"/>
                <rsc_order id="3" first="c" then="m" then-action="promote"/>
                <rsc_order id="4" first="m" first-action="promote" then="c"/>
                <rsc_order id="5" first="m" first-action="demote" then="d" then-action="stop"/>
                <rsc_order id="6" first="b" first-action="stop" then="d" then-action="start"/>
                <rsc_order id="7" symmetrical="false"><resource_set id="s" action="stop"><resource_ref id="c"/>
                <resource_ref id="d"/></resource_set></rsc_order>
                """
            )
        )
        let orders = cluster.configuration.orders?.map { "\($0.id): \($0.steps.joined(separator: ", "))" }
        #expect(
            orders == [
                "1: promote x, start a", "2: promote x, start b", "3: start c, promote x", "5: start d, promote x",
                "6: stop b, start d", "7: stop c, stop d",
            ]
        )
        #expect(
            cluster.lost.map(\.reason) == [
                "it refers to the promoted role of a resource that is not a promotable clone"
            ]
        )
    }

    @Test
    func `Sets mean what Pacemaker makes of them, and a group stands for its first or its last member`() throws {
        let group = "<group id=\"g\">\(ImportText.dummy("x"))\(ImportText.dummy("y"))</group>"
        let cluster = try ImportText.imported(
            ImportText.cib(
                Self.resources + group,
                """
                <rsc_colocation id="s" score="INFINITY"><resource_set id="1"><resource_ref id="a"/>
                <resource_ref id="b"/></resource_set><resource_set id="2"><resource_ref id="g"/></resource_set></rsc_colocation>
                <rsc_colocation id="t" rsc="g" with-rsc="c" score="8"/><rsc_order id="o" first="g" then="a"/>
                <rsc_location id="l" rsc="g" node="n1" score="INFINITY"/>
                """
            )
        )
        let pairs = cluster.configuration.colocations.map { "\($0.id): \($0.resource) with \($0.with) \($0.score)" }
        #expect(pairs == ["s-1: b with a INFINITY", "s-2: a with y INFINITY", "t: x with c 8"])
        #expect(cluster.configuration.locations.map(\.resource) == ["x"])
        var order = OrderConstraint(id: "o", first: "y", then: "a")
        order.firstGroup = "g"
        #expect(cluster.configuration.orders == [order])
    }

    @Test
    func `What is said of the promoted role stays apart from what is said of all copies`() throws {
        let clone = "<clone id=\"m\">\(ImportText.meta("promotable", "true"))\(ImportText.dummy("x"))</clone>"
        let cluster = try ImportText.imported(
            ImportText.cib(
                Self.resources + clone,
                """
                <rsc_colocation id="c1" rsc="a" with-rsc="m" score="INFINITY"/>
                <rsc_colocation id="c2" rsc="a" with-rsc="m" with-rsc-role="Master" score="-INFINITY"/>
                <rsc_location id="l1" rsc="m" role="Master" node="n1" score="50"/>
                <rsc_location id="l2" rsc="m"><rule id="r" role="Promoted" score="-INFINITY">
                <expression id="e" attribute="#uname" operation="eq" value="n2"/></rule></rsc_location>
                <rsc_location id="l3" rsc="a" role="Master" node="n1" score="50"/>
                """
            )
        )
        #expect(cluster.configuration.colocations.map(\.withRole) == [nil, .promoted])
        let rules = cluster.configuration.locationRules?.map {
            "\($0.id): \($0.rule) \($0.score) \($0.role?.rawValue ?? "")"
        }
        #expect(rules == ["l1: #uname eq n1 50 Promoted", "l2: #uname eq n2 -INFINITY Promoted"])
        #expect(cluster.configuration.locations.isEmpty)
        #expect(cluster.lost.map(\.reason) == ["this role or action is not supported here"])
    }

    @Test
    func `Roles of what follows and of sets are carried over`() throws {
        let clone = "<clone id=\"m\">\(ImportText.meta("promotable", "true"))\(ImportText.dummy("x"))</clone>"
        let cluster = try ImportText.imported(
            ImportText.cib(
                Self.resources + clone,
                """
                <rsc_colocation id="c1" rsc="m" rsc-role="Master" with-rsc="a" score="INFINITY"/>
                <rsc_colocation id="c2" rsc="b" with-rsc="m" with-rsc-role="Slave" score="50"/>
                <rsc_colocation id="c3" score="INFINITY"><resource_set id="s1"><resource_ref id="b"/></resource_set>
                <resource_set id="s2" role="Promoted"><resource_ref id="m"/></resource_set></rsc_colocation>
                """
            )
        )
        #expect(cluster.lost.isEmpty, "\(cluster.told)")
        let texts = cluster.configuration.colocations.map { "\($0.followerText) with \($0.primaryText) \($0.score)" }
        #expect(texts == ["Promoted x with a INFINITY", "b with Unpromoted x 50", "b with Promoted x INFINITY"])
    }

    @Test(arguments: [
        ("<rsc_location id=\"l\" rsc=\"x\" node=\"n1\" score=\"5\"/>", "there is no resource \"x\""),
        ("<rsc_location id=\"l\" rsc=\"a\" node=\"n9\" score=\"5\"/>", "there is no node \"n9\""),
        ("<rsc_location id=\"l\" rsc=\"a\" node=\"n1\" score=\"many\"/>", "its score is invalid"),
        ("<rsc_ticket id=\"l\" rsc=\"a\" ticket=\"t\"/>", "tickets and multi-site clusters are not supported"),
        (
            "<rsc_colocation id=\"l\" rsc=\"a\" with-rsc=\"b\" score=\"5\" frob=\"1\"/>",
            "its attribute frob is not supported"
        ),
        (
            "<rsc_colocation id=\"l\" rsc=\"a\" rsc-role=\"Promoted\" with-rsc=\"b\" score=\"5\"/>",
            "the dependent a has no such role"
        ),
        (
            "<rsc_colocation id=\"l\" rsc=\"a\" rsc-role=\"Leader\" with-rsc=\"b\" score=\"5\"/>",
            "this role or action is not supported here"
        ),
    ])
    func `What a constraint cannot mean here is told`(text: String, reason: String) throws {
        #expect(try Self.cluster(text).lost.map(\.reason) == [reason])
    }
}
