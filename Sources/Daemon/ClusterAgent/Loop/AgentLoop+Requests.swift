import AdminAPI
import ClusterModel
import Consensus
import LinuxIO
import Logging
import NodeCore
import Primitives
import Recovery
import ReplicatedState

/// Hands each admin request to its handler, along the route that the request declares.
extension AgentLoop {
    /// Routes a request from this node's admin socket.
    func route(_ request: AdminRequest, uid: UInt32, reply: @escaping AdminReply) {
        switch request.declaration.route {
        case .local: handleLocally(request, uid: uid, reply: reply)
        case .leader: handleOnLeader(request, uid: uid, reply: reply)
        case .allNodes: handleOnAllNodes(request, uid: uid, reply: reply)
        }
    }

    /// Routes a request from a peer, which repeats it until it gets a response.
    func route(_ request: AdminRequest, id: Random128, uid: UInt32, from peer: NodeID) {
        switch request.declaration.route {
        case .local: break
        case .allNodes: handleOwnPart(of: request, id: id, uid: uid, from: peer)
        case .leader:
            if case .confirmOff(let node) = request, !core.consensus.isQuorate,
                let response = confirmForQuorum(node, RequestOrigin(id: id, node: peer, uid: uid))
            {
                return respond(response, id: id, to: peer)
            }
            submit(request, id: id, uid: uid, origin: .peer(peer))
        }
    }

    func respond(_ response: AdminResponse, id: Random128, to peer: NodeID) {
        links.send(.answer(id, response), to: peer, now: Clock.monotonic())
    }

    private var done: AdminResponse { .done(version: core.state.version, notes: []) }

    private var loadBalancer: LoadBalancerQueries { LoadBalancerQueries(core: core, proxy: proxy) }

    private var statusBuilder: StatusBuilder {
        StatusBuilder(core: core, now: Clock.monotonic(), arbiterWatch: arbiter.watch)
    }

    // MARK: The local route

    private func handleLocally(_ request: AdminRequest, uid: UInt32, reply: @escaping AdminReply) {
        switch request {
        case .quorumStatus:
            var builder: StatusBuilder = statusBuilder
            builder.wallClock = Clock.wallMilliseconds()
            statusPreview.answer(from: builder, reply: reply) { .quorum($0.quorum()) }
        case .timing: reply(.timing(statusBuilder.timing()))
        case .timeline(let query): timeline.answer(query, reply: reply)
        case .nodeProgress: reply(.nodeProgress(NodeProgress(core: core, proxy: proxy.progress)))
        case .versions(let query):
            statusPreview.answer(from: core, reply: reply) { VersionReader($0).answer(query, uid: uid) }
        case .certificates:
            statusPreview.answer(from: core, reply: reply) {
                .certificates(CertificateView.all(in: $0.state, on: $0.id))
            }
        case .keyStatus: reply(.keys(KeyView(core)))
        case .linkStatus: reply(.links(links.views(core.state.configuration)))
        case .exchanges(let listener, let last): loadBalancer.exchanges(listener, last: last, reply: reply)
        case .accessLog(let request): loadBalancer.accessLog(request, reply: reply)
        case .stickTable(let listener, let last): reply(sticks.table(of: listener, last: last, core: core))
        case .storeSticks(let listener, let entries): reply(sticks.store(entries, in: listener, core: core))
        case .clearSticks(let listener, let client): reply(sticks.clear(listener, client: client, core: core))
        case .fencing(let query): fencing.answer(query, status: statusBuilder, reply: reply)
        case .resourceAgents(let query): resources.answer(query, reply: reply)
        case .reportPiece(let query): reply(reports.answer(query))
        case .facts:
            let visible: RecordedAttributes = attributes.visible(over: core.state.recorded)
            reply(.facts(ClusterFacts(statusBuilder, attributes: visible, joinedAs: membership.joinedName)))
        case .debugStart(let resource):
            submit(.status, uid: uid) { [inbox] in inbox.put(.debugStart(resource, $0, reply: reply)) }
        case .note(let changes, let delay): setAttributes(changes, delay: delay, reply: reply)
        case .token(let node): reply(membership.issueToken(for: node, core: core))
        case .stopNode(let name):
            guard let node = core.otherNode(named: name) else { return reply(.failed(.noOtherNode(name, core))) }
            peerRequests.stop([node], uid: uid, core: core, reply: reply)
        case .unblock(let dead): reply(unblock(dead, uid: uid))
        default: reply(.failed(.noHandler))
        }
    }

