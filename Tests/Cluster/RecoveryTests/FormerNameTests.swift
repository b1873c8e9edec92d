import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// Resources that still run under the name that they had before they were cloned, or while they were.
@Suite
struct FormerNameTests {
    private static let plain = Clusters.three().with(Clusters.process("web"))
    private static let cloned = plain.changed { $0.clones = [ResourceClone(of: "web")] }
    private static let promotable = plain.changed { $0.clones = [ResourceClone(of: "web", promoted: 1)] }

    @Test
    func `A copy is not looked for while the resource is still stopping as it was`() {
        var script = ExecutorScript(Self.plain)
        script.lease(for: 100_000)
        script.order(["web": 1], 1)
        script.end("start web")
        script.give(.configuration(Self.cloned, version: 2))
        script.order([:], 2, version: 2)
        #expect(script.pending == ["stop web"])
        script.end("stop web")
        #expect(script.pending == ["probe web:n1"])
        script.end("probe web:n1", .notRunning)
        script.order(["web:n1": 2], 3, version: 2)
        #expect(script.pending == ["start web:n1"])
    }

    @Test
    func `What was found as a copy of what is cloned no more is told, stopped, and only then looked for as one`() {
        var script = ExecutorScript(Self.cloned.changed { $0.resources[0].multipleActive = .block })
        script.give(.configuration(Self.plain, version: 2))
        script.end("probe web:n1")
        #expect(script.pending.isEmpty && script.report?.probed == true && script.report?.version == 2)
        #expect(script.states == ["web:n1@0 running"])
        script.lease(for: 100_000)
        script.order([:], 1, version: 2)
        #expect(script.pending == ["stop web:n1"])
        script.end("stop web:n1")
        #expect(script.pending == ["probe web"])
    }

    @Test
    func `What was started to run alone and found as a copy counts as running, though it is cloned no more`() {
        var script = CoreScript(Self.plain, after: .give("web", to: 2))
        script.settle()
        script.alive(2, incarnation: 2)
        script.apply(.announce(node: NodeID(2), incarnation: 2))
        var found = ResourceReport.running("web:n2", 0)
        found.found = true
        script.report(2, [found], incarnation: 2)
        #expect(!script.proposed.contains(.release(resource: "web", epoch: 1)))
        script.report(2, [.down("web:n2", 0)], incarnation: 2)
        #expect(script.proposed.contains { if case .assign = $0 { true } else { false } })
    }

    @Test
    func `What is cloned for a moment runs on`() {
        var script = ExecutorScript(Self.plain)
        script.lease(for: 100_000)
        script.order(["web": 1], 1)
        script.end("start web")
        script.give(.configuration(Self.cloned, version: 2))
        script.give(.configuration(Self.plain, version: 3))
        // A probe of the copy that it never became would find it, and have it stopped.
        #expect(script.pending.isEmpty)
        script.order(["web": 1], 2, version: 3)
        #expect(script.pending.isEmpty && script.states == ["web@1 running"])
    }

    @Test
    func `What fails is not started again under a name that it has no more`() {
        var script = ExecutorScript(Self.cloned)
        script.end("probe web:n1", .notRunning)
        script.lease(for: 100_000)
        script.order(["web:n1": 1], 1)
        for _ in 0..<2 {
            script.end("start web:n1")
            guard let start = script.starts["web:n1"] else { return #expect(Bool(false), "it was started") }
            script.give(.processExited("web:n1", startedBy: start, reason: "signal 9"))
            script.end("stop web:n1")
        }
        // The second restart waits for its back-off.
        var unchanged = script
        unchanged.wait(1000)
        #expect(script.pending.isEmpty && unchanged.pending == ["start web:n1"])
        script.give(.configuration(Self.plain, version: 2))
        script.wait(1000)
        #expect(script.pending == ["probe web"])
    }

    @Test
    func `Former names of a resource do not wait for each other`() {
        var script = ExecutorScript(Self.promotable)
        script.give(.configuration(Self.plain, version: 2))
        script.give(.configuration(Self.cloned, version: 3))
        while let next = script.pending.first { script.end(next, .notRunning) }
        #expect(script.report?.probed == true)
    }

    @Test
    func `A resource that is cloned no more is looked for once nothing is left of its copies' names`() {
        var script = ExecutorScript(Self.promotable)
        script.give(.configuration(Self.plain, version: 2))
        script.end("probe web:n1", .notRunning)
        script.wait(1)
        #expect(script.pending == ["probe web"])
    }
}
