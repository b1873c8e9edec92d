import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState
import Testing

@Suite
struct AttributeCommandTests {
    @Test
    func `A rule is said in pcs's words, one by one or in one`() throws {
        let cluster = CommandLineHarness()
        let command = "resource create A process command=/bin/true --force"
        #expect(cluster.run(command).code == 0)
        for line in [
            "rule score=50 '#uname' eq controller1 or rack gt 4", "rule id=x 'defined ssd'",
            "rule score-attribute=weight room eq 'cold aisle' and ( zone eq a or zone eq b )",
        ] {
            let result = cluster.run("constraint location A \(line)")
            #expect(result.code == 0, "\(result.errors)")
        }
        #expect(
            cluster.run("constraint location config").output == """
                Location Constraints:
                  A rule #uname eq controller1 or rack gt 4 (score:50) (id:location-A-rule)
                  A rule defined ssd (score:INFINITY) (id:x)
                  A rule room eq "cold aisle" and (zone eq a or zone eq b) (score-attribute:weight) (id:location-A-rule-2)
                """
        )
        #expect(cluster.run("constraint location config --json").output.contains("\"rule\" : \"defined ssd\""))
        let wrong = cluster.run("constraint location A rule weight=5 defined x")
        #expect(wrong.code == 2 && wrong.errors.contains("score-attribute="))
        #expect(cluster.run("constraint location A rule date gt 2030").errors.contains("is not a valid date"))
        #expect(
            cluster.run("constraint location A rule score=5 date-spec hours=9-16 weekdays=1-5 and rack eq 4").code == 0
        )
        #expect(cluster.configuration.locationRules?.last?.rule.description.hasPrefix("date-spec hours=9-16 ") == true)
    }

    @Test
    func `Attributes are configuration, but what agents noted is changed where they noted it`() {
        let cluster = CommandLineHarness()
        cluster.recorded.lasting[NodeID(1)] = ["db-data-status": "DISCONNECT"]
        cluster.recorded.transient[NodeID(1)] = ["master-db": "5"]
        #expect(cluster.run("node attribute controller1 rack=7 db-data-status=LATEST").code == 0)
        #expect(cluster.configuration.nodes[0].attributes == ["rack": "7"])
        #expect(cluster.recorded.lasting == [NodeID(1): ["db-data-status": "LATEST"]])
        #expect(
            cluster.run("node attribute").output == """
                Node: controller1
                  rack=7
                  noted by resource agents: db-data-status=LATEST
                  noted by resource agents until the node restarts: master-db=5
                Node: controller2
                """
        )
        #expect(cluster.run("node attribute controller1 rack= master-db=").code == 0)
        #expect(cluster.configuration.nodes[0].attributes == nil && cluster.recorded.transient.isEmpty)
        #expect(cluster.run("node attribute nobody").errors.contains("there is no node \"nobody\""))
    }
}
