import AdminAPI
import AdminIO
import ClusterModel
import Consensus
import LinuxIO
import Logging
import NodeCore
import Primitives
import ProxyControl
import Recovery
import ReplicatedState
import RequestCore

/// Routes admin requests, and has the handlers that involve several subsystems.
extension AgentLoop {
    /// Routes a request from this node's admin socket.
    func route(_ request: AdminRequest, uid: UInt32, reply: @escaping AdminReply) {
        switch request.handler {
        case .local(let handle), .allNodes(let handle, _): handle(self, RequestHandler.Call(uid: uid, reply: reply))
        case .leaderQuery, .change: handleOnLeader(request, uid: uid, reply: reply)
        }
    }

    /// Routes a request from a peer, which repeats it until it gets a response.
    func route(_ request: AdminRequest, id: Random128, uid: UInt32, from peer: NodeID) {
        switch request.handler {
        case .local: break
        case .allNodes(_, let handle): handle(self, RequestHandler.PeerCall(id: id, uid: uid, peer: peer))
        case .leaderQuery, .change:
            execute(
                leaderRequests.take(request, id: id, uid: uid, origin: .peer(peer), core: core, now: Clock.monotonic())
            )
        }
    }

    func respond(_ response: AdminResponse, id: Random128, to peer: NodeID) {
        links.send(.answer(id, response), to: peer, now: Clock.monotonic())
    }

    func respond(_ response: AdminResponse, to requester: RequestHandler.Requester) {
        switch requester {
        case .here(let reply): reply(response)
        case .peer(let peer, let id): respond(response, id: id, to: peer)
        }
    }

    /// A reply to a peer that another thread may give.
    func reply(to peer: NodeID, id: Random128) -> AdminReply {
        { [inbox] in inbox.put(.peerResponse($0, id: id, to: peer)) }
    }

    private var done: AdminResponse { .done(version: core.state.version, notes: []) }

    var loadBalancer: LoadBalancerQueries { LoadBalancerQueries(core: core, proxy: proxy) }

    var statusBuilder: StatusBuilder {
        StatusBuilder(core: core, now: Clock.monotonic(), arbiterWatch: arbiter.watch)
    }

    // MARK: The local route

    var facts: ClusterFacts {
        let visible: RecordedAttributes = attributes.visible(over: core.state.recorded)
        return ClusterFacts(statusBuilder, attributes: visible, joinedAs: membership.joinedName)
    }

    func answerQuorumStatus(reply: @escaping AdminReply) {
        var builder: StatusBuilder = statusBuilder
        builder.wallClock = Clock.wallMilliseconds()
        builder.peerFaults = links.peerFaults(now: builder.now)
        statusPreview.answer(from: builder, reply: reply) { .quorum($0.quorum()) }
    }

    func answerVersions(_ query: VersionQuery, uid: UInt32, reply: @escaping AdminReply) {
        statusPreview.answer(from: core, reply: reply) { VersionReader($0).answer(query, uid: uid) }
    }

    func answerCertificates(reply: @escaping AdminReply) {
        statusPreview.answer(from: core, reply: reply) { CertificateView.response($0.state, on: $0.id) }
    }

    func debugStart(_ resource: ResourceName, uid: UInt32, reply: @escaping AdminReply) {
        submit(.status, uid: uid) { [inbox] in inbox.put(.debugStart(resource, $0, reply: reply)) }
    }

    func stopNode(_ name: NodeName, uid: UInt32, reply: @escaping AdminReply) {
        guard let node = core.otherNode(named: name) else { return reply(.failed(.noOtherNode(name, core))) }
        peerRequests.stop([node], uid: uid, core: core, reply: reply)
    }

    func unblock(_ names: [NodeName], uid: UInt32, reply: @escaping AdminReply) {
        switch QuorumOverride.unblock(dead: names, core: core) {
        case .refused(let failure): reply(.failed(failure))
        case .confirm(let name, let rest):
            // Without a quorum, a note only asks for the other nodes.
            let keepsNotes: Bool = core.consensus.isQuorate
            submit(.confirmOff(node: name), uid: uid) { [inbox] response in
                guard case .done(_, let first) = response, !rest.isEmpty else { return reply(response) }
                let next: AdminReply = { response in
                    guard keepsNotes, case .done(let version, let notes) = response else { return reply(response) }
                    reply(.done(version: version, notes: first + notes))
                }
                inbox.put(.request(.unblock(dead: rest), uid: uid, reply: next))
            }
        case .allowed(let dead):
            guard let branch = try? SystemRandom.random128() else { return reply(.failed(.noRandomness)) }
            noteForcedQuorum(without: names, uid: uid)
            feed(.actAlone(dead, branchID: branch.low))
            reply(.done(version: core.state.version, notes: [QuorumOverride.branchNote(for: "this node")]))
        }
    }

    private func noteForcedQuorum(without names: [NodeName], uid: UInt32) {
        log.warning("an operator declares \(names.joined(separator: ", ")) off, so that the cluster regains quorum")
        timeline.quorumForced(without: names, uid: uid, core: core)
    }

