public import AdminAPI
import ClusterModel
import Consensus
public import NodeCore
public import Primitives
import Recovery
import ReplicatedState

/// Serves the requests that `RequestCoordinator` routes to this node, and follows their changes to the response.
///
/// Each request of this node gets one `respond` or `read`. The agent and the simulator both run it beside `NodeCore`.
public struct RequestDesk {
    /// Where a response goes.
    public enum Origin: Hashable, Sendable {
        /// To the caller on this node.
        case here
        /// To the node that forwarded the request.
        case peer(NodeID)
    }

    /// What the shell must do.
    public enum Action {
        /// Give this input to `NodeCore`.
        case feed(NodeInput)
        /// Record that a user has confirmed a node as off, because no log can say so yet.
        case noteConfirmation(NodeName, uid: UInt32)
        /// Send the request to the leader.
        case forward(Random128, AdminRequest, uid: UInt32, to: NodeID)
        /// Deliver a response.
        case respond(Random128, AdminResponse, to: Origin)
        /// Answer a query from this node's state, which is the best one available.
        case read(Random128, AdminRequest, for: Origin)
    }

    struct Pending {
        let id: Random128
        @Indirect var request: AdminRequest
        let uid: UInt32
        let origin: Origin
        /// Nil until its changes are proposed.
        var stage: Stage?
        /// Which try at changing the configuration this is; each has a number of its own in the log.
        var attempt: UInt64 = 0
        /// The last try of which it is known what became: a later one that was cut short keeps its number, because it
        /// may still be carried out, and then must not be carried out, or refused, a second time.
        var settled: UInt64 = 0
        /// Until when a change of keys waits for nodes that are catching up.
        var catchUpDeadline: Instant?
        /// The end of the log when it was first found to change nothing.
        var barrier: LogIndex?
        var notes: [String] = []
        var move: MoveWatch?

        /// The node that forwarded it.
        var source: NodeID? { if case .peer(let peer) = origin { peer } else { nil } }

        /// The log's ID for an attempt; every leader derives the same one.
        func changeID(of attempt: UInt64) -> Random128 { Random128(high: id.high, low: id.low &+ attempt) }
    }

    enum Stage {
        /// These changes are on their way through the log.
        case proposed(Set<Random128>)
        /// The move was accepted and goes on.
        case moving(MoveWatch)
        /// The fence was ordered and goes on.
        case fencing(NodeID, Incarnation)
    }

    /// How often an edit is retried when others change the configuration at the same time.
    private static let mostAttempts: UInt64 = 8
    /// How long a change of keys waits for reachable nodes that are behind.
    private static let catchUpTimeout: Duration = .seconds(5)

    private(set) var coordinator: RequestCoordinator<Pending, AdminResponse>
    private let newSecret: SecretGenerator
    private var actions: [Action] = []
    /// Whether a change from this node has timed out since the last one that succeeded.
    private var hasUnknownOutcome: Bool = false

    /// Makes the handler of a node.
    public init(id: NodeID, newSecret: @escaping SecretGenerator) {
        coordinator = RequestCoordinator(node: id)
        self.newSecret = newSecret
    }

    /// When `advance` should run at the latest; nil while nothing is pending.
    public var nextDeadline: Instant? { coordinator.nextDeadline }

    /// Takes a request whose route is the leader.
    public mutating func take(
        _ request: AdminRequest,
        id: Random128,
        uid: UInt32,
        origin: Origin,
        core: NodeCore,
        now: Instant
    ) -> [Action] {
        let declaration: RequestDeclaration = request.declaration
        precondition(declaration.route == .leader, "not a request for the leader")
        if request == .barrier, origin == .here, !core.consensus.isQuorate, !hasUnknownOutcome,
            !coordinator.pending.contains(where: { $0.work.request.isOperatorChange }), !core.holdsUndecidedEdit
        {
            // A command that finds nothing to do needs no quorum.
            return [.respond(id, .done(version: core.state.version, notes: []), to: origin)]
        }
        let new: Pending = Pending(id: id, request: request, uid: uid, origin: origin)
        // A query waits for an election, because this node's own state may be old, above all just after its start.
        let election: Duration = core.isLastOfPair ? .zero : core.consensus.timing.electionTimeout * 2
        let terms: RequestTerms = RequestTerms(
            isFromPeer: origin != .here,
            deadline: now + declaration.timeout(core.state.configuration.properties),
            localFallback: declaration.isChange ? nil : now + election
        )
        switch coordinator.admit(id, new, terms: terms, isLeading: core.isLeading || core.takesWithoutQuorum(request)) {
        case .admitted: return advance(core: core, now: now)
        case .ignored: break
        case .answered(let response): actions.append(.respond(id, response, to: origin))
        case .full: respond(new, .failed(.busy))
        }
        return takeActions()
    }

