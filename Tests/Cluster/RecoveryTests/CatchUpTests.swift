import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// The only standby loses power, and returns crashed while the primary is being demoted.
@Suite
struct CatchUpTests {
    private static let (primary, standby) = (NodeID(1), NodeID(2))

    /// The standby's agent has just started, and the demotion ends 2 s later.
    private static func returning(isShutdown: Bool, probeTime: Int64 = 2) throws -> World {
        var configuration = LateStopTests.configuration.located("db", on: "n3", .minusInfinity)
        configuration.properties.fenceGrace = 0
        let world = World.settled(configuration)
        try #require(world.hosts[primary]?.active == ["db:n1", "db:promoted", "ip"])
        world.bootTime = 1_000_000
        world.slow = ["stop db:promoted 1": 12_000, "probe db:n2 2": probeTime]
        world.broken = ["probe db:n2 2", "probe db:promoted 2"]
        world.powerOff(standby)
        world.run(1000)
        if isShutdown { world.tell(primary, .leave) } else { world.configure { $0.nodes[0].standby = true } }
        for _ in 0..<10_000 where world.count("stop db:promoted") == 0 { world.run(1) }
        world.run(10_000)
        world.boot(standby)
        var circumstances = NodeCircumstances()
        circumstances.clusterLevel = ProtocolLevel.newest
        world.tell(standby, .circumstances(circumstances))
        return world
    }

    /// Runs until the standby's agent gets the notification before its stop.
    private static func awaitRecovery(in world: World) throws -> CloneNotification {
        func notification() -> CloneNotification? {
            world.hosts[standby]?.operations.values.compactMap(\.notification).first { $0.operation == .stop }
        }
        for _ in 0..<20_000 where notification() == nil { world.run(1) }
        return try #require(notification())
    }

    /// PostgreSQL Automatic Failover otherwise skips crash recovery, and its stop fails.
    @Test(arguments: [true, false])
    func `The stop of the crashed standby is announced with its start`(isShutdown: Bool) throws {
        let news = try Self.awaitRecovery(in: Self.returning(isShutdown: isShutdown))
        #expect(news.phase == .pre && news.stopped.map(\.node) == ["n1", "n2"])
        #expect(news.started.map(\.node) == ["n2"] && news.promoted.map(\.node) == ["n2"])
    }

    @Test(arguments: [true, false], [2, 4000] as [Int64])
    func `The demoted instance and its address stay during that recovery`(isShutdown: Bool, probeTime: Int64) throws {
        let world = try Self.returning(isShutdown: isShutdown, probeTime: probeTime)
        _ = try Self.awaitRecovery(in: world)
        #expect(world.hosts[Self.primary]?.active == ["db:n1", "ip"])
        #expect(world.count("stop ip") == 0 && world.count("stop db:n1") == 0)
        world.broken = []
        world.run(3000)
        #expect(world.hosts[Self.primary]?.active == [])
        #expect(world.hosts[Self.standby]?.active == ["db:n2", "db:promoted", "ip"])
        #expect(world.violations == [])
    }

    @Test
    func `A standby that cannot be stopped holds nothing back`() throws {
        let world = try Self.returning(isShutdown: true)
        world.broken.formUnion(["stop db:n2 2", "kill db:n2 2"])
        world.run(5000)
        #expect(world.hosts[Self.primary]?.active == [])
    }

    @Test
    func `A standby in maintenance holds nothing back`() throws {
        let world = try Self.returning(isShutdown: true)
        world.configure { $0.nodes[1].maintenance = true }
        world.run(5000)
        #expect(world.hosts[Self.primary]?.active == [])
    }
}
