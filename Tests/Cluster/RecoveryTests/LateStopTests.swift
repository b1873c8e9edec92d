import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// The constraints of PostgreSQL Automatic Failover: the address stays until the demotion is done.
@Suite
struct LateStopTests {
    static var configuration: ClusterConfiguration {
        var result = NotificationTests.database.with(Clusters.address("ip")).colocated("ip", with: "db", .infinity)
            .ordered("db", then: "ip", symmetrical: false).ordered("db", then: "ip", symmetrical: false)
        result.colocations[0].withRole = .promoted
        result.orders?[0].firstAction = .promote
        result.orders?[1].firstAction = .demote
        result.orders?[1].thenAction = .stop
        return result
    }

    private static func running() -> World {
        let world = World(configuration)
        world.start()
        world.run(5000)
        #expect(places(in: world) == [[1], [1]])
        world.isTracing = true
        return world
    }

    /// The nodes of the promoted role, and those of the address.
    private static func places(in world: World) -> [[UInt8]] {
        ["db:promoted", "ip"].map { unit in
            world.nodes.filter { world.hosts[$0]?.active.contains(unit) == true }.map(\.rawValue)
        }
    }

    enum Cause: CaseIterable {
        case move, standby, disable, shutdown
    }

    @Test(arguments: Cause.allCases)
    func `The address stops after the demotion has ended`(cause: Cause) throws {
        let world = Self.running()
        switch cause {
        case .move: world.commit(.move(resource: "db:promoted", to: NodeID(2)))
        case .standby: world.configure { $0.nodes[0].standby = true }
        case .disable: world.configure { $0.resources[0].enabled = false }
        case .shutdown: world.tell(NodeID(1), .leave)
        }
        let host = try #require(world.hosts[NodeID(1)])
        for _ in 0..<5000 where host.active.contains("db:promoted") {
            #expect(
                host.active.contains("ip")
                    && !host.operations.values.contains { $0.resource.name == "ip" && $0.kind == .stop }
            )
            world.run(1)
        }
        world.run(5000)
        #expect(Self.places(in: world) == (cause == .disable ? [[], []] : [[2], [2]]), "\(world.trace)")
        #expect(world.violations.isEmpty)
    }

    @Test
    func `Nothing waits for a demotion that does not come`() {
        let world = Self.running()
        world.configure { $0.resources[1].enabled = false }
        world.run(2000)
        #expect(Self.places(in: world) == [[1], []])
    }

    @Test(arguments: [true, false])
    func `Both move when their node is lost or cut off`(losesPower: Bool) {
        let world = Self.running()
        world.bootTime = 100_000
        if losesPower { world.powerOff(NodeID(1)) } else { world.cutOff(NodeID(1), for: 60_000) }
        world.run(20_000)
        #expect(Self.places(in: world) == [[2], [2]] && world.violations.isEmpty, "\(world.trace)")
    }

    @Test
    func `Both stop when they are deleted`() {
        let world = Self.running()
        world.configure { ($0.resources, $0.clones, $0.colocations, $0.orders) = ([], nil, [], nil) }
        world.run(5000)
        #expect(Self.places(in: world) == [[], []] && world.state.assignments.isEmpty)
    }

    @Test
    func `A switchover is announced with the instance that was demoted`() throws {
        let world = Self.running()
        world.commit(.move(resource: "db:promoted", to: NodeID(2)))
        var announced: CloneNotification?
        for _ in 0..<5000 where announced == nil {
            world.run(1)
            announced = world.hosts[NodeID(2)]?.operations.values.compactMap(\.notification).first {
                $0.operation == .promote
            }
        }
        let lists = try [#require(announced).leading, #require(announced).demoted, #require(announced).promoted]
        #expect(lists.map { $0.map(\.node) } == [["n1"], ["n1"], ["n2"]])
    }

    @Test
    func `A recovery in place is announced to the agent as one`() throws {
        var script = ExecutorScript(NotificationTests.database)
        for unit in ["db:n1", "db:promoted"] { script.end("probe \(unit)", .notRunning) }
        script.lease(for: 1_000_000)
        script.executor.places = ["db:n1": NodeID(1), "db:promoted": NodeID(1)]
        script.order(["db:n1": 1, "db:promoted": 2], 1)
        for unit in ["db:n1", "db:promoted"] {
            #expect(try #require(script.open["start \(unit)"]).announcement == nil)
            script.end("start \(unit)")
        }
        script.give(.check("db:n1"))
        script.end("monitor db:n1", .failed("crashed"))
        var seen: [String] = []
        for step in ["stop db:promoted", "stop db:n1", "start db:n1", "start db:promoted"] {
            script.wait(0)
            if let news = try #require(script.open[step], "\(script.pending)").announcement {
                let listed = CloneOperation.allCases.filter { !news[$0].isEmpty }.map(\.rawValue)
                seen.append("pre-\(news.operation): \(listed.joined(separator: " ")), \(news.leading.count) promoted")
            }
            script.end(step)
        }
        #expect(
            seen == [
                "pre-demote: demote promote, 1 promoted", "pre-stop: stop start, 1 promoted",
                "pre-promote: demote promote, 1 promoted",
            ]
        )
    }

    @Test
    func `An instance whose probe fails is announced a recovery and is not demoted`() throws {
        var script = ExecutorScript(NotificationTests.database)
        for unit in ["db:n1", "db:promoted"] { script.end("probe \(unit)", .failed("crashed")) }
        script.wait(1)
        #expect(script.pending == ["stop db:n1"])
        let news = try #require(script.open["stop db:n1"]?.announcement, "\(script.pending)")
        #expect(news.operation == .stop && news.started.map(\.node) == ["n1"] && news.leading.isEmpty)
    }
}
