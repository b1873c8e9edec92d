import AdminAPI
import Testing

@testable import ClusterAgent

/// When an operator may start something without the cluster.
@Suite
struct DebugStartTests {
    private func objection(
        enabled: Bool = false,
        managed: Bool = false,
        _ state: ResourceView.State = .stopped,
        quorum isQuorate: Bool = true
    ) -> AdminFailure? {
        let quorum = QuorumView(isQuorate: isQuorate, leader: nil, term: 1, needed: 1, voters: [])
        var view = StatusView(cluster: "c", answeredBy: "ctl1", version: 1, digest: "", quorum: quorum)
        var resource = ResourceView(name: "db", agentName: "ocf::heartbeat:pgsql", enabled: enabled, state: state)
        if state != .stopped { resource.node = "ctl2" }
        resource.managed = managed
        view.resources = [resource]
        return DebugStart.objection(to: "db", asked: "db", view)
    }

    @Test
    func `Each refusal names the next step, and the last step is allowed`() {
        let running = objection(enabled: true, managed: true, .started)
        #expect(running?.message == "the cluster manages db, which is started on ctl2")
        #expect(running?.remedy.contains("haven resource disable db") == true)
        #expect(objection(managed: true, .stopping)?.remedy == "wait until it has stopped")
        #expect(objection(managed: true)?.remedy.contains("haven resource unmanage db") == true)
        #expect(objection() == nil)
    }

    @Test
    func `What runs elsewhere, or may, is not started here`() {
        #expect(objection(.started)?.message == "db is started on ctl2")
        #expect(objection(.started)?.remedy.contains("haven resource manage db") == true)
        #expect(objection(.blocked) != nil)
        #expect(objection(quorum: false)?.kind == .noQuorum)
    }
}
