import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

/// What counts as proof that an OCF resource has stopped.
@Suite
struct StopProofTests {
    private static let configuration = Clusters.three()
        .with(Resource(name: "db", kind: .ocf(OCFSpecification(provider: "test", type: "db"))))

    private static func failedToStop() -> ExecutorScript {
        var script = ExecutorScript(configuration)
        script.lease(for: 100_000_000)
        script.order(["db": 5], 1)
        script.end("start db")
        script.order([:], 2)
        script.end("stop db", .timedOut)
        return script
    }

    private static func failedToDemote(_ outcome: OperationOutcome) -> ExecutorScript {
        var script = ExecutorScript(configuration.changed { $0.clones = [ResourceClone(of: "db", promoted: 1)] })
        while let probe = script.pending.first { script.end(probe, .notRunning) }
        script.lease(for: 100_000_000)
        script.order(["db:n1": 1, "db:promoted": 2], 1)
        for operation in ["start db:n1", "start db:promoted"] { script.end(operation) }
        script.order(["db:n1": 1], 2)
        script.end("stop db:promoted", outcome)
        script.wait(1)
        return script
    }

    @Test(arguments: [(OperationOutcome.succeeded, "stopped"), (.failed("busy"), "unknown"), (.timedOut, "unknown")])
    func `After a kill the stop must succeed, and the failure is counted`(outcome: OperationOutcome, state: String) {
        var script = Self.failedToStop()
        script.end("kill db")
        script.end("probe db", .notRunning)
        #expect(script.states == ["db@5 stopping"] && script.open["stop db"]?.followsKill == true)
        script.end("stop db", outcome)
        #expect(script.states == ["db@5 \(state) 1"])
    }

    @Test
    func `Survivors of a kill leave the resource in doubt, until a refresh finds it stopped`() {
        var script = Self.failedToStop()
        script.end("kill db", .failed("processes survived SIGKILL"))
        #expect(script.states == ["db@5 unknown 1"] && script.pending.isEmpty)
        var state = ClusterState(configuration: Clusters.three(), level: ProtocolLevel.newest)
        _ = state.apply(Command(change: .configure(expected: state.version, Self.configuration), proposedAt: 0))
        script.give(.probeRequests(ProbeRequests(state, node: NodeID(1), incarnation: 1)))
        script.give(.configuration(Self.configuration, version: state.version))
        script.end("probe db", .notRunning)
        #expect(script.states == ["db@5 stopped 1"])
    }

    @Test(arguments: [(OperationOutcome.failed("no"), " 1"), (.notRunning, "")])
    func `A promoted role that was not demoted ends with its instance`(outcome: OperationOutcome, failures: String) {
        var script = Self.failedToDemote(outcome)
        #expect(script.pending == ["stop db:n1"] && script.states.last == "db:promoted@2 stopping" + failures)
        script.end("stop db:n1")
        #expect(script.pending == ["start db:n1"] && script.states.last == "db:promoted@2 stopped" + failures)
    }

    @Test
    func `A promoted role is in doubt while its instance is`() {
        var script = Self.failedToDemote(.failed("no"))
        for operation in ["stop db:n1", "kill db:n1"] { script.end(operation, .failed("no")) }
        #expect(script.states == ["db:n1@1 unknown 1", "db:promoted@2 unknown 1"])
    }

    @Test(arguments: [true, false])
    func `What has exited without a stop gets one, unless it is unmanaged`(isManaged: Bool) {
        var script = ExecutorScript(Clusters.three())
        script.lease(for: 100_000_000)
        script.give(.configuration(Self.configuration.changed { $0.resources[0].managed = isManaged }, version: 2))
        script.end("probe db", .exited)
        #expect(script.pending == (isManaged ? ["stop db"] : []))
        #expect(script.states == (isManaged ? ["db@0 stopping"] : []))
    }

    @Test
    func `What is assigned to an earlier agent is probed despite resource-discovery`() {
        var ban = LocationConstraint(id: "ban", resource: "db", node: "n1", score: .minusInfinity)
        ban.discovery = .never
        var state = ClusterState(configuration: Self.configuration.changed { $0.locations = [ban] })
        let assignment = NewAssignment(resource: "db", node: NodeID(1), incarnation: 1)
        for change in [Change.announce(node: NodeID(1), incarnation: 1), .assign([assignment])] {
            _ = state.apply(Command(change: change, proposedAt: 0))
        }
        var script = ExecutorScript(Clusters.three())
        script.give(.probeRequests(ProbeRequests(state, node: NodeID(1), incarnation: 2)))
        script.give(.configuration(state.configuration, version: 2))
        #expect(script.pending == ["probe db"])
    }
}
