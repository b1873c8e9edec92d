import Consensus
import Primitives
import ReplicatedState

/// Connects `ColdStart` to consensus and fencing.
extension NodeCore {
    /// Whether this host has ruled out that others serve without it; the shell keeps that until the next boot.
    public var isAdmitted: Bool { coldStart.isAdmitted }
    /// What keeps a cluster with a shrunken voter set from coming up; nil for nothing.
    public var coldStartWait: ColdStartWait? { coldStart.wait }

    /// Runs at every tick, and so at least once in a heartbeat interval.
    mutating func reviewColdStart(now: Instant, into effects: inout [NodeEffect]) {
        if consensus.isQuorate, coldStart.isAtRest { return }
        let before: ColdStart = coldStart
        var bypassed: [NodeID]?
        if consensus.isQuorate {
            coldStart.admit()
        } else {
            bypassed = coldStart.review(consensus.attendance, own: id, state: state, now: now, into: &effects)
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
        step(.bypass(command, changes: previewingStoredLog().state.operatorChanges ?? 0), now: now, into: &effects)
    }
}
