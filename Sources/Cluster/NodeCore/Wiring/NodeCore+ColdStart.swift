import Consensus
import Primitives
public import ReplicatedState

/// Connects `ColdStart` to consensus and fencing.
extension NodeCore {
    /// Whether this host has ruled out that others serve without it; the shell keeps that until the next boot.
    public var isAdmitted: Bool { coldStart.isAdmitted }
    /// What keeps a cluster with a shrunken voter set from coming up; nil for nothing.
    public var coldStartWait: ColdStartWait? { coldStart.wait }

    /// What the shell must store before this node yields its branch; nil to keep what it has stored.
    public var attributesToKeep: PermanentAttributes? {
        let last: ClusterState = storedState
        return consensus.isNewcomer || last.awaitsAttributes(from: id) ? nil : last.attributesToKeep
    }

    /// Offers the attributes of this node's former branch to the leader.
    mutating func returnAttributes(now: Instant, into effects: inout [NodeEffect]) {
        guard let leader: NodeID = consensus.leader,
            let attributes: PermanentAttributes = formerAttributes.takeDue(from: id, state, now: now)
        else { return }
        guard leader != id else { return take(attributes, from: id, now: now, into: &effects) }
        effects.append(.send(.attributes(attributes), to: leader))
    }

    mutating func take(
        _ attributes: PermanentAttributes,
        from node: NodeID,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        guard isLeading, consensus.decides(at: now), state.awaitsAttributes(from: node) else { return }
        let attributes: PermanentAttributes = faults.keepStaleAttributes ? state.attributesToKeep : attributes
        proposeOwn(.attributesReturned(node, attributes), now: now, into: &effects)
    }

    /// Runs at every tick, and so at least once in a heartbeat interval.
    mutating func reviewColdStart(now: Instant, into effects: inout [NodeEffect]) {
        if consensus.isQuorate, coldStart.isAtRest { return }
        let before: ColdStart = coldStart
        var bypassed: [NodeID]?
        if consensus.isQuorate {
            coldStart.admit()
        } else {
            bypassed = coldStart.review(
                consensus.attendance,
                own: id,
                state: state,
                confirmed: confirmations.nodes,
                now: now,
                into: &effects
            )
        }
        if faults.leadAfterBoot, case .others? = coldStart.wait, consensus.branch == .origin { coldStart.admit() }
        if (coldStart.isAdmitted, coldStart.wait) != (before.isAdmitted, before.wait) { effects.append(.changed) }
        if (coldStart.holdsBack, coldStart.isFounding) != (before.holdsBack, before.isFounding) {
            updateQuorumSettings(now: now, into: &effects)
        }
        if coldStart.targets != before.targets {
            let voters: [Voter] = coldStart.targets.map { Voter(node: $0, incarnation: newestIncarnation(of: $0)) }
            setQuorumTargets(voters, now: now, into: &effects)
        }
        guard let bypassed else { return }
        // The bypassed nodes must yield when they return, whatever changes they have.
        yieldedBranches.insert(consensus.branch.id)
        let command: [UInt8] = codec.encodeCommand(Command(change: .bypass(bypassed), proposedAt: wallClock))
        step(.bypass(command, changes: storedState.operatorChanges ?? 0), now: now, into: &effects)
    }
}
