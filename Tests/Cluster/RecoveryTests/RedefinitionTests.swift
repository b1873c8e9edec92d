import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// A corrected definition does not inherit the failures of the wrong one.
@Suite
struct RedefinitionTests {
    private static func configuration(_ path: String) -> ClusterConfiguration {
        let agent = OCFSpecification(provider: "heartbeat", type: "db", parameters: ["path": path])
        return Clusters.three().with(Resource(name: "db", kind: .ocf(agent)))
            .changed { $0.properties.startFailureIsFatal = true }
    }

    private let corrected = configuration("right")

    private func starting() -> ExecutorScript {
        var script = ExecutorScript(Self.configuration("wrong"))
        script.lease(for: 100_000)
        script.order(["db": 1], 1)
        return script
    }

    @Test
    func `A start that fails after the correction is not counted`() {
        var script = starting()
        script.give(.configuration(corrected, version: 2))
        script.end("start db", .timedOut)
        #expect(script.open["stop db"]?.resource.kind == Self.configuration("wrong").resources[0].kind)
        script.end("stop db")
        #expect(script.open["start db"]?.resource.kind == corrected.resources[0].kind)
        #expect(script.states == ["db@1 starting"])
        script.end("start db", .failed("no"))
        #expect(script.states == ["db@1 stopping 1"])
    }

    @Test
    func `A monitor that fails after the correction is not counted`() {
        var script = starting()
        script.end("start db")
        script.wait(10_000)
        script.give(.configuration(corrected, version: 2))
        script.end("monitor db", .notRunning)
        script.end("stop db")
        script.end("start db")
        #expect(script.states == ["db@1 running"])
    }

    @Test
    func `What could not even be probed is stopped with the corrected definition`() {
        var script = ExecutorScript(Clusters.three())
        script.lease(for: 100_000)
        script.give(.configuration(Self.configuration("wrong"), version: 2))
        for operation in ["probe db", "stop db", "kill db"] { script.end(operation, .failed("invalid")) }
        #expect(script.pending.isEmpty && script.states == ["db@0 unknown 1"])
        script.give(.configuration(corrected, version: 3))
        #expect(script.open["stop db"]?.resource.kind == corrected.resources[0].kind)
    }

    @Test(arguments: [false, true])
    func `A failed probe blocks a resource, and fences only where it was found`(wasFound: Bool) {
        var script = CoreScript(Clusters.three().with(Clusters.process("db")), after: .give("db", to: 2))
        script.report(1)
        script.report(3)
        var report = ResourceReport.down("db", 0, .unknown)
        report.found = wasFound ? true : nil
        script.report(2, [report])
        #expect(script.proposed.contains { if case .fenceOrdered = $0 { true } else { false } } == wasFound)
        if wasFound { return }
        #expect(script.core.conditions.contains(.blocked("db", .probeFailed(NodeID(2), reason: ""))))
        script.configure { $0.nodes[1].standby = true }
        for _ in 1...3 {
            script.report(2, [report])
            script.commit()
        }
        #expect(script.state.assignments["db"]?.node == NodeID(2))
        script.report(2)
        for _ in 1...3 { script.commit() }
        #expect(script.state.assignments["db"]?.node != NodeID(2))
    }

    @Test(arguments: [UInt64(1), 2])
    func `Deleting a resource ends the doubt only if no earlier agent can have started it`(leaderVersion: UInt64) {
        var script = ExecutorScript(Clusters.three())
        script.lease(for: 100_000)
        script.order([:], 1, version: leaderVersion)
        script.give(.configuration(corrected, version: 2))
        for operation in ["probe db", "stop db", "kill db"] { script.end(operation, .failed("invalid")) }
        #expect(script.pending.isEmpty && script.states == ["db@0 unknown 1"])
        script.give(.configuration(Clusters.three(), version: 3))
        #expect(script.states == (leaderVersion == 1 ? [] : ["db@0 unknown 1"]))
    }

