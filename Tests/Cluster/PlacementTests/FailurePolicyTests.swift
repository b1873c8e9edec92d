import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Testing

/// How failures count, and what they lead to.
@Suite
struct FailurePolicyTests {
    private func failed(
        _ situation: Situation,
        _ node: UInt8,
        _ response: FailureResponse?,
        count: Int = 1
    ) -> Situation {
        situation.failed("a", node, count).changed {
            $0.failures["a"]?[NodeID(node)]?.response = response == .ignored ? nil : response
            $0.failures["a"]?[NodeID(node)]?.ignored = response == .ignored ? count : nil
        }
    }

    @Test(
        arguments: [
            // The resource's own, the cluster's, failures, and where it goes.
            (nil, nil, 2, 1), (nil, nil, 3, 2), (nil, 1, 1, 2), (5, 1, 4, 1), (5, 1, 5, 2), (0, 1, 999, 1),
            (nil, 0, 999, 1),
        ] as [(Int?, Int?, Int, UInt8)]
    )
    func `As many failures ban a node as the resource says, or the cluster`(
        own: Int?,
        general: Int?,
        count: Int,
        place: UInt8
    ) {
        let situation = Situation("a").on("a", 1).failed("a", 1, count).changed {
            $0.configuration.resources[0].migrationThreshold = own
            $0.configuration.properties.migrationThreshold = general
        }
        #expect(situation.places == [place])
    }

    @Test
    func `What is ignored does not count against the node`() {
        #expect(failed(Situation("a").on("a", 1), 1, .ignored, count: 50).places == [1])
    }

    @Test
    func `Each way to deal with a failure has its place and its reason`() {
        let stopped = Situation("a", "b").on("a", 1, active: false).on("b", 1)
        let banned = failed(stopped, 1, .fatalStart)
        #expect(banned.places == [2, 1])
        #expect(banned.plan.candidates(for: "a").first?.reasons.contains(.startFailed) == true)
        let fenced = failed(stopped, 1, .fence)
        #expect(fenced.places == [2, 1])
        #expect(fenced.plan.candidates(for: "a").first?.reasons.contains(.mustBeFenced) == true)
        let still = failed(stopped, 1, .stopped)
        #expect(still.places == [0, 1])
        #expect(still.plan.candidates(for: "a").allSatisfy { $0.reasons.contains(.staysStopped) })
        let standby = failed(stopped, 1, .standby)
        #expect(standby.places == [2, 3])
        #expect(standby.plan.candidates(for: "b").first?.reasons.contains(.standbyAfterFailure("a")) == true)
    }

    @Test
    func `What is left as it is stays, whatever speaks for other nodes`() {
        let blocked = failed(Situation("a").on("a", 1), 1, .blocked, count: 9).location("a", 2, 5000)
        #expect(blocked.places == [1])
        #expect(blocked.standby(1).places == [1])
        // Once its node is gone, nothing is left to be looked at.
        let gone = blocked.without(1).changed { $0.current = [:] }
        #expect(gone.places == [2])
    }

    @Test(arguments: [1, 2] as [UInt8], [Score(-5000), .minusInfinity])
    func `Only a mandatory anti-colocation keeps a group on a node where it fails`(present: UInt8, score: Score) {
        let input = Situation(nodes: 2, "a", "b", "c").colocation("c", with: "b", .infinity)
            .colocation("b", with: "a", score).location("a", 1, .infinity).on("a", 1).on("b", present)
            .failed("c", 2, 9).input
        let plan = PlacementPlan(for: input, ColocationGraph(input.configuration), nil)
        #expect(plan.decisions.map(\.node?.rawValue) == (score == .minusInfinity ? [1, 2, nil] : [1, 1, 1]))
    }
}
