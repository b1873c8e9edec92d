import ClusterModel
import Foundation
import Placement
import Primitives
import Testing

/// Most agents delete their promotion score when they stop, so a plan that stops an instance changes the next plan.
@Suite
struct PromotionRestTests {
    private static let seeds: UInt64 = ProcessInfo.processInfo.environment["HAVEN_LONG_TESTS"] == nil ? 1000 : 40_000

    @Test(arguments: 1...3)
    func `No instance is promoted where that would evict what it starts after`(nodes: Int) throws {
        let situation = Situation(nodes: nodes, "disk", "app").changed {
            $0.configuration.clones = [ResourceClone(of: "disk", promoted: 1), ResourceClone(of: "app")]
            var apart = ColocationConstraint(id: "apart", resource: "app", with: "disk", score: .minusInfinity)
            apart.withRole = .promoted
            $0.configuration.colocations = [apart]
            $0.configuration.orders = [OrderConstraint(id: "after", first: "app", then: "disk")]
        }
        let plan = try #require(Self.planAtRest(situation.input))
        #expect(plan.decisions.filter { $0.node == nil }.map(\.resource) == ["disk:promoted"])
        #expect(plan.decision(for: "disk:promoted")?.verdict.text.contains("constraint after") == true)
    }

    @Test
    func `An instance that waits for another reason does not pass the promotion on`() {
        let situation = Situation(nodes: 2, "disk", "app").location("app", 1, .minusInfinity).changed {
            $0.configuration.clones = [ResourceClone(of: "disk", promoted: 1), ResourceClone(of: "app")]
            $0.configuration.orders = [OrderConstraint(id: "after", first: "app", then: "disk")]
            $0.promotionScores = ["disk": [NodeID(1): Score(1000), NodeID(2): Score(1)]]
        }
        #expect(situation.plan.node(of: "disk:promoted") == nil)
    }

    @Test(arguments: [FollowedRole.promoted, .unpromoted])
    func `A dependent that prefers a replica is not chased by the promotion`(role: FollowedRole) throws {
        let situation = Situation(nodes: 2, "db", "backup").colocation("backup", with: "db", .infinity)
            .colocation("backup", with: "db", Score(role == .promoted ? -200 : 200)).changed {
                $0.configuration.clones = [ResourceClone(of: "db", promoted: 1)]
                $0.configuration.colocations[1].withRole = role
                $0.configuration.properties.resourceStickiness = Score(100)
            }
        let plan = try #require(Self.planAtRest(situation.input))
        #expect(plan.decisions.allSatisfy { $0.node != nil })
    }

    @Test
    func `A dependent that avoids a clone on every node comes to rest`() {
        let situation = Situation(nodes: 3, "db", "job", "app").colocation("job", with: "db", Score(-200))
            .colocation("db", with: "app", Score(200)).location("app", 1, 50).changed {
                $0.configuration.clones = [ResourceClone(of: "db", promoted: 1)]
                $0.configuration.colocations[1].role = .promoted
                $0.configuration.properties.resourceStickiness = Score(100)
            }
        #expect(Self.planAtRest(situation.input)?.node(of: "job") != nil)
    }

    @Test
    func `A dependent still leaves the promoted instance if that ends it`() {
        let situation = Situation(nodes: 2, "db", "backup").colocation("backup", with: "db", Score(-200))
            .on("backup", 1).on("db:n1", 1).on("db:n2", 2).on("db:promoted", 1).changed {
                $0.configuration.clones = [ResourceClone(of: "db", promoted: 1)]
                $0.configuration.colocations[0].withRole = .promoted
                $0.promotionScores = ["db": [NodeID(1): Score(10), NodeID(2): Score(5)]]
            }
        #expect(situation.plan.node(of: "backup") == NodeID(2))
    }

    @Test
    func `Random clusters come to rest`() {
        let valid = (0..<Self.seeds).map { ($0, Self.randomInput(seed: $0)) }.filter { _, input in
            !input.configuration.validate().contains { "\($0)".contains(/colocation|order|cycle/) }
        }
        #expect(valid.count > Self.seeds / 2)
        #expect(valid.filter { Self.planAtRest($0.1) == nil }.map(\.0) == [])
    }

    /// Follows one plan after another, with the scores of `ocf:pacemaker:Stateful`; nil if that does not end.
    private static func planAtRest(_ start: PlacementInput) -> PlacementPlan? {
        var input = start
        for _ in 0..<30 {
            let plan = PlacementPlan(for: input)
            if plan.decisions.allSatisfy({ $0.node == input.current[$0.resource]?.node }) { return plan }
            input.carryOut(plan)
            input.promotionScores = [:]
            for (unit, decision) in zip(input.configuration.units, plan.decisions) {
                guard let node = decision.node, let instance = unit.copy else { continue }
                let known = input.promotionScores[instance.resource]?[node] ?? Score(5)
                input.promotionScores[instance.resource, default: [:]][node] = instance.isPromotion ? Score(10) : known
            }
        }
        return nil
    }

    private static func randomInput(seed: UInt64) -> PlacementInput {
        var random = SeededGenerator(seed: seed)
        func pick<Value>(_ values: [Value]) -> Value { values[Int.random(in: values.indices, using: &random)] }
        let (nodes, names) = (pick([1, 2, 2, 3]), (0..<pick([2, 3, 4])).map { "r\($0)" })
        var situation = Situation(nodes: nodes, names)
        var clones = [ResourceClone(of: "r0", promoted: 1)]
        for name in names.dropFirst() where pick([true, false]) {
            clones.append(ResourceClone(of: name, promoted: pick([nil, nil, 1])))
        }
        for index in clones.indices { clones[index].interleave = pick([nil, nil, false]) }
        func role<Role>(_ name: ResourceName, _ roles: [Role?]) -> Role? {
            clones.contains { $0.resource == name && $0.promoted != nil } ? pick(roles) : nil
        }
        func pair() -> (ResourceName, ResourceName) {
            let first = pick(names)
            return (first, pick(names.filter { $0 != first }))
        }
        situation.input.configuration.clones = clones
        situation.input.configuration.properties.resourceStickiness = pick([Score(0), Score(1), Score(100)])
        situation.input.configuration.colocations = (0..<pick([1, 2])).map { number in
            let (dependent, primary) = pair()
            let score = pick([Score.infinity, .minusInfinity, .minusInfinity, Score(200), Score(-200)])
            var constraint = ColocationConstraint(id: "c\(number)", resource: dependent, with: primary, score: score)
            constraint.role = role(dependent, [nil, .promoted])
            constraint.withRole = role(primary, [nil, .promoted, .promoted, .unpromoted])
            return constraint
        }
        situation.input.configuration.orders = (0..<pick([1, 2])).map { number in
            let (first, then) = pair()
            var order = OrderConstraint(id: "o\(number)", first: first, then: then)
            (order.firstRole, order.thenRole) = (role(first, [nil, .promoted]), role(then, [nil, nil, .promoted]))
            return order
        }
        if pick([true, false]) {
            situation = situation.location(
                pick(names),
                UInt8(pick(Array(1...nodes))),
                pick([.minusInfinity, Score(50)])
            )
        }
        return situation.input
    }
}
