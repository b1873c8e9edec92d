import ClusterModel
import Primitives
import ReplicatedState
import Testing

/// Retries of `web`, which is banned wherever its primaries can run.
@Suite
struct GroupRetryTests {
    private let pair = Clusters.three()
        .with(Clusters.address("vip"), Clusters.process("db"), Clusters.process("web"))
        .changed { $0.nodes[2].standby = true }

    private func group(_ members: [String]) -> ClusterConfiguration {
        pair.changed { $0.groups = [ResourceGroup(name: "g", resources: members)] }
    }

    private func failing(_ configuration: ClusterConfiguration, _ broken: Set<String>? = nil) -> World {
        let world = World(configuration)
        world.broken = broken ?? ["start web 1", "start web 2"]
        world.start()
        world.run(25_000)
        return world
    }

    @Test(arguments: [["vip", "web"], ["db", "vip", "web"], []], [1, 2] as [UInt8])
    func `A retry reaches the repaired node`(members: [String], repaired: UInt8) {
        let world = failing(members.isEmpty ? pair.colocated("web", with: "vip", .infinity) : group(members))
        #expect(world.state.failures["web"]?.count == 2)
        world.broken.remove("start web \(repaired)")
        world.run(45_000)
        #expect(world.hosts[NodeID(repaired)]?.active.isSuperset(of: ["vip", "web"]) == true && world.violations == [])
    }

    @Test
    func `A retry also lifts the ban of an earlier member`() {
        let world = failing(group(["db", "web"]).located("db", on: "n1", Score(10)), ["start db 1", "start web 2"])
        world.broken.remove("start db 1")
        world.run(45_000)
        #expect(world.hosts[NodeID(1)]?.active.isSuperset(of: ["db", "web"]) == true)
    }

    @Test
    func `A retry does not move a service outside the group`() throws {
        let world = failing(pair.colocated("web", with: "db", .infinity))
        let before = try #require(world.state.assignments["db"])
        world.run(45_000)
        #expect(world.state.assignments["db"] == before)
    }

    @Test
    func `Retries that interrupt working members become rare`() throws {
        let world = failing(group(["db", "web"]))
        world.run(200_000)
        let before = try #require(world.state.assignments["db"])
        world.run(130_000)
        #expect(world.state.assignments["db"] == before)
    }
}
