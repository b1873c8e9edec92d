import ClusterModel
import Foundation
import Primitives
import ReplicatedState
import Testing

/// Constraints about more than two resources.
@Suite
struct SetTests {
    private static func configuration() -> ClusterConfiguration {
        var configuration = exampleConfiguration()
        configuration.colocations = []
        configuration.resources += ["a", "b", "c", "d", "e"].map {
            Resource(name: $0, kind: .process(ProcessSpecification(command: ["/bin/\($0)"])))
        }
        configuration.groups = [ResourceGroup(name: "g", resources: ["d", "e"])]
        return configuration
    }

    private static func sets(_ names: [ResourceName]..., loose: Int? = nil) -> [ResourceSet] {
        var sets = names.map { ResourceSet($0) }
        if let loose { sets[loose].sequential = false }
        return sets
    }

    private func refusal(_ edit: ConfigurationEdit, in configuration: ClusterConfiguration? = nil) -> String {
        do throws(EditError) {
            _ = try (configuration ?? Self.configuration()).applying(edit)
            return ""
        } catch {
            return "\(error)"
        }
    }

    @Test(arguments: [
        (sets(["a", "b", "c"]), OrderKind.mandatory, ["ab", "bc"]),
        (sets(["a", "b"], ["c"]), .optional, ["ab", "bc"]),
        (sets(["a", "b"], ["c"], loose: 0), .mandatory, ["ac", "bc"]),
        (sets(["a"], ["b", "c"], loose: 1), .mandatory, ["ab", "ac"]),
        (sets(["a", "b", "c"]), .serialize, ["ab", "ac", "bc"]),
    ])
    func `An order of sets is one of neighbours`(sets: [ResourceSet], kind: OrderKind, pairs: [String]) throws {
        var order = OrderSet(id: "", sets: sets)
        order.kind = kind
        let configuration = try Self.configuration().applying(.addOrderSet(order))
        #expect(configuration.allOrders.map { "\($0.first)\($0.then)" } == pairs)
        #expect(configuration.allOrders.allSatisfy { $0.kind == kind && $0.id == "order-set-a-c" })
        #expect(configuration.level == 2 && configuration.constraintCount == pairs.count)
        let written = try JSONEncoder().encode(configuration.orderSets)
        #expect(try JSONDecoder().decode([OrderSet]?.self, from: written) == configuration.orderSets)
    }

