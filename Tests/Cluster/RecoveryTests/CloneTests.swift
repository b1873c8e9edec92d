import ClusterModel
import ConfigurationSchema
import Primitives
import Recovery
import ReplicatedState
import Testing

/// Copies of a cloned resource on their nodes.
@Suite
struct CloneTests {
    private static let plain = Clusters.three().with(Clusters.process("web"))

    private static var cloned: ClusterConfiguration {
        var result = plain
        result.clones = [ResourceClone(of: "web")]
        return result
    }

    // MARK: - The leader

    /// All three copies run, under the epochs 1 to 3.
    private static func running() -> CoreScript {
        var script = CoreScript(cloned, after: .give("web:n1", to: 1), .give("web:n2", to: 2), .give("web:n3", to: 3))
        for node in 1...3 { script.report(UInt8(node), [.running("web:n\(node)", Epoch(node))]) }
        return script
    }

    @Test
    func `The copy of a lost node stays with it, and runs on when the node is back`() {
        var script = Self.running()
        script.lost(2)
        script.wait(5000)
        #expect(!script.proposed.contains { if case .release = $0 { true } else { false } })
        #expect(script.state.assignments["web:n2"]?.epoch == 2)
        script.alive(2)
        script.report(2, [.running("web:n2", 2)])
        #expect(script.orders(2) == ["web:n2@2"])
    }

    @Test
    func `A copy that is disabled while its node is away does not run on when that is back`() {
        var script = Self.running()
        script.lost(2)
        var wanted = script.state.configuration
        wanted.resources[0].enabled = false
        script.apply(.configure(expected: script.state.version, wanted))
        script.alive(2)
        script.report(2, [.running("web:n2", 2)])
        #expect(script.orders(2).isEmpty)
    }

    @Test
    func `A resource that is cloned stops first, and copies stop before it runs as one again`() {
        var script = CoreScript(Self.plain, after: .give("web", to: 2))
        for node: UInt8 in [1, 3] { script.report(node) }
        script.report(2, [.running("web", 1)])
        script.apply(.configure(expected: 0, Self.cloned))
        for node: UInt8 in [1, 3] { script.report(node) }
        #expect(script.orders(2).isEmpty && script.proposed.isEmpty)
        script.report(2, [.down("web", 1)])
        let given = script.proposed.compactMap { if case .assign(let list) = $0 { list.map(\.resource) } else { nil } }
        #expect(given == [["web:n1", "web:n2", "web:n3"]])
        script.commit()
        #expect(script.orders(3) == ["web:n3@4"])
        script.apply(.configure(expected: 1, Self.plain))
        script.report(1, [.down("web:n1", 2)])
        script.report(2, [.down("web:n2", 3)])
        script.apply(.release(resource: "web:n1", epoch: 2), .release(resource: "web:n2", epoch: 3))
        script.report(3, [.running("web:n3", 4)])
        #expect(!script.proposed.contains { if case .assign = $0 { true } else { false } })
        script.report(3, [.down("web:n3", 4)])
        let last = script.proposed.compactMap { if case .assign(let list) = $0 { list.map(\.resource) } else { nil } }
        #expect(last == [["web"]])
    }

    // MARK: - A node

    @Test
    func `A node looks for its own copy, and goes on without a lease`() {
        var script = ExecutorScript(Self.cloned)
        #expect(script.pending == ["probe web:n1"])
        script.end("probe web:n1", .notRunning)
        script.lease(for: 1000)
        script.order(["web:n1": 4], 1)
        script.end("start web:n1")
        script.wait(60_000)
        #expect(script.states == ["web:n1@4 running"])
        script.end("monitor web:n1")
        script.give(.leave)
        #expect(script.pending.contains("stop web:n1"))
    }

    // MARK: - Promotion

    private static var database: ClusterConfiguration {
        var result = Clusters.three().with(
            Resource(name: "db", kind: .ocf(OCFSpecification(provider: "heartbeat", type: "redis")))
        )
        result.clones = [ResourceClone(of: "db", promoted: 1)]
        return result
    }

    /// The copy here runs and is promoted.
    private static func promoted(_ configuration: ClusterConfiguration = database) -> ExecutorScript {
        var script = ExecutorScript(configuration)
        script.end("probe db:n1", .notRunning)
        script.end("probe db:promoted", .notRunning)
        script.lease(for: 1_000_000)
        script.order(["db:n1": 1, "db:promoted": 2], 1)
        script.end("start db:n1")
        script.end("start db:promoted")
        return script
    }

