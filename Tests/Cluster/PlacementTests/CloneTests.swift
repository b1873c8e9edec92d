import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Testing

/// Where copies run.
@Suite
struct CloneTests {
    private static func web(nodes: Int = 3, _ others: ResourceName..., maximum: Int? = nil) -> Situation {
        Situation(nodes: nodes, ["web"] + others).changed {
            $0.configuration.clones = [ResourceClone(of: "web", maximum: maximum)]
        }
    }

    @Test
    func `There is a copy on every node that can take one`() {
        #expect(Self.web().places == [1, 2, 3])
        #expect(Self.web().standby(2).places == [1, 0, 3])
        #expect(Self.web().without(3).places == [1, 2, 0])
        #expect(Self.web().disabled("web").places == [0, 0, 0])
        #expect(Self.web().location("web", 2, .minusInfinity).places == [1, 0, 3])
        #expect(Self.web().plan.decision(for: "web") == nil)
    }

    @Test
    func `A node that takes nothing new keeps its copy`() {
        let running = Self.web().on("web:n1", 1).on("web:n2", 2)
        #expect(running.without(2, .keepsOnly).without(3, .keepsOnly).places == [1, 2, 0])
    }

    @Test
    func `With clone-max there are no more, and those that run stay`() {
        let two = Self.web(maximum: 2)
        #expect(two.places.filter { $0 != 0 }.count == 2)
        #expect(two.on("web:n2", 2).on("web:n3", 3).places == [0, 2, 3])
        #expect(two.on("web:n2", 2).on("web:n3", 3).plan.decision(for: "web:n1")?.verdict == .enoughCopies)
        #expect(two.on("web:n2", 2).without(3).places == [1, 2, 0])
        #expect(two.disabled("web").plan.decision(for: "web:n1")?.verdict == .disabled)
    }

    @Test
    func `What must run with a clone goes where a copy is`() {
        let served = Self.web("vip").colocation("vip", with: "web", .infinity)
        #expect(served.places == [1, 2, 3, 1])
        #expect(served.location("web", 1, .minusInfinity).places == [0, 2, 3, 2])
        #expect(served.disabled("web").plan.decision(for: "vip")?.verdict == .withoutPrimary("web"))
        let apart = Self.web("vip", maximum: 2).colocation("vip", with: "web", .minusInfinity)
        let free = apart.on("web:n1", 1).on("web:n2", 2)
        #expect(free.places == [1, 2, 0, 3])
    }

    @Test
    func `A clone that must run with something has one copy`() {
        #expect(Self.web("db").colocation("web", with: "db", .infinity).location("db", 2, 50).places == [0, 2, 0, 2])
    }

    @Test
    func `Failures ban a copy that does not run, and leave one alone that does`() {
        #expect(Self.web().on("web:n1", 1, active: false).failed("web:n1", 1, 3).places == [0, 2, 3])
        #expect(Self.web().on("web:n1", 1).failed("web:n1", 1, 3).places == [1, 2, 3])
        #expect(Self.web().on("web:n1", 1).failed("web:n1", 1, 1, stop: true).places == [0, 2, 3])
    }

    @Test
    func `Of a copy its own node is weighed`() {
        let plan = Self.web().standby(2).plan
        #expect(plan.candidates(for: "web:n2").map(\.node) == [NodeID(2)])
        #expect(plan.candidates(for: "web:n2").first?.reasons.contains(.standby) == true)
    }

    // MARK: - Copies that differ

    private static func unique(nodes: Int = 3, _ count: Int, perNode: Int? = nil) -> Situation {
        web(nodes: nodes, maximum: count).changed {
            $0.configuration.clones?[0].unique = true
            $0.configuration.clones?[0].maximumPerNode = perNode
        }
    }

    @Test
    func `Copies that differ go to any node that has room for one more, and stay there`() {
        #expect(Self.unique(2).places == [1, 2])
        #expect(Self.unique(4).places.sorted() == [0, 1, 2, 3])
        #expect(Self.unique(4, perNode: 2).places.sorted() == [1, 1, 2, 3])
        let running = Self.unique(3, perNode: 2).on("web:0", 3).on("web:1", 3).on("web:2", 2)
        #expect(running.places == [3, 3, 2])
        #expect(running.without(2).places == [3, 3, 1])
        #expect(Set(Self.unique(2).on("web:0", 1).on("web:1", 2).without(2).places) == [1, 3])
    }

