import AdminAPI
import ClusterModel
import ClusterSetup
import Consensus
import Dispatch
import FenceRunner
import LinuxIO
import Logging
import NodeCore
import Primitives
import Recovery
import ReplicatedState

extension AgentLoop {
    /// Carries out what the core decided, in its order.
    func carryOut(_ effects: inout [NodeEffect]) {
        for effect in effects {
            switch effect {
            case .send(let message, let peer): links.send(.core(message), to: peer, now: Clock.monotonic())
            case .persist(let batch): disk.write(batch)
            case .snapshot(let index, let state):
                snapshots.async { [inbox] in inbox.put(.snapshot(upTo: index, WireCodec.codec.encodeState(state))) }
            case .lease(let end):
                leaseWord.end = end
                if end != nil, !operations.hasHadLease { needsRefresh = true }
                operations.renewLease(until: end)
            case .contacts(let nodes): meet(nodes)
            case .dropAllVirtualIPs:
                operations.dropAllVirtualIPs(of: core.state.configuration)
                skipDrains()
            case .suspendVirtualIPs:
                operations.suspendVirtualIPs()
                skipDrains()
            case .retain(let end): leaseWord.retention = end
            case .keepAnnouncing(let keeps): operations.keepAnnouncing(keeps)
            case .run(let operation): run(operation)
            case .cancel(let operation): cancel(operation)
            case .fence(let node, let incarnation, let plan): fence(node, incarnation, plan)
            case .powerOn(let node, let devices): fences.powerOn(node, named: name(of: node), by: devices)
            case .withdrawFence(let node, let incarnation):
                log.notice("no further order goes out to power off \(name(of: node))")
                fences.withdraw(node, incarnation: incarnation)
            case .checkFenceDevices(let number, let checks): fences.check(number: number, checks, name: name)
            case .fenceForQuorum(let node, let incarnation, let plan):
                log.warning("powering off \(name(of: node)): half of the voters needs proof that it is dead")
                fence(node, incarnation, plan)
            case .answer(let request, let outcome):
                var actions: [RequestDesk.Action] = []
                desk.takeOutcome(of: request, outcome, core: core, now: Clock.monotonic(), into: &actions)
                carryOut(actions)
            case .changed: needsRefresh = true
            case .event(let event):
                counters.note(event)
                record(event)
            case .left: beginWindDown()
            case .beginAnew: ending = .anew("this node goes on alone: its agent starts anew")
            case .rejoin(let mark): rejoin(mark)
            case .mustStop(let reason): ending = .fault(reason)
            }
        }
    }

    /// Nothing runs here any more: the next start begins in the other history.
    private func rejoin(_ mark: BranchMark) {
        hasLeft = true
        do {
            try BranchRecord(mark, former: core.incarnation).write(paths)
            ending = .anew("another history of this cluster goes on: the agent starts anew in it")
        } catch {
            ending = .fault("another history of this cluster goes on, and \(paths.rejoin) cannot be written: \(error)")
        }
    }

    private func fence(_ node: NodeID, _ incarnation: Incarnation, _ plan: FencingPlan) {
        let configuration = core.state.configuration
        guard let name = configuration.node(node)?.name else { return }
        fences.fence(
            node,
            named: name,
            incarnation: incarnation,
            plan: plan,
            timeout: configuration.properties.stonithTimeout.duration
        )
    }

    func carryOut(_ actions: [RequestDesk.Action]) {
        for action in actions {
            switch action {
            case .change(let change, let origin): feed(.change(change, origin))
            case .skipDrain(let target): feed(.skipDrain(target))
            case .forward(let id, let request, let uid, let peer):
                links.send(.request(id, request, uid: uid), to: peer, now: Clock.monotonic())
            case .read(let request, let origin, let id):
                guard let response = answerQuestion(request) else { break }
                switch origin {
                case .here(let reply): reply(response)
                case .peer(let peer): links.send(.answer(id, response), to: peer, now: Clock.monotonic())
                }
            case .answer(let id, let response, let peer):
                links.send(.answer(id, response), to: peer, now: Clock.monotonic())
            }
        }
    }

