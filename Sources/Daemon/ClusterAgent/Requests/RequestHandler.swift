import AdminAPI
import Primitives
import RequestCore

/// Delivers the response to an admin request; it may be called from any thread.
typealias AdminReply = @Sendable (AdminResponse) -> Void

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

    /// The sender of a query that `RequestDesk` has routed to this node.
    enum Requester {
        case here(AdminReply)
        case peer(NodeID, id: Random128)
    }

    /// Runs on the receiving node, and never for a peer.
    case local((AgentLoop, Call) -> Void)
    /// Answers on the leader, or on any node while there is none.
    case leaderQuery((AgentLoop, Requester) -> Void)
    /// `ChangePlanner` decides it on the leader.
    case change
    /// `own` runs on the receiving node, and `peer` on each node that it passes the request to.
    case allNodes(own: (AgentLoop, Call) -> Void, peer: (AgentLoop, PeerCall) -> Void)

    /// A local request that is answered at once.
    static func immediate(_ answer: @escaping (AgentLoop) -> AdminResponse) -> RequestHandler {
        .local { loop, call in call.reply(answer(loop)) }
    }

    /// A query that the leader answers at once.
    static func query(_ answer: @escaping (AgentLoop) -> AdminResponse) -> RequestHandler {
        .leaderQuery { loop, requester in loop.respond(answer(loop), to: requester) }
    }
}
