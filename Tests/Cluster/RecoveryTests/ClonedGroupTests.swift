import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// Copies of a group on their nodes.
@Suite
struct ClonedGroupTests {
    /// "shop" is "fs", then "db", then "log".
    private static var plain: ClusterConfiguration {
        var result = Clusters.three().with(Clusters.process("db"), Clusters.process("fs"), Clusters.process("log"))
        result.groups = [ResourceGroup(name: "shop", resources: ["fs", "db", "log"])]
        return result
    }

    static var cloned: ClusterConfiguration {
        var result = plain
        result.clones = [ResourceClone(of: "shop")]
        return result
    }

    @Test(arguments: [plain, cloned])
    func `A member is not assigned again while an earlier one stops for an order`(group: ClusterConfiguration) {
        let world = World.settled(
            group.with(Clusters.process("first")).located("first", on: "n1", Score(500))
                .located("first", on: "n2", Score(400)).located("fs", on: "n3", Score(500))
                .changed { $0.orders = [OrderConstraint(id: "o", first: "first", then: "fs")] }
        )
        let before = world.state
        world.configure { $0.nodes[0].standby = true }
        world.run(10_000)
        #expect(world.state.assignments.count >= 4 && world.violations.isEmpty)
        #expect(world.state.lastEpoch - before.lastEpoch == Epoch(world.state.assignments.count))
    }

    // MARK: - A node

    /// The copies here run.
    private static func running() -> ExecutorScript {
        var script = ExecutorScript(cloned)
        for name in ["fs", "db", "log"] { script.end("probe \(name):n1", .notRunning) }
        script.lease(for: 1_000_000)
        script.order(["fs:n1": 1, "db:n1": 2, "log:n1": 3], 1)
        for name in ["fs", "db", "log"] {
            #expect(script.pending == ["start \(name):n1"])
            script.end("start \(name):n1")
        }
        return script
    }

    @Test
    func `The copies of members start in order on their node, and stop in reverse`() {
        var script = Self.running()
        script.order([:], 2)
        for name in ["log", "db", "fs"] {
            #expect(script.pending == ["stop \(name):n1"])
            script.end("stop \(name):n1")
        }
        #expect(script.states == ["db:n1@2 stopped", "fs:n1@1 stopped", "log:n1@3 stopped"])
    }

    @Test
    func `A member that fails has those after it stopped and started again, and none before it`() {
        var script = Self.running()
        script.give(.processExited("db:n1", startedBy: script.starts["db:n1"] ?? 0, reason: "signal 9"))
        for words in ["stop log:n1", "stop db:n1", "start db:n1", "start log:n1"] {
            #expect(script.pending == [words])
            script.end(words)
        }
        #expect(script.states == ["db:n1@2 running 1", "fs:n1@1 running", "log:n1@3 running"])
    }

    @Test
    func `A group that is cloned, or is one again, stops in reverse under its former names first`() {
        var script = ExecutorScript(Self.plain)
        script.lease(for: 1_000_000)
        script.order(["fs": 1, "db": 2, "log": 3], 1)
        for name in ["fs", "db", "log"] { script.end("start \(name)") }
        script.give(.configuration(Self.cloned, version: 2))
        script.order([:], 2, version: 2)
        for name in ["log", "db", "fs"] {
            #expect(script.pending == ["stop \(name)"])
            script.end("stop \(name)")
            script.end("probe \(name):n1", .notRunning)
        }
        script.order(["fs:n1": 4, "db:n1": 5, "log:n1": 6], 3, version: 2)
        for name in ["fs", "db", "log"] { script.end("start \(name):n1") }
        #expect(script.states == ["db:n1@5 running", "fs:n1@4 running", "log:n1@6 running"])
        script.give(.configuration(Self.plain, version: 3))
        script.order([:], 4, version: 3)
        for name in ["log", "db", "fs"] {
            #expect(script.pending == ["stop \(name):n1"])
            script.end("stop \(name):n1")
            script.end("probe \(name)", .notRunning)
        }
    }

    // MARK: - The leader

    @Test
    func `Each node is given all copies that are for it at once, and a lost one keeps them`() {
        var script = CoreScript(Self.cloned)
        for node: UInt8 in 1...3 { script.report(node) }
        let given = script.proposed.compactMap { if case .assign(let list) = $0 { list } else { nil } }.joined()
        #expect(
            given.map(\.resource) == ["fs", "db", "log"].flatMap { name in (1...3).map { "\(name):n\($0)" } }
        )
        script.commit()
        #expect(script.orders(2) == ["db:n2@5", "fs:n2@2", "log:n2@8"])
        script.report(2, [.running("fs:n2", 2), .running("db:n2", 5), .running("log:n2", 8)])
        script.lost(2)
        script.wait(5000)
        #expect(!script.proposed.contains { if case .release = $0 { true } else { false } })
        #expect(script.state.assignments["db:n2"]?.epoch == 5)
    }
}
