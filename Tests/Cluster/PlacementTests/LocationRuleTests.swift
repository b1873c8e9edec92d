import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Testing

@Suite
struct LocationRuleTests {
    private static func situation(_ expression: String, _ score: Score, attribute: String? = nil) throws -> Situation {
        let rule = LocationRule(
            id: "r",
            resource: "a",
            rule: try NodeRule(expression: expression),
            score: score,
            scoreAttribute: attribute
        )
        return Situation("a").location("a", 1, 10).changed { input in
            input.configuration.locationRules = [rule]
            input.attributes = [NodeID(2): ["rack": "1", "weight": "5"], NodeID(3): ["rack": "2", "weight": "70"]]
        }
    }

    @Test
    func `A rule is worth its score on the nodes that match it, beside constraints that name nodes`() throws {
        #expect(try Self.situation("rack eq 2", Score(11)).places == [3])
        #expect(try Self.situation("rack eq 2", Score(9)).places == [1])
        #expect(try Self.situation("not_defined rack", .minusInfinity).places == [2])
        #expect(try Self.situation("defined rack", Score(0), attribute: "weight").places == [3])
    }

    @Test
    func `With resource-discovery=exclusive a resource runs where a rule fits, or a constraint names the node`() throws
    {
        let situation = try Self.situation("rack eq 2", Score(0)).changed {
            $0.configuration.locationRules?[0].discovery = .exclusive
        }
        #expect(situation.places == [3] && situation.standby(3).places == [0])
        #expect(situation.plan.candidates(for: "a")[1].reasons.contains(.excluded(id: "r")))
        let named = situation.changed { $0.configuration.locations[0].discovery = .exclusive }
        #expect(named.places == [1] && named.standby(1).places == [3])
    }

    @Test
    func `A rule about the time fits while that is as it says`() throws {
        let situation = try Self.situation("date-spec hours=3 and rack eq 2 or date gt 2030-01-01", Score(11))
        #expect(situation.places == [1])
        func places(at seconds: Int64) -> [UInt8] {
            situation.changed { $0.dates = $0.configuration.datesHolding(at: WallTime(seconds: seconds)) }.places
        }
        #expect(places(at: 3 * 3600) == [3] && places(at: 4 * 3600) == [1])
        // After that date it is worth as much everywhere.
        #expect(places(at: 2_000_000_000) == [1])
    }

    @Test
    func `The reasons name the rule`() throws {
        let candidates = try Self.situation("rack eq 1", Score(11)).plan.candidates(for: "a")
        let rule = try NodeRule(expression: "rack eq 1")
        #expect(
            candidates.map(\.reasons) == [[.location(id: "l0", Score(10))], [.rule(id: "r", rule, Score(11))], []]
        )
    }

    @Test
    func `Only attributes that rules look at are a reason to decide anew`() throws {
        let nodes = [Node(id: NodeID(1), name: "n1", addresses: [])]
        var state = ClusterState(configuration: ClusterConfiguration(name: "c", nodes: nodes))
        state.configuration.nodes[0].attributes = ["rack": "1", "zone": "x"]
        #expect(state.attributesForRules(leader: nil).isEmpty)
        let rule = try NodeRule(expression: "rack eq 1 and #uname eq n1")
        state.configuration.locationRules = [LocationRule(id: "r", resource: "a", rule: rule, score: Score(1))]
        #expect(state.attributesForRules(leader: nil) == [NodeID(1): ["rack": "1", "#uname": "n1"]])
    }
}
