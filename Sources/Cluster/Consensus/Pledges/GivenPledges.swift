import Primitives

/// The pledges that this voter has given, including those to itself (RULE 4.3-e).
struct GivenPledges: Sendable {
    /// The incarnations that may count this voter as gone; durable.
    private(set) var standing: [Voter]
    /// When the last timed pledge to each node is over on every clock.
    private var ends: [NodeID: Instant] = [:]
    private var answered: [NodeID: ClockEcho] = [:]
    private let startedAt: Instant

    init(standing: [Voter], now: Instant) { (self.standing, startedAt) = (standing, now) }

    mutating func record(_ node: NodeID, until end: Instant) { ends[node] = max(end, ends[node] ?? end) }

    /// Answers the heartbeats that ask for a pledge, once each.
    mutating func answer(
        _ peers: [PeerRecord],
        _ voters: ListedVoters,
        _ timing: ConsensusTiming,
        now: Instant
    )
        -> [Outgoing]
    {
        peers.compactMap { peer in
            guard case .alive = peer.state, let heartbeat: Heartbeat = peer.said, heartbeat.wantsPledges,
                answered.updateValue(heartbeat.sentAt, forKey: peer.id) != heartbeat.sentAt
            else { return nil }
            record(peer.id, until: now + timing.leaseCeiling)
            let pledge: Pledge = Pledge(echo: heartbeat.sentAt, length: timing.lease, voters: voters)
            return Outgoing(to: peer.id, message: .pledge(pledge))
        }
    }

    /// Gives a standing pledge to every peer with a lease, and returns the list to store.
    mutating func leave(_ peers: [PeerRecord]) -> [Voter] {
        let holders: [PeerRecord] = peers.filter { $0.isHeard && $0.said?.holdsLease == true }
        standing = VoterSet(standing + holders.map { Voter(node: $0.id, incarnation: $0.incarnation) }).voters
        return standing
    }

    /// The messages for the standing pledges, which must be on disk.
    func farewells(to peers: [PeerRecord], _ voters: ListedVoters) -> [Outgoing] {
        peers.filter { standing.contains(Voter(node: $0.id, incarnation: $0.incarnation)) }
            .map { Outgoing(to: $0.id, message: .pledge(Pledge(echo: 0, length: nil, voters: voters))) }
    }

    /// Ends the standing pledges to nodes that are dead or know that this voter is back.
    ///
    /// - Returns: The list to store; nil if it is unchanged.
    mutating func release(_ peers: [PeerRecord], _ quorum: Quorum, leasesOverAt end: Instant) -> [Voter]? {
        let released: [Voter] = standing.filter { holder in
            if quorum.deaths.cover(holder) { return true }
            guard let said: Heartbeat = peers.first(where: { $0.id == holder.node })?.said else { return false }
            return said.incarnation > holder.incarnation || said.hears.contains(quorum.own.node)
        }
        guard !released.isEmpty else { return nil }
        for holder in released { record(holder.node, until: end) }
        standing.removeAll(where: released.contains)
        return standing
    }

    /// Reports the pledges that were in force at any time within `window`.
    func report(window: Duration, now: Instant) -> PledgeReport {
        var report: PledgeReport = PledgeReport()
        for (node, end) in ends where end + window > now { report.recent.append(node) }
        report.recent.sort()
        report.standing = standing.map(\.node)
        report.uptime = UInt16(clamping: (now - startedAt).milliseconds)
        return report
    }
}
