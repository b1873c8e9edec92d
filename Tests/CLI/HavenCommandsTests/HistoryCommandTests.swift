import AdminAPI
import AdminIO
import ClusterModel
import Placement
import Primitives
import Testing

@testable import HavenCommands

/// What leaders decided, read and decided again.
@Suite
struct HistoryCommandTests {
    private static let line =
        "7.3  2026-11-22 18:04:05 UTC  App failed over from controller1 to controller2: controller1 is lost"

    @Test
    func `The history is told by resource and by node`() {
        let cluster = CommandLineHarness()
        cluster.run("resource create App process command=/bin/app")
        cluster.run("resource create Other process command=/bin/other")
        cluster.run("resource group add Shop App")
        for words in ["", " App", " Shop", " controller1", " controller2"] {
            #expect(cluster.run("history\(words)").output == Self.line, "\(words)")
        }
        #expect(cluster.run("history Other").output == "nothing was started, stopped or moved")
        #expect(cluster.run("history Ap").errors.contains("there is no resource \"Ap\""))
        #expect(cluster.run("history --json").output.contains("\"number\" : \"7.3\""))
    }

    @Test
    func `Nodes that say nothing are named`() {
        let cluster = CommandLineHarness()
        cluster.answer = { _ throws(AdminClientError) in
            var view = HistoryView([])
            view.silent = ["controller2"]
            return .history(view)
        }
        #expect(cluster.run("history").errors == "no response from controller2; their decisions are not listed")
    }

    @Test
    func `A decision that was stored is decided again offline, with its reasons`() {
        let cluster = CommandLineHarness()
        let text = """
            Decision 7.3 of controller2 at 2026-11-22 18:04:05 UTC
              App failed over from controller1 to controller2: controller1 is lost
            App should run on controller2: no other node can run it
              controller1: -INFINITY - is lost
              controller2: 0
            """
        #expect(cluster.run("history show 7.3").output == text)
        #expect(cluster.run("history show 7.3 --save d.json").output == "")
        cluster.requests = []
        #expect(cluster.run("replay d.json").output == text)
        #expect(cluster.run("replay d.json App").output == text)
        #expect(cluster.run("replay d.json Nobody").errors.contains("there is no resource \"Nobody\""))
        #expect(cluster.requests.isEmpty)
        #expect(cluster.run("history show 7.4").errors.contains("decision 7.4 is not in the history"))
        #expect(cluster.run("history show last").code == 2)
    }

    @Test
    func `What this version decides otherwise is a failure, and so is a file that cannot be read`() throws {
        let cluster = CommandLineHarness()
        var decision = exampleDecision()
        decision.places["App"] = "controller1"
        cluster.files["other.json"] = try decision.text()
        let other = cluster.run("replay other.json")
        #expect(other.code == 1)
        #expect(
            other.errors == """
                Error: this version decides differently
                Error: App: controller2 now, controller1 then
                """
        )
        cluster.files["short.json"] = try String(decision.text().dropLast(9))
        #expect(cluster.run("replay short.json").errors.contains("short.json: damaged"))
        cluster.files["new.json"] = "{\"format\":9}"
        #expect(cluster.run("replay new.json").errors.contains("a newer version of Haven (format 9)"))
        cluster.files["no.json"] = "cluster: {}"
        #expect(cluster.run("replay no.json").errors.contains("not a Haven decision file"))
    }
}

/// A process that another node got when its own was lost.
func exampleDecision() -> DecisionFile {
    let nodes = (1...2).map { Node(id: NodeID($0), name: "controller\($0)", addresses: []) }
    var configuration = ClusterConfiguration(name: "openstack", nodes: nodes)
    configuration.resources = [Resource(name: "App", kind: .process(ProcessSpecification(command: ["/bin/app"])))]
    let plan = PlacementPlan(
        for: PlacementInput(
            configuration: configuration,
            nodes: [NodeID(1): .unavailable(.lost), NodeID(2): .available]
        )
    )
    let entry = HistoryEntry(
        number: DecisionNumber(term: 7, place: 3),
        decidedAt: 1_795_370_645_000,
        leader: "controller2",
        changes: [plan.change(of: "App", from: NodeID(1), to: NodeID(2))]
    )
    return DecisionFile(entry, plan)
}