    @Test
    func `Of a set that needs not all of its resources one is enough for what comes after it`() throws {
        var sets = Self.sets(["a", "g", "b"], ["c"])
        sets[0].requireAll = false
        let edit = ConfigurationEdit.addOrderSet(OrderSet(id: "o", sets: sets))
        var configuration = try Self.configuration().applying(edit)
        // Of the group its last member.
        #expect(configuration.allOrders.map(\.firsts) == [["a", "e", "b"]] && configuration.constraintCount == 1)
        configuration.clones = [ResourceClone(of: "b")]
        let sequence = try #require(StartSequence(configuration))
        #expect(sequence.orders(before: "c").map(\.firsts) == [["a", "e", "b:ctl1", "b:ctl2"]])
        #expect(sequence.orders(after: "b:ctl2").map(\.then) == ["c"] && sequence.orders(before: "b:ctl1").isEmpty)
        #expect(sequence.rank(of: "e") < sequence.rank(of: "c"))
        let written = try JSONEncoder().encode(configuration.orderSets)
        #expect(try JSONDecoder().decode([OrderSet]?.self, from: written) == configuration.orderSets)
        let back = ConfigurationEdit.addOrder(first: "c", then: "b", .mandatory, symmetrical: true, id: nil)
        #expect(refusal(back, in: configuration).contains("it creates a cycle: c before b before c"))
        // Nothing waits for a set that is the last, and a group in the midst would have to wait itself.
        sets.reverse()
        let last = ConfigurationEdit.addOrderSet(OrderSet(id: "o", sets: sets))
        #expect(
            refusal(last).contains("a resource, not a group: create a separate order constraint for what precedes g")
        )
        sets[1].resources = ["a", "b"]
        let plain = ConfigurationEdit.addOrderSet(OrderSet(id: "o", sets: sets))
        #expect(refusal(plain).contains("nothing follows it"))
        var optional = OrderSet(id: "o", sets: sets.reversed())
        optional.kind = .optional
        #expect(refusal(.addOrderSet(optional)).contains("require-all has no effect with kind=Optional"))
        let together = ConfigurationEdit.addColocationSet(ColocationSet(id: "o", sets: sets))
        #expect(refusal(together).contains("require-all applies only to order constraints"))
    }

    @Test(arguments: [
        (sets(["a", "b", "c"]), Score.infinity, ["ba", "cb"]), (sets(["a", "b"], ["c"]), .infinity, ["ba", "ac"]),
        (sets(["a", "b"], ["c"], loose: 0), Score(5), ["ac", "bc"]),
        (sets(["a", "b", "c"]), .minusInfinity, ["ba", "ca", "cb"]),
    ])
    func `A colocation of sets is one of neighbours, and what is apart is so from all`(
        sets: [ResourceSet],
        score: Score,
        pairs: [String]
    ) throws {
        let constraint = ColocationSet(id: "x", sets: sets, score: score)
        let configuration = try Self.configuration().applying(.addColocationSet(constraint))
        #expect(configuration.statedColocations.map { "\($0.resource)\($0.with)" } == pairs)
        #expect(configuration.allColocations.last?.id == "g" && configuration.constraintCount == pairs.count)
    }

    @Test
    func `A group is apart from others by its first member`() throws {
        let configuration = try Self.configuration().applying(
            .addColocationSet(ColocationSet(id: "", apart: ["a", "g", "b"], weight: Score(5)))
        )
        #expect(configuration.colocationSets?.map(\.id) == ["apart-a-b"])
        let pairs = configuration.statedColocations.map { "\($0.resource)\($0.with) \($0.score)" }
        #expect(pairs == ["da -5", "ba -5", "bd -5"])
    }

    @Test
    func `A group stands for its members, and what is deleted leaves its sets`() throws {
        var configuration = try Self.configuration().applying(
            .addOrderSet(OrderSet(id: "", sets: Self.sets(["a", "g"], ["b"])))
        )
        configuration = try configuration.applying(
            .addColocationSet(ColocationSet(id: "", sets: Self.sets(["a", "c"])))
        )
        #expect(configuration.orderSets?[0].sets.map(\.resources) == [["a", "d", "e"], ["b"]])
        #expect(configuration.colocationSets?.map(\.id) == ["colocation-set-a-c"])
        configuration = try configuration.applying(.deleteResource("b"))
        #expect(configuration.orderSets?[0].sets.map(\.resources) == [["a", "d", "e"]])
        #expect(try configuration.applying(.deleteConstraint(id: "order-set-a-b")).orderSets == nil)
        configuration = try configuration.applying(.deleteResource("a"))
        #expect(configuration.orderSets == nil && configuration.colocationSets == nil)
    }

    @Test
    func `What cannot be is refused with its reason`() throws {
        func order(_ sets: [ResourceSet]) -> ConfigurationEdit { .addOrderSet(OrderSet(id: "o", sets: sets)) }
        func together(_ sets: [ResourceSet]) -> ConfigurationEdit {
            .addColocationSet(ColocationSet(id: "c", sets: sets))
        }
        #expect(refusal(order(Self.sets(["a", "x"]))).contains("there is no resource \"x\""))
        #expect(refusal(order(Self.sets(["a", "b"], ["a"]))).contains("a is listed twice"))
        #expect(refusal(order(Self.sets(["a"]))).contains("it orders no resources"))
        #expect(refusal(together(Self.sets(["a", "b"], loose: 0))).contains("it colocates no resources"))
        let known = try Self.configuration().applying(order(Self.sets(["a", "b", "c"])))
        let reverse = ConfigurationEdit.addOrder(first: "c", then: "a", .mandatory, symmetrical: true, id: nil)
        #expect(refusal(reverse, in: known).contains("order constraint \"o\": it creates a cycle: "))
        #expect(refusal(together(Self.sets(["c", "b"])), in: known).contains("it creates a cycle"))
        let apart = ConfigurationEdit.addColocation(resource: "a", with: "c", score: .minusInfinity, id: nil)
        let joined = try Self.configuration().applying(together(Self.sets(["a", "b", "c"])))
        #expect(refusal(apart, in: joined).contains("together, but this one keeps them apart"))
        var cloned = Self.configuration()
        cloned.clones = [ResourceClone(of: "b", promoted: 1)]
        let units = try StartSequence(cloned.applying(order(Self.sets(["a", "b"]))))?.orders(after: "a").map(\.then)
        #expect(units == ["b:ctl1", "b:ctl2"])
        var roles = Self.sets(["a"], ["b"])
        roles[1].role = .promoted
        #expect(try cloned.applying(together(roles)).statedColocations.map(\.withRole) == [.promoted])
        #expect(refusal(together(roles)).contains("b is not promotable"))
        roles.reverse()
        let follower = try cloned.applying(together(roles)).statedColocations
        #expect(follower.map(\.role) == [.promoted] && follower.map(\.withRole) == [nil])
        cloned.clones?[0].promoted = 2
        let several = try cloned.applying(together(roles.reversed()))
        #expect(several.statedColocations.flatMap(several.parts).map(\.primaries) == [["b:promoted", "b:promoted:2"]])
    }

    @Test
    func `Nothing is given to a node before what comes before it in a set has one`() {
        var state = ClusterState(configuration: Self.configuration())
        state.configuration.orderSets = [OrderSet(id: "o", sets: Self.sets(["a", "b"]))]
        let node = NodeID(1)
        func apply(_ change: Change) { _ = state.apply(Command(change: change, proposedAt: 0)) }
        apply(.announce(node: node, incarnation: 1))
        apply(.assign([NewAssignment(resource: "b", node: node, incarnation: 1)]))
        #expect(state.assignments.isEmpty)
        apply(.assign(["a", "b"].map { NewAssignment(resource: $0, node: node, incarnation: 1) }))
        #expect(state.assignments.keys.sorted() == ["a", "b"])
    }
}