    /// Takes the leader's response to a forwarded request.
    public mutating func takeAnswer(_ id: Random128, _ response: AdminResponse) -> [Action] {
        guard let request: Pending = coordinator.remove(id), request.origin == .here else { return [] }
        noteOutcome(of: request, response)
        return [.respond(id, response, to: .here)]
    }

    /// Takes the outcome of a proposed change.
    public mutating func takeOutcome(
        of change: Random128,
        _ outcome: ChangeOutcome,
        core: NodeCore,
        now: Instant
    ) -> [Action] {
        for (id, var request) in coordinator.pending {
            guard case .proposed(var waiting)? = request.stage, waiting.remove(change) != nil else { continue }
            request.stage = .proposed(waiting)
            switch outcome {
            case .applied(.applied(let version)):
                if waiting.isEmpty { changeApplied(&request, version: version, core.state) }
            case .applied(.conflict(let current)): conflict(&request, current: current)
            case .applied(.refused(let reason)), .refused(let reason):
                respond(request, .failed(AdminFailure(.refused, reason)))
            case .notLeader:
                request.attempt = request.settled
                retry(&request, at: now + RequestLimits.retryInterval)
            }
            coordinator.update(id, request)
        }
        return advance(core: core, now: now)
    }

    /// Continues every pending request as far as possible.
    public mutating func advance(core: NodeCore, now: Instant) -> [Action] {
        var hasEarlierEdit: Bool = false
        for (id, var request) in coordinator.pending {
            let leader: NodeID? = Self.leader(for: request.request, core, now: now)
            let isLeading: Bool = core.isLeading && leader != nil || core.takesWithoutQuorum(request.request)
            let isOrdered: Bool = request.request.isEdit(upTo: core.state.version)
            switch coordinator.step(
                id,
                leader: leader,
                isLeading: isLeading,
                isQueued: isOrdered && hasEarlierEdit,
                now: now
            ) {
            case .wait: break
            case .noLeader: respond(request, .failed(core.consensus.leader == nil ? .noLeader : .leaderLacksQuorum))
            case .timedOut:
                respond(request, .failed(request.request.declaration.isChange ? .outcomeUnknown : .timedOut))
            case .serve where request.request.declaration.isChange: begin(&request, core: core, now: now)
            case .serve:
                coordinator.remove(id)
                actions.append(.read(id, request.request, for: request.origin))
            case .forward(let leader):
                if let failure: AdminFailure = Self.objection(toForwarding: request.request, core) {
                    respond(request, .failed(failure))
                } else {
                    actions.append(.forward(id, request.request, uid: request.uid, to: leader))
                }
            case .follow: if let response: AdminResponse = result(of: request, core) { respond(request, response) }
            }
            coordinator.update(id, request)
            if isOrdered, coordinator.isPending(id) { hasEarlierEdit = true }
        }
        if core.isLastOfPair, coordinator.pending.contains(where: { $0.work.request.isOperatorChange }) {
            actions.append(.feed(.continueAlone))
        }
        return takeActions()
    }

    /// The leader that can serve a request now; for a change it needs a quorum, or the entry would commit later.
    private static func leader(for request: AdminRequest, _ core: NodeCore, now: Instant) -> NodeID? {
        // A confirmation is what gives the cluster its quorum.
        if case .confirmOff = request, !core.consensus.isQuorate {
            return core.hasSuspects ? nil : core.confirmationTaker
        }
        // A new cluster is about to raise its protocol level, and would refuse most changes until then.
        if core.state.protocolLevel == ProtocolLevel.first, core.level > ProtocolLevel.first, core.levelHolds.isEmpty {
            return nil
        }
        let leader: NodeID? = core.consensus.leader
        guard request.declaration.isChange else { return leader }
        if leader == core.id { return core.consensus.decides(at: now) ? leader : nil }
        return core.consensus.isQuorate ? leader : nil
    }

