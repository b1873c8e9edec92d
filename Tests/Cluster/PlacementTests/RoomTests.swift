import ClusterModel
import Placement
import Primitives
import Testing

/// Room on nodes; what is expected here is what Pacemaker 2.1.5 does.
@Suite
struct RoomTests {
    /// Two nodes, one with more processors and one with more memory.
    private static func situation(
        _ strategy: PlacementStrategy?,
        _ needs: KeyValuePairs<ResourceName, Int>,
        room: [Int] = [1000, 2000]
    ) -> Situation {
        Situation(nodes: room.count, needs.map(\.key)).changed { input in
            input.configuration.properties.placementStrategy = strategy
            for (index, memory) in room.enumerated() {
                input.configuration.nodes[index].utilization = ["cpu": 4 - 2 * index, "memory": memory]
            }
            for (index, need) in needs.enumerated() where need.value > 0 {
                input.configuration.resources[index].utilization = ["memory": need.value]
            }
        }
    }

    @Test(
        arguments: [
            (nil, [1, 2, 1, 2, 1]), (.utilization, [1, 2, 2, 2, 0]), (.balanced, [1, 2, 2, 2, 0]),
            (.minimal, [1, 2, 2, 2, 0]),
        ] as [(PlacementStrategy?, [UInt8])]
    )
    func `Nodes take what they have room for, where that counts`(strategy: PlacementStrategy?, places: [UInt8]) {
        let needs: KeyValuePairs = ["a": 600, "b": 600, "c": 600, "d": 600, "e": 600]
        #expect(Self.situation(strategy, needs).places == places)
    }

    @Test(
        arguments: [
            (.utilization, [1, 2, 1, 2, 1]), (.balanced, [2, 2, 2, 2, 2]), (.minimal, [1, 1, 1, 1, 1]),
        ] as [(PlacementStrategy, [UInt8])]
    )
    func `Small resources are spread, balanced by what is left, or kept together`(
        strategy: PlacementStrategy,
        places: [UInt8]
    ) {
        let needs: KeyValuePairs = ["a": 100, "b": 100, "c": 100, "d": 100, "e": 100]
        let situation = Self.situation(strategy, needs).changed { input in
            for index in input.configuration.nodes.indices {
                input.configuration.nodes[index].utilization?["cpu"] = nil
            }
        }
        #expect(situation.places == places)
    }

    @Test
    func `What must run together needs room together, and as much as possible runs if there is none`() {
        let pair: KeyValuePairs = ["a": 600, "b": 600]
        #expect(Self.situation(.utilization, pair).colocation("b", with: "a", .infinity).places == [2, 2])
        let tight = Self.situation(.utilization, pair, room: [1000, 1100]).colocation("b", with: "a", .infinity)
        // One node has more memory left and the other more processors.
        #expect(tight.places == [1, 0])
        #expect(tight.changed { $0.configuration.nodes[0].utilization?["cpu"] = 2 }.places == [2, 0])
        #expect(tight.disabled("b").places == [1, 0])
    }

    @Test
    func `What runs, has a higher priority or prefers the node takes its room first`() {
        let pair: KeyValuePairs = ["a": 600, "b": 600]
        let one = Self.situation(.utilization, pair, room: [600])
        #expect(one.places == [1, 0])
        #expect(one.on("b", 1).places == [0, 1])
        #expect(one.changed { $0.configuration.resources[1].priority = Score(5) }.places == [0, 1])
        #expect(one.location("b", 1, 10).places == [0, 1])
        #expect(Self.situation(.utilization, pair, room: [1000, 700]).on("a", 1).on("b", 1).places == [1, 2])
    }

    @Test
    func `The reasons say what there is too little of`() {
        let situation = Self.situation(.balanced, ["a": 2048], room: [1024, 4096])
        #expect(situation.places == [2])
        let reasons = situation.plan.candidates(for: "a").map(\.reasons)
        #expect(reasons == [[.room(Shortage(of: "memory", needed: 2048, left: 1024))], []])
        let nothingSaid = situation.changed { $0.configuration.nodes[1].utilization = nil }
        #expect(nothingSaid.plan.decision(for: "a")?.verdict == .noUsableNode)
    }

    @Test
    func `Each copy of a clone needs its room`() {
        let situation = Self.situation(.utilization, ["web": 700, "b": 400], room: [1000, 600, 1200]).changed {
            $0.configuration.clones = [ResourceClone(of: "web")]
            $0.configuration.resources[1].priority = Score(-1)
        }
        #expect(situation.places == [1, 0, 3, 2])
    }
}
