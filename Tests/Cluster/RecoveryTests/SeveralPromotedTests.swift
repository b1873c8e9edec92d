import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// What follows a clone of which several copies are promoted, as a shared file system does its replicated disk.
@Suite
struct SeveralPromotedTests {
    /// Agents want `db` promoted on the first two nodes alone.
    private static let configuration = NotificationTests.database.with(Clusters.process("fs"))
        .colocated("fs", with: "db", .infinity).changed {
            $0.clones = [ResourceClone(of: "db", promoted: 2)]
            $0.nodes[2].attributes = nil
            $0.colocations[0].withRole = .promoted
        }

    private static func places(_ configuration: ClusterConfiguration) -> [ResourceName: UInt8] {
        var script = CoreScript(configuration)
        script.settle()
        script.commit()
        return script.state.assignments.mapValues(\.node.rawValue).filter { $0.key.hasPrefix("fs") }
    }

    @Test(arguments: [(1, 1), (2, 2), (3, 1)] as [(UInt8, UInt8)])
    func `A follower goes to the promoted copy that it prefers, and to no other copy`(wish: UInt8, place: UInt8) {
        #expect(Self.places(Self.configuration.located("fs", on: "n\(wish)", Score(500))) == ["fs": place])
    }

    @Test
    func `A clone that follows has a copy beside each promoted one`() {
        let cloned = Self.configuration.changed { $0.clones?.append(ResourceClone(of: "fs")) }
        #expect(Self.places(cloned) == ["fs:n1": 1, "fs:n2": 2])
    }

    /// Galera's last peer loses its quorum while the crashed node is joining it again.
    @Test(arguments: [4, CopyReport.permitLevel])
    func `From protocol level 5, a failed instance is not demoted while another is promoted`(level: UInt8) throws {
        let database = NotificationTests.database.changed { $0.clones = [ResourceClone(of: "db", promoted: 2)] }
        let world = World.settled(database, level: level)
        func runs(_ kind: OperationKind, _ role: ResourceName) -> Bool {
            world.hosts.values.flatMap(\.operations.values).contains { $0.kind == kind && $0.resource.name == role }
        }
        let (joiner, peer) = ("db:promoted", "db:promoted:2")
        world.killProcess(joiner, on: try #require(world.state.assignments[joiner]).node)
        for _ in 0..<10_000 where !runs(.start, joiner) { world.run(1) }
        try #require(runs(.start, joiner))
        world.killProcess(peer, on: try #require(world.state.assignments[peer]).node)
        var overlaps = false
        while runs(.start, joiner) {
            overlaps = overlaps || runs(.stop, peer)
            world.run(1)
        }
        world.run(10_000)
        #expect(overlaps == (level < CopyReport.permitLevel))
        #expect(world.count("start \(peer)") == 1)
        #expect(!world.trace.contains { $0.contains("notify") })
        #expect(world.isRunning(joiner) && world.isRunning(peer) && world.violations.isEmpty)
    }

    @Test(arguments: ["db:promoted", "db:promoted:2"])
    func `A node starts a follower after whichever role it has, and stops it before`(role: ResourceName) {
        var script = ExecutorScript(Self.configuration)
        while let probe = script.pending.first { script.end(probe, .notRunning) }
        script.lease(for: 1_000_000)
        script.order(["db:n1": 1, role: 2, "fs": 3], 1)
        for step in ["start db:n1", "start \(role)", "start fs"] {
            #expect(script.pending == [step])
            script.end(step)
        }
        script.order(["db:n1": 1], 2)
        #expect(script.pending == ["stop fs"])
        script.end("stop fs")
        #expect(script.pending == ["stop \(role)"])
    }
}