    /// Why a change cannot be forwarded: an older leader would ignore the part that it cannot read.
    static func objection(toForwarding request: AdminRequest, _ core: NodeCore) -> AdminFailure? {
        if request.declaration.protocolLevel > core.state.protocolLevel {
            let reason: String = "the leader may run a version that does not support this command"
            return AdminFailure(.refused, reason, remedy: "upgrade every node first, or run the command on the leader")
        }
        let edit: ConfigurationEdit
        switch request {
        case .edit(let requested, _): edit = requested
        case .forecast(let supposition) where core.state.protocolLevel < ProtocolLevel.newest:
            guard let configuration: ClusterConfiguration = supposition.configuration else { return nil }
            edit = .replaceAll(configuration)
        default: return nil
        }
        guard let changed: ClusterConfiguration = try? core.state.configuration(after: edit) else { return nil }
        let reason: String? = core.objection(to: .configure(expected: core.state.version, changed))
        return reason.map { AdminFailure(.refused, $0) }
    }

    /// Plans a change on the leader, and proposes its log entries.
    private mutating func begin(_ request: inout Pending, core: NodeCore, now: Instant) {
        if case .confirmOff(let name) = request.request, !core.consensus.isQuorate {
            return confirmWithoutQuorum(name, request, core: core)
        }
        request.settled = request.attempt
        if !core.faults.forgetKnownAnswers, takeKnownAnswer(&request, core.state) { return }
        if case .edit(_, let expected?) = request.request, expected > core.state.version {
            // Versions only rise: another node leads, and this one does not know it yet.
            return retry(&request, at: now + RequestLimits.retryInterval)
        }
        if awaitsFollowers(&request, core: core, now: now) {
            return retry(&request, at: now + core.consensus.timing.heartbeatInterval / 2)
        }
        if case .skipDrain(let scope) = request.request,
            let target: DrainTarget = ChangePlanner.target(of: scope, core.state.configuration)
        {
            actions.append(.feed(.skipDrain(target)))
        }
        let plan: ChangePlanner.Plan
        do throws(Refusal) {
            plan = try ChangePlanner(core: core, newSecret: newSecret).plan(request.request)
        } catch {
            return respond(request, .failed(error.failure))
        }
        if plan.changes.contains(where: core.wouldStrandClaim) {
            return retry(&request, at: now + core.consensus.timing.heartbeatInterval / 2)
        }
        (request.notes, request.move) = (plan.notes, plan.move)
        if plan.changes.isEmpty { return confirmUnchanged(&request, core: core, now: now) }
        coordinator.proposed(request.id)
        var waiting: Set<Random128> = []
        let source: NodeID = request.source ?? core.id
        for change in plan.changes {
            request.attempt += 1
            let id: Random128 = request.changeID(of: request.attempt)
            waiting.insert(id)
            actions.append(.feed(.change(change, RequestOrigin(id: id, node: source, uid: request.uid))))
        }
        request.stage = .proposed(waiting)
    }

    private mutating func confirmWithoutQuorum(_ name: NodeName, _ request: Pending, core: NodeCore) {
        do throws(Refusal) {
            let (node, notes): (NodeID, [String]) = try QuorumOverride.confirm(name, core: core)
            let origin: RequestOrigin = RequestOrigin(id: request.id, node: request.source ?? core.id, uid: request.uid)
            actions += [.noteConfirmation(name, uid: request.uid), .feed(.confirmedOff(node, origin))]
            respond(request, .done(version: core.state.version, notes: notes))
        } catch { respond(request, .failed(error.failure)) }
    }

    /// Succeeds only once the log is applied, because it may hold a change whose outcome was reported as unknown.
    private mutating func confirmUnchanged(_ request: inout Pending, core: NodeCore, now: Instant) {
        let barrier: LogIndex = min(request.barrier ?? .max, core.consensus.lastIndex)
        request.barrier = barrier
        guard core.appliedIndex >= barrier || core.faults.ignoreUndecidedChanges else {
            return retry(&request, at: now + core.consensus.timing.heartbeatInterval / 2)
        }
        respond(request, .done(version: core.state.version, notes: request.notes))
    }

    /// Whether a request that needs every node waits for reachable ones whose last heartbeat was behind.
    private func awaitsFollowers(_ request: inout Pending, core: NodeCore, now: Instant) -> Bool {
        switch request.request {
        case .rotateKey, .retireKey:
            let deadline: Instant = request.catchUpDeadline ?? now + Self.catchUpTimeout
            request.catchUpDeadline = deadline
            let behind: [NodeID] = core.nodesBehind(absentCount: true).compactMap(core.otherNode(named:))
            return now < deadline && behind.contains(where: core.isHeard)
        default: return false
        }
    }

