import Consensus
import LinuxIO
import Logging
import NodeCore
import Recovery
import ReplicatedState
import RequestCore

/// Hands each effect of the core to the subsystem that executes it.
extension AgentLoop {
    /// Executes effects in the order in which the core produced them, on which safety depends.
    ///
    /// An answer can feed the core the next change, whose log entry must not overtake one that is still queued.
    func execute(_ effects: [NodeEffect]) {
        pendingEffects.effects += effects
        guard pendingEffects.begin() else { return }
        while let effect: NodeEffect = pendingEffects.next() {
            switch effect {
            case .send(.report(let report), let leader): unsentReport = (.report(report), leader)
            case .send(let message, let peer): links.send(.core(message), to: peer, now: Clock.monotonic())
            case .persist(let batch): storage.write(batch)
            case .snapshot(let index, let state): storage.encodeSnapshot(of: state, upTo: index)
            case .lease(let end):
                if end != nil, !resources.hasHadLease { needsRefresh = true }
                resources.renewLease(until: end)
            case .contacts(let nodes): membership.addContacts(nodes)
            case .addressTable(let table): if let input: NodeInput = resources.apply(table) { feed(input) }
            case .probeAddresses(let virtual): addresses.probeOwners(of: virtual)
            case .deferKills(let deadline): resources.deferKills(until: deadline)
            case .run(let operation): resources.run(operation, state: core.state)
            case .abortStop(let operation): resources.abortStop(operation)
            case .cancel(let operation): resources.cancel(operation)
            case .fence(let node, let incarnation, let plan):
                fencing.fence(node, incarnation, plan: plan, configuration: core.state.configuration)
            case .readPower(let query, let plan): fencing.readPower(query, of: core.nodeName(query.node), by: plan)
            case .powerOn(let node, let devices): fencing.powerOn(node, named: core.nodeName(node), by: devices)
            case .withdrawFence(let node, let incarnation):
                log.notice("no further attempt is made to fence \(core.nodeName(node))")
                fencing.withdraw(node, incarnation)
            case .abortFence(let node, let incarnation): fencing.abort(node, incarnation)
            case .checkFenceDevices(let number, let checks):
                fencing.check(checks, number: number, configuration: core.state.configuration)
            case .fenceForQuorum(let node, let incarnation, let plan):
                let side: String = core.coldStartWait == nil ? "half of the voters" : "the majority"
                log.warning("fencing \(core.nodeName(node)): \(side) has quorum only once it is off")
                fencing.fence(node, incarnation, plan: plan, configuration: core.state.configuration)
            case .answer(let request, let outcome):
                execute(leaderRequests.takeOutcome(of: request, outcome, core: core, now: Clock.monotonic()))
            case .changed: needsRefresh = true
            case .unready: break
            case .event(let event): handle(event)
            case .releaseGuard: resources.releaseGuard()
            case .left: beginWindDown()
            case .beginAnew: exit = .restart("this node continues alone: its agent restarts")
            case .rejoin(let mark):
                shutdown.markLeft()
                exit = storage.recordRejoin(
                    mark,
                    former: core.incarnation,
                    key: links.rotatedKey,
                    discarding: core.stateDiscarded(for: mark),
                    keeping: core.attributesToKeep
                )
            case .handOver(let reason):
                exit = .fault("a service is failing too, so the other node must take over: \(reason)")
            case .mustStop(let reason): exit = .fault(reason)
            }
        }
    }

    private func handle(_ event: NodeEvent) {
        switch event {
        case .peer(let peer, let state): addresses.peerChanged(peer, to: state)
        case .branchBegan: membership.follow(core.consensus.branch)
        case .quorumFencingFails where core.awaitedFences.isEmpty && !core.wantedDead.isEmpty: return
        case .branchLost: shutdown.beginLeaving()
        case .stopsWithAll:
            shutdown.markAwaited()
            shutdown.beginLeaving()
        default: break
        }
        diagnostics.record(event, core: core)
    }

    /// Ends the proxy and the guard while the heartbeats continue.
    ///
    /// The guard must not wait for the agent's exit. That can be minutes away, and the watchdog is no longer fed.
    private func beginWindDown() {
        shutdown.markLeft()
        resources.releaseGuard()
        proxy.shutDown()
        shutdown.beginWindDown(heartbeatInterval: core.consensus.timing.heartbeatInterval)
    }
}
