public import Primitives
import Timing

/// Going on alone, and what follows when the others are met again (RULE 4.2-e).
///
/// A session belongs to the branch that its heartbeats name. Only a founder changes it without a restart, and then sends
/// nothing but heartbeats to the nodes that it has left behind.
extension ConsensusCore {
    /// Why this node cannot go on alone; nil when it can.
    ///
    /// - Parameter confirmed: The nodes that an operator says are dead.
    /// - Returns: The first reason.
    public func objectionToActingAlone(confirmed: NodeSet) -> ActingAloneObjection? {
        if isQuorate { return .quorate }
        // Its leases go on, so it is the one that can continue without a break.
        if let leader, leader != id { return .led(leader) }
        if isMeeting { return .meeting }
        if isNewcomer || !takesPart { return .unfit }
        let others: [NodeID] = votingNodes.nodes.filter { $0 != id }
        if others.isEmpty, !settings.holdsBack { return .alone }
        for node in others {
            guard let peer: PeerRecord = records.first(where: { $0.id == node }), case .alive = peer.state else {
                let listed: [Voter] = quorum.sets.flatMap(\.voters).filter { $0.node == node }
                if !confirmed.contains(node), !listed.allSatisfy(deaths.cover) { return .unconfirmed(node) }
                continue
            }
            if confirmed.contains(node) { return .heard(node) }
            // A learner could not continue instead, and nothing was committed with its help.
            if counts(peer), !isForeign(peer), peer.lastPosition > log.last { return .knowsMore(node) }
        }
        // A node that has rejoined since this one stopped is missing from its voter set.
        let nodes: Attendance = attendance
        return nodes.hasNewerLog ? nodes.longestLog.map { .knowsMore($0) } : nil
    }

    /// Whether all other voters are heard and have lost their disks.
    public var isLastWithLog: Bool {
        !isNewcomer
            && votingNodes.nodes.allSatisfy { node in
                node == id || slot(of: node).map { records[$0].isHeard && !counts(at: $0) } ?? false
            }
    }

    /// An operator has this node go on alone.
    mutating func actAlone(_ confirmed: [Voter], branchID: UInt64) {
        guard objectionToActingAlone(confirmed: NodeSet(confirmed.map(\.node))) == nil else { return }
        beginBranch(branchID, confirmed)
    }

    /// One of two nodes that nobody can power off goes on alone once the other is silent and its lease is over, be it dead
    /// or cut off: that is what an operator chose with two nodes and without fencing.
    ///
    /// Never after a start before the two have met, and not again right after they have: a link that flaps must not make a
    /// history of every interruption.
    mutating func considerActingAlone() {
        guard let lostSince = lossToActOn, !isVetoed(lostSince: lostSince), !settings.isPeerServing else { return }
        beginBranch(random.next(), [], yields: settings.yields)
        if settings.usesPledges { switchInPlace() }
    }

    /// One of two nodes that hold their leases as halves starts a branch only on demand.
    mutating func continueAlone() {
        guard isOneOfTwo, overdueLoss != nil else { return }
        beginBranch(random.next(), [], yields: settings.yields)
        switchInPlace()
    }

    /// A majority of the configured voters continues without the voters that it has fenced.
    mutating func bypass(with command: [UInt8], changes: UInt64) {
        guard attendance.isCoordinator else { return }
        // After a boot the applied state lags, and a peer must not seem to have changes that this log lacks.
        own.changes = max(changes, claimedChanges)
        beginBranch(random.next(), [])
        switchInPlace()
        let entry: LogEntry = LogEntry(index: log.last.index + 1, term: currentTerm, payload: .command(command))
        outbox.writes.replaceLog(from: entry.index, with: [entry])
        own.firstEntry = entry
    }

    /// The only voter learns that its running incarnation has left before, so it has led from an old disk image.
    ///
    /// A peer then has other entries in the same terms, which replication cannot tell apart. Unless that peer leads, the
    /// two logs meet as branches that share no change.
    mutating func branchAfterRevert() -> Bool {
        guard currentRole == .leader, votingNodes == NodeSet([id]), own.leaveBy == nil,
            !records.contains(where: { $0.said?.leader == $0.id })
        else { return false }
        beginBranch(random.next(), [], base: 0)
        endLease()
        return true
    }

    /// Whether this is one of two voters, has lost the other, and could start a branch or is writing one.
    public var isLeftAlone: Bool { own.nextVoters != nil || isOneOfTwo && peerLostSince != nil }

