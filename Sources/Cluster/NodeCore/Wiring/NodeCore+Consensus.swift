import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState

/// Runs consensus and routes its events.
extension NodeCore {
    /// Passes one input to consensus and acts on the result.
    mutating func step(_ input: Input, now: Instant, into effects: inout [NodeEffect]) {
        let ready: Ready = consensus.receive(input, now: now)
        if let batch: PersistBatch = ready.persist {
            effects.append(.persist(batch))
            disk.began(batch.id, now: now)
            applier.logWritten(through: consensus.lastIndex)
        }
        for outgoing in ready.sendNow { effects.append(.send(.consensus(outgoing.message), to: outgoing.to)) }
        if !ready.committed.isEmpty { applier.enqueue(ready.committed) }
        var wantsSnapshot: Bool = false
        var defersQuorum: Bool = false
        for event in ready.events {
            if case .wantSnapshot = event { wantsSnapshot = true }
            if case .quorum(let holds) = event {
                defersQuorum = holds && applier.hasBacklog
                if defersQuorum { continue }
            }
            handle(event, now: now, into: &effects)
        }
        if applier.hasBacklog { apply(applier.takeBacklog(), now: now, into: &effects) }
        // Recovery must see the new entries first. One may be an operator's confirmation that a node is off; fencing
        // that node would power it on again during the repair.
        if defersQuorum, consensus.isQuorate { handle(.quorum(true), now: now, into: &effects) }
        // Also after the new entries: an older snapshot may be useless, and consensus would ask again forever.
        if wantsSnapshot, applier.appliedIndex > consensus.snapshotIndex {
            effects.append(.snapshot(upTo: applier.appliedIndex, state))
        }
    }

    private mutating func handle(_ event: Event, now: Instant, into effects: inout [NodeEffect]) {
        switch event {
        case .becameLeader(let term, let recoverByLeaseAt):
            becomeLeader(term, recoverByLeaseAt: recoverByLeaseAt, now: now, into: &effects)
        case .deposed(let term):
            stopLeading(into: &effects)
            effects.append(.event(.deposed(term)))
        case .leaderChanged(let leader, let term):
            if leader == nil { contacts.leaderLost(now: now) }
            effects.append(.event(.leader(leader, term)))
            effects.append(.changed)
            // The new leader moves nothing until it knows what runs here.
            if let leader, leader != id, let report: NodeReport = peers.reports[id] {
                effects.append(.send(.report(report), to: leader))
            }
        case .leaseChanged(let end): leaseChanged(end, now: now, into: &effects)
        case .leaseLapsed(let node): updateLiveness(of: node, now: now, into: &effects)
        case .branchBegan: effects += [.event(.branchBegan), .changed]
        case .peer(let peer, let state):
            effects.append(.event(.peer(peer, state)))
            effects.append(.changed)
            updateAbsences(now: now)
            updateLiveness(of: peer, now: now, into: &effects)
            updateFenceableNodes(now: now, into: &effects)
            updateCircumstances(now: now, into: &effects)
            updateAnnouncements()
        case .peerRestarted(let peer, let incarnation): effects.append(.event(.peerRestarted(peer, incarnation)))
        case .proposalRefused(let token, let leader, let reason):
            proposals.refused(token, reason: reason, leader: leader, into: &effects)
        case .snapshotInstalled(let snapshot): install(snapshot, now: now, into: &effects)
        case .proposalAccepted, .wantSnapshot, .transferFailed: break
        case .quorum(let holds): quorumChanged(holds, now: now, into: &effects)
        case .fenceForQuorum(let voters):
            coldStart.abort()
            setQuorumTargets(voters, now: now, into: &effects)
        case .provenDead(let fact):
            effects.append(.event(.provenDead(fact)))
            if fact.proof == .poweredOff {
                recover(.provenOff(fact.node, fact.incarnation), now: now, into: &effects)
            }
        case .deathDisproved(let node, let incarnation):
            fences.audit.survived(node, incarnation, state: state, into: &effects)
        case .votersChanged(let voters, let isCommitted):
            effects.append(.event(.voters(voters, isCommitted: isCommitted)))
            effects.append(.changed)
            forgetFormerPeers()
        case .mustStop(let reason): effects.append(.mustStop(reason))
        case .left: effects.append(departure.finalEffect)
        case .beginsAnew: effects.append(.beginAnew)
        case .branchGaveWay(let branch): yieldedBranches.insert(branch.id)
        case .branchLost(let branch):
            effects.append(.event(.branchLost(to: branch)))
            departure.rejoin(on: branch)
            if !departure.hasBegun { beginLeaving(now: now, into: &effects) }
        }
    }

