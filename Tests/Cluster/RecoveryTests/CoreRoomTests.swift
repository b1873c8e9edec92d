import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// How a leader keeps to the room that nodes have while resources move.
@Suite
struct CoreRoomTests {
    private static func resource(_ name: ResourceName, needs memory: Int?) -> Resource {
        var resource = Clusters.process(name)
        resource.utilization = memory.map { ["memory": $0] }
        return resource
    }

    /// `app` runs on node 2 under epoch 1, and then `db` comes, which is more important and belongs there.
    private static func script(appNeeds: Int, _ strategy: PlacementStrategy?) -> CoreScript {
        var configuration = Clusters.three().with(resource("app", needs: appNeeds))
        configuration.properties.placementStrategy = strategy
        for index in configuration.nodes.indices { configuration.nodes[index].utilization = ["memory": 1000] }
        var script = CoreScript(configuration, after: .give("app", to: 2))
        script.report(1)
        script.report(3)
        script.report(2, [.running("app", 1)])
        var database = resource("db", needs: 600)
        database.priority = Score(10)
        let wanted = configuration.with(database).located("db", on: "n2", .infinity)
        script.apply(.configure(expected: script.state.version, wanted))
        return script
    }

    @Test
    func `What needs the room of another resource starts once that has left`() {
        var script = Self.script(appNeeds: 600, .utilization)
        #expect(script.orders(2).isEmpty && script.proposed.isEmpty)
        #expect(script.core.conditions.contains(.blocked("db", .waitsForResource("app"))))
        script.report(2, [.running("app", 1)], answering: 1)
        #expect(script.proposed.isEmpty)
        script.report(2, [.down("app", 1)])
        let both = [
            NewAssignment(resource: "app", node: NodeID(1), incarnation: 1),
            NewAssignment(resource: "db", node: NodeID(2), incarnation: 1),
        ]
        #expect(script.proposed == [.release(resource: "app", epoch: 1), .assign(both)])
    }

    @Test(arguments: [(400, .utilization), (600, nil)] as [(Int, PlacementStrategy?)])
    func `Where there is room for both, or room does not count, nobody waits`(needs: Int, strategy: PlacementStrategy?)
    {
        let script = Self.script(appNeeds: needs, strategy)
        #expect(script.orders(2) == ["app@1"])
        #expect(script.proposed == [.give("db", to: 2)])
    }
}
