import AdminAPI
import ClusterModel
import Primitives
import Testing

@testable import HavenCommands

@Suite
struct ServiceLossTests {
    /// One letter for each node: online, witness, standby, down, fenced, or cleanly stopped; n1 runs a resource.
    private func status(_ letters: String) -> StatusView {
        var status: StatusView = exampleStatus()
        status.nodes = letters.enumerated().map { index, letter in
            var node: NodeView = status.nodes[0]
            (node.name, node.standby, node.isStopped) = ("n\(index + 1)", letter == "s", letter == "c")
            node.role = letter == "w" ? .witness : .member
            node.state = letter == "f" ? .fenced : "dc".contains(letter) ? .lost : .online
            return node
        }
        status.quorum.voters = zip(status.nodes, letters).map { node, letter in
            var voter: QuorumView.Voter = QuorumView.Voter(
                node: node.name,
                incarnation: 1,
                isHeard: node.state == .online,
                lastHeard: nil
            )
            voter.isProvenDead = "fc".contains(letter)
            return voter
        }
        (status.quorum.isQuorate, status.quorum.holdsLease) = (letters != "od", true)
        (status.agent, status.answeredBy) = (nil, "n1")
        status.resources = [status.resources[0]]
        status.resources[0].node = "n1"
        status.resources[0].state = .started
        return status
    }

    private static let cases: [(String, ServiceLoss.Action, [NodeName], String?)] = [
        ("ood", .stop, ["n2"], "loss of quorum (already down: n3)"), ("oof", .stop, ["n2"], "loss of quorum"),
        ("oood", .stop, ["n2"], "loss of quorum"), ("ooood", .stop, ["n2", "n3"], "loss of quorum"),
        ("ooc", .fence, ["n2"], "loss of quorum"), ("ooc", .remove, ["n2"], "loss of quorum"),
        ("os", .stop, ["n1"], "take over"), ("osw", .fence, ["n1"], "take over"), ("od", .stop, ["n1"], "take over"),
        ("of", .stop, ["n1"], "take over"),
        ("oo", .stop, ["n1"], nil), ("oo", .fence, ["n1"], nil), ("os", .stop, ["n2"], nil),
        ("ooo", .stop, ["n2", "n3"], nil), ("ooc", .stop, ["n2"], nil), ("occ", .stop, ["n1"], nil),
        ("ood", .fence, ["n3"], nil), ("ooood", .stop, ["n2"], nil), ("oooood", .stop, ["n2", "n3"], nil),
    ]

    @Test(arguments: cases)
    func `Only what would end service counts`(
        nodes: String,
        action: ServiceLoss.Action,
        targets: [NodeName],
        reason: String?
    ) {
        let harness = CommandLineHarness()
        var view = status(nodes)
        (view.refusesUnsafeStop, view.level) = (true, 6)
        var refusal: String?
        do throws(CommandFailure) {
            try ServiceLoss(action: action, nodes: targets, status: view).confirm(harness.session)
        } catch { refusal = error.message }
        #expect(reason.map { refusal?.contains($0) == true } ?? (refusal == nil))
    }

    @Test(arguments: [
        ("stonith fence n2", AdminRequest.fence(node: "n2")), ("node remove n2", .stopNode("n2")),
        ("cluster stop", .stop(everyNode: false)),
    ])
    func `A terminal is asked, and a script is refused only with the property`(line: String, request: AdminRequest) {
        func goesOn(refuses: Bool?, level: UInt8 = 6, flag: String = "", answer: String? = nil) -> Bool {
            let harness = CommandLineHarness(nodes: ["n1", "n2", "n3"])
            var view = status("ood")
            (view.refusesUnsafeStop, view.level) = (refuses, level)
            let failure: AdminResponse = .failed(AdminFailure(.refused, "enough"))
            harness.answer = { [view] in $0 == .status ? .status(view) : $0 == request ? failure : nil }
            if let answer {
                var session = harness.session
                session.prompt = { _ in Prompt { _ in answer } }
                _ = Haven.run(line.split(separator: " ").map(String.init), session)
            } else {
                let errors = harness.run(line + flag).errors
                #expect(errors.contains("loss of quorum") == flag.isEmpty)
                #expect(harness.requests.contains(request) || errors.contains("--force"))
            }
            return harness.requests.contains(request)
        }
        #expect(goesOn(refuses: false) && !goesOn(refuses: true) && goesOn(refuses: true, flag: " --force"))
        #expect(goesOn(refuses: nil, level: 4) && !goesOn(refuses: nil, level: 5))
        #expect(goesOn(refuses: true, answer: "y") && !goesOn(refuses: false, answer: ""))
    }

    @Test(arguments: [(nil, nil), ("n2", nil), ("n2", "n2 is not ready")] as [(NodeName?, String?)])
    func `A stop is refused if the leader's forecast has no fit node for a resource`(
        target: NodeName?,
        shortfall: String?
    ) {
        let harness = CommandLineHarness(nodes: ["n1", "n2"])
        var view = status("oo")
        (view.refusesUnsafeStop, view.level, view.resources[0].managed) = (true, 6, true)
        var move = FailoverView.Move(resource: view.resources[0].name, to: target, address: nil)
        move.shortfall = shortfall
        let isSafe = target != nil && shortfall == nil
        harness.answer = { [view, move] request in
            switch request {
            case .status: .status(view)
            case .failoverCheck("n1"): .failover(FailoverView(node: "n1", moves: [move], objections: []))
            case .fence: .failed(AdminFailure(.refused, "enough"))
            default: nil
            }
        }
        #expect(harness.run("stonith fence n1").errors.contains(shortfall ?? "no other node can take over") == !isSafe)
        #expect(harness.requests.contains(.fence(node: "n1")) == isSafe)
    }

    @Test
    func `The property is shown as it applies, or not at all`() {
        let harness = CommandLineHarness()
        var view = status("ooo")
        view.level = 5
        harness.answer = { [view] in $0 == .status ? .status(view) : nil }
        harness.run("property show --defaults")
        harness.run("property show arbiter")
        #expect(!harness.requests.contains(.status))
        #expect(harness.run("property show refuse-unsafe-stop").output == "refuse-unsafe-stop=true")
        harness.answer = { $0 == .status ? .failed(AdminFailure(.refused, "enough")) : nil }
        #expect(harness.run("property show refuse-unsafe-stop").code == 1)
        let all = harness.run("property show")
        #expect(all.code == 0 && !all.output.contains("refuse-unsafe-stop"))
    }
}