    @Test(arguments: [false, true])
    func `A restarted agent probes again with the definition that the replay brings`(probeEndsFirst: Bool) {
        var script = ExecutorScript(Clusters.three())
        script.give(.configuration(Self.configuration("wrong"), version: 2))
        if probeEndsFirst { script.end("probe db", .notRunning) }
        script.give(.configuration(corrected, version: 3))
        if !probeEndsFirst { script.end("probe db", .notRunning) }
        #expect(script.open["probe db"]?.resource.kind == corrected.resources[0].kind)
        #expect(script.report?.version != 3)
    }

    @Test
    func `A failed probe under a replayed definition is repeated with the present one`() {
        var script = ExecutorScript(Clusters.three())
        script.give(.configuration(Self.configuration("wrong"), version: 2))
        script.give(.configuration(corrected, version: 3))
        script.end("probe db", .timedOut)
        script.end("stop db")
        #expect(script.open["probe db"]?.resource.kind == corrected.resources[0].kind)
    }

    @Test(arguments: [false, true])
    func `A restarted agent looks for a deleted resource only if it was managed`(isManaged: Bool) {
        var core = CoreScript(corrected.changed { $0.resources[0].managed = isManaged }, after: .give("db", to: 1))
        core.apply(.raiseLevel(ProbeLedger.protocolLevel))
        core.configure { $0.resources = [] }
        #expect(core.state.probes?.unconfigured?["db"] != nil)
        var script = ExecutorScript(Clusters.three())
        script.give(.probeRequests(ProbeRequests(core.state, node: NodeID(1), incarnation: 2)))
        script.give(.configuration(core.state.configuration, version: 9))
        #expect(script.pending == (isManaged ? ["probe db"] : []))
    }

    @Test
    func `A restarted agent demotes a deleted clone's instance before it stops it`() {
        let promotable = corrected.changed { $0.clones = [ResourceClone(of: "db", promoted: 1)] }
        var core = CoreScript(promotable, after: .give("db:n1", to: 1), .give("db:promoted", to: 1))
        core.apply(.raiseLevel(ProbeLedger.protocolLevel))
        core.configure { ($0.resources, $0.clones) = ([], nil) }
        var script = ExecutorScript(Clusters.three())
        script.give(.probeRequests(ProbeRequests(core.state, node: NodeID(1), incarnation: 2)))
        script.give(.configuration(core.state.configuration, version: 9))
        for unit in ["db:n1", "db:promoted"] { script.end("probe \(unit)") }
        script.lease(for: 100_000)
        script.order([:], 1, version: 9)
        for step in ["stop db:promoted", "stop db:n1"] {
            #expect(script.pending == [step])
            script.end(step)
        }
        #expect(script.pending.isEmpty && script.states.isEmpty)
    }

    @Test(arguments: [OperationOutcome.failed("invalid"), .timedOut])
    func `What was started is stopped with the definition that started it`(start: OperationOutcome) {
        var script = starting()
        script.end("start db", start)
        script.end("stop db", .failed("invalid"))
        script.end("kill db")
        script.end("probe db", .failed("still there"))
        script.give(.configuration(corrected, version: 2))
        script.wait(30_000)
        #expect(script.open["stop db"]?.resource.kind == Self.configuration("wrong").resources[0].kind)
    }

    @Test(arguments: [("the node is lost", true), ("the stop of db:promoted failed", false)])
    func `A former primary that returns before the failover and cannot stop is fenced once`(
        earlier: String,
        isFenced: Bool
    ) {
        var script = CoreScript(
            corrected.changed { $0.clones = [ResourceClone(of: "db", promoted: 1)] },
            after: .give("db:n1", to: 1),
            .fenceOrdered(node: NodeID(2), incarnation: 1, reason: earlier),
            .fenceEnded(node: NodeID(2), incarnation: 1, failure: nil),
            .announce(node: NodeID(2), incarnation: 2)
        )
        script.alive(2, incarnation: 2)
        script.report(1, [.running("db:n1", 1)])
        script.report(3)
        script.report(2, [.down("db:n2", 0, .unknown), .down("db:promoted", 0, .unknown)], incarnation: 2)
        #expect(script.proposed.contains { if case .fenceOrdered = $0 { true } else { false } } == isFenced)
    }
}