    /// Whether the leader can be asked to record node attributes.
    var canRecordAttributes: Bool {
        core.state.protocolLevel >= AttributeWriter.protocolLevel && core.consensus.leader != nil
    }

    func setAttributes(_ changes: [AttributeChange], delay: Milliseconds, reply: @escaping AdminReply) {
        let outcome: AttributeWriter.Outcome = attributes.set(
            changes,
            delay: delay,
            core.state.recorded,
            roles: core.state.promotedRoles(on: core.id),
            canRecord: canRecordAttributes,
            now: Clock.monotonic(),
            reply: reply
        )
        switch outcome {
        case .refused(let reason): reply(.failed(AdminFailure(.refused, reason)))
        case .accepted: reply(done)
        case .deferred: break
        }
    }

    /// Sends the attributes that are due to the leader, and replies to the callers that need wait no longer.
    func advanceAttributes(now: Instant) {
        if canRecordAttributes, let request = attributes.nextRequest(core.state.recorded, now: now) {
            submit(request, uid: 0) { [inbox] in inbox.put(.attributesRecorded(AttributeDesk.End($0))) }
        }
        for reply in attributes.takeDueReplies(canRecord: canRecordAttributes, now: now) { reply(done) }
    }

    // MARK: The route to the leader

    /// What the receiving node does before and after it submits a request to the leader.
    private func handleOnLeader(_ request: AdminRequest, uid: UInt32, reply: @escaping AdminReply) {
        switch request {
        case .status:
            let local: LocalStatus = localStatus
            submit(request, uid: uid) { reply(local.added(to: $0)) }
        // A node without a quorum applies no configuration, so there is nothing to wait for.
        case .confirmOff where !core.consensus.isQuorate: submit(request, uid: uid, reply: reply)
        case .stopLeavingResources: stopCluster(after: request, uid: uid, reply: reply)
        // A cluster that cannot drain has nothing to skip.
        case .skipDrain where core.state.protocolLevel < request.declaration.protocolLevel || !statusBuilder.isQuorate:
            reply(done)
        default:
            submit(request, uid: uid) { [inbox] response in
                guard case .done(let version, let notes) = response else { return reply(response) }
                inbox.put(.changeDone(ChangeBarrier.Result(version: version, notes: notes), reply: reply))
            }
        }
    }

    func answerStatus(to requester: RequestHandler.Requester) {
        switch requester {
        case .here(let reply):
            statusPreview.answer(from: status(forPeer: false), reply: reply) { builder in
                .status(builder.status(digest: builder.core.consensus.configurationDigest))
            }
        case .peer(let peer, let id):
            respond(.status(status(forPeer: true).status(digest: core.consensus.configurationDigest)), id: id, to: peer)
        }
    }

    func answerForecast(_ supposition: Supposition, to requester: RequestHandler.Requester) {
        let (health, links): ([ListenerStatus], [LinkView]) = (
            proxy.reportedListeners, links.allViews(core.state.configuration)
        )
        switch requester {
        case .here(let reply): forecasts.answer(supposition, core: core, health: health, links: links, reply: reply)
        case .peer(let peer, let id):
            let respond: AdminReply = reply(to: peer, id: id)
            forecasts.answer(supposition, core: core, health: health, links: links, id: id, reply: respond)
        }
    }

    /// What this node adds to the leader's status.
    var localStatus: LocalStatus {
        let configuration: ClusterConfiguration = core.state.configuration
        return LocalStatus(
            agent: diagnostics.view(of: configuration.node(core.id)?.name ?? ""),
            links: links.views(configuration),
            offline: configuration.nodes.filter { NodeStanding($0, core: core).state == .lost }.map(\.name),
            warnings: diagnostics.alarms + links.warnings(now: Clock.monotonic()),
            faults: localFindings,
            load: AgentLoad(
                disk: core.diskStatistics,
                isDiskStalled: core.storageFault != nil || core.reports[core.id]?.diskDelay?.isStalled == true,
                droppedEvents: diagnostics.droppedEvents
            )
        )
    }

    /// For a peer's operator, this node's own warnings name it.
    private func status(forPeer: Bool) -> StatusBuilder {
        func attributed(_ texts: [String]) -> [String] {
            forPeer ? texts.map { "\(core.nodeName(core.id)): \($0)" } : texts
        }
        var builder: StatusBuilder = statusBuilder
        builder.wallClock = Clock.wallMilliseconds()
        builder.listeners = loadBalancer.listeners()
        builder.ownWarnings =
            attributed(diagnostics.alarms + proxy.drainNotices) + diagnostics.stallWarnings(core: core)
        builder.ownFaults = localFindings
        builder.survival = health.survival.view(for: core)
        builder.foreignLevels = links.foreignLevels
        builder.peerFaults = links.peerFaults(now: builder.now)
        return builder
    }