    mutating func updateQuorumSettings(now: Instant, into effects: inout [NodeEffect]) {
        step(.settings(QuorumSettings(self)), now: now, into: &effects)
        forgetFormerPeers()
    }

    mutating func updateService(now: Instant, into effects: inout [NodeEffect]) {
        guard settings.update(serves: servesInPair(at: now), primary: primaryInPair) else { return }
        updateQuorumSettings(now: now, into: &effects)
    }

    mutating func favorServingNode(now: Instant, into effects: inout [NodeEffect]) {
        updateService(now: now, into: &effects)
        if settings.updateYielding(isQuorate: consensus.isQuorate, canServe: consensus.isQuorate || sideCanServe) {
            updateQuorumSettings(now: now, into: &effects)
        }
        guard
            leadership.preference.isReviewDue(
                leader: consensus.leader,
                ownTerm: recovery == nil ? nil : consensus.term,
                now: now
            )
        else { return }
        guard let next: NodeID = leadership.preference.settled(on: betterLeader, now: now),
            mayTransfer(to: next, now: now)
        else { return }
        leadership.preference.transferBegan(to: next, now: now)
        step(.transferLeadership(to: next), now: now, into: &effects)
    }

    private var sideCanServe: Bool { ([id] + consensus.hears.nodes).contains { canServe($0) } }

    mutating func updateFenceableNodes(now: Instant, into effects: inout [NodeEffect]) {
        let nodes: NodeSet = peers.fenceableNodes { consensus.isHeard($0) }
        if settings.update(fenceable: nodes) { updateQuorumSettings(now: now, into: &effects) }
    }

    mutating func denyLeases(to nodes: Set<NodeID>, now: Instant, into effects: inout [NodeEffect]) {
        guard !faults.forgetDeniedLease, settings.update(deniedLeases: nodes) else { return }
        step(.denyLease(NodeSet(nodes)), now: now, into: &effects)
    }

    /// Sets what heartbeats carry about this node's applied state.
    mutating func updateOwnStatus(now: Instant, into effects: inout [NodeEffect]) {
        step(ConsensusSettings.ownStatus(of: state, digest: codec.digest(state)), now: now, into: &effects)
    }

    /// Sends the member list to a peer whose heartbeat shows that it may not know all members.
    mutating func sendContacts(to node: NodeID, _ heartbeat: Heartbeat, now: Instant, into effects: inout [NodeEffect])
    {
        let isOnOtherBranch: Bool = heartbeat.branch.id != consensus.branch.id
        // Nearly every heartbeat ends here.
        guard heartbeat.leader == nil || isOnOtherBranch, !heartbeat.hasLeft else { return }
        let peer: ContactDiscovery.Peer = ContactDiscovery.Peer(
            id: node,
            hasLeader: heartbeat.leader != nil,
            isOnOtherBranch: isOnOtherBranch,
            isBehind: consensus.isAhead(of: heartbeat),
            hears: heartbeat.hears
        )
        if let leader: NodeID = consensus.leader {
            guard contacts.mayNotKnow(leader, peer), state.configuration.node(leader) != nil else { return }
        } else {
            guard contacts.mayNotKnow(anyOf: consensus.hears, peer, now: now) else { return }
        }
        guard let level: UInt8 = level(with: node), level >= PeerMessage.contactsLevel,
            contacts.admitSend(to: node, now: now)
        else { return }
        // After a restart without a leader no entry is known to be committed, and the missing node may be in one.
        let nodes: [Node] = consensus.leader == nil ? newestNodes() : state.configuration.nodes
        effects.append(.send(.contacts(ContactList(nodes: nodes, appliedIndex: applier.appliedIndex)), to: node))
    }

    mutating func take(_ list: ContactList, from peer: NodeID, now: Instant, into effects: inout [NodeEffect]) {
        guard consensus.leader == nil || consensus.isMeeting else { return }
        let configured: NodeSet = NodeSet(state.configuration.nodes.map(\.id))
        guard contacts.learn(list, configured: configured, isSameBranch: consensus.sharesHistory(with: peer)) else {
            return
        }
        updateQuorumSettings(now: now, into: &effects)
        effects.append(.contacts(list.nodes))
    }
}

extension ConsensusCore {
    /// Whether a node is alive or suspect; true for this node.
    func isHeard(_ node: NodeID) -> Bool {
        if node == id { return true }
        switch state(of: node) {
        case .alive, .suspect: return true
        case .lost, .left, nil: return false
        }
    }

    /// Whether a peer was declared lost or has left; false for an unknown node.
    func isLost(_ node: NodeID) -> Bool {
        switch state(of: node) {
        case .lost, .left: true
        case .alive, .suspect, nil: false
        }
    }
}
