import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing
import Timing

/// A node returns or reports while a recovery is under way.
@Suite
struct RecoveryRaceTests {
    @Test
    func `S1: A node that returns before a release commits is not told to run the resource`() {
        let configuration = Clusters.three(fencing: false).with(Clusters.address("vip"))
            .located("vip", on: "n2", Score(500))
        var script = CoreScript(configuration, after: .give("vip", to: 2))
        script.settle()
        script.report(2, [.running("vip", 1)])
        #expect(script.orders(2) == ["vip@1"])
        script.lost(2)
        script.wait(100)
        #expect(script.proposed.contains(.release(resource: "vip", epoch: 1)))
        script.alive(2)
        script.report(2, [.running("vip", 1)])
        #expect(script.state.assignments["vip"]?.epoch == 1 && script.orders(2).isEmpty)
    }

    @Test
    func `S6: An assignment that is on its way outlasts a round without a plan`() {
        var script = CoreScript(Clusters.three().with(Clusters.process("app")))
        func assigns() -> Bool { script.proposed.contains { if case .assign = $0 { true } else { false } } }
        script.settle()
        #expect(assigns())
        script.report(3, probed: false)
        script.report(3)
        #expect(!assigns())
    }

    @Test
    func `S11: A node that is lost again before its failed fence is closed gets a new grace`() {
        let node = NodeID(2)
        var script = CoreScript(Clusters.three(), after: .raiseLevel(4))
        script.settle()
        script.lost(2)
        script.wait(5000)
        let request = script.proposed
        script.commit()
        script.give(.fenceResult(node: node, incarnation: 1, failure: "no answer"))
        script.commit()
        script.alive(2)
        script.wait(CoreTimes.retryPause.milliseconds)
        script.lost(2)
        #expect(script.state.fences[node]?.outcome == .failed("no answer") && script.proposed.isEmpty)
        script.wait(5000)
        #expect(script.proposed == request)
    }

    @Test(arguments: [ResourceRunState.stopping, .unknown])
    func `S12: A local restart waits for the stop after a failed probe elsewhere`(state: ResourceRunState) {
        let configuration = Clusters.three().with(Clusters.process("app"))
        var script = CoreScript(configuration, after: .raiseLevel(4), .give("app", to: 2))
        script.settle()
        script.report(2, [.running("app", 1)])
        script.report(3, [.down("app", 0, state)])
        #expect(script.sheets[NodeID(2)]?.probes?.hold == ["app"])
        script.report(3, [.down("app", 0)])
        #expect(script.orders(2) == ["app@1"] && script.sheets[NodeID(2)]?.probes?.hold == [])
    }
}
