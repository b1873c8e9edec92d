import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import RequestCore

/// Serves the requests that `RequestCoordinator` routes to this node, and follows their changes to the response.
struct RequestDesk {
    /// Where an answer goes.
    enum Origin {
        /// To the operator's command on this node.
        case here(@Sendable (AdminResponse) -> Void)
        /// To the node that sent it on.
        case peer(NodeID)
    }

    /// What the desk wants done.
    enum Action {
        /// Hand a change to the core under this number.
        case change(Change, RequestOrigin)
        /// Have the core stop this without a drain.
        case skipDrain(DrainTarget)
        /// Send the request to the leader.
        case forward(Random128, AdminRequest, uid: UInt32, to: NodeID)
        /// Answer a peer.
        case answer(Random128, AdminResponse, to: NodeID)
        /// Answer a question from what this node knows: it is the best informed one now.
        case read(RequestHandler.Query, Origin, Random128)
    }

    struct Pending {
        var request: AdminRequest
        var work: RequestHandler.LeaderWork
        var uid: UInt32
        var origin: Origin
        /// Nil until its changes are proposed.
        var stage: Stage?
        /// Which try at changing the configuration this is; each has a number of its own in the log.
        var attempt: UInt64 = 0
        /// The last try of which it is known what became: a later one that was cut short keeps its number, because it
        /// may still be carried out, and then must not be carried out, or refused, a second time.
        var settled: UInt64 = 0
        /// Until when a change of keys waits for nodes that are catching up.
        var catchUpDeadline: Instant?
        var notes: [String] = []
    }

    enum Stage {
        /// These changes are on their way through the log.
        case proposed(Set<Random128>)
        /// The move was accepted and goes on.
        case moving(ResourceName, to: NodeID)
        /// The fence was ordered and goes on.
        case fencing(NodeID, Incarnation)
    }

    /// How often a change is made anew when others change the configuration at the same time.
    static let mostAttempts: UInt64 = 8

    let id: NodeID
    var coordinator: RequestCoordinator<Pending, AdminResponse>

    init(id: NodeID) {
        self.id = id
        coordinator = RequestCoordinator(node: id)
    }

    /// When `advance` should run at the latest; nil while nothing is pending.
    var nextDeadline: Instant? { coordinator.nextDeadline }

    /// Takes in a request whose route is the leader.
    mutating func take(
        _ request: AdminRequest,
        id: Random128,
        uid: UInt32,
        origin: Origin,
        core: NodeCore,
        now: Instant,
        into actions: inout [Action]
    ) {
        guard case .leader(let work) = request.handler else { preconditionFailure("not a request for the leader") }
        var new: Pending = Pending(request: request, work: work, uid: uid, origin: origin)
        let peer: NodeID? = if case .peer(let sender) = origin { sender } else { nil }
        let terms: RequestTerms = RequestTerms(
            isFromPeer: peer != nil,
            deadline: now + request.declaration.timeout(core.state.configuration.properties),
            // A query waits for an election, because this node's own state may be old, above all just after its start.
            localFallback: request.declaration.isChange ? nil : now + core.consensus.timing.electionTimeout * 2
        )
        switch coordinator.admit(id, new, terms: terms, isLeading: core.isLeading) {
        case .admitted: advance(core: core, now: now, into: &actions)
        case .ignored: break
        case .answered(let response): if let peer { actions.append(.answer(id, response, to: peer)) }
        case .full: respond(&new, id, .failed(.busy), &actions)
        }
    }

    /// The leader's answer to a request that was sent on.
    mutating func takeAnswer(_ id: Random128, _ response: AdminResponse) {
        guard let done = coordinator.remove(id), case .here(let reply) = done.origin else { return }
        reply(response)
    }

    /// What became of a change.
    mutating func takeOutcome(
        of change: Random128,
        _ outcome: ChangeOutcome,
        core: NodeCore,
        now: Instant,
        into actions: inout [Action]
    ) {
        for (id, var request) in coordinator.pending {
            guard case .proposed(var waiting)? = request.stage, waiting.remove(change) != nil else { continue }
            request.stage = .proposed(waiting)
            switch outcome {
            case .applied(.applied(let version)):
                if waiting.isEmpty { changeApplied(&request, id, version: version, core: core, into: &actions) }
            case .applied(.conflict(let current)): conflict(&request, id, current: current, into: &actions)
            case .applied(.refused(let reason)), .refused(let reason):
                respond(&request, id, .failed(AdminFailure(.refused, reason)), &actions)
            case .notLeader:
                request.attempt = request.settled
                retry(&request, id, at: now + RequestLimits.retryInterval)
            }
            coordinator.update(id, request)
        }
        advance(core: core, now: now, into: &actions)
    }

