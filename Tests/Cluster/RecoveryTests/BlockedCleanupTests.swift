import ClusterModel
import Placement
import Primitives
import Recovery
import ReplicatedState
import Testing

/// A resource with `on-fail=block` may still run when its failure is cleaned up.
@Suite
struct BlockedCleanupTests {
    /// `web` is cleaned up on node 2 while `db`, which is ordered before it, restarts.
    private func cleanedUpWhileWaiting() -> CoreScript {
        let cluster = Clusters.three().with(Clusters.process("db"), Clusters.process("web"))
            .located("db", on: "n3", Score(500)).located("web", on: "n2", Score(500)).ordered("db", then: "web")
        var script = CoreScript(cluster, after: .give("db", to: 3), .give("web", to: 2))
        script.report(1)
        script.report(3, [.running("db", 1)])
        var blocked = ResourceReport.running("web", 2, failures: 1)
        blocked.response = .blocked
        script.report(2, [blocked])
        script.commit()
        script.report(3, [ResourceReport(resource: "db", epoch: 1, state: .starting)])
        script.apply(.cleanup(resource: "web", node: nil))
        return script
    }

    @Test
    func `It keeps its assignment while it waits, so that it starts elsewhere only after a fence`() {
        var script = cleanedUpWhileWaiting()
        #expect(script.proposed == [])
        script.commit()
        script.lost(2)
        script.report(3, [.running("db", 1)])
        #expect(script.state.assignments["web"]?.node == NodeID(2))
        #expect(!script.proposed.contains { if case .assign = $0 { true } else { false } })
    }

    @Test
    func `It is stopped while its prerequisite does not run, which may be waiting for that`() {
        #expect(cleanedUpWhileWaiting().orders(2) == [])
    }

    @Test
    func `It is assigned to the same node again when the wait ends`() {
        var script = cleanedUpWhileWaiting()
        script.report(3, [.running("db", 1)])
        #expect(script.proposed == [.assign([NewAssignment(resource: "web", node: NodeID(2), incarnation: 1)])])
    }
}
