import AdminAPI
import ClusterModel
import Netlink
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Supervision

extension AgentLoop {
    /// Begins on the forecast thread, because validating a large configuration would delay heartbeats.
    func check(_ edit: ConfigurationEdit, expected: ConfigurationVersion?, dryRun: Bool, _ call: RequestHandler.Call) {
        let (current, version): (ClusterConfiguration, ConfigurationVersion) =
            (core.state.configuration, core.state.version)
        let isTaken: Bool = forecasts.offer { [inbox, uid = call.uid, reply = call.reply] in
            CheckedEdit(edit, expected: expected, dryRun: dryRun, from: current, version: version) { addresses in
                var sockets: TCPSockets = try TCPSockets()
                return try sockets.listening(at: addresses)
            }
            .run(uid: uid, inbox, reply: reply)
        }
        if !isTaken { call.reply(.failed(.busy.unchecked)) }
    }
}

extension CheckedEdit {
    fileprivate func run(uid: UInt32, _ inbox: Mailbox<AgentNews>, reply: @escaping AdminReply) {
        switch step {
        case .respond(let response): reply(response)
        case .ask(let request):
            let resume: AdminReply = { response in
                var next: CheckedEdit = self
                next.take(response)
                next.run(uid: uid, inbox, reply: reply)
            }
            if !inbox.put(.request(request, uid: uid, reply: resume)) { reply(.failed(.busy)) }
        }
    }
}