    private mutating func changeApplied(
        _ request: inout Pending,
        _ id: Random128,
        version: ConfigurationVersion,
        core: NodeCore,
        into actions: inout [Action]
    ) {
        switch request.request {
        case .move(let resource, _, _):
            let first = core.state.configuration.movable(resource)
            if let target = core.state.moves[first] {
                request.stage = .moving(first, to: target)
                return
            }
        case .fence(let name):
            if let node = core.state.configuration.node(named: name)?.id, let fence = core.state.fences[node] {
                request.stage = .fencing(node, fence.incarnation)
                return
            }
        default: break
        }
        respond(&request, id, .done(version: version, notes: request.notes), &actions)
    }

    mutating func conflict(
        _ request: inout Pending,
        _ id: Random128,
        current: ConfigurationVersion,
        into actions: inout [Action]
    ) {
        if case .edit(_, nil) = request.request, request.attempt < Self.mostAttempts {
            retry(&request, id, at: nil)
            return
        }
        let failure = AdminFailure(
            .conflict,
            "the configuration was changed concurrently (it is now at version \(current))",
            remedy: "review it and repeat the command"
        )
        respond(&request, id, .failed(failure), &actions)
    }

    /// Goes on with everything that can go on.
    mutating func advance(core: NodeCore, now: Instant, into actions: inout [Action]) {
        for (id, var request) in coordinator.pending {
            switch coordinator.step(id, leader: core.consensus.leader, isLeading: core.isLeading, now: now) {
            case .wait: continue
            case .noLeader: respond(&request, id, .failed(.noLeader), &actions)
            case .timedOut: respond(&request, id, .failed(.timedOut), &actions)
            case .serve:
                switch request.work {
                case .query(let query):
                    coordinator.remove(id)
                    actions.append(.read(query, request.origin, id))
                case .change(let planner): begin(&request, id, planner, core: core, now: now, into: &actions)
                }
            case .forward(let leader):
                if let failure: AdminFailure = Self.objection(toForwarding: request.request, core) {
                    respond(&request, id, .failed(failure), &actions)
                } else {
                    actions.append(.forward(id, request.request, uid: request.uid, to: leader))
                }
            case .follow:
                switch request.stage {
                case .proposed?, nil: break
                case .moving(let resource, let target)?: checkMove(&request, id, resource, target, core: core, &actions)
                case .fencing(let node, let incarnation)?:
                    checkFence(&request, id, node, incarnation, core: core, &actions)
                }
            }
            coordinator.update(id, request)
        }
    }

    /// Drops what was proposed for a request, and has it routed again.
    mutating func retry(_ request: inout Pending, _ id: Random128, at time: Instant?) {
        request.stage = nil
        coordinator.retry(id, at: time)
    }

    private mutating func checkMove(
        _ request: inout Pending,
        _ id: Random128,
        _ resource: ResourceName,
        _ target: NodeID,
        core: NodeCore,
        _ actions: inout [Action]
    ) {
        guard core.state.moves[resource] == nil else { return }
        let assigned = core.state.assignments[resource]
        let report = core.reports[target]?.resources.first { $0.resource == resource }
        if assigned?.node == target, report?.epoch == assigned?.epoch, report?.state == .running {
            respond(&request, id, .done(version: core.state.version, notes: request.notes), &actions)
        } else if assigned?.node != target {
            let name = core.state.configuration.node(target)?.name ?? target.description
            let remedy: String = "see haven why \(UnitName.resource(ofCopy: resource) ?? resource)"
            respond(
                &request,
                id,
                .failed(AdminFailure(.failed, "\(resource) could not be moved to \(name)", remedy: remedy)),
                &actions
            )
        }
    }

    private mutating func checkFence(
        _ request: inout Pending,
        _ id: Random128,
        _ node: NodeID,
        _ incarnation: Incarnation,
        core: NodeCore,
        _ actions: inout [Action]
    ) {
        guard let fence = core.state.fences[node], fence.incarnation >= incarnation else { return }
        switch fence.outcome {
        case .ordered: return
        case .verified: respond(&request, id, .done(version: core.state.version, notes: request.notes), &actions)
        case .failed(let reason):
            let failure = AdminFailure(
                .failed,
                "the node could not be fenced: \(reason)",
                remedy: "fencing is being retried; see haven status"
            )
            respond(&request, id, .failed(failure), &actions)
        }
    }

    mutating func respond(
        _ request: inout Pending,
        _ id: Random128,
        _ response: AdminResponse,
        _ actions: inout [Action]
    ) {
        coordinator.remove(id)
        switch request.origin {
        case .here(let reply): reply(response)
        case .peer(let peer):
            coordinator.remember(response, for: id)
            actions.append(.answer(id, response, to: peer))
        }
    }
}
