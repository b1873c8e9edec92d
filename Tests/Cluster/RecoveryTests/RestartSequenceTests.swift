import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// Restarts that take several steps are carried through, each step once.
@Suite
struct RestartSequenceTests {
    @Test(arguments: [(1, true), (1, false), (2, true), (2, false)])
    func `A restart of a promotable clone reaches its promoted instances`(promoted: Int, notifies: Bool) {
        let world = World.settled(
            NotificationTests.database.changed {
                $0.clones = [ResourceClone(of: "db", promoted: promoted)]
                $0.clones?[0].notify = notifies
            }
        )
        world.commit(.restart(resource: "db", node: nil))
        world.run(3000)
        for node in 1...3 { #expect(world.count("stop db:n\(node)") == 1 && world.isRunning("db:n\(node)")) }
        #expect(world.count("stop db:promoted") <= 2 && world.isRunning("db:promoted"))
        #expect(world.violations.isEmpty)
    }

    @Test
    func `A whole chain of orders restarts, even if its first resource is back before the last has stopped`() {
        let chain = ["a", "b", "c", "d", "e", "f"]
        var configuration = Clusters.three().changed { $0.properties.stonithEnabled = false }
        for (name, node) in zip(chain, [3, 1, 2, 1, 2, 1]) {
            configuration = configuration.with(Clusters.process(name)).located(name, on: "n\(node)", Score(500))
        }
        configuration.orders = zip(chain, chain.dropFirst()).map { OrderConstraint(id: $0 + $1, first: $0, then: $1) }
        let world = World.settled(configuration)
        world.killProcess("a", on: NodeID(3))
        world.run(10_000)
        #expect(chain.map { world.count("start \($0)") } == [1, 1, 1, 1, 1, 1])
        #expect(chain.allSatisfy(world.isRunning) && world.violations.isEmpty)
    }
}