    @Test
    func `Of copies that differ each node is weighed, and what has enough of them says so`() {
        let plan = Self.unique(nodes: 2, 3).plan
        #expect(plan.decision(for: "web:2")?.verdict == .noUsableNode)
        let weighed = plan.candidates(for: "web:2")
        #expect(weighed.count == 2 && weighed.allSatisfy { $0.reasons.contains(.enoughCopies) })
        #expect(plan.candidates(for: "web:0").first?.reasons == [])
    }

    // MARK: - Promotion

    /// A database on three nodes of which one copy is promoted, and an address that must be with that.
    private static func database(_ scores: [UInt8: Int] = [:]) -> Situation {
        Situation("db", "vip").on("db:n1", 1).on("db:n2", 2).on("db:n3", 3).changed {
            $0.configuration.clones = [ResourceClone(of: "db", promoted: 1)]
            var constraint = ColocationConstraint(id: "c", resource: "vip", with: "db", score: .infinity)
            constraint.withRole = .promoted
            $0.configuration.colocations = [constraint]
            for (node, score) in scores { $0.promotionScores["db", default: [:]][NodeID(node)] = Score(score) }
        }
    }

    /// Where the promoted role and the address are.
    private static func leading(_ situation: Situation) -> [UInt8] { situation.places.suffix(2) }

    @Test
    func `The copy is promoted whose agent wants it most, and what must be with that follows`() {
        #expect(Self.database([1: 5, 2: 10, 3: 5]).places == [1, 2, 3, 2, 2])
        #expect(Self.leading(Self.database([1: 5, 2: 10, 3: 7]).standby(2)) == [3, 3])
        #expect(Self.leading(Self.database([1: 5, 2: 5]).on("db:promoted", 2)) == [2, 2])
        #expect(Self.leading(Self.database([1: 5, 2: 10]).moving("db:promoted", to: 1)) == [1, 1])
        #expect(Self.leading(Self.database([1: 5, 2: 10]).failed("db:promoted", 2, 3)) == [1, 1])
    }

    @Test(arguments: [0, 100, 1_000_000])
    func `Who is promoted stays so while a node without a copy is back, however much that is preferred`(score: Int) {
        let back = Situation(nodes: 2, "db").on("db:n2", 2).on("db:promoted", 2).location("db", 1, score).changed {
            $0.configuration.clones = [ResourceClone(of: "db", promoted: 1)]
            $0.promotionScores["db"] = [NodeID(2): Score(10)]
        }
        #expect(back.places == [1, 2, 2])
    }

    @Test
    func `The promoted role can be banned from a node alone, and so can all copies`() {
        func banned(_ name: ResourceName) -> Situation {
            Self.database([1: 5, 2: 10]).changed {
                let order = StandingOrder(resource: name, node: NodeID(2), kind: .ban, begun: 0, lasts: nil)
                $0.standingOrders = [order]
            }
        }
        #expect(banned("db:promoted").places == [1, 2, 3, 1, 1])
        #expect(banned("db").places == [1, 0, 3, 1, 1])
    }

    @Test
    func `A rule about the promoted role moves that role and no copy`() throws {
        var rule = LocationRule(id: "r", resource: "db", rule: try NodeRule(expression: "site eq 1"), score: Score(50))
        func places(_ role: ConstraintRole?) -> [UInt8] {
            rule.role = role
            return Self.database([1: 5, 2: 10]).changed {
                $0.configuration.locationRules = [rule]
                $0.attributes = [NodeID(1): ["site": "1"]]
            }.places
        }
        #expect(places(.promoted) == [1, 2, 3, 1, 1])
        rule.score = .minusInfinity
        #expect(places(.promoted) == [1, 2, 3, 2, 2])
        #expect(places(nil) == [0, 2, 3, 2, 2])
    }

    @Test
    func `What must be with a copy and not with the promoted one reads from a replica`() {
        let reader = Self.database([1: 5, 2: 10]).changed {
            $0.configuration.colocations[0].withRole = nil
            var apart = ColocationConstraint(id: "d", resource: "vip", with: "db", score: .minusInfinity)
            apart.withRole = .promoted
            $0.configuration.colocations.append(apart)
        }
        #expect(Self.leading(reader)[0] == 2 && [1, 3].contains(Self.leading(reader)[1]))
    }

