import ClusterModel
import Foundation
import Primitives
import Recovery
import ReplicatedState
import Testing

/// Random faults over the real cores: whatever happens, nothing runs twice; when the faults end, everything runs.
///
/// `SIMULATION_SEEDS` asks for more seeds, `SIMULATION_SEED` for one with its story.
@Suite
struct SimulationTests {
    @Test(arguments: seeds)
    func `Nothing starts before its last place is known to be free, and all of it runs again`(seed: UInt64) {
        Self.play(Chaos.world(seed: seed), seed: seed)
    }

    @Test(arguments: seeds)
    func `So it is whatever is done about failures, once somebody has cleaned up`(seed: UInt64) {
        let world = Chaos.world(seed: seed)
        world.configure { configuration in
            for position in configuration.resources.indices {
                configuration.resources[position].operations.onFail = OnFail.allCases.randomElement(
                    using: &world.random
                )
            }
            configuration.properties.startFailureIsFatal = seed % 2 == 0
        }
        Self.play(world, seed: seed)
    }

    private static func play(_ world: World, seed: UInt64) {
        world.isTracing = only != nil
        world.start()
        world.run(3000)
        Chaos.strike(world, until: world.now + .seconds(60))
        world.run(60_000)
        Chaos.heal(world)
        world.run(5000)
        // What failed at last was still on its way.
        for resource in world.state.configuration.resources {
            world.commit(.cleanup(resource: resource.name, node: nil))
        }
        world.run(85_000)
        let before = world.starts
        world.run(15_000)
        if world.isTracing { print(world.trace.joined(separator: "\n")) }
        #expect(world.violations.isEmpty, "seed \(seed)")
        #expect(world.starts == before, "seed \(seed): placements still change")
        for resource in world.state.configuration.resources where resource.enabled {
            let places = world.nodes.filter { world.hosts[$0]?.active.contains(resource.name) == true }
            #expect(places.count == 1, "seed \(seed): \(resource.name) runs on \(places)")
            #expect(world.state.assignments[resource.name]?.node == places.first, "seed \(seed): \(resource.name)")
        }
    }

    private static let only = number("SIMULATION_SEED")
    private static let seeds = only.map { [$0] } ?? Array(0..<(number("SIMULATION_SEEDS") ?? 16))

    private static func number(_ name: String) -> UInt64? {
        ProcessInfo.processInfo.environment[name].flatMap { UInt64($0) }
    }
}