    /// What follows from state and peers, once per pass however often they changed.
    func refreshIfNeeded() {
        guard needsRefresh else { return }
        needsRefresh = false
        followKeys()
        followNodes()
        links.learn(clusterLevel: core.state.protocolLevel)
        joins.clusterLevel = core.state.protocolLevel
        links.setSilence(core.consensus.timing.suspectAfter)
        followListeners()
        followVirtualIPs()
        followArbiters()
        if watchedVersion != core.state.version {
            watchedVersion = core.state.version
            watch(.configuration(core.state.configuration))
        }
        if !hasLeft { guarding.update(core.state, on: core.id, ordered: operations.ordered) }
    }

    /// Tells the proxy what to do, but nothing of the past: an agent begins with its last snapshot, or with no listeners at all,
    /// and a proxy that has outlived the one before it knows better until the log has been applied again.
    private func followListeners() {
        hasCaughtUp = hasCaughtUp || core.hasReplayedLog
        guard hasCaughtUp else { return }
        let view = ProxyView(core: core)
        sticks.follow(view.listeners)
        proxy.update(view, secret: links.sealingSecret)
        sendSticks()
        if view.drains.newest > plannedStops.demands.newest { inbox.put(.drainProgress) }
        plannedStops.demands = view.drains
    }

    /// Nodes may have come or gone; one that is not in the applied configuration yet keeps the peers that it joined with.
    private func followNodes() {
        guard core.knowsItsPeers else { return }
        let nodes = core.state.configuration.nodes
        links.follow(nodes, in: &poller)
        followOwnAddress(in: nodes)
        record.keep(nodes)
    }

    /// Others are named who are part of the cluster by now; all that were known stay.
    private func meet(_ nodes: [Node]) {
        let all = AgentParts.merge(links.nodes, nodes)
        log.notice("the cluster has nodes now that this one does not know from its log: \(all.map(\.name))")
        links.follow(all, in: &poller)
        record.keep(all)
    }

    /// Gives the watch over fence devices one input and carries out what it decides.
    func watch(_ input: FenceWatch.Input) {
        var effects: [FenceWatch.Effect] = []
        watch.receive(input, now: Clock.monotonic(), wallClock: Clock.wallMilliseconds(), into: &effects)
        for effect in effects {
            switch effect {
            case .check(let number, let device, let nodes, let timeout):
                fences.check(number: number, DeviceCheckup(device, nodes: nodes, timeout: timeout))
            case .changed(let checks): feed(.fenceable(Set(checks.fenceable), checks: checks.checks))
            }
        }
    }

    /// Whatever may end with the lease stands in the guard's list before it is started.
    private func run(_ operation: Operation) {
        if operation.kind == .start {
            operations.note(operation)
            guarding.update(core.state, on: core.id, ordered: operations.ordered)
            if let objection = guarding.objection(to: operation.resource.instance) {
                inbox.put(.operationEnded(operation.resource.name, operation: operation.id, .failed(objection)))
                return
            }
        }
        if !drainBefore(operation) { operations.run(operation) }
    }

    /// How operators know a node.
    func name(of node: NodeID) -> NodeName { core.state.configuration.node(node)?.name ?? node.description }

    private func record(_ event: NodeEvent) {
        switch event {
        case .leader(let leader, let term):
            log.notice("\(leader.map { "following \(name(of: $0))" } ?? "no leader") in term \(term)")
        case .elected(let term): log.notice("this node leads in term \(term)")
        case .deposed(let term): log.notice("this node does not lead any more (term \(term))")
        case .peer(let peer, let state):
            noteReturn(of: peer, state)
            log.notice("\(name(of: peer)) is \(Self.describe(state))")
        case .peerRestarted(let peer, let incarnation):
            log.notice("the agent of \(name(of: peer)) was started again (incarnation \(incarnation))")
        case .notice(let notice):
            if case .blocked(let resource, let reason) = notice {
                log.notice("\(resource): \(NoticeText.describe(reason, name: name))")
            } else if let text = NoticeText.warning(notice, name: name) {
                log.warning("\(text)")
            }
        case .quorum(let holds):
            if holds { log.notice("a quorum answers") } else { log.warning("no quorum answers: nothing is started") }
        case .provenDead(let fact):
            log.notice("incarnation \(fact.incarnation) of \(name(of: fact.node)) is known dead (\(fact.proof))")
        case .deathDisproved(let node, let incarnation, let devices):
            let names = devices.isEmpty ? "what reported it off" : devices.joined(separator: " and ")
            log.critical("incarnation \(incarnation) of \(name(of: node)) runs, so \(names) cannot be trusted")
        case .voters(let voters, isCommitted: true):
            let names = voters.set.voters.map { "\(name(of: $0.node)) (incarnation \($0.incarnation))" }
            log.notice("voters: \(names.joined(separator: ", "))")
        case .voters: break
        case .quorumFencingFails(let reason): log.error("no quorum, and no proof that the others are dead: \(reason)")
        case .branchLost(let mark):
            isLeaving = true
            log.warning(
                "another history of this cluster goes on, that of \(name(of: mark.founder)): this node stops all"
            )
        case .stopsWithAll:
            isAwaited = true
            isLeaving = true
            log.notice("leaving: all nodes are being stopped")
        case .stalled: break
        case .storage(let fault?): log.error("\(fault): this node takes no part until it can write again")
        case .storage(nil): log.notice("the disk takes writes again: this node takes part")
        case .leaseLost: log.warning("the lease ended: virtual IPs are silent, and what requires a lease is stopped")
        case .applied(let change): record(change)
        }
    }

