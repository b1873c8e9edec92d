public import Primitives

/// Keeps leases without a leader or a disk write (RULE 4.3-e).
extension ConsensusCore {
    /// Whether no leader renews this node's lease: less than half of its last grant is left.
    public var lacksGrants: Bool { lease.renewalDue.map { $0 <= clock } ?? true }

    /// As `leaseOver(of:)`, but nil while pledges may extend the lease; `Event.leaseLapsed` follows.
    public func provenLeaseEnd(of node: NodeID) -> Instant? {
        settings.usesPledges && !faults.ignorePledges
            ? leadership?.census.end(of: node, granted: leaseOver(of: node)) : leaseOver(of: node)
    }

    /// A failed disk is no obstacle, and neither is the write that begins a branch or ends an incarnation.
    private var mayPledge: Bool {
        !own.isStopped && !isNewcomer && !isMeeting && (own.branchLeft == nil || own.nextVoters != nil)
    }

    var wantsPledges: Bool {
        settings.extendsLease && lacksGrants && holdsLease(at: clock) && mayPledge && !own.denied.contains(id)
    }

    mutating func givePledges() {
        guard lacksGrants, mayPledge, votingNodes.contains(id) else { return }
        let askers: [PeerRecord] = records.filter { $0.said?.wantsPledges == true && !own.denied.contains($0.id) }
        outbox.sendNow += lease.given.answer(askers, history.newest, timing, now: clock)
    }

    mutating func receive(_ pledge: Pledge, from slot: Int) {
        guard sharesHistory(with: records[slot].id), pledge.counts(in: history) else { return }
        lease.received.take(pledge, from: records[slot], lifetime: startedAt...clock)
        extendLease()
    }

    private mutating func extendLease() {
        guard wantsPledges, let current: Instant = lease.end else { return }
        let covered: Instant? = lease.received.cover(quorum, records, upTo: clock + timing.lease)
        let end: Instant = max(covered ?? current, leaseEndBeforeBranch ?? current)
        guard end > current else { return }
        lease.given.record(id, until: clock + timing.leaseCeiling)
        lease.end = end
        emit(.leaseChanged(end))
    }

    /// Continues a lease that has run out during a stall, if no quorum can have proven its end; returns the new end.
    ///
    /// It must precede the first input after the stall: every quorum then includes this node, which has reported
    /// nothing since, or a voter whose standing pledge arrived while the lease was valid.
    public mutating func bridgeStall(now: Instant) -> Instant? {
        guard settings.extendsLease, mayPledge, !own.denied.contains(id), let current: Instant = lease.end,
            clock < current, current <= now,
            lease.received.cover(quorum, records, upTo: now + timing.lease) == now + timing.lease
        else { return nil }
        lease.given.record(id, until: now + timing.leaseCeiling)
        lease.end = now + timing.lease
        return lease.end
    }

    /// Runs before each round of heartbeats.
    mutating func reviewPledges() {
        extendLease()
        givePledges()
        if own.leftAt != nil { outbox.sendNow += lease.given.farewells(to: records, history.newest) }
        if !own.hasLeft, let rest = lease.given.release(records, quorum, leasesOverAt: clock + leaseCeiling) {
            outbox.writes.pledges = rest
        }
        guard currentRole == .leader else { return }
        count(lease.given.report(window: timing.electionTimeout + timing.grace, now: clock), of: id, sent: clock)
    }

    /// Leader: takes a voter's report, and proves the end of every lease that it can.
    mutating func count(_ report: PledgeReport, of voter: NodeID, sent: Instant) {
        leadership?.census.take(report, of: voter, sent: sent)
        guard settings.usesPledges else { return }
        for slot in records.indices where records[slot].grantedUntil ?? clock <= clock {
            let (node, longest): (NodeID, Duration) = (records[slot].id, leaseCeiling)
            guard provenLeaseEnd(of: node) == nil else { continue }
            // Pledges of the previous voter set may last that long.
            let floor: Instant = max(leaseOver(of: node), own.votersChangedAt + longest)
            if leadership?.census.prove(node, after: floor, quorum, timing, longestLease: longest, now: clock) == true {
                emit(.leaseLapsed(node))
            }
        }
    }
}
