public import Primitives

extension ConsensusCore {
    /// What this node is to the others.
    public var role: Role { currentRole }

    /// Who votes by the newest configuration entry of the own log, in ascending order.
    public var voters: [NodeID] { history.newest.set.voters.map(\.node) }

    /// The newest configuration entry of the own log, and what it says.
    public var listedVoters: ListedVoters { history.newest }

    /// What has to be counted now: the newest set and, until it is known committed, the one before it.
    public var activeVoterSets: [VoterSet] { quorum.sets }

    /// What is known to be dead for ever.
    public var deathFacts: DeathFacts { deaths }

    /// Whether a node is known to have been verified off when it ran as this incarnation or a later one.
    public func isProvenOff(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        deaths.reportOff(node, incarnation)
    }

    /// Whether this node leads nobody and renews the leases of half of the voters while that half fences the other.
    public var isHolder: Bool { holding != nil }

    /// The newest term seen.
    public var term: Term { currentTerm }

    /// Whom this node follows, itself included.
    public var leader: NodeID? { currentLeader }

    /// The peer that says it leads in the newest term, whether this node follows it or not.
    public var announcedLeader: NodeID? {
        records.filter { $0.isHeard && $0.said?.leader == $0.id }.max { $0.said?.term ?? 0 < $1.said?.term ?? 0 }?.id
    }

    /// The peer that holds half of the voters without a leader.
    public var announcedHolder: NodeID? { records.first { $0.isHeard && $0.said?.isHolder == true }?.id }

    /// Until when this node may run resources, on its own clock; nil when it holds no lease.
    ///
    /// The value may lie in the
    /// past for as long as no tick came.
    public var leaseEnd: Instant? { lease.end }

    /// Whether this node's lease lasts beyond an instant of its own clock.
    public func holdsLease(at now: Instant) -> Bool { lease.end.map { $0 > now } ?? false }

    /// The term of the leader that granted the lease; 0 before the first.
    public var leaseTerm: Term { lease.term }

    /// The last entry known committed.
    public var commitIndex: LogIndex { committed }

    /// The last entry of the log.
    public var lastIndex: LogIndex { log.last.index }

    /// Whether a peer's log lacks entries that this node's holds.
    public func isAhead(of heartbeat: Heartbeat) -> Bool {
        log.last > LogPosition(index: heartbeat.lastIndex, term: heartbeat.lastTerm)
    }

    /// The last entry in the newest snapshot; 0 without one.
    public var snapshotIndex: LogIndex { snapshot?.lastIndex ?? 0 }

    /// Leader: from when on anything may be recovered by lease; nil on other nodes.
    public var recoverByLeaseAt: Instant? {
        leadership.map { $0.earlierLeasesOver + timing.grace }
    }

    /// Whether this node is part of a quorum: it leads and a quorum answers, or it hears a leader.
    public var isQuorate: Bool {
        switch currentRole {
        case .leader: leadership?.isQuorate ?? false
        case .follower:
            currentLeader.map { leader in
                slot(of: leader).flatMap { records[$0].said?.lacksQuorum } != true
            } ?? false
        case .preCandidate, .candidate: false
        }
    }

    /// Whether this node leads and a quorum has answered so lately that nobody else can have acted meanwhile.
    public func decides(at now: Instant) -> Bool {
        guard let leadership, leadership.isQuorate, let end = quorumLeaseEnd else { return false }
        return end > now
    }

    /// The digest of this node's applied configuration, as its heartbeats tell it.
    public var configurationDigest: UInt64 { own.configurationDigest }

    /// One other voter; nil for this node and for nodes that do not vote.
    public func peer(_ node: NodeID) -> PeerView? {
        slot(of: node).map { PeerView(records[$0], counts: counts(at: $0)) }
    }

    /// How one other voter is; nil for this node and for nodes that do not vote.
    public func state(of node: NodeID) -> PeerState? { slot(of: node).map { records[$0].state } }

    /// When a node that has fallen silent is lost, unless it is heard or this one stands still; nil for all others.
    public func lossDue(of node: NodeID) -> Instant? {
        guard let record = slot(of: node).map({ records[$0] }), record.state == .suspect, record.isHeard else {
            return nil
        }
        return record.detector.silentSince + record.silenceLimits(timing).lostAfter
    }

    /// Whether another node belongs to the cluster, as far as this one was told.
    package func isPeer(_ node: NodeID) -> Bool { slot(of: node) != nil }

    /// Whom this node hears now.
    public var hears: NodeSet {
        var heard = NodeSet()
        for slot in records.indices where records[slot].isHeard { heard.insert(records[slot].id) }
        return heard
    }

    /// The nodes that are lost here and that a voter with a lease hears: they are not to be fenced yet, for leadership may
    /// be about to move to somebody who reaches them.
    public var lostAndHeardByLeaseHolders: NodeSet {
        var lost = NodeSet()
        for slot in records.indices {
            if case .lost = records[slot].state { lost.insert(records[slot].id) }
        }
        // Nearly always, and this is asked after every message.
        if lost.isEmpty { return lost }
        let holders = leaseHolders.intersection(votingNodes)
        var heard = NodeSet()
        for slot in records.indices where holders.contains(records[slot].id) {
            if let hears = records[slot].said?.hears { heard = heard.union(hears) }
        }
        return lost.intersection(heard)
    }

    /// The other nodes that are heard and say that they hold a lease.
    public var leaseHolders: NodeSet {
        var holders = NodeSet()
        for slot in records.indices where records[slot].state == .alive(holdsLease: true) {
            holders.insert(records[slot].id)
        }
        return holders
    }

    /// Whether a node is heard, holds no lease and does not hear this one, so that it can be given none.
    public func isDeaf(_ node: NodeID) -> Bool {
        guard let slot = slot(of: node), records[slot].state == .alive(holdsLease: false) else { return false }
        return records[slot].said?.hears.contains(id) == false
    }

    /// The term of an entry in the log; nil when it is compacted away or not there.
    package func termInLog(at index: LogIndex) -> Term? { log.term(at: index) }

    /// An entry in the log, or nil; mutating only so that callers do not copy the core.
    package mutating func entryInLog(at index: LogIndex) -> LogEntry? { index <= log.base.index ? nil : log[index] }
}