    private mutating func switchInPlace() {
        own.nextVoters = ListedVoters(index: log.last.index, set: VoterSet(unlisted: [id]))
        outbox.writes.branch = own.branchLeft.map { DurableBranch(mark: $0, voters: own.nextVoters) }
    }

    mutating func branchWritten() {
        guard !own.hasLeft, let voters = own.nextVoters.take(), let mark = own.branchLeft.take() else {
            return emit(.beginsAnew)
        }
        (branch, history) = (mark, VoterHistory(base: voters, committed: 0, log: [], snapshot: voters.index))
        if let entry: LogEntry = own.firstEntry.take() { log.append(entry) }
        // The other branch does not ask this one before it serves, so there are no pledges to wait out.
        quorum.sets = history.active
        emit(.branchBegan)
        for slot in records.indices {
            records[slot].isLeftBehind = true
            updateState(slot)
        }
        reviewService()
        election.deadline = clock + .nanoseconds(1)
    }

    private var isOneOfTwo: Bool { quorum.isOneOfTwo && own.leaveBy == nil && takesPart && !isNewcomer && !isMeeting }
    private var isListedVoter: Bool { quorum.sets.allSatisfy { $0.incarnation(of: id) == incarnation } }
    private var isSteady: Bool { clock - own.togetherSince >= CoreTimes.leastTimeTogether }

    private var mayActAlone: Bool {
        settings.actsAlone && isOneOfTwo && (settings.startsAlone || isListedVoter) && isSteady
    }

    /// How long one of two unfenced nodes may extend its lease, because it will continue alone if its peer stays silent.
    var leaseEndBeforeBranch: Instant? {
        if own.nextVoters != nil { return clock + timing.lease }
        let heard: Instant? = records.filter { votingNodes.contains($0.id) }.map(\.detector.silentSince).max()
        guard mayActAlone, !settings.yields, clock - (heard ?? clock) > timing.heartbeatInterval else { return nil }
        return settings.arbiters.isEmpty ? clock + timing.lease : own.arbiterAnswers?.leaseLimit(timing, now: clock)
    }

    /// Since when the other of two is lost, once this node would go on alone for it; nil while it would not.
    var lossToActOn: Instant? { mayActAlone ? overdueLoss : nil }

    private var overdueLoss: Instant? {
        peerLostSince.flatMap { isSteady && clock - $0 >= leaseTimeOver + settings.branchDelay ? $0 : nil }
    }

    private var peerLostSince: Instant? {
        guard !isQuorate else { return nil }
        var lostSince: Instant?
        for node in votingNodes.nodes where node != id {
            guard let slot = slot(of: node), case .lost(let since) = records[slot].state else { return nil }
            lostSince = max(since, lostSince ?? since)
        }
        return lostSince
    }

    /// How long the other of two nodes has been lost until no lease of it is left.
    private var leaseTimeOver: Duration { leaseCeiling + timing.grace }

    /// Begins a branch of this node's own: from here on it alone votes.
    private mutating func beginBranch(
        _ branchID: UInt64,
        _ confirmed: [Voter],
        yields: Bool = false,
        base: UInt64? = nil
    ) {
        endHolding()
        for voter in confirmed {
            learn(DeathFact(node: voter.node, incarnation: voter.incarnation, proof: .poweredOff))
        }
        let mark = BranchMark(
            id: branchID,
            generation: branch.generation + 1,
            base: base ?? own.changes,
            founder: yields ? BranchMark.yieldingFounder : id,
            founderLed: own.lastLeader == id && !yields
        )
        let alone = ListedVoters(index: log.last.index, set: VoterSet([quorum.own]))
        outbox.writes.branch = DurableBranch(mark: mark, voters: alone)
        outbox.beginsAnew = true
        // Whatever is decided until the process ends belongs to neither history.
        own.branchLeft = mark
        if currentRole != .follower { becomeFollower(term: currentTerm, leader: nil) }
    }

    // MARK: Meeting

    mutating func reviewService() {
        guard settings.serves != nil || own.service.standing != nil else { return }
        if isMeeting { own.service.freeze(until: clock + CoreTimes.leastTimeTogether) }
        own.service.update(
            serves: settings.serves,
            primary: settings.primary,
            isTogether: quorum.isOneOfTwo && isListedVoter && isQuorate,
            // A half counts the loser's departure as proof. A node that branches by itself does not depend on hearing it.
            couldLead: votingNodes == NodeSet([id]) || isListedVoter && !settings.actsAlone,
            now: clock
        )
    }