    /// An earlier leader may have committed the edit without a response; planned again, it would conflict with itself.
    private mutating func takeKnownAnswer(_ request: inout Pending, _ state: ClusterState) -> Bool {
        let id: Random128 = request.changeID(of: request.attempt + 1)
        guard case .edit = request.request, let known = state.answered.last(where: { $0.id == id }) else {
            return false
        }
        request.attempt += 1
        switch known.answer {
        case .applied(let version): respond(request, .done(version: version, notes: request.notes))
        case .conflict(let current): conflict(&request, current: current)
        case .refused(let reason): respond(request, .failed(AdminFailure(.refused, reason)))
        }
        return true
    }

    private mutating func changeApplied(_ request: inout Pending, version: ConfigurationVersion, _ state: ClusterState)
    {
        if let watch: MoveWatch = request.move {
            request.stage = .moving(watch)
        } else if case .fence(let name) = request.request, let node = state.configuration.node(named: name)?.id,
            let fence = state.fences[node]
        {
            request.stage = .fencing(node, fence.incarnation)
        } else {
            respond(request, .done(version: version, notes: request.notes))
        }
    }

    private mutating func conflict(_ request: inout Pending, current: ConfigurationVersion) {
        if case .edit(_, nil) = request.request, request.attempt < Self.mostAttempts { return retry(&request, at: nil) }
        respond(request, .failed(.conflict(at: current)))
    }

    /// The response to a move or fence that has ended; nil while it continues.
    private func result(of request: Pending, _ core: NodeCore) -> AdminResponse? {
        let done: AdminResponse = .done(version: core.state.version, notes: request.notes)
        switch request.stage {
        case .proposed?, nil: return nil
        case .moving(let watch)?:
            return switch watch.outcome(core) {
            case .success(let notes)?: .done(version: core.state.version, notes: notes)
            case .failure(let refusal)?: .failed(refusal.failure)
            case nil: nil
            }
        case .fencing(let node, let incarnation)?:
            guard let fence: FenceRecord = core.state.lastFence(of: node), fence.incarnation >= incarnation else {
                return nil
            }
            switch fence.outcome {
            case .ordered: return nil
            case .verified: return done
            case .failed(let reason):
                let remedy: String = "fencing is retried while the node is lost; see haven status"
                return .failed(AdminFailure(.failed, "the node could not be fenced: \(reason)", remedy: remedy))
            }
        }
    }

    /// Drops what was proposed for a request, and has it routed again.
    private mutating func retry(_ request: inout Pending, at time: Instant?) {
        request.stage = nil
        coordinator.retry(request.id, at: time)
    }

    private mutating func respond(_ request: Pending, _ response: AdminResponse) {
        coordinator.remove(request.id)
        if request.origin != .here { coordinator.remember(response, for: request.id) }
        noteOutcome(of: request, response)
        actions.append(.respond(request.id, response, to: request.origin))
    }

    private mutating func noteOutcome(of request: Pending, _ response: AdminResponse) {
        guard request.request.isOperatorChange else { return }
        if case .done = response { hasUnknownOutcome = false }
        if case .failed(let failure) = response, failure.kind == .timeout { hasUnknownOutcome = true }
    }

    private mutating func takeActions() -> [Action] {
        defer { actions = [] }
        return actions
    }
}

extension NodeCore {
    /// Whether it is too early to tell which nodes are missing.
    fileprivate var hasSuspects: Bool { otherNodes.contains { consensus.state(of: $0) == .suspect } }

    fileprivate func takesWithoutQuorum(_ request: AdminRequest) -> Bool {
        if case .confirmOff = request { !hasSuspects && confirmationTaker == id } else { false }
    }

    /// Whether a change would unmanage or delete an address that this leader has claimed and not adopted yet.
    ///
    /// It would stay assigned to the lost holder, and go down when the claim ends.
    fileprivate func wouldStrandClaim(_ change: Change) -> Bool {
        guard case .configure(_, let wanted) = change else { return false }
        return claimedAddresses.contains { address in
            func isManaged(in configuration: ClusterConfiguration) -> Bool {
                configuration.resource(named: address) != nil
                    && [id, state.assignments[address]?.node ?? id].allSatisfy {
                        configuration.isManaged(address, on: $0)
                    }
            }
            return isManaged(in: state.configuration) && !isManaged(in: wanted)
        }
    }
}

extension AdminRequest {
    /// Edits are served one at a time, in order; one that waits for a later version must not hold up the others.
    fileprivate func isEdit(upTo version: ConfigurationVersion) -> Bool {
        if case .edit(_, let expected) = self { expected ?? 0 <= version } else { false }
    }

    fileprivate var isOperatorChange: Bool {
        if case .record = self { false } else { declaration.isChange }
    }
}
