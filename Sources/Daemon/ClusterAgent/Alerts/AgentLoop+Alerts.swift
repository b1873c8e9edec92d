import AdminAPI
import LinuxIO
import NodeCore
import Primitives
import RequestCore

/// `haven alert test`.
extension AgentLoop {
    /// Tests on this node first, and then on the others.
    func testAlerts(
        _ names: [String],
        version: ConfigurationVersion,
        everyNode: Bool,
        uid: UInt32,
        reply: @escaping AdminReply
    ) {
        guard let id: Random128 = try? SystemRandom.random128() else { return reply(.failed(.noRandomness)) }
        let isStarted: Bool = alerts.test(id, names: names, version: version) { [unowned self] result in
            var own: AlertTestReport = result
            if own.deliveries.isEmpty { own.silent = [core.nodeName(core.id)] }
            guard everyNode else { return reply(.alertTest(own)) }
            let part: AdminRequest = .testAlerts(names: names, version: version, everyNode: false)
            peerRequests.gather(part, uid: uid, core: core, reply: reply) { [own] in $0.merged(into: own) }
        }
        if !isStarted { reply(.failed(AdminFailure(.refused, "too many alert tests are running; try again"))) }
    }

    /// This node's part of a peer's test.
    ///
    /// If too many are running, the peer's next repetition starts it.
    func testAlerts(_ names: [String], version: ConfigurationVersion, id: Random128, for peer: NodeID) {
        _ = alerts.test(id, names: names, version: version) { [links] report in
            links.send(.answer(id, .alertTest(report)), to: peer, now: Clock.monotonic())
        }
    }
}