    /// When a peer is back, a partition may have healed: neighbours may have heard another owner of an address.
    private func noteReturn(of peer: NodeID, _ state: PeerState) {
        switch state {
        case .lost: lostPeers.insert(peer)
        case .alive: if lostPeers.remove(peer) != nil { operations.announceAgain() }
        case .suspect, .left: break
        }
    }

    private func record(_ change: Change) {
        switch change {
        case .configure, .amend: log.info("configuration \(core.state.version)")
        case .assign(let assignments):
            for assignment in assignments { log.notice("\(assignment.resource) goes to \(name(of: assignment.node))") }
        case .release(let resource, _): log.info("\(resource) is free")
        case .fenceOrdered(let node, _, let reason): log.warning("powering off \(name(of: node)): \(reason)")
        case .fenceEnded(let node, _, nil, _): log.warning("\(name(of: node)) is powered off")
        case .fenceEnded(let node, _, let failure?, _): log.error("powering off \(name(of: node)) failed: \(failure)")
        case .failure(let resource, let node, let reason, _, _, _, _):
            log.warning("\(resource) failed on \(name(of: node)): \(reason)")
        case .found(let resource, let node, _, let besides):
            let place = besides.map { ", while \(name(of: $0)) had it" } ?? ""
            log.warning("\(resource) was found running on \(name(of: node)) without an order\(place)")
        case .left(let node, _): log.notice("\(name(of: node)) has left")
        case .fenceConfirmed(let node, _): log.warning("an operator says that \(name(of: node)) is off")
        case .stopAll: log.notice("an operator stops all nodes")
        case .historyGaveWay: log.notice("another history of this cluster has given way to this one for good")
        case .raiseLevel(let level): log.notice("the cluster is at level \(level) of the protocol from now on")
        case .watchdog(let node, _, let armed):
            log.info("the watchdog of \(name(of: node)) is \(armed == nil ? "not armed" : "armed")")
        case .stopAllEnded: log.notice("the cluster runs again after all nodes were stopped")
        case .ban(let resource, let node, let end):
            let text =
                switch end {
                case .time(let time): " for \(time)"
                case .nodeIsBack: " until that is back"
                case nil: ""
                }
            log.notice("\(resource) is banned from \(name(of: node))\(text)")
        case .clear(let resource, _): log.info("orders about the place of \(resource) have ended")
        case .drain(let resource, _, let scope):
            log.info("\(resource): \(scope == nil ? "the drain is cancelled" : "draining its servers before the stop")")
        case .restart(let resource, _): log.notice("an operator restarts \(resource)")
        case .adopt(let node, _, _, let units):
            log.notice(
                "the restarted agent of \(name(of: node)) keeps \(units.map(\.resource).joined(separator: ", "))"
            )
        case .announce, .cleanup, .move, .moveEnded, .attributes, .installKey, .useKey, .retireKeys, .addresses: break
        }
    }

    private static func describe(_ state: PeerState) -> String {
        switch state {
        case .alive(holdsLease: true): "online"
        case .alive(holdsLease: false): "heard, without a lease"
        case .suspect: "suspect"
        case .lost: "lost"
        case .left: "gone: it has left"
        }
    }
}
