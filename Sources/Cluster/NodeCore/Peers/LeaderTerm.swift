import Consensus
import Primitives
import Recovery
import Timing

/// What a leader tracks for one term: whether the term is established, and how it sees the other nodes.
struct LeaderTerm: Sendable {
    /// A run of heartbeats in which a peer said that it does not hear this leader.
    private struct OneWayLink: Sendable {
        let since: Instant
        let lastSeen: Instant
    }

    /// Whether an entry of this term is applied, and with it everything that earlier leaders committed.
    private(set) var isEstablished: Bool = false
    /// Whether recovery was last told that a quorum answers.
    private(set) var isQuorate: Bool = true
    var preference: LeaderPreference = LeaderPreference()
    /// Nil while this node does not lead.
    private let term: Term?
    /// The lost nodes that a voter with a lease hears, as recovery was last told.
    private var heardElsewhere: NodeSet = NodeSet()
    private var oneWayLinks: [NodeID: OneWayLink] = [:]

    /// Begins a term, or (nil) stands for a node that does not lead.
    init(_ term: Term?) { self.term = term }

    /// Forgets all but the preference, which must know how its last transfer ended.
    mutating func begin(_ term: Term?) {
        let kept: LeaderPreference = preference
        self = LeaderTerm(term)
        preference = kept
    }

    var isElected: Bool { term != nil }

    mutating func applied(entryOf term: Term) {
        if term == self.term { isEstablished = true }
    }

    mutating func reportedQuorum(_ holds: Bool) { isQuorate = holds }

    /// Takes the lost nodes that lease holders hear, and returns the new set for recovery; nil if it is unchanged.
    ///
    /// A node that is heard here again stays in the set while it is suspect, because recovery still counts it as lost.
    mutating func update(heardElsewhere nodes: NodeSet, isSuspect: (NodeID) -> Bool) -> NodeSet? {
        var heard: NodeSet = nodes
        for node in heardElsewhere.nodes where isSuspect(node) { heard.insert(node) }
        guard heard != heardElsewhere else { return nil }
        heardElsewhere = heard
        return heard
    }

    /// Takes a peer's heartbeat, and returns whether the peer's liveness may have changed.
    mutating func heartbeat(from peer: NodeID, hearsLeader: Bool, now: Instant) -> Bool {
        if hearsLeader { return !oneWayLinks.isEmpty && oneWayLinks.removeValue(forKey: peer) != nil }
        oneWayLinks[peer] = OneWayLink(since: currentLink(from: peer, now: now)?.since ?? now, lastSeen: now)
        return true
    }

    /// Whether a peer is heard but has not heard this leader for longer than a node may wait for a lease.
    func isUnreachable(_ peer: NodeID, now: Instant) -> Bool {
        currentLink(from: peer, now: now).map { now >= $0.since + CoreTimes.leasePatience } ?? false
    }

    /// Heartbeats from before a long silence prove nothing about the time since.
    private func currentLink(from peer: NodeID, now: Instant) -> OneWayLink? {
        oneWayLinks[peer].flatMap { now < $0.lastSeen + CoreTimes.leasePatience ? $0 : nil }
    }
}
