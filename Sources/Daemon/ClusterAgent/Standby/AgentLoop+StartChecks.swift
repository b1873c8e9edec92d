import AdminAPI
import LinuxIO
import NodeCore
import Primitives
import ReplicatedState

/// Repeats the start checks on all nodes for `haven failover check`.
extension AgentLoop {
    func checkStarts(uid: UInt32, reply: @escaping AdminReply) {
        let done: AdminResponse = .done(version: core.state.version, notes: [])
        guard core.state.protocolLevel >= TakeoverChecks.protocolLevel else { return reply(done) }
        standby.recheck(id: nil, now: Clock.monotonic()) { [unowned self] in
            peerRequests.gather(.checkStarts, uid: uid, core: core, reply: reply) { _ in done }
        }
    }

    func checkStarts(for call: RequestHandler.PeerCall) {
        standby.recheck(id: call.id, now: Clock.monotonic()) { [unowned self] in
            // Through the inbox, so that the report leaves first.
            reply(to: call.peer, id: call.id)(.done(version: core.state.version, notes: []))
        }
    }
}