    private func submit(_ request: AdminRequest, uid: UInt32, reply: @escaping AdminReply) {
        guard let id = try? SystemRandom.random128() else { return reply(.failed(.noRandomness)) }
        replies[id] = reply
        execute(leaderRequests.take(request, id: id, uid: uid, origin: .here, core: core, now: Clock.monotonic()))
    }

    func advanceLeaderRequests() {
        if leaderRequests.nextDeadline != nil { execute(leaderRequests.advance(core: core, now: Clock.monotonic())) }
    }

    func execute(_ actions: [RequestDesk.Action]) {
        for action in actions {
            switch action {
            case .feed(let input): feed(input)
            case .noteConfirmation(let name, let uid): noteForcedQuorum(without: [name], uid: uid)
            case .forward(let id, let request, let uid, let peer):
                links.send(.request(id, request, uid: uid), to: peer, now: Clock.monotonic())
            case .read(let id, let request, let origin):
                guard case .leaderQuery(let answer) = request.handler else { preconditionFailure("not a query") }
                if let requester: RequestHandler.Requester = takeRequester(id, origin) { answer(self, requester) }
            case .respond(let id, let response, let origin):
                if let requester: RequestHandler.Requester = takeRequester(id, origin) {
                    respond(response, to: requester)
                }
            }
        }
    }

    private func takeRequester(_ id: Random128, _ origin: RequestDesk.Origin) -> RequestHandler.Requester? {
        if case .peer(let peer) = origin {
            .peer(peer, id: id)
        } else {
            replies.removeValue(forKey: id).map { .here($0) }
        }
    }

    // MARK: The route to all nodes

    func gatherLoadBalancerStatus(_ listener: String?, everyNode: Bool, uid: UInt32, reply: @escaping AdminReply) {
        let own: AdminResponse = loadBalancer.status(listener)
        guard everyNode, case .loadBalancer(let report) = own else { return reply(own) }
        let part: AdminRequest = .loadBalancerStatus(listener: listener, everyNode: false)
        peerRequests.gather(part, uid: uid, core: core, reply: reply) { $0.merged(into: report) }
    }

    func gatherSessions(uid: UInt32, reply: @escaping AdminReply) {
        guard core.state.protocolLevel >= AdminRequest.peerSessions.declaration.protocolLevel else {
            return reply(.serverSessions([:]))
        }
        let reachable: [NodeID] = core.otherNodes.filter(core.isHeard)
        peerRequests.gather(.peerSessions, uid: uid, core: core, reply: reply) { $0.summedSessions(of: reachable) }
    }

    func countSessions(for call: RequestHandler.PeerCall) {
        guard proxy.isRunning else { return respond(.serverSessions([:]), id: call.id, to: call.peer) }
        statsSocket.countSessions(reply: reply(to: call.peer, id: call.id))
    }

    func ask(_ name: NodeName, _ query: NodeQuery, uid: UInt32, reply: @escaping AdminReply) {
        if name == core.nodeName(core.id) { return route(query.request, uid: uid, reply: reply) }
        peerRequests.ask(name, query, uid: uid, core: core, reply: reply)
    }

    func stop(everyNode: Bool, uid: UInt32, reply: @escaping AdminReply) {
        guard everyNode else {
            reply(done)
            return beginLeaving()
        }
        guard core.consensus.isQuorate else { return stopAllAgents(uid: uid, reply: reply) }
        stopCluster(after: .stopAll, uid: uid, reply: reply)
    }

    func stop(for call: RequestHandler.PeerCall) {
        respond(done, id: call.id, to: call.peer)
        shutdown.markAwaited()
        if !shutdown.isLeaving { beginLeaving() }
    }

    /// Commits the stop first, so that no node is fenced for stopping and any majority can restart the cluster.
    private func stopCluster(after request: AdminRequest, uid: UInt32, reply: @escaping AdminReply) {
        submit(request, uid: uid) { [inbox] response in
            if case .failed = response { return reply(response) }
            inbox.put(.stopRecorded(uid: uid, reply: reply))
        }
    }

    /// Leaves while it asks the others to, so that nothing moves here only to be stopped again.
    func stopAllAgents(uid: UInt32, reply: @escaping AdminReply) {
        peerRequests.stop(core.otherNodes, uid: uid, core: core, reply: reply)
        if !shutdown.isLeaving { beginLeaving() }
    }

    /// Sends this node's history to the peer that asked, or completes it with that of the other nodes.
    func finishHistoryQuery(_ own: AdminResponse, for requester: DecisionHistory.Requester) {
        switch requester {
        case .peer(let peer, let id):
            history.finishQuery(id)
            respond(own, id: id, to: peer)
        case .operator(let request, let uid, let reply):
            guard let part = DecisionHistory.peerQuery(for: request, own: own) else { return reply(own) }
            peerRequests.gather(part, uid: uid, core: core, reply: reply) { replies in
                if case .history = part { replies.mergedHistory(own: own) } else { replies.firstDecision(own: own) }
            }
        }
    }
}
