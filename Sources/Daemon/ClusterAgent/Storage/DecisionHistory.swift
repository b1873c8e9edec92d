import AdminAPI
import ClusterModel
import Consensus
import LinuxIO
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Supervision

/// Records the plans that this node makes as the leader, and serves queries about them without blocking.
final class DecisionHistory {
    /// Who gets the result of a query.
    enum Requester: Sendable {
        /// An operator on this node, whose query may have to go to the other nodes too.
        case `operator`(AdminRequest, uid: UInt32, reply: AdminReply)
        case peer(NodeID, Random128)
    }

    private let decisions: DecisionDesk
    private let inbox: Mailbox<AgentNews>
    private var lastPlan: (term: Term, number: UInt64) = (0, 0)
    /// The queries of peers that are being served, each with its expiry.
    private var peerQueries: [Random128: Instant] = [:]

    init(directory: String, inbox: Mailbox<AgentNews>) throws(SystemError) {
        self.inbox = inbox
        decisions = try DecisionDesk(directory) { inbox.put(.remark($0)) }
    }

    /// The query to send to the other nodes; nil if this node's own response settles the request.
    static func peerQuery(for request: AdminRequest, own: AdminResponse) -> AdminRequest? {
        switch (request, own) {
        case (.history(everyNode: true), _): .history(everyNode: false)
        case (.decision, .decision): nil
        case (.decision(let number, everyNode: true), _): .decision(number, everyNode: false)
        default: nil
        }
    }

    /// Returns whether the core's plan or term has changed since the last call, or `effects` change an assignment.
    ///
    /// A stop is decided by the release of its resource, which no new plan follows.
    func advance(toPlan number: UInt64, term: Term, effects: [NodeEffect]) -> Bool {
        defer { lastPlan = (term, number) }
        return lastPlan != (term, number)
            || effects.contains { effect in
                guard case .event(.committed(let entry)) = effect else { return false }
                return entry.before.assignments != entry.after.assignments
            }
    }

    /// Queues the core's plan for writing, if this node is the leader.
    func recordPlan(of core: NodeCore) {
        guard core.isLeading, let plan = core.plan else { return }
        decisions.note(
            DecisionDesk.Sample(
                term: core.consensus.term,
                plan: plan,
                assignments: core.state.assignments,
                leader: core.nodeName(core.id),
                madeAt: Clock.wallMilliseconds()
            )
        )
    }

    /// Starts a query; its result arrives in the inbox.
    func lookUp(_ query: AdminRequest, for requester: Requester) {
        decisions.answer(query) { [inbox] in inbox.put(.recalled($0, for: requester)) }
    }

    /// Starts a peer's query, unless it repeats one that is being served.
    func lookUp(_ query: AdminRequest, id: Random128, for peer: NodeID, properties: ClusterProperties) {
        let now: Instant = Clock.monotonic()
        peerQueries = peerQueries.filter { $0.value > now }
        guard peerQueries[id] == nil, peerQueries.count < PeerRequests.capacity else { return }
        peerQueries[id] = now + query.declaration.timeout(properties)
        lookUp(query, for: .peer(peer, id))
    }

    /// Lets the peer repeat its query, in case the response is lost.
    func finishQuery(_ id: Random128) { peerQueries[id] = nil }
}
