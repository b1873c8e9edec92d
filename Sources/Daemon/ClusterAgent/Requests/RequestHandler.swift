import AdminAPI
import NodeCore
import Primitives
import ReplicatedState

/// The code that handles an admin request, in the form that its route needs.
enum RequestHandler {
    /// A request from this node's admin socket.
    struct Call {
        let uid: UInt32
        let reply: AdminReply
    }

    /// A request from a peer, which repeats it until it gets a response.
    struct PeerCall {
        let id: Random128
        let uid: UInt32
        let peer: NodeID
    }

    /// What the leader does with a request.
    enum LeaderWork {
        case query(Query)
        case change(Planner)
    }

    /// Answers on the leader, or on any node while there is none.
    typealias Query = (AgentLoop, RequestDesk.Origin, Random128) -> Void
    /// Returns the log entries to commit, or the response if there are none.
    typealias Planner = (RequestDesk, inout RequestDesk.Pending, NodeCore) -> Plan
    typealias Plan = Result<RequestDesk.Beginning, RequestDesk.Refusal>

    /// Runs on the receiving node, and never for a peer.
    case local((AgentLoop, Call) -> Void)
    case leader(LeaderWork)
    /// `own` runs on the receiving node, and `peer` on each node that it passes the request to.
    case allNodes(own: (AgentLoop, Call) -> Void, peer: (AgentLoop, PeerCall) -> Void)

    /// A local request that is answered at once.
    static func immediate(_ answer: @escaping (AgentLoop) -> AdminResponse) -> RequestHandler {
        .local { loop, call in call.reply(answer(loop)) }
    }

    /// A query that the leader answers at once.
    static func query(_ answer: @escaping (AgentLoop) -> AdminResponse) -> RequestHandler {
        .leader(.query { loop, origin, id in loop.respond(answer(loop), id: id, to: origin) })
    }

    /// A change that the leader checks first.
    static func change(_ planner: @escaping Planner) -> RequestHandler { .leader(.change(planner)) }

    /// A change that is proposed as it is.
    static func commit(_ entry: Change) -> RequestHandler { .change { _, _, _ in .success(.changes([entry])) } }
}