    @Test
    func `A copy is promoted once it runs, and demoted before it stops`() {
        var script = ExecutorScript(Self.database)
        // One agent is asked one thing at a time.
        #expect(script.pending == ["probe db:n1"])
        script.end("probe db:n1", .notRunning)
        #expect(script.pending == ["probe db:promoted"])
        script.end("probe db:promoted", .notRunning)
        script.lease(for: 1_000_000)
        script.order(["db:n1": 1, "db:promoted": 2], 1)
        #expect(script.pending == ["start db:n1"])
        script.end("start db:n1")
        #expect(script.pending == ["start db:promoted"])
        script.end("start db:promoted")
        #expect(script.states == ["db:n1@1 running", "db:promoted@2 running"])
        script.order([:], 2)
        #expect(script.pending == ["stop db:promoted"])
        script.end("stop db:promoted")
        #expect(script.pending == ["stop db:n1"])
    }

    @Test
    func `A copy that fails is demoted, stopped, started and promoted again under the same epochs`() {
        var script = Self.promoted()
        script.wait(10_000)
        #expect(script.pending == ["monitor db:n1"])
        script.end("monitor db:n1", .failed("sick"))
        #expect(script.pending == ["stop db:promoted"])
        script.end("stop db:promoted")
        #expect(script.pending == ["stop db:n1"])
        script.end("stop db:n1")
        #expect(script.pending == ["start db:n1"])
        script.end("start db:n1")
        #expect(script.pending == ["start db:promoted"])
        script.end("start db:promoted")
        #expect(script.states == ["db:n1@1 running 1", "db:promoted@2 running"])
    }

    @Test
    func `With on-fail=demote a promoted copy that fails is only demoted, and restarted if that does not help`() {
        var configuration = Self.database
        configuration.resources[0].operations.onFail = .demote
        func problems() -> [String?] {
            configuration.validate().filter { $0.place.section != .nodes }.map(\.place.field)
        }
        #expect(problems().isEmpty)
        var script = Self.promoted(configuration)
        script.wait(10_000)
        // Late once is no failure, whatever would follow from one.
        script.end("monitor db:n1", .timedOut)
        #expect(script.pending == ["monitor db:n1"])
        script.end("monitor db:n1", .failed("sick"))
        #expect(script.pending == ["stop db:promoted"])
        script.end("stop db:promoted")
        #expect(script.pending == ["start db:promoted"])
        script.end("start db:promoted")
        #expect(script.states == ["db:n1@1 running", "db:promoted@2 running 1"])
        // What does not run has nothing to demote, and neither has a copy without the role.
        var dead = script
        dead.wait(10_000)
        dead.end("monitor db:n1", .notRunning)
        #expect(dead.states.first == "db:n1@1 starting 1")
        script.order(["db:n1": 1], 2)
        script.end("stop db:promoted")
        script.wait(10_000)
        script.end("monitor db:n1", .failed("sick"))
        #expect(script.pending == ["stop db:n1"])
        configuration.clones = nil
        #expect(problems() == ["monitor-on-fail"])
        configuration.resources[0].operations.onFail = nil
        configuration.properties.onFail = .demote
        #expect(problems() == ["on-fail"])
    }

    /// Two copies are promoted at most, on the first two nodes.
    private static var pair: ClusterConfiguration {
        var result = database
        result.clones = [ResourceClone(of: "db", promoted: 2)]
        for (index, score) in ["9", "8", "7"].enumerated() { result.nodes[index].attributes = ["master-db": score] }
        return result
    }

    @Test
    func `Of two promoted copies the one that is left stays, and a third takes the other's place after its fence`() {
        var script = CoreScript(
            Self.pair,
            after: .give("db:n1", to: 1),
            .give("db:n2", to: 2),
            .give("db:n3", to: 3)
        )
        for node in 1...3 { script.report(UInt8(node), [.running("db:n\(node)", Epoch(node))]) }
        let both = [("db:promoted", 1), ("db:promoted:2", 2)].map {
            NewAssignment(resource: $0, node: NodeID($1), incarnation: 1)
        }
        #expect(script.proposed == [.assign(both)])
        script.commit()
        script.report(1, [.running("db:n1", 1), .running("db:promoted", 4)])
        script.report(2, [.running("db:n2", 2), .running("db:promoted:2", 5)])
        script.lost(1)
        #expect(script.proposed.allSatisfy { if case .assign = $0 { false } else { true } })
        script.apply(
            .fenceOrdered(node: NodeID(1), incarnation: 1, reason: "lost"),
            .fenceEnded(node: NodeID(1), incarnation: 1, failure: nil)
        )
        #expect(script.proposed == [.give("db:promoted", to: 3)])
        #expect(script.orders(2) == ["db:n2@2", "db:promoted:2@5"])
    }

