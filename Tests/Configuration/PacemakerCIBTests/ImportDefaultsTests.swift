import ClusterModel
import ImportReport
import PacemakerCIB
import Primitives
import Testing

/// A meaning that rests on a default which differs in Haven is written out or listed.
@Suite
struct ImportDefaultsTests {
    private static let address = """
        <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="i">\(ImportText.pair("ip", "10.0.0.9"))</instance_attributes></primitive>
        """
    private static let clone = "<clone id=\"c\">\(ImportText.dummy("web"))</clone>"

    private static func imported(
        _ resources: String,
        _ constraints: String = "",
        properties: String = "",
        rest: String = ""
    ) throws -> ImportedCluster {
        try ImportText.imported(ImportText.cib(resources, constraints, properties: properties, rest: rest))
    }

    @Test
    func `Properties that the CIB does not set get Pacemaker's defaults`() throws {
        let cluster = try Self.imported(ImportText.dummy("a"))
        var expected = ClusterProperties()
        (expected.resourceStickiness, expected.migrationThreshold, expected.failureTimeout) = (Score(0), 0, 0)
        (expected.startFailureIsFatal, expected.withoutQuorum) = (true, .stop)
        #expect(cluster.configuration.properties == expected)
        #expect(
            cluster.findings.contains {
                $0.element == "Pacemaker's defaults" && $0.reason.contains("failure-timeout=0")
            }
        )
        let stated = try Self.imported("", properties: ImportText.pair("start-failure-is-fatal", "false"))
        #expect(stated.configuration.properties.startFailureIsFatal != true)
    }

    @Test
    func `Virtual IPs and clone instances wait for fencing where it is enabled`() throws {
        let resources = Self.address + Self.clone + ImportText.dummy("a")
        #expect(try Self.imported(resources).configuration.resources.map(\.requires) == [.fencing, .fencing, nil])
        let unfenced = try Self.imported(resources, properties: ImportText.pair("stonith-enabled", "false"))
        #expect(unfenced.configuration.resources.map(\.requires) == [nil, nil, nil])
    }

    @Test(arguments: [1, 2])
    func `A clone with clone-max cannot wait for fencing, which matters if a node is spare`(maximum: Int) throws {
        let cluster = try Self.imported(
            "<clone id=\"c\">\(ImportText.meta("clone-max", "\(maximum)"))\(ImportText.dummy("web"))</clone>"
        )
        #expect(cluster.lost.isEmpty && cluster.configuration.resources.map(\.requires) == [nil])
        #expect(cluster.findings.contains { $0.kind == .warning } == (maximum == 1))
    }

    @Test
    func `A clone is not interleaved, and its instances have a stickiness of 1 unless one is set`() throws {
        let cluster = try Self.imported(ImportText.dummy("a") + Self.clone).configuration
        #expect(cluster.clones?.map(\.interleave) == [false] && cluster.resources.map(\.stickiness) == [nil, Score(1)])
        let defaults = "<rsc_defaults>\(ImportText.meta("resource-stickiness", "50"))</rsc_defaults>"
        #expect(try Self.imported(Self.clone, rest: defaults).configuration.resources.map(\.stickiness) == [nil])
    }

    @Test(arguments: ["clone-max", "clone-node-max", "promoted-max"])
    func `A limit of 0 starts or promotes nothing`(limit: String) throws {
        let cluster = try Self.imported(
            "<master id='m'>\(ImportText.meta(limit, "0"))\(ImportText.dummy("db"))</master>"
        )
        let resource = cluster.configuration.resources[0]
        #expect(
            cluster.lost.isEmpty && (limit == "promoted-max" ? resource.staysUnpromoted == true : !resource.enabled)
        )
    }

    @Test
    func `Every operation times out after 20s, and takes on-fail from op_defaults`() throws {
        let start = "<operations><op id=\"s\" name=\"start\" timeout=\"90s\" on-fail=\"restart\"/></operations>"
        let cluster = try Self.imported(
            Self.address + "<master id=\"m\">\(ImportText.dummy("db", start))</master>",
            rest: "<op_defaults>\(ImportText.meta("on-fail", "block"))</op_defaults>"
        )
        let (vip, db) = (cluster.configuration.resources[0].operations, cluster.configuration.resources[1].operations)
        #expect([vip.startTimeout, vip.stopTimeout, vip.monitorTimeout] == [20_000, 20_000, 20_000])
        #expect(db.promoteTimeout == 20_000 && db.latePatience == LatePatience("1"))
        #expect(
            ["start", "stop", "promote", "demote"].map { db.failurePolicies?[$0] } == [nil, .block, .block, .block]
        )
        #expect(cluster.told.contains { $0.contains("\"vip\": it had no monitor") })
        #expect(cluster.told.contains { $0.contains("promoted instances are monitored too") })
    }

    @Test
    func `A group is placed by its own priority, and avoided as soon as its first member runs`() throws {
        let members = ImportText.dummy("a") + ImportText.dummy("b", ImportText.meta("priority", "9"))
        let cluster = try Self.imported(
            "<group id=\"g\">\(members)</group>" + ImportText.dummy("c"),
            "<rsc_colocation id=\"l\" rsc=\"c\" with-rsc=\"g\" score=\"-INFINITY\"/>"
        )
        #expect(cluster.configuration.resources.map(\.priority) == [nil, nil, nil])
        #expect(cluster.configuration.colocations.map(\.with) == ["a"])
    }

    @Test
    func `A rule on a node's id follows the node, not the number`() throws {
        let rule = """
            <rsc_location id="l" rsc="a"><rule id="r" score="5">
            <expression id="e" attribute="#id" operation="eq" value="77"/></rule></rsc_location>
            """
        let text = ImportText.cib(ImportText.dummy("a"), rule).replacing("id=\"2\" uname", with: "id=\"77\" uname")
        let condition = try #require(try ImportText.imported(text).configuration.locationRules?.first?.rule)
        #expect(condition.matches(["#uname": "n2", "#id": "2"]) && !condition.matches(["#uname": "n1", "#id": "1"]))
    }

    @Test
    func `What cannot be written out is listed`() throws {
        let cluster = try Self.imported(
            "<group id=\"g\">\(ImportText.dummy("a"))\(ImportText.dummy("b"))</group>",
            "<rsc_location id=\"l\" rsc=\"a\" node=\"n1\" score=\"5\"/>",
            properties: ImportText.pair("symmetric-cluster", "false") + ImportText.pair("startup-fencing", "false")
        )
        #expect(cluster.lost.map(\.element) == ["startup-fencing=false", "rsc_location \"l\""])
        let elements = cluster.findings.map(\.element)
        #expect(elements.contains("stonith-enabled=true") && elements.contains(KnownDifference.noQuorum.rawValue))
        #expect(!elements.contains(KnownDifference.cloneLimits.rawValue))
    }

    @Test
    func `Scores that no number can hold are infinite`() throws {
        let scores = [
            "99999999999999999999999": Score.infinity, "-5000000": .minusInfinity, "+7": Score(7), "--9": nil,
            "9x": nil,
        ]
        for (text, score) in scores {
            let location = "<rsc_location id=\"l\" rsc=\"a\" node=\"n1\" score=\"\(text)\"/>"
            #expect(try Self.imported(ImportText.dummy("a"), location).configuration.locations.first?.score == score)
        }
    }

    @Test(arguments: [true, false])
    func `Without fencing, a failed stop blocks and the grace is Corosync's token timeout`(isFencing: Bool) throws {
        let property = ImportText.pair("stonith-enabled", "\(isFencing)")
        let cluster = try Self.imported(Self.address + ImportText.dummy("a"), properties: property).configuration
        #expect(cluster.resources.map(\.onStopFailure) == [nil, isFencing ? nil : .block])
        #expect(cluster.properties.fenceGrace == (isFencing ? nil : 3000))
    }
}
