import ClusterModel
import Placement
public import Primitives
import ReplicatedState

/// The node's lease: while it holds, orders count; when it ends, so does everything that is recovered by its end.
extension NodeExecutor {
    /// Takes news of the lease.
    ///
    /// - Returns: Whether anything but its end changed.
    mutating func takeLease(
        _ until: Instant?,
        term: Term,
        now: Instant,
        into effects: inout [ExecutorEffect]
    ) -> Bool {
        guard let until, until > now else {
            guard lease.isHeld else { return false }
            endLease(now: now, into: &effects)
            return true
        }
        switch lease.renew(until: until, term: term, now: now) {
        case .extended: return false
        case .newTerm: outbox.isDue = true
        case .begun: sheets.leaseBegan(firstReport: outbox.beginTenure())
        }
        if let held: OrderSheet = sheets.held { return take(held) }
        return faults.resumeWithoutSheet
    }

    /// Voids everything that was run under the lease and that its end makes free to be recovered elsewhere.
    ///
    /// A lease that is renewed later does not cancel these stops.
    mutating func endLease(now: Instant, into effects: inout [ExecutorEffect]) {
        isReturning = false
        sheets.leaseEnded()
        if faults.ignoreLeaseEnd { return lease.forget() }
        let end: Instant = lease.end(now: now, mayRetain: !leaving)
        suspendAddresses(into: &effects)
        for name in names where cells[name]?.isFound == true {
            cells[name]?.phase = .found(adoptableUntil: end + lease.retention)
        }
        voidUnlessKept(into: &effects)
        if lease.hasOverrun { reviewAfterOverrun() }
    }

    /// Continues the lease after a stall that consensus has bridged, and checks what the guard may have ended meanwhile.
    public mutating func bridgeStall(until end: Instant, now: Instant) {
        let gap: (killedLeased: Bool, overran: Bool) = lease.bridge(until: end, now: now)
        // The guard kills whole resources, and so a promotable instance with its role.
        let guarded: [ResourceName: Requirement] = gap.killedLeased ? configuration?.requirements() ?? [:] : [:]
        for name in names where cells[name]?.phase == .running {
            if cells[name]?.resource.isAddress == true {
                cells[name]?.isCheckDue = true
            } else if guarded[cells[name]?.resource.instance ?? name] == .lease {
                cells[name]?.reviewAfterGuard()
            }
        }
        if gap.overran { reviewAfterOverrun() }
        cellDeadline = now
    }

    /// The guard applies `no-quorum-policy` for an agent that has stalled past its timeout.
    private mutating func reviewAfterOverrun() {
        guard !freezesWithoutQuorum else { return }
        for name in names where !isFrozen(name) && (needsLease(name) || cells[name]?.resource.copy?.promoted != nil) {
            cells[name]?.reviewAfterGuard()
        }
    }

    /// Stops what ran on without a lease.
    mutating func endPatience(into effects: inout [ExecutorEffect]) {
        if lease.isRetaining { endRetention(into: &effects) }
        lease.endQuorumTimeout()
        voidUnlessKept(into: &effects)
    }

    /// Voids what may not run without a lease, or not any longer.
    mutating func voidUnlessKept(into effects: inout [ExecutorEffect]) {
        if isReturning, !leaving { return }
        let kept = keptWithoutLease()
        let stopsAll = lease.isQuorumTimeoutOver && configuration?.properties.withoutQuorum == .stop
        for name in names where !kept.contains(name) {
            // A node that leaves gives up what needs no lease, too, and so does one without a quorum where that is wanted; but
            // that protects nothing, so what is left to the operator stays.
            let isUnwanted = leaving || stopsAll && !isInMaintenance && !unmanaged.contains(name)
            if isUnwanted || needsLease(name) { void(name, into: &effects) }
        }
    }

    /// Ends the epoch that a resource runs under: it is stopped whatever is ordered.
    mutating func void(_ name: ResourceName, into effects: inout [ExecutorEffect]) {
        guard var cell = cells[name] else { return }
        cell.wanted = nil
        cell.isVoid = !cell.isDown && cell.phase != .unprobed
        if case .pausing = cell.phase { cell.close(.stopped) }
        if let operation = cell.operation, !operation.isClaim, operation.kind.isCutShort {
            cell.cancelOperation(into: &effects)
        }
        cells[name] = cell
    }

    /// What goes on for a while without a lease: nobody starts it elsewhere before this node is verified off, so the end
    /// of the lease proves nothing about it, and every election would stop it everywhere for nothing.
    ///
    /// What must run with something that stops, stops too. A start needs a lease whatever is kept.
    private func keptWithoutLease() -> Set<ResourceName> {
        guard !leaving, let configuration = configuration?.resolvingFenceHosts(fenceHosts), let graph,
            let own = configuration.node(node)
        else { return [] }
        let awaitsQuorum: Bool =
            lease.isRetaining || lease.endedAt != nil && !configuration.fencingPlan(for: own.name).isEmpty
        var kept: Set<ResourceName> = []
        for name in graph.namesInOrder {
            guard let cell = cells[name] else { continue }
            let mayStay: Bool =
                switch configuration.requirement(of: name, in: graph) {
                case _ where outlastsLease(name): awaitsQuorum || isFrozen(name)
                // An address that has not been probed yet may turn out to be suspended.
                case _ where cell.resource.isAddress:
                    (lease.isRetaining || isFrozen(name)) && (cell.isSuspended || cell.phase == .unprobed)
                case .fencing: awaitsQuorum || isFrozen(name)
                case .lease: lease.defersStops
                case .nothing: false
                }
            guard mayStay else { continue }
            let primaries = graph.mandatoryPrimaries(of: name, on: node) { cells[$0]?.isDown == false }
            if primaries.allSatisfy({ kept.contains($0) || !needsLease($0) }) { kept.insert(name) }
        }
        return kept
    }

    /// Whether a resource is exempt from `no-quorum-policy`: it is claimed, or nothing would start it again.
    func isFrozen(_ name: ResourceName) -> Bool {
        (isInMaintenance || unmanaged.contains(name) || isManagedElsewhere(name) || claims.addresses.contains(name))
            && !leaving
            && circumstances.clusterLevel >= GraceTimes.protocolLevel
    }

    /// Whether a stop must ignore all ordering, because another node is about to start the resource.
    func isStopUrgent(_ cell: ResourceCell) -> Bool {
        guard cell.isVoid else { return false }
        if cell.resource.isAddress { return !cell.isSuspended }
        guard let configuration, let graph else { return true }
        return configuration.requirement(of: cell.resource.name, in: graph) == .lease && lease.areStopsUrgent
    }

    /// Whether a resource may run here only under a lease.
    ///
    /// An address always does: two owners disturb all clients.
    func needsLease(_ name: ResourceName) -> Bool {
        guard let configuration, let graph, let cell = cells[name] else { return true }
        if case .virtualIP = cell.resource.kind { return true }
        return configuration.requirement(of: name, in: graph) != .nothing
    }
}

extension OperationKind {
    /// Whether an operation is not worth waiting for when the resource has to stop at once.
    fileprivate var isCutShort: Bool {
        switch self {
        case .start, .monitor, .notify, .reload: true
        case .probe, .stop, .kill: false
        }
    }
}