    @Test
    func `What must be with an unpromoted copy leaves the node where one is promoted`() {
        func reading(_ score: Score) -> Situation {
            Self.database([1: 5, 2: 10]).changed {
                $0.configuration.colocations[0].withRole = .unpromoted
                $0.configuration.colocations[0].score = score
            }
        }
        let reader = reading(.infinity)
        #expect(Self.leading(reader)[0] == 2 && [1, 3].contains(Self.leading(reader)[1]))
        #expect(Self.leading(reader.on("vip", 2)).last != 2)
        let alone = reader.without(1).without(3)
        #expect(Self.leading(alone) == [2, 0])
        #expect(alone.plan.decision(for: "vip")?.verdict == .withoutPrimary("db:unpromoted"))
        // As advice it is better than nothing.
        #expect(Self.leading(reading(Score(50))).last != 2)
        #expect(Self.leading(reading(Score(50)).without(1).without(3)) == [2, 2])
    }

    @Test
    func `What must be with an unpromoted copy does not draw the promoted one to itself`() {
        let reader = Self.database([1: 5, 2: 5, 3: 5]).changed {
            $0.configuration.colocations[0].withRole = .unpromoted
        }
        for node: UInt8 in [2, 3] {
            #expect(Self.leading(reader.on("db:promoted", 1).on("vip", node)) == [1, node])
        }
    }

    @Test
    func `A copy is promoted where that runs which its role follows`() {
        func following(_ score: Score) -> Situation {
            Self.database([1: 5, 2: 10]).location("vip", 3, 500).changed {
                var constraint = ColocationConstraint(id: "c", resource: "db", with: "vip", score: score)
                constraint.role = .promoted
                $0.configuration.colocations = [constraint]
            }
        }
        let follower = following(.infinity)
        #expect(follower.places == [1, 2, 3, 3, 3])
        #expect(follower.without(3).places == [1, 2, 0, 2, 2] || follower.without(3).places == [1, 2, 0, 1, 1])
        let lost = follower.disabled("vip")
        #expect(lost.places == [1, 2, 3, 0, 0])
        let weighed = lost.plan.candidates(for: "db:promoted")
        #expect(
            weighed.map(\.reasons) == Array(repeating: [.colocation(id: "c", with: "vip", .minusInfinity)], count: 3)
        )
        #expect(following(.minusInfinity).places == [1, 2, 3, 2, 3])
        #expect(following(Score(3)).places == [1, 2, 3, 2, 3])
    }

    @Test
    func `Advice gives way that closes a circle with what must be, also through a role`() {
        let circle = Situation("db", "vip").changed {
            $0.configuration.resources[0].priority = Score(10)
            $0.configuration.clones = [ResourceClone(of: "db", maximum: 2, promoted: 1)]
            var advice = ColocationConstraint(id: "a", resource: "db", with: "vip", score: Score(50))
            advice.role = .promoted
            let together = ColocationConstraint(id: "c", resource: "vip", with: "db", score: .infinity)
            $0.configuration.colocations = [together, advice]
        }
        let places = circle.places
        #expect(places.last != 0 && places.dropLast(2).contains(places[4]))
    }

    @Test
    func `With target-role=Unpromoted the copies run and none is promoted, also not the one that was`() {
        let kept = Self.database([1: 5, 2: 10]).changed { $0.configuration.resources[0].staysUnpromoted = true }
        #expect(kept.places == [1, 2, 3, 0, 0])
        #expect(kept.on("db:promoted", 2).places == [1, 2, 3, 0, 0])
        #expect(kept.plan.decision(for: "db:promoted")?.verdict == .disabled)
    }

    @Test
    func `Without a word of any agent nobody is promoted, and who took it back is demoted`() {
        let quiet = Self.database()
        #expect(quiet.places == [1, 2, 3, 0, 0])
        #expect(quiet.plan.decision(for: "db:promoted")?.verdict == .noPromotion)
        #expect(quiet.plan.decision(for: "vip")?.verdict == .withoutPrimary("db:promoted"))
        #expect(Self.leading(quiet.on("db:promoted", 3)) == [0, 0])
        var rule = LocationRule(id: "r", resource: "db", rule: .defined("#uname"), score: Score(1))
        rule.role = .promoted
        let wished = quiet.changed { input in
            input.configuration.locationRules = [rule]
            for node in input.configuration.nodes { input.attributes[node.id] = ["#uname": node.name] }
        }
        #expect(Self.leading(wished) == [1, 1])
    }
}
