import Primitives

/// Chooses a leader's next change of the voter set (RULES 4.2-a, b and d).
struct VoterPlanner {
    private let quorum: Quorum
    private let settings: QuorumSettings
    private let records: [PeerRecord]
    private let uncounted: NodeSet
    private let census: PledgeCensus?
    private let committed: LogIndex
    private let votersIndex: LogIndex
    private let timing: ConsensusTiming
    private let clock: Instant

    init(_ core: borrowing ConsensusCore) {
        (quorum, settings, records, census) = (core.quorum, core.settings, core.records, core.leadership?.census)
        (committed, votersIndex, timing, clock) = (core.committed, core.history.newest.index, core.timing, core.clock)
        var uncounted: NodeSet = NodeSet()
        for slot in records.indices where !core.counts(at: slot) { uncounted.insert(records[slot].id) }
        self.uncounted = uncounted
    }

    private var id: NodeID { quorum.own.node }

    private func pledgesPermit(_ set: VoterSet) -> Bool {
        guard settings.usesPledges, let census else { return true }
        let upToDate: NodeSet = NodeSet(records.filter { $0.progress.match >= votersIndex }.map(\.id) + [id])
        let since: Instant = clock - timing.lease
        return census.permitsChange(to: set.nodes, quorum, upToDate: upToDate, members: settings.members, since: since)
    }

    func next(after set: VoterSet) -> VoterSet? {
        // The first set of a branch is in no log. Its founder logs it first, even if it is to lose its vote; otherwise
        // learners would count by the previous set.
        let isOnlyVoter = set.count == 1 && set.nodes.contains(id)
        if set.incarnation(of: id) != quorum.own.incarnation, isOnlyVoter || settings.eligible.contains(id) {
            let changed = set.listing(quorum.own)
            if isDecidable(changed) { return changed }
        }
        for voter in set.voters where voter.node != id {
            guard let fresh = listable(voter.node), fresh.incarnation > voter.incarnation else { continue }
            // A learner has forgotten the votes of its former incarnation, which is first removed without its help.
            let isUncounted = uncounted.contains(voter.node)
            let changed = isUncounted ? set.removing(voter.node) : set.listing(fresh)
            if isDecidable(changed) { return changed }
        }
        for voter in set.voters where voter.node != id {
            guard !settings.eligible.contains(voter.node) || isRemovable(voter, from: set) else { continue }
            let changed = set.removing(voter.node)
            if isDecidable(changed) { return changed }
        }
        guard set.count < ConsensusLimits.voters else { return nil }
        for peer in records.indices.lazy.map({ records[$0].id }) where !set.nodes.contains(peer) {
            guard let fresh = listable(peer) else { continue }
            let changed = set.listing(fresh)
            if isDecidable(changed) { return changed }
        }
        return nil
    }

    /// Whether the nodes that answer now are a quorum of a set; otherwise the change could not even be undone.
    private func isDecidable(_ set: VoterSet) -> Bool {
        if quorum.faults.changeVotersEarly { return true }
        guard set.nodes == quorum.nodes || pledgesPermit(set) else { return false }
        var wanted = quorum
        wanted.sets = [set]
        var answering = NodeSet()
        answering.insert(id)
        for slot in records.indices {
            guard let said = records[slot].said, let sent = records[slot].answeredSend,
                clock - sent <= timing.lostAfter
            else { continue }
            let isListed = set.incarnation(of: records[slot].id) == records[slot].incarnation
            if !said.isNewcomer || isListed { answering.insert(records[slot].id) }
        }
        return wanted.isReached(by: answering)
    }

    /// A peer as it runs now, if it has everything that is committed and answered this leader's last heartbeat or the one
    /// before: so a joiner that dies blocks others only that long.
    private func listable(_ node: NodeID) -> Voter? {
        guard let slot = records.firstIndex(where: { $0.id == node }), settings.eligible.contains(node) else {
            return nil
        }
        guard case .alive = records[slot].state, records[slot].progress.isReplicating,
            records[slot].progress.match >= committed,
            let sent = records[slot].answeredSend, clock - sent <= timing.heartbeatInterval.scaled(by: 2)
        else { return nil }
        let voter = Voter(node: node, incarnation: records[slot].incarnation)
        return quorum.deaths.cover(voter) ? nil : voter
    }

    /// Whether a voter that is proven dead may be taken out: of an even set always, of an odd one only if what is left
    /// can lose a voter again because each can be powered off.
    private func isRemovable(_ voter: Voter, from set: VoterSet) -> Bool {
        guard quorum.deaths.cover(voter) else { return false }
        if set.alwaysShrinks || quorum.faults.shrinkOddSets { return true }
        return set.voters.allSatisfy { $0.node == voter.node || settings.fenceable.contains($0.node) }
    }
}
