import Primitives

/// What a leader knows of the voters' pledges, and the ends of leases that follow from it (RULE 4.3-e).
struct PledgeCensus: Sendable {
    /// The newest report of each voter, with the time at which it was requested.
    private var reports: [NodeID: (sent: Instant, report: PledgeReport)] = [:]
    private var ends: [NodeID: Instant] = [:]

    mutating func take(_ report: PledgeReport, of voter: NodeID, sent: Instant) {
        if sent >= reports[voter]?.sent ?? sent { reports[voter] = (sent, report) }
    }

    /// By when a lease had ended that leaders granted until `granted`; nil if pledges may still extend it.
    func end(of node: NodeID, granted: Instant) -> Instant? { ends[node].flatMap { $0 >= granted ? $0 : nil } }

    /// Records the end of a lease once a quorum has reported no pledge for one moment after `floor`.
    ///
    /// An expired lease is never extended, so one such moment is enough.
    mutating func prove(
        _ node: NodeID,
        after floor: Instant,
        _ quorum: Quorum,
        _ timing: ConsensusTiming,
        longestLease: Duration,
        now: Instant
    ) -> Bool {
        let clean: [NodeID: (sent: Instant, report: PledgeReport)] = reports.filter {
            $1.sent >= max(floor, now - timing.lease)
                && $1.report.excludes(node, for: longestLease + timing.electionTimeout + timing.grace)
        }
        guard quorum.isReached(by: NodeSet(clean.keys)), let first: Instant = clean.values.map(\.sent).min() else {
            return false
        }
        ends[node] = max(floor, first - timing.grace)
        return true
    }

    /// Whether a quorum has the newest voter set and no standing pledge to a member, and no new voter has such a pledge.
    ///
    /// Otherwise further changes could produce a quorum without any voter that has pledged. A new voter's pledge could
    /// leave too few voters to prove the end of a lease, for which a fence by watchdog waits.
    func permitsChange(
        to voters: NodeSet,
        _ quorum: Quorum,
        upToDate: NodeSet,
        members: NodeSet,
        since: Instant
    ) -> Bool {
        let pledged: [NodeID] = reports.filter { $1.report.standing.contains(where: members.contains) }.map(\.key)
        if pledged.contains(where: { voters.contains($0) && !quorum.nodes.contains($0) }) { return false }
        let free: [NodeID] = reports.filter { $1.sent >= since && !pledged.contains($0) }.map(\.key)
        return quorum.isReached(by: NodeSet(free).intersection(upToDate))
    }
}
