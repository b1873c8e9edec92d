import ClusterModel
import Placement
import Primitives
import Testing

/// Clusters in which nodes must be named (symmetric-cluster=false).
@Suite
struct OptInTests {
    private static let situation = Situation("a", "b").changed { $0.configuration.properties.symmetricCluster = false }

    @Test
    func `A resource runs only where a constraint names the node or a rule fits it`() throws {
        #expect(Self.situation.places == [0, 0])
        #expect(Self.situation.location("a", 3, 0).location("b", 2, -5).places == [3, 0])
        let rule = LocationRule(id: "r", resource: "b", rule: try NodeRule(expression: "rack eq 2"), score: Score(0))
        let ruled = Self.situation.changed { input in
            input.configuration.locationRules = [rule]
            input.attributes = [NodeID(2): ["rack": "2"]]
        }
        #expect(ruled.places == [0, 2])
        #expect(ruled.moving("b", to: 3).places == [0, 2])
    }

    @Test
    func `The reasons say that nothing allows the other nodes`() {
        let plan = Self.situation.location("a", 1, 7).plan
        #expect(
            plan.candidates(for: "a").map(\.reasons) == [[.location(id: "l0", Score(7))], [.notNamed], [.notNamed]]
        )
        #expect(plan.decision(for: "b")?.verdict == .noUsableNode)
    }

    @Test
    func `A constraint for the first of a group, or for a clone, is one for all in it`() {
        let allowed = Self.situation.location("a", 3, 10)
        #expect(allowed.colocation("b", with: "a", .infinity).places == [3, 0])
        let group = allowed.changed {
            $0.configuration.groups = [ResourceGroup(name: "g", resources: ["a", "b"])]
        }
        #expect(group.places == [3, 3])
        let clone = allowed.location("a", 1, 0).changed { $0.configuration.clones = [ResourceClone(of: "a")] }
        #expect(clone.places == [1, 0, 3, 0])
    }
}
