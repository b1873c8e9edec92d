import ClusterModel
import Placement
import Primitives
import Testing

/// Where the members of a cloned group run: places are those of "fs", then of "db", on each node.
@Suite
struct ClonedGroupTests {
    private static func shop(_ others: ResourceName..., maximum: Int? = nil) -> Situation {
        Situation(nodes: 3, ["fs", "db"] + others).changed {
            $0.configuration.groups = [ResourceGroup(name: "shop", resources: ["fs", "db"])]
            $0.configuration.clones = [ResourceClone(of: "shop", maximum: maximum)]
        }
    }

    /// All copies run.
    private static func running(_ others: ResourceName..., maximum: Int? = nil) -> Situation {
        var situation = shop(maximum: maximum)
        situation.input.configuration.resources += others.map {
            Resource(name: $0, kind: .process(ProcessSpecification(command: ["/bin/true"])))
        }
        return (1...UInt8(maximum ?? 3)).reduce(situation) { $0.on("fs:n\($1)", $1).on("db:n\($1)", $1) }
    }

    @Test
    func `Every node that can take one has a copy of each member`() {
        #expect(Self.shop().places == [1, 2, 3, 1, 2, 3])
        #expect(Self.shop().standby(2).places == [1, 0, 3, 1, 0, 3])
        #expect(Self.running().without(3).places == [1, 2, 0, 1, 2, 0])
    }

    @Test
    func `With clone-max the copies of all members are on the same nodes, and those that run stay`() {
        let two = Self.shop(maximum: 2)
        let places = two.places
        #expect(places.filter { $0 != 0 }.count == 4 && places.prefix(3) == places.suffix(3))
        #expect(two.on("fs:n3", 3).on("db:n3", 3).on("fs:n2", 2).on("db:n2", 2).places == [0, 2, 3, 0, 2, 3])
        #expect(Self.running(maximum: 2).without(1).places == [0, 2, 3, 0, 2, 3])
        #expect(Self.running(maximum: 2).plan.decision(for: "db:n3")?.verdict == .enoughCopies)
    }

    @Test
    func `A member that cannot run on a node keeps those after it from running there, and none before it`() {
        let failed = Self.running().on("db:n2", 2, active: false).failed("db:n2", 2, 3)
        #expect(failed.places == [1, 2, 3, 1, 0, 3])
        let ordered = failed.changed {
            $0.configuration.orders = [OrderConstraint(id: "o", first: "fs", then: "db")]
        }
        #expect(ordered.places == [1, 2, 3, 1, 0, 3])
        let first = Self.running().on("fs:n2", 2, active: false).failed("fs:n2", 2, 3)
        #expect(first.places == [1, 0, 3, 1, 0, 3])
        #expect(Self.running().disabled("db").places == [1, 2, 3, 0, 0, 0])
        #expect(Self.running().disabled("fs").places == [0, 0, 0, 0, 0, 0])
        #expect(Self.running().disabled("fs").plan.decision(for: "db:n2")?.verdict == .withoutPrimary("fs"))
    }

    @Test(arguments: ["fs", "db"], [false, true])
    func `A dependent has no location beside an instance that an order holds back`(held: String, hasStandby: Bool) {
        var situation = Self.shop("vip", "key").colocation("vip", with: "db", .infinity).changed {
            $0.configuration.orders = [OrderConstraint(id: "o", first: "key", then: held)]
        }
        if hasStandby { situation = situation.standby(2) }
        #expect(situation.plan.node(of: "vip") != nil)
        #expect(situation.disabled("key").plan.decision(for: "vip")?.verdict == .withoutPrimary("db"))
    }

    @Test
    func `A dependent goes to an instance that can start`() {
        let situation = Self.shop("vip", "key").colocation("vip", with: "db", .infinity).changed {
            $0.configuration.clones?.append(ResourceClone(of: "key"))
            $0.configuration.orders = [OrderConstraint(id: "o", first: "key", then: "fs")]
        }
        let plan = situation.location("key", 1, .minusInfinity).location("vip", 1, 50).plan
        #expect(plan.node(of: "db:n1") == nil && plan.node(of: "db:n2") != nil)
        #expect(plan.node(of: "vip") == NodeID(2))
    }

    @Test(arguments: [false, true])
    func `An optional anti-colocation of one member yields to a mandatory colocation of another`(isReversed: Bool) {
        let situation = Self.shop("disk").colocation("db", with: "disk", Score(-130))
            .colocation("fs", with: "disk", .infinity).changed {
                $0.configuration.clones?.append(ResourceClone(of: "disk", promoted: 1))
                $0.promotionScores["disk"] = [NodeID(2): Score(10)]
                for index in 0..<2 { $0.configuration.colocations[index].withRole = .promoted }
                if isReversed { $0.configuration.colocations.reverse() }
            }
        #expect(situation.places.prefix(6) == [0, 2, 0, 0, 2, 0])
    }

    @Test
    func `Where another node can take all of a copy, that leaves the node where a member failed`() {
        let failed = Self.running(maximum: 2).on("db:n2", 2, active: false).failed("db:n2", 2, 3)
        #expect(failed.places == [1, 0, 3, 1, 0, 3])
    }

    @Test
    func `What must run with the group goes where all of it runs`() {
        let served = Self.running("vip").colocation("vip", with: "db", .infinity)
        #expect(served.places == [1, 2, 3, 1, 2, 3, 1])
        #expect(served.on("db:n1", 1, active: false).failed("db:n1", 1, 3).places == [1, 2, 3, 0, 2, 3, 2])
        let other = Self.running("web").colocation("web", with: "db", .infinity).changed {
            $0.configuration.clones?.append(ResourceClone(of: "web"))
        }
        #expect(other.places == [1, 2, 3, 1, 2, 3, 1, 2, 3])
        let partly = other.on("db:n1", 1, active: false).failed("db:n1", 1, 3)
        #expect(partly.places == [1, 2, 3, 0, 2, 3, 0, 2, 3])
    }

    @Test
    func `A group whose copies must run with something has one copy, and an order holds all of it back`() {
        let bound = Self.shop("san").colocation("fs", with: "san", .infinity).location("san", 2, 50)
        #expect(bound.places == [0, 2, 0, 0, 2, 0, 2])
        let ordered = Self.running("san").changed {
            $0.configuration.orders = [OrderConstraint(id: "o", first: "san", then: "fs")]
        }
        #expect(ordered.places == [1, 2, 3, 1, 2, 3, 1])
        #expect(ordered.disabled("san").places == [0, 0, 0, 0, 0, 0, 0])
        #expect(ordered.disabled("san").plan.decision(for: "db:n1")?.verdict == .withoutFirst("san", order: "o"))
    }

    @Test
    func `A preference of the group counts for all of its members`() {
        #expect(Self.shop().location("fs", 2, .minusInfinity).places == [1, 0, 3, 1, 0, 3])
        let two = Self.shop(maximum: 1).location("fs", 3, 50)
        #expect(two.places == [0, 0, 3, 0, 0, 3])
    }
}