    @Test
    func `A node that starts anew beside a promoted copy disturbs none elsewhere`() {
        var script = ExecutorScript(Self.pair)
        script.end("probe db:n1", .succeeded)
        script.end("probe db:promoted", .succeeded)
        #expect(script.pending == ["stop db:promoted"])
        script.end("stop db:promoted")
        #expect(script.pending == ["probe db:promoted:2"])
        script.end("probe db:promoted:2", .notRunning)
        #expect(script.pending == ["stop db:n1"])
        // Which of the two it was nobody can say.
        var found = ResourceReport.running("db:promoted:2", 0)
        found.found = true
        var leader = CoreScript(
            Self.pair,
            after: .give("db:n1", to: 1),
            .give("db:n2", to: 2),
            .give("db:n3", to: 3),
            .give("db:promoted", to: 1),
            .give("db:promoted:2", to: 2)
        )
        leader.report(2, [.running("db:n2", 2), .running("db:promoted:2", 5)])
        leader.report(3, [.running("db:n3", 3), found])
        leader.report(1, [.running("db:n1", 1), .running("db:promoted", 4)])
        let note = Change.found(resource: "db:promoted:2", node: NodeID(3), incarnation: 1, besides: nil)
        #expect(leader.proposed.contains(note))
        #expect(leader.orders(2) == ["db:n2@2", "db:promoted:2@5"])
    }

    @Test
    func `What is found promoted is demoted before it is stopped`() {
        var script = ExecutorScript(Self.database)
        script.end("probe db:n1", .succeeded)
        #expect(script.pending == ["probe db:promoted"])
        script.end("probe db:promoted", .succeeded)
        #expect(script.pending == ["stop db:promoted"])
        script.end("stop db:promoted")
        #expect(script.pending == ["stop db:n1"])
    }

    @Test
    func `Members of a group are stopped while one before them is restarted`() {
        var configuration = Clusters.three().with(
            Clusters.process("fs"),
            Clusters.process("db"),
            Clusters.process("other"),
            Clusters.process("log")
        )
        configuration.groups = [ResourceGroup(name: "shop", resources: ["fs", "db", "log"])]
        configuration = configuration.colocated("other", with: "fs", .infinity)
        var script = ExecutorScript(configuration)
        script.lease(for: 1_000_000)
        script.order(["fs": 1, "db": 2, "log": 3, "other": 4], 1)
        for name in ["fs", "db", "log", "other"] { script.end("start \(name)") }
        script.give(.processExited("fs", startedBy: script.starts["fs"] ?? 0, reason: "signal 9"))
        for name in ["log", "db", "fs"] {
            #expect(script.pending == ["stop \(name)"])
            script.end("stop \(name)")
        }
        for name in ["fs", "db", "log"] {
            #expect(script.pending == ["start \(name)"])
            script.end("start \(name)")
        }
        #expect(script.states == ["db@2 running", "fs@1 running 1", "log@3 running", "other@4 running"])
    }

    @Test
    func `A second promoted role that is allowed later is not taken for the first one`() {
        var script = Self.promoted()
        var wanted = Self.database
        wanted.clones = [ResourceClone(of: "db", promoted: 2)]
        script.give(.configuration(wanted, version: 2))
        #expect(script.pending.isEmpty)
        #expect(script.states.contains("db:promoted@2 running"))
        // And the other way round it is only demoted.
        script.give(.configuration(Self.database, version: 3))
        #expect(script.pending.isEmpty && script.states.contains("db:promoted@2 running"))
    }

    @Test
    func `Nobody is promoted as long as no agent wants that, however long it takes`() {
        var script = CoreScript(
            Self.database,
            after: .give("db:n1", to: 1),
            .give("db:n2", to: 2),
            .give("db:n3", to: 3)
        )
        for node in 1...3 { script.report(UInt8(node), [.running("db:n\(node)", Epoch(node))]) }
        script.wait(600_000)
        #expect(script.proposed.isEmpty)
        let note = AttributeChange(.node(NodeID(2), .reboot), "master-db", "5")
        let batch = AttributeBatch(node: NodeID(2), life: Random128(high: 0, low: 1), number: 1)
        script.apply(.attributes([note], batch))
        let given = script.proposed.compactMap { if case .assign(let list) = $0 { list } else { nil } }.joined()
        #expect(given.map(\.resource) == ["db:promoted"] && given.first?.node == NodeID(2))
    }

    @Test
    func `A copy is not promoted before its node has reported, nor a worse one in its place`() {
        var script = CoreScript(
            NotificationTests.database.changed { $0.clones?[0].notify = nil },
            after: .give("db:n1", to: 1),
            .give("db:n2", to: 2),
            .give("db:n3", to: 3)
        )
        for node: UInt8 in [2, 3] { script.report(node, [.running("db:n\(node)", Epoch(node))]) }
        // Longer than a new leader waits for all reports.
        script.wait(1000)
        script.commit()
        #expect(script.state.assignments["db:promoted"] == nil)
        var cutOff = script
        cutOff.lost(1)
        #expect(cutOff.proposed.contains(.give("db:promoted", to: 2)))
        script.report(1, [.running("db:n1", 1)])
        #expect(script.proposed == [.give("db:promoted", to: 1)])
    }
}
