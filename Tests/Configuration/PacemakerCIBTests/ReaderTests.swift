import ClusterModel
import PacemakerCIB
import Placement
import Testing

@Suite
struct ReaderTests {
    @Test
    func `Names of all versions mean the same`() throws {
        let old = """
            <master id="ms"><meta_attributes id="m"><nvpair id="1" name="master-max" value="2"/></meta_attributes>
            <primitive id="sql" class="ocf" provider="heartbeat" type="Stateful"/></master>
            """
        let new = old.replacing("master-max", with: "promoted-max").replacing("</master>", with: "</clone>")
            .replacing(
                "<master id=\"ms\"><meta_attributes id=\"m\">",
                with: """
                    <clone id="ms"><meta_attributes id="m"><nvpair id="2" name="promotable" value="true"/>
                    """
            )
        let constraints = "<rsc_location id=\"l\" rsc=\"ms\" node=\"n2\" role=\"Master\" score=\"10\"/>"
        let both = try [old, new].map { try Self.cluster($0, constraints) }
        #expect(both[0].input == both[1].input)
        #expect(both[0].input.locations.first?.role == .promoted)
        let policy = try Self.cluster("", properties: ["no_quorum_policy": "freeze"], head: "have-quorum=\"0\"")
        #expect(policy.input.withoutQuorum == .freeze)
    }

    @Test
    func `What is said of a group or clone holds for what is in it, and defaults for all that say nothing`() throws {
        let cluster = try Self.cluster(
            """
            <group id="g"><meta_attributes id="m"><nvpair id="1" name="resource-stickiness" value="7"/></meta_attributes>
            <primitive id="a" class="ocf"/><primitive id="b" class="ocf"><meta_attributes id="n">
            <nvpair id="2" name="resource-stickiness" value="8"/></meta_attributes></primitive></group>
            """
        )
        #expect(cluster.resources == ["g", "a", "b"])
        #expect(cluster.input.resources.map(\.stickiness.value) == [7, 7, 8])
    }

    @Test(arguments: [
        ("<primitive id=\"a\"/><primitive id=\"a\"/>", "duplicate resource id a"),
        ("<primitive/>", "a <primitive> has no id"), ("<clone id=\"c\"/>", "clone c contains no resource"),
        ("<group id=\"g\"><group id=\"h\"/></group>", "h cannot be nested"),
        ("<clone id=\"c\"><clone id=\"d\"/></clone>", "d cannot be nested"),
        (
            """
            <clone id="c"><primitive id="a"/><meta_attributes id="m"><nvpair id="1" name="clone-max" value="100000"/>
            </meta_attributes></clone>
            """, "c has more than 1000 instances"
        ),
    ])
    func `What cannot be is refused by name`(resources: String, reason: String) {
        let error = #expect(throws: PacemakerError.self) { try Self.cluster(resources) }
        #expect(error?.description.contains(reason) == true)
    }

    @Test(arguments: [
        "<!DOCTYPE cib [<!ENTITY a \"b\">]><cib><configuration/></cib>", "<cib><configuration x=\"&a;\"/></cib>", "",
        "<cib>", "<cib></cib>", "<html><configuration/></html>", String(repeating: "<cib>", count: 100_000),
    ])
    func `Entities, and what is no CIB, are refused`(text: String) {
        #expect(throws: PacemakerError.self) { try PacemakerCluster(parsing: Array(text.utf8), now: 0) }
    }

    @Test
    func `Constraints that name nothing, and numbers that are none, change nothing`() throws {
        let cluster = try Self.cluster(
            "<primitive id=\"a\"/>",
            """
            <rsc_location id="1" rsc="x" node="n1" score="5"/><rsc_location id="2" rsc="a" node="n9" score="5"/>
            <rsc_colocation id="3" rsc="a" with-rsc="x" score="INFINITY"/><rsc_order id="4" first="x" then="a"/>
            <rsc_location id="5" rsc="a" node="n1" score="many"/>
            """
        )
        #expect(cluster.input.locations.isEmpty && cluster.input.colocations.isEmpty && cluster.input.orders.isEmpty)
        #expect(Schedule(for: cluster.input).instances.map(\.places.count) == [1])
    }

    @Test
    func `Scores that no number can hold are infinite`() throws {
        let cluster = try Self.cluster(
            "<primitive id=\"a\"/>",
            ["99999999999999999999999", "-99999999999999999999999", "1000001", "-5000000", "+7", "--9", "9x"].map {
                "<rsc_location id=\"l\" rsc=\"a\" node=\"n1\" score=\"\($0)\"/>"
            }.joined()
        )
        #expect(
            cluster.input.locations.map(\.score)
                == [.infinity, .minusInfinity, .infinity, .minusInfinity, Score(7)]
        )
    }

    @Test
    func `Every beginning of a document is read or refused`() throws {
        let whole = Array(Self.text("<primitive id=\"a\"/>", "", [:], "").utf8)
        for length in 0..<whole.count {
            #expect(throws: PacemakerError.self) { try PacemakerCluster(parsing: Array(whole[..<length]), now: 0) }
        }
    }

    private static func cluster(
        _ resources: String,
        _ constraints: String = "",
        properties: [String: String] = [:],
        head: String = ""
    ) throws -> PacemakerCluster {
        try PacemakerCluster(parsing: Array(text(resources, constraints, properties, head).utf8), now: 0)
    }

    private static func text(
        _ resources: String,
        _ constraints: String,
        _ properties: [String: String],
        _ head: String
    ) -> String {
        let pairs = (["stonith-enabled": "false"].merging(properties) { $1 }).map {
            "<nvpair id=\"\($0.key)\" name=\"\($0.key)\" value=\"\($0.value)\"/>"
        }
        let nodes = ["n1", "n2"].map { "<node id=\"\($0)\" uname=\"\($0)\"/>" }.joined()
        let states = ["n1", "n2"].map {
            "<node_state id=\"\($0)\" uname=\"\($0)\" in_ccm=\"true\" crmd=\"online\" join=\"member\" expected=\"member\"/>"
        }
        return """
            <cib \(head)><configuration><crm_config><cluster_property_set id="p">\(pairs.joined())</cluster_property_set>
            </crm_config><nodes>\(nodes)</nodes><resources>\(resources)</resources>
            <constraints>\(constraints)</constraints></configuration><status>\(states.joined())</status></cib>
            """
    }
}