    /// Whether a peer's session belongs to another branch.
    func isForeign(_ record: PeerRecord) -> Bool { record.isForeign(to: branch) }

    /// Whether a peer's session has said that it belongs to this node's branch.
    public func sharesHistory(with peer: NodeID) -> Bool {
        guard let slot = slot(of: peer), records[slot].said != nil else { return false }
        return !isForeign(records[slot])
    }

    /// Whether a node of another branch is heard: until one history has given way nothing is started or changed.
    public var isMeeting: Bool { metSlot != nil }

    private var met: Heartbeat? { metSlot.flatMap { records[$0].said } }

    private var metSlot: Int? {
        for slot in records.indices where records[slot].isForeign(to: branch) {
            guard records[slot].said?.hasLeft == false, records[slot].detector.lastHeard != nil else { continue }
            let limits = records[slot].silenceLimits(timing)
            if records[slot].detector.verdict(now: clock, limits: limits) != .lost { return slot }
        }
        return nil
    }

    /// The other branch, once nothing more is added to this one; `nobody` while there is none or this node does not speak
    /// for its branch.
    ///
    /// In the last words of a node, the branch that it gave its own up for.
    var metBranch: UInt64 {
        if own.leftAt != nil { return own.branchLeft?.id ?? Self.nobody }
        // What is on its way is waited for, unless it cannot be committed: whom that takes may be in the other branch.
        let isSettled = committed == log.last.index || quorumLeaseEnd.map { $0 <= clock } ?? true
        let speaks = currentRole == .leader ? isSettled : currentLeader == nil
        return speaks && own.branchLeft == nil ? met?.branch.id ?? Self.nobody : Self.nobody
    }

    /// No branch has this number: the one that the cluster began with has 0.
    static let nobody = UInt64.max

    /// Changes of operators in this branch, as far as anybody says who is heard: a newcomer has not applied them yet.
    var claimedChanges: UInt64 {
        var most = own.changes
        for slot in records.indices where records[slot].isHeard && !records[slot].isForeign(to: branch) {
            most = max(most, records[slot].said?.changes ?? 0)
        }
        return most
    }

    /// Branches that gave way to this one, as far as anybody says who is heard.
    var claimedGaveWay: [UInt64] {
        var result = own.gaveWay
        for slot in records.indices where records[slot].isHeard && !records[slot].isForeign(to: branch) {
            for branch in records[slot].said?.gaveWay ?? [] where !result.contains(branch) { result.append(branch) }
        }
        return result.isEmpty ? result : result.suffix(ConsensusLimits.branchesGone)
    }

    /// A heartbeat of another branch came.
    mutating func meet(_ heartbeat: Heartbeat, from slot: Int) {
        let peer = records[slot].id
        if heartbeat.hasLeft {
            peerLeft(heartbeat, slot: slot)
            if heartbeat.meets == branch.id, !heartbeat.isNewcomer { emit(.branchGaveWay(heartbeat.branch)) }
            return
        }
        reviewQuorum()
        // A branch that has never served has nothing to lose, so it yields before the other can compare them.
        if settings.isFounding, own.branchLeft == nil, heartbeat.leader != nil, !heartbeat.lacksQuorum {
            return yieldBranch(to: heartbeat.branch)
        }
        // A learner first looks for its leader, or it would alternate between two branches that do not know each other.
        if isNewcomer, clock - startedAt < timing.electionTimeout { return }
        // Followers wait for what their leaders find.
        guard heartbeat.leader == nil || heartbeat.leader == peer, heartbeat.meets == branch.id,
            metBranch != Self.nobody
        else {
            return
        }
        let claim = BranchClaim(
            mark: branch,
            changes: claimedChanges,
            gaveWay: claimedGaveWay,
            hasLog: !isNewcomer || currentLeader != nil,
            service: own.service.standing
        )
        let other = BranchClaim(
            mark: heartbeat.branch,
            changes: heartbeat.changes,
            gaveWay: heartbeat.gaveWay,
            hasLog: !heartbeat.isNewcomer || heartbeat.leader != nil,
            service: heartbeat.service
        )
        if !claim.prevails(over: other) { yieldBranch(to: heartbeat.branch) }
    }

    private mutating func yieldBranch(to winner: BranchMark) {
        own.branchLeft = winner
        if currentRole != .follower { becomeFollower(term: currentTerm, leader: nil) }
        endLease()
        emit(.branchLost(to: winner))
    }
}
