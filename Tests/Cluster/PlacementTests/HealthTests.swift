import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Testing

/// Nodes that are worth more or less for their health; the scores are those of Pacemaker 2.1.5.
@Suite
struct HealthTests {
    /// Node 1 is yellow, node 2 red and green, node 3 green, and node 4 has a number.
    private static let attributes: [NodeID: [String: String]] = [
        NodeID(1): ["#health-cpu": "yellow"], NodeID(2): ["#health-x": "green", "#health-y": "RED"],
        NodeID(3): ["#health-x": "green", "health": "red"], NodeID(4): ["#health-fan": "-30", "#health-z": "odd"],
    ]

    private static func situation(_ strategy: NodeHealthStrategy?, _ scores: [HealthScore: Score] = [:]) -> Situation {
        Situation(nodes: 4, "a", "b").changed { input in
            var policy = NodeHealthPolicy()
            (policy.strategy, policy.scores) = (strategy, scores)
            input.configuration.properties.nodeHealth = policy
            input.attributes = attributes
        }
    }

    @Test(
        arguments: [
            (nil, [0, 0, 0, 0]), (.nothing, [0, 0, 0, 0]), (.migrateOnRed, [0, -1_000_000, 0, -30]),
            (.onlyGreen, [-1_000_000, -1_000_000, 0, -30]), (.custom, [-5, -43, 7, -30]),
            (.progressive, [15, -23, 27, -10]),
        ] as [(NodeHealthStrategy?, [Int])]
    )
    func `Each strategy has its scores`(strategy: NodeHealthStrategy?, scores: [Int]) {
        let values: [HealthScore: Score] = [.green: Score(7), .yellow: Score(-5), .red: Score(-50), .base: Score(20)]
        let plan = Self.situation(strategy, values).plan
        #expect(plan.candidates(for: "a").map(\.score) == scores.map { Score($0) })
    }

    @Test
    func `What runs on a node that turns red leaves it, unless it may stay`() {
        let situation = Self.situation(.migrateOnRed).on("a", 2).on("b", 2)
        #expect(!situation.places.contains(2))
        let one = situation.changed { $0.configuration.resources[1].allowsUnhealthyNodes = true }
        #expect(one.places[0] != 2 && one.places[1] == 2)
        #expect(one.plan.candidates(for: "a")[1].reasons == [.health(.minusInfinity), .stickiness(Score(100))])
        let clone = one.changed { $0.configuration.clones = [ResourceClone(of: "b")] }
        #expect(clone.places.dropFirst() == [1, 2, 3, 4])
    }

    @Test
    func `A healthy node is not open for that where nodes must be named`() {
        let situation = Self.situation(.custom, [.green: Score(7)]).changed {
            $0.configuration.properties.symmetricCluster = false
        }
        #expect(situation.places == [0, 0])
    }

    @Test
    func `A change of health is a reason to decide anew where it counts, and only there`() {
        var configuration = ClusterConfiguration(name: "c", nodes: [Node(id: NodeID(1), name: "n1", addresses: [])])
        configuration.nodes[0].attributes = ["#health-cpu": "red", "rack": "1"]
        var state = ClusterState(configuration: configuration)
        #expect(state.attributesForRules(leader: nil).isEmpty)
        state.configuration.set(.nodeHealthStrategy(.onlyGreen))
        #expect(state.attributesForRules(leader: nil) == [NodeID(1): ["#health-cpu": "red"]])
        state.configuration.set(.nodeHealthStrategy(nil))
        #expect(state.configuration.properties == ClusterProperties())
    }
}
