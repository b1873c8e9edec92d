import AdminAPI
import AdminIO
import ClusterModel
import Primitives
import Testing

@testable import HavenCommands

@Suite
struct VoteWaitCommandTests {
    private typealias Edit = @Sendable (inout QuorumView) -> Void

    /// What n1 reports once n1, n2 and n3 vote, after `edit`.
    private static func view(_ edit: Edit = { _ in }) -> QuorumView {
        let voters: [QuorumView.Voter] = ["n1", "n2", "n3"].map {
            QuorumView.Voter(node: $0, incarnation: 1, isHeard: true, lastHeard: nil)
        }
        var view: QuorumView = QuorumView(isQuorate: true, leader: "n2", term: 1, needed: 2, voters: voters)
        (view.node, view.isListed) = ("n1", true)
        edit(&view)
        return view
    }

    private static func learner(_ role: NodeRole, _ state: NodeView.State) -> QuorumView {
        view {
            var node: NodeView = NodeView(name: $0.voters.removeLast().node, id: NodeID(3), addresses: [], state: state)
            node.role = role
            $0.nonVoters = [node]
        }
    }

    private static let alone: QuorumView = view {
        ($0.isQuorate, $0.leader) = (false, nil)
        ($0.voters[1].isHeard, $0.voters[2].isHeard) = (false, false)
    }

    private static let obstacles: [(NodeName, QuorumView, String)] = [
        ("n1", alone, "no quorum; unreachable: n2, n3; check power"),
        ("n1", view { $0.isQuorate = false }, "no quorum; haven quorum status"),
        ("n1", view { $0.voters[0].isForgetful = true }, "it has lost its state"),
        ("n1", view { $0.voters[0].isPending = true }, "the voters have not committed"),
        ("n1", view { $0.isListed = false }, "the voters have not committed"),
        ("n3", view { $0.voters[2].isProvenDead = true }, "the voters have not committed"),
        ("n3", learner(.witness, .online), "the leader has not added it"),
        ("n3", learner(.member, .pending), "it is unreachable; check power"),
        (
            "n3", view { ($0.voters[2].isHeard, $0.peerFaults) = (false, ["n3": .rejected]) },
            "it is unreachable; a firewall rejects heartbeats from n1 to n3"
        ),
    ]

    private static func wait(for name: NodeName, role: NodeRole = .member, timeout: Duration) -> VoteWait {
        var node: Node = Node(id: NodeID(1), name: name, addresses: [])
        node.role = role
        return VoteWait(node: node, timeout: timeout, minorityTimeout: .zero)
    }

    /// Answers with one view after another, then with the last; nil is an agent that does not answer.
    private func run(_ wait: VoteWait, _ views: [QuorumView?]) -> (queries: Int, warnings: [String]) {
        var (queries, warnings): (Int, [String]) = (0, [])
        var session: Session = CommandLineHarness().session
        session.printError = { warnings.append($0) }
        session.send = { _ throws(AdminClientError) in
            defer { queries += 1 }
            guard let view: QuorumView = views[min(queries, views.count - 1)] else { throw .timeout(seconds: 1) }
            return .quorum(view)
        }
        wait.run(session)
        return (queries, warnings)
    }

    @Test(arguments: obstacles)
    func `A node without a vote gets a warning with the cause`(node: NodeName, view: QuorumView, cause: String) {
        let warnings: [String] = run(Self.wait(for: node, timeout: .zero), [view]).warnings
        #expect(warnings.first?.hasPrefix("warning: \(node) does not vote yet: \(cause)") == true, "\(warnings)")
        #expect(warnings.last?.hasPrefix("keep the other nodes running") == true)
    }

    @Test(arguments: [NodeRole.member, .witness])
    func `The wait lasts until the vote is committed`(role: NodeRole) {
        let views: [QuorumView?] = [
            nil, Self.view { $0.voters[2].isForgetful = true }, Self.learner(role, .online),
            Self.view { $0.voters[2].isPending = true }, Self.view(),
        ]
        let result = run(Self.wait(for: "n3", role: role, timeout: .seconds(600)), views)
        #expect(result.queries == views.count && result.warnings == [])
    }

    @Test
    func `A satellite does not wait`() {
        let known = run(Self.wait(for: "n3", role: .satellite, timeout: .zero), [Self.alone])
        #expect(known.queries == 0 && known.warnings == [])
        #expect(run(Self.wait(for: "n3", timeout: .zero), [Self.learner(.satellite, .online)]).warnings == [])
    }

    @Test
    func `Only a node that hears no majority ends the wait early`() {
        let wait: VoteWait = Self.wait(for: "n1", timeout: .seconds(600))
        let alone = run(wait, [Self.alone, Self.view()])
        #expect(alone.queries == 1 && !alone.warnings.isEmpty)
        let electing = run(wait, [Self.view { ($0.isQuorate, $0.leader) = (false, nil) }, Self.view()])
        #expect(electing.queries == 2 && electing.warnings == [])
    }
}
