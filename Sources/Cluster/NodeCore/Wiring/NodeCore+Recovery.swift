import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState

/// Runs recovery while this node leads, and keeps it informed of quorum and liveness.
extension NodeCore {
    mutating func becomeLeader(
        _ term: Term,
        recoverByLeaseAt: Instant,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        leadership.begin(term)
        peers.forgetReports(except: id)
        recovery = RecoveryCore(
            term: term,
            leader: id,
            recoverByLeaseAt: recoverByLeaseAt,
            grace: consensus.timing.grace,
            denied: settings.deniedLeases,
            now: now
        )
        recovery?.faults = faults.recovery
        recovery?.absences = absences
        recovery?.isInSafeMode = isInSafeMode
        recover(.quorate(false), now: now, into: &effects)
        leadership.reportedQuorum(false)
        for fact in consensus.deathFacts.list where fact.proof == .poweredOff {
            recover(.provenOff(fact.node, fact.incarnation), now: now, into: &effects)
        }
        effects.append(.event(.elected(term)))
        updateAllLiveness(now: now, into: &effects)
        if let own: NodeReport = peers.reports[id] { recover(.report(own), now: now, into: &effects) }
    }

    mutating func stopLeading(into effects: inout [NodeEffect]) {
        // The next leader continues or cancels these fences; this node must not cut the power after that.
        for (node, incarnation) in recovery?.fencing.sorted(by: { $0.key < $1.key }) ?? [] {
            withdrawRecoveryFence(of: node, incarnation, into: &effects)
        }
        leadership.begin(nil)
        recovery = nil
        recoveryEffects.forget()
        proposals.abortAll(into: &effects)
        effects.append(.changed)
    }

    /// Passes a gain or loss of quorum on.
    ///
    /// What recovery knew about leases is void after a loss, so it first gets the liveness of every node again.
    mutating func quorumChanged(_ holds: Bool, now: Instant, into effects: inout [NodeEffect]) {
        effects.append(.event(.quorum(holds)))
        effects.append(.changed)
        guard leadership.isElected else { return }
        if holds {
            updateAllLiveness(now: now, into: &effects)
            guard consensus.decides(at: now) else { return }
        }
        leadership.reportedQuorum(holds)
        recover(.quorate(holds), now: now, into: &effects)
    }

    mutating func updateLiveness(of node: NodeID, now: Instant, into effects: inout [NodeEffect]) {
        guard leadership.isElected, let liveness: NodeLiveness = liveness(of: node, now: now) else { return }
        // First, because recovery acts on a loss at once.
        if case .lost = liveness { updateHeardElsewhere(now: now, into: &effects) }
        recover(.node(node, liveness), now: now, into: &effects)
    }

    mutating func updateAllLiveness(now: Instant, into effects: inout [NodeEffect]) {
        for node in state.configuration.nodes { updateLiveness(of: node.id, now: now, into: &effects) }
    }

    /// Consensus stops watching a node, without an event, once it is neither a member nor a voter.
    mutating func forgetFormerPeers() {
        guard leadership.isElected else { return }
        let (own, consensus): (NodeID, ConsensusCore) = (id, consensus)
        recovery?.forgetNodes { $0 == own || consensus.isPeer($0) }
    }

    /// Passes on which lost nodes a voter with a lease still hears.
    mutating func updateHeardElsewhere(now: Instant, into effects: inout [NodeEffect]) {
        guard leadership.isElected, !faults.forgetHeardElsewhere else { return }
        let changed: NodeSet? = leadership.update(heardElsewhere: consensus.lostAndHeardByLeaseHolders) {
            consensus.state(of: $0) == .suspect
        }
        if let changed { recover(.heardElsewhere(Set(changed.nodes)), now: now, into: &effects) }
    }

    /// Passes one input to recovery, if this node leads, and acts on the result.
    mutating func recover(_ input: RecoveryInput, now: Instant, into effects: inout [NodeEffect]) {
        guard leadership.isElected else { return }
        if leadership.isQuorate, !consensus.decides(at: now) {
            leadership.reportedQuorum(false)
            recover(.quorate(false), now: now, into: &effects)
        }
        let time: WallTime = wallTime
        recovery?.wallTime = time
        let (applied, last): (LogIndex, LogIndex) = (applier.appliedIndex, consensus.lastIndex)
        recovery?.log.last = last
        if case .applied = input { recovery?.log.applied = applied }
        recovery?.receive(input, now: now, into: &recoveryEffects.effects)
        guard recoveryEffects.begin() else { return }
        while let effect: RecoveryEffect = recoveryEffects.next() { perform(effect, now: now, into: &effects) }
    }

    private mutating func perform(_ effect: RecoveryEffect, now: Instant, into effects: inout [NodeEffect]) {
        switch effect {
        case .propose(let change): proposeOwn(change, now: now, into: &effects)
        case .send(var sheet, let node):
            if sheet.notify != nil || state.configuration.hasPromotableClone { sheet.after = applier.appliedIndex }
            if node == id {
                take(sheet, from: id, now: now, into: &effects)
            } else {
                effects.append(.send(.sheet(sheet), to: node))
            }
        case .fence(let node, let incarnation, let plan):
            // An earlier effect in the queue may have committed an operator's confirmation that the node is off.
            if let known: FenceRecord = state.fences[node], known.outcome == .verified, known.incarnation >= incarnation
            {
                let result: RecoveryInput = .fenceResult(node: node, incarnation: incarnation, failure: nil)
                return recover(result, now: now, into: &effects)
            }
            fences.fence(node, incarnation, plan, FenceContext(self, now: now), into: &effects)
        case .withdrawFence(let node, let incarnation): withdrawRecoveryFence(of: node, incarnation, into: &effects)
        case .readPower(let query, let plan):
            fences.dispatcher.readPower(query, plan, FenceContext(self, now: now), into: &effects)
        case .denyLease(let nodes): denyLeases(to: nodes, now: now, into: &effects)
        case .stepDown: step(.transferLeadership(to: nil), now: now, into: &effects)
        case .unready(let unit, let given, let reason): effects.append(.unready(unit, given, reason: reason))
        case .notice(let notice):
            effects.append(.event(.notice(notice)))
            effects.append(.changed)
        }
    }

    /// Stores a node's report, and passes it to recovery if this node leads.
    mutating func take(_ report: NodeReport, now: Instant, into effects: inout [NodeEffect]) {
        let update: PeerRegistry.Update = peers.store(report)
        guard update != .stale else { return }
        systemUUIDs.take(report, state: state)
        if report.health?.takeover?.reached != nil { areReachedPortsDue = true }
        recover(.report(report), now: now, into: &effects)
        if report.storageFault != nil { updateLiveness(of: report.node, now: now, into: &effects) }
        updateFenceableNodes(now: now, into: &effects)
        if update == .changed { effects.append(.changed) }
    }
}
