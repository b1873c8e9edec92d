import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Testing

/// What became of resources, told from the plans of a leader.
@Suite
struct JournalTests {
    /// `a` runs on node 1, as an earlier leader decided.
    private static let settled = Situation("a").on("a", 1)

    /// What is said of a plan and of an assignment that followed from it.
    private static func changes(
        _ situation: Situation,
        from start: [ResourceName: NodeID] = ["a": NodeID(1)],
        to end: [ResourceName: NodeID]
    ) -> [PlacementChange] {
        var journal = PlacementJournal(situation.plan, places: start)
        return journal.take(situation.plan, assigned: end).flatMap(\.changes)
    }

    @Test
    func `What is where it was is no news, nor is a plan that nothing came of`() {
        var journal = PlacementJournal(Self.settled.plan, places: ["a": NodeID(1)])
        #expect(journal.take(Self.settled.plan, assigned: ["a": NodeID(1)]).isEmpty)
        // Its agent starts anew: for a moment the resource is wanted elsewhere.
        let restarting = Self.settled.without(1, .unavailable(.starting))
        #expect(restarting.places == [2])
        #expect(journal.take(restarting.plan, assigned: ["a": NodeID(1)]).isEmpty)
        #expect(journal.take(Self.settled.plan, assigned: ["a": NodeID(1)]).isEmpty)
    }

    @Test
    func `A resource that is on its way has moved once it was given to another node, by the plan that had it go there`()
    {
        var journal = PlacementJournal(Self.settled.plan, places: ["a": NodeID(1)])
        let moving = Self.settled.moving("a", to: 3)
        #expect(journal.take(moving.plan, assigned: ["a": NodeID(1)]).isEmpty)
        #expect(journal.take(moving.on("a", 1, active: false).plan, assigned: [:]).isEmpty)
        let entries = journal.take(Situation("a").on("a", 3).plan, assigned: ["a": NodeID(3)])
        #expect(
            entries.flatMap(\.changes) == [
                PlacementChange(resource: "a", .moved, from: "n1", to: "n3", cause: "it was moved by an operator")
            ]
        )
        #expect(entries.first?.plan.input == moving.on("a", 1, active: false).input)
    }

    @Test
    func `The cause is what ended it where it was, else what speaks for the other node, else what chose it`() {
        let situations: [(Situation, PlacementChange.Kind, String)] = [
            (Situation("a").without(1), .failedOver, "n1 is lost"),
            (Situation("a").without(1, .unavailable(.fencing)), .failedOver, "n1 is being fenced"),
            (Self.settled.standby(1), .moved, "n1 is in standby"),
            (Self.settled.failed("a", 1, 3), .failedOver, "it failed 3 times there, 2 are allowed"),
            (Self.settled.failed("a", 1, 1, stop: true), .failedOver, "a stop failed there"),
            (Self.settled.location("a", 1, .minusInfinity), .moved, "constraint l0 -INFINITY"),
            (Self.settled.location("a", 2, 500), .moved, "constraint l0 500"),
            (Self.settled.location("a", 1, -500), .moved, "constraint l0 -500"),
        ]
        for (situation, kind, cause) in situations {
            let change = PlacementChange(resource: "a", kind, from: "n1", to: "n2", cause: cause)
            #expect(Self.changes(situation, to: ["a": NodeID(2)]) == [change])
        }
    }

    @Test
    func `Starts and stops say why there, and why nowhere`() {
        let start = Self.changes(Situation(nodes: 1, "a"), from: [:], to: ["a": NodeID(1)])
        #expect(
            start == [PlacementChange(resource: "a", .started, from: nil, to: "n1", cause: "no other node can run it")]
        )
        let stops: [(Situation, String)] = [
            (Self.settled.disabled("a"), "it is disabled (haven resource enable)"),
            (Situation(nodes: 1, "a").without(1), "n1 is lost; no other node can run it"),
            (Situation("b"), "it was removed from the configuration"),
        ]
        for (situation, cause) in stops {
            let change = PlacementChange(resource: "a", .stopped, from: "n1", to: nil, cause: cause)
            #expect(Self.changes(situation, to: [:]) == [change])
        }
    }

    @Test
    func `A failure that its node deals with is told once`() {
        var journal = PlacementJournal(Self.settled.plan, places: ["a": NodeID(1)])
        var failed = Self.settled.failed("a", 1, 1)
        failed.input.failures["a"]?[NodeID(1)]?.reason = "monitor failed: not running"
        let change = PlacementChange(
            resource: "a",
            .failed,
            from: "n1",
            to: "n1",
            cause: "monitor failed: not running"
        )
        #expect(journal.take(failed.plan, assigned: ["a": NodeID(1)]).flatMap(\.changes) == [change])
        #expect(journal.take(failed.plan, assigned: ["a": NodeID(1)]).isEmpty)
    }

    @Test
    func `What decides nothing can be left out, and the plan is the same`() throws {
        var situation = Situation("a", "b", "c").colocation("b", with: "a", .infinity).on("a", 2).location("c", 3, 5)
        let address = try #require(IPAddress("192.0.2.1"))
        situation.input.configuration.resources[1].kind = .virtualIP(VirtualIP(address: address, prefixLength: 24))
        let agent = OCFSpecification(provider: "heartbeat", type: "pgsql", parameters: ["password": "hunter2"])
        situation.input.configuration.resources[2].kind = .ocf(agent)
        situation.input.configuration.nodes[0].addresses = [address]
        let essence = situation.input.essence
        #expect(essence != situation.input)
        let plan = PlacementPlan(for: essence)
        #expect(plan.decisions == situation.plan.decisions)
        for name in ["a", "b", "c"] { #expect(plan.candidates(for: name) == situation.plan.candidates(for: name)) }
    }
}
