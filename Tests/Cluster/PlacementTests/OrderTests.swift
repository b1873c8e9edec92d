import ClusterModel
import Placement
import Primitives
import Testing

/// What runs nowhere because something else does.
@Suite
struct OrderTests {
    private static let shop = Situation("db", "web", "log").on("db", 1).on("web", 2).on("log", 3)

    @Test
    func `What must run first and cannot keeps what follows from running, and all that must run with that`() {
        let situation = Self.shop.ordered("db", "web").colocation("log", with: "web", .infinity)
        #expect(situation.places == [1, 2, 2])
        #expect(situation.disabled("db").places == [0, 0, 0])
        let plan = situation.disabled("db").plan
        #expect(plan.decision(for: "web")?.verdict == .withoutFirst("db", order: "o0"))
        #expect(plan.decision(for: "log")?.verdict == .withoutPrimary("web"))
        let failed = (1...3).reduce(situation.on("db", 1, active: false)) { $0.failed("db", $1, 3) }
        #expect(failed.places == [0, 0, 0])
    }

    @Test
    func `One copy of a clone is enough for what starts after it, and copies need what starts before them`() {
        let cloned = Self.shop.ordered("db", "web").changed { $0.configuration.clones = [ResourceClone(of: "db")] }
        #expect(cloned.standby(1).places == [0, 2, 3, 2, 3])
        #expect(cloned.disabled("db").places == [0, 0, 0, 0, 3])
        #expect(cloned.disabled("db").plan.decision(for: "web")?.verdict == .withoutFirst("db", order: "o0"))
        let copies = Self.shop.ordered("db", "web").changed { $0.configuration.clones = [ResourceClone(of: "web")] }
        #expect(copies.places == [1, 1, 2, 3, 3])
        #expect(copies.disabled("db").places == [0, 0, 0, 0, 3])
    }

    @Test
    func `One of a set can be enough for what starts after it`() {
        let either = Self.shop.changed {
            var sets = [ResourceSet(["db", "web"]), ResourceSet(["log"])]
            sets[0].requireAll = false
            $0.configuration.orderSets = [OrderSet(id: "either", sets: sets)]
        }
        #expect(either.places == [1, 2, 3])
        #expect(either.disabled("db").places == [0, 2, 3] && either.disabled("web").places == [1, 0, 3])
        let neither = either.disabled("db").disabled("web")
        #expect(neither.places == [0, 0, 0])
        let verdict = neither.plan.decision(for: "log")?.verdict
        #expect(verdict == .withoutFirst("db or web", order: "either"))
        #expect(verdict?.text == "it is ordered after db or web (constraint either), which is not running")
    }

    /// `db` is cloned, and its copy on node 1 wants to be promoted.
    private static func promotable(_ first: ResourceName, _ then: ResourceName, about role: ResourceName) -> Situation {
        let plain = Situation("db", "web").ordered(first, then).changed {
            $0.configuration.clones = [ResourceClone(of: "db", promoted: 1)]
            if first == role { $0.configuration.orders?[0].firstRole = .promoted }
            if then == role { $0.configuration.orders?[0].thenRole = .promoted }
        }
        return (1...3).reduce(plain) { $0.on("db:n\($1)", $1) }
    }

    @Test
    func `What starts after a promotion needs a promoted copy, on whatever node`() {
        let waiting = Self.promotable("db", "web", about: "db")
        #expect(waiting.places == [1, 2, 3, 0, 0])
        #expect(waiting.plan.decision(for: "web")?.verdict == .withoutFirst("db:promoted", order: "o0"))
        let promoted = waiting.changed { $0.promotionScores["db"] = [NodeID(1): Score(5)] }
        #expect(promoted.places.prefix(4) == [1, 2, 3, 1] && promoted.places[4] > 0)
    }

    @Test
    func `What is promoted after something that runs nowhere is not, and its copies run on`() {
        let promoted = Self.promotable("web", "db", about: "db").changed {
            $0.promotionScores["db"] = [NodeID(1): Score(5)]
        }
        #expect(promoted.places.prefix(4) == [1, 2, 3, 1])
        let without = promoted.disabled("web")
        #expect(without.places == [1, 2, 3, 0, 0])
        #expect(without.plan.decision(for: "db:promoted")?.verdict == .withoutFirst("web", order: "o0"))
    }

    @Test
    func `Orders that are not mandatory, or not symmetrical, stop nothing that runs`() {
        #expect(Self.shop.ordered("db", "web", .optional).disabled("db").places == [0, 2, 3])
        #expect(Self.shop.ordered("db", "web", .serialize).disabled("db").places == [0, 2, 3])
        let oneWay = Self.shop.ordered("db", "web", symmetrical: false).disabled("db")
        #expect(oneWay.places == [0, 2, 3])
        #expect(oneWay.changed { $0.current["web"] = nil }.places == [0, 0, 3])
    }
}

extension Situation {
    fileprivate func ordered(
        _ first: ResourceName,
        _ then: ResourceName,
        _ kind: OrderKind = .mandatory,
        symmetrical: Bool = true
    ) -> Situation {
        changed {
            let id = "o\($0.configuration.orders?.count ?? 0)"
            let order = OrderConstraint(id: id, first: first, then: then, kind: kind, symmetrical: symmetrical)
            $0.configuration.orders = ($0.configuration.orders ?? []) + [order]
        }
    }
}
