import Placement
import Primitives
import ReplicatedState
import Timing

/// What the leader knows of one node.
struct NodeView {
    /// Nil until the shell has told it.
    var liveness: NodeLiveness?
    /// Whether this leader has ever heard the node.
    private(set) var wasPresent: Bool = false
    /// The session that was heard without a lease last, and since when; nil while it holds one.
    ///
    /// Being lost in between ends nothing: one that is heard, gets no lease and counts as lost as soon as it is given
    /// something would be given it again and again.
    private var leaseless: (session: SessionID, since: Instant)?
    /// Since when the session that is heard has had leases; nil while it has none.
    private(set) var leasedSince: Instant?
    /// Since when it gets no lease because it is to be fenced; nil while it may get one.
    var deniedSince: Instant?
    /// Since when this leader hears the present session; nil while the node is lost.
    private(set) var presentSince: Instant?
    /// Since when it is lost; nil while it is not.
    private(set) var lostSince: Instant?
    /// By when its last lease had ended, if that was proven while it was lost.
    private(set) var provenLeaseEnd: Instant?
    /// The newest report of the newest session.
    @Indirect private(set) var report: NodeReport?
    private var reported: [ResourceName: ResourceReport] = [:]
    private var pendingProbes: Set<ResourceName> = []
    /// When a report last arrived, repetitions included.
    private var reportedAt: Instant?
    /// Whether no report has arrived since `requestReport`.
    private(set) var owesReport: Bool = false
    /// The newest orders that were sent to the newest session.
    @Indirect var sent: SentSheet?

    /// The incarnation and session that are heard now.
    var present: (incarnation: Incarnation, session: SessionID)? {
        guard case .alive(let incarnation, let session, _) = liveness else { return nil }
        return (incarnation, session)
    }

    /// Since when it has been heard without a lease; nil while it holds one.
    var leaselessSince: Instant? { leaseless?.since }

    var isLost: Bool {
        if case .lost = liveness { return true }
        return false
    }

    /// The incarnation that is heard, whether it can be told anything or not.
    var heard: Incarnation? {
        switch liveness {
        case .alive(let incarnation, _, _): incarnation
        case .lost(_, let heard): heard
        case nil: nil
        }
    }

    var holdsLease: Bool {
        if case .alive(_, _, true) = liveness { return true }
        return false
    }

    mutating func hear(_ new: NodeLiveness, now: Instant) {
        defer { wasPresent = wasPresent || present != nil }
        let before = present
        liveness = new
        if case .lost(let end, _) = new { provenLeaseEnd = end } else if holdsLease { provenLeaseEnd = nil }
        lostSince = isLost ? lostSince ?? now : nil
        if before?.session != present?.session { presentSince = present == nil ? nil : now }
        guard case .alive(let incarnation, let session, let holdsLease) = new else { return }
        leasedSince = holdsLease ? before?.session == session ? leasedSince ?? now : now : nil
        if holdsLease {
            leaseless = nil
        } else if leaseless?.session != session {
            leaseless = (session, now)
        }
        if let report, report.session != session || report.incarnation != incarnation { forgetReport() }
        if before?.session != session, sent?.sheet.session != session { sent = nil }
    }

    /// Takes a report if it is of the session that is heard and not older than the one known.
    ///
    /// - Returns: Whether it says anything new.
    mutating func take(_ new: NodeReport, now: Instant) -> Bool {
        guard let present, new.incarnation == present.incarnation, new.session == present.session else { return false }
        let wasStale: Bool = isReportStale
        reportedAt = now
        if let report, report.sequence > new.sequence || report.sequence == new.sequence && !owesReport {
            return wasStale
        }
        owesReport = false
        guard new.resources.count <= RecoveryLimits.mostResources else { return false }
        report = new
        pendingProbes = Set(new.probes?.pending ?? [])
        reported = Dictionary(new.resources.map { ($0.resource, $0) }, uniquingKeysWith: { _, last in last })
        if let sent { self.sent?.answered = new.answers(sent.sheet) }
        return true
    }

    /// What a resource waits for while the end of this lost node's lease is not proven.
    func unprovenLease(of node: NodeID, _ round: inout Round) -> BlockReason {
        // Timed pledges are over by then.
        let overdue: Instant = (lostSince ?? round.now) + CoreTimes.longestLease * 2
        return round.isDue(overdue) ? .mayBeKept(node) : .waitsForLease(node)
    }

    /// Has its instructions repeated at once, which it answers with a report.
    mutating func requestReport(now: Instant) {
        owesReport = true
        sent?.answered = false
        sent?.at = now - CoreTimes.sheetInterval
    }

    /// Whether the newest report is from before the node was lost.
    var isReportStale: Bool { reportedAt.map { $0 < presentSince ?? $0 } ?? false }

    /// Without a current report, neither its proxy nor its node checks are known to work.
    func readiness(hasChecks: Bool) -> NodeReadiness {
        var result: NodeReadiness = report?.health?.readiness ?? NodeReadiness()
        guard isReportStale || report?.health == nil else { return result }
        result.version = nil
        if hasChecks { result.checks.uncertain.insert(Fitness.everyCheck) }
        return result
    }

    /// What the newest report says of a resource.
    func report(of resource: ResourceName) -> ResourceReport? { reported[resource] }

    /// The report of a resource that the node has neither started nor found, and can neither probe nor stop.
    func failedProbe(of resource: ResourceName) -> ResourceReport? {
        reported[resource].flatMap { $0.hasFailedProbe ? $0 : nil }
    }

    /// When the wait for its probes ends: a node with neither a lease nor reports cannot hear the leader.
    var probeDeadline: Instant? { leaselessSince.map { (reportedAt ?? $0) + CoreTimes.returnTime } }

    /// Whether it has answered the newest actions and begins none of them, because it has no lease or is leaving.
    var declinesActions: Bool { sent?.answered == true && (!holdsLease || report?.leaving == true) }

    /// Whether the newest actions include an assignment.
    func wasSent(_ epoch: Epoch) -> Bool { sent?.sheet.run.contains { $0.epoch == epoch } ?? false }

    /// Whether the newest report lists the probe of a unit as unanswered.
    func isProbing(_ unit: ResourceName) -> Bool { pendingProbes.contains(unit) }

    private mutating func forgetReport() {
        (report, reportedAt) = (nil, nil)
        (reported, pendingProbes) = ([:], [])
    }
}

/// Orders that were sent.
struct SentSheet {
    var sheet: OrderSheet
    var at: Instant
    var answered: Bool
}

extension NodeReport {
    /// Whether it was made by a node that follows that sheet.
    func answers(_ sheet: OrderSheet) -> Bool {
        session == sheet.session && sheetTerm == sheet.term && sheetSequence == sheet.sequence
    }
}