    private func unblock(_ names: [NodeName], uid: UInt32) -> AdminResponse {
        switch QuorumOverride.unblock(dead: names, core: core) {
        case .refused(let failure): return .failed(failure)
        case .allowed(let dead):
            guard let branch = try? SystemRandom.random128() else { return .failed(.noRandomness) }
            log.warning("an operator declares \(names.joined(separator: ", ")) dead: this node continues alone")
            timeline.quorumForced(without: names, uid: uid, core: core)
            feed(.actAlone(dead, branchID: branch.low))
            let note: String = "this node continues alone; the others rejoin it when they are reachable"
            return .done(version: core.state.version, notes: [note])
        }
    }

    /// Whether the leader can be asked to record node attributes.
    var canRecordAttributes: Bool {
        core.state.protocolLevel >= AttributeWriter.protocolLevel && core.consensus.leader != nil
    }

    private func setAttributes(_ changes: [AttributeChange], delay: Milliseconds, reply: @escaping AdminReply) {
        let (recorded, now): (RecordedAttributes?, Instant) = (core.state.recorded, Clock.monotonic())
        switch attributes.set(changes, delay: delay, recorded, canRecord: canRecordAttributes, now: now, reply: reply) {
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

    private func handleOnLeader(_ request: AdminRequest, uid: UInt32, reply: @escaping AdminReply) {
        switch request {
        case .status:
            let local: LocalStatus = localStatus
            submit(request, uid: uid) { reply(local.added(to: $0)) }
        case .confirmOff(let node) where !core.consensus.isQuorate: confirmWithoutQuorum(node, uid: uid, reply: reply)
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

    /// Answers a query on the leader, or on any node while there is none.
    ///
    /// `RequestDesk` handles the changes.
    private func answerAsLeader(_ query: AdminRequest) -> AdminResponse {
        switch query {
        case .status: .status(status(forPeer: true).status(digest: core.consensus.configurationDigest))
        case .configuration: .configuration(core.state.configuration, version: core.state.version)
        case .settlement: .settlement(SettlementAnswer(core: core, isQuorate: statusBuilder.isQuorate).view())
        case .failoverCheck(let node): FailoverCheck(core: core, now: Clock.monotonic()).answer(node)
        case .placement(let resource): PlacementAnswer(core: core).answer(resource)
        default: .failed(.noHandler)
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
        builder.foreignLevels = links.foreignLevels
        return builder
    }

    /// Takes `haven stonith confirm` here or at the node that fences for this half; otherwise it waits for a leader.
    private func confirmWithoutQuorum(_ name: NodeName, uid: UInt32, reply: @escaping AdminReply) {
        if let id = try? SystemRandom.random128(),
            let response = confirmForQuorum(name, RequestOrigin(id: id, node: core.id, uid: uid))
        {
            return reply(response)
        }
        guard let holder = core.consensus.announcedHolder else {
            return submit(.confirmOff(node: name), uid: uid, reply: reply)
        }
        peerRequests.confirmOff(name, at: holder, uid: uid, core: core, reply: reply)
    }

    /// Returns nil unless this node needs that one fenced to regain quorum.
    private func confirmForQuorum(_ name: NodeName, _ origin: RequestOrigin) -> AdminResponse? {
        guard let node = QuorumOverride.fenceTarget(named: name, core: core) else { return nil }
        log.warning("an operator confirmed that \(name) is off")
        feed(.confirmedOff(node, origin))
        return .done(version: core.state.version, notes: QuorumOverride.remainingTargets(core: core))
    }

    private func submit(_ request: AdminRequest, uid: UInt32, reply: @escaping AdminReply) {
        guard let id = try? SystemRandom.random128() else { return reply(.failed(.noRandomness)) }
        submit(request, id: id, uid: uid, origin: .here(reply))
    }

    private func submit(_ request: AdminRequest, id: Random128, uid: UInt32, origin: RequestDesk.Origin) {
        var actions: [RequestDesk.Action] = []
        let now: Instant = Clock.monotonic()
        leaderRequests.take(request, id: id, uid: uid, origin: origin, core: core, now: now, into: &actions)
        execute(actions)
    }

    func advanceLeaderRequests() {
        guard !leaderRequests.pending.isEmpty else { return }
        var actions: [RequestDesk.Action] = []
        leaderRequests.advance(core: core, now: Clock.monotonic(), into: &actions)
        execute(actions)
    }

    func execute(_ actions: [RequestDesk.Action]) {
        for action in actions {
            switch action {
            case .change(let change, let origin): feed(.change(change, origin))
            case .skipDrain(let target): feed(.skipDrain(target))
            case .forward(let id, let request, let uid, let peer):
                links.send(.request(id, request, uid: uid), to: peer, now: Clock.monotonic())
            case .read(.status, .here(let reply), _):
                statusPreview.answer(from: status(forPeer: false), reply: reply) { builder in
                    .status(builder.status(digest: builder.core.consensus.configurationDigest))
                }
            case .read(.forecast(let supposition), .here(let reply), _):
                forecasts.answer(supposition, core: core, health: proxy.reportedListeners, reply: reply)
            case .read(.forecast(let supposition), .peer(let peer), let id):
                forecasts.answer(supposition, core: core, health: proxy.reportedListeners, id: id) { [inbox] in
                    inbox.put(.peerResponse($0, id: id, to: peer))
                }
            case .read(let query, .here(let reply), _): reply(answerAsLeader(query))
            case .read(let query, .peer(let peer), let id): respond(answerAsLeader(query), id: id, to: peer)
            case .answer(let id, let response, let peer): respond(response, id: id, to: peer)
            }
        }
    }

    // MARK: The route to all nodes

    private func handleOnAllNodes(_ request: AdminRequest, uid: UInt32, reply: @escaping AdminReply) {
        switch request {
        case .loadBalancerStatus(let listener, let everyNode):
            let own: AdminResponse = loadBalancer.status(listener)
            guard everyNode, case .loadBalancer(let report) = own else { return reply(own) }
            let part: AdminRequest = .loadBalancerStatus(listener: listener, everyNode: false)
            peerRequests.gather(part, uid: uid, core: core, reply: reply) { $0.merged(into: report) }
        case .peerSessions:
            guard core.state.protocolLevel >= request.declaration.protocolLevel else {
                return reply(.serverSessions([:]))
            }
            let reachable: [NodeID] = core.otherNodes.filter(core.isHeard)
            peerRequests.gather(request, uid: uid, core: core, reply: reply) { $0.summedSessions(of: reachable) }
        case .onNode(let name, let query):
            if name == core.nodeName(core.id) { return route(query.request, uid: uid, reply: reply) }
            peerRequests.ask(name, query, uid: uid, core: core, reply: reply)
        case .history, .decision: history.lookUp(request, for: .operator(request, uid: uid, reply: reply))
        case .fencing(let query): fencing.answer(query, status: statusBuilder, reply: reply)
        case .testAlerts(let names, let version, let everyNode):
            testAlerts(names, version: version, everyNode: everyNode, uid: uid, reply: reply)
        case .stop(everyNode: false):
            reply(done)
            beginLeaving()
        case .stop(everyNode: true):
            guard core.consensus.isQuorate else { return stopAllAgents(uid: uid, reply: reply) }
            stopCluster(after: .stopAll, uid: uid, reply: reply)
        default: reply(.failed(.noHandler))
        }
    }

    /// Handles this node's part of a request that a peer sent to all nodes.
    private func handleOwnPart(of request: AdminRequest, id: Random128, uid: UInt32, from peer: NodeID) {
        switch request {
        case .onNode(_, let query):
            route(query.request, uid: uid) { [inbox] in inbox.put(.peerResponse($0, id: id, to: peer)) }
        case .loadBalancerStatus(let listener, _): respond(loadBalancer.status(listener), id: id, to: peer)
        case .peerSessions:
            guard proxy.isRunning else { return respond(.serverSessions([:]), id: id, to: peer) }
            statsSocket.countSessions { [inbox] in inbox.put(.peerResponse($0, id: id, to: peer)) }
        case .history, .decision:
            history.lookUp(request, id: id, for: peer, properties: core.state.configuration.properties)
        case .testAlerts(let names, let version, _): testAlerts(names, version: version, id: id, for: peer)
        case .fencing(.check(let devices)): fencing.monitor(.askAgain(devices), feed: feed)
        case .stop:
            respond(done, id: id, to: peer)
            shutdown.markAwaited()
            if !shutdown.isLeaving { beginLeaving() }
        default: break
        }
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
