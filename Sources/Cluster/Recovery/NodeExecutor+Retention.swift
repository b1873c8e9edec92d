import ClusterModel
import Placement
public import Primitives
public import ReplicatedState
import Timing

/// Keeping virtual IPs, and what depends on them, through a loss of quorum or a restart of the agent.
///
/// A suspended address stays configured while the kernel keeps it silent. It answers again only on a sheet that would also
/// allow a fresh start, so retention adds no case in which two nodes answer (docs/internals/safety.md).
extension NodeExecutor {
    /// Sets how long resources outlast a lease, and how long what was found running waits to be adopted.
    ///
    /// Called before the first configuration, it also retains the addresses that an earlier agent left.
    public mutating func prepare(_ times: GraceTimes, retainsAddresses: Bool, now: Instant) {
        lease.configure(times, retainsAddresses: retainsAddresses)
        if configuration == nil { lease.retainAddresses(now: now) }
    }

    /// Whether the lease has ended without this executor having been told.
    public func hasLapsed(at now: Instant) -> Bool { lease.hasLapsed(at: now) }

    /// Silences the addresses at the end of a lease, or drops them where they cannot be retained.
    mutating func suspendAddresses(into effects: inout [ExecutorEffect]) {
        effects.append(lease.isRetaining ? .suspendVirtualIPs : .dropAllVirtualIPs)
        for name in names where lease.isRetaining ? !outlastsLease(name) : isFrozen(name) || outlastsLease(name) {
            cells[name]?.suspendAddress()
        }
    }

    /// Whether a unit is a serving address that no leader moves without a fence.
    func outlastsLease(_ name: ResourceName) -> Bool {
        addressRules[name] == .fence
            && cells[name].map { $0.phase == .running && !$0.isSuspended && !$0.isVoid } == true
    }

    var servesWithoutLease: Bool { !claims.addresses.isEmpty || names.contains(where: outlastsLease) }

    /// The addresses that the end of a lease does not suspend.
    public var unsuspendedAddresses: Set<IPAddress> {
        Set(names.filter(outlastsLease).compactMap { cells[$0]?.resource.virtualAddress })
    }

    /// Whether an address is served without a lease, and `no-quorum-policy` will not stop it.
    public var servesFrozenAddress: Bool {
        !lease.isHeld && names.contains { outlastsLease($0) && (freezesWithoutQuorum || isFrozen($0)) }
    }

    /// Returns whether the rules are new; without a lease, an address that has lost the fence rule falls silent.
    mutating func take(_ rules: AddressRules, into effects: inout [ExecutorEffect]) -> Bool {
        let ended: [ResourceName] = names.filter { outlastsLease($0) && rules[$0] != .fence }
        let hasChanged: Bool = exchange(&addressRules, with: rules) != rules
        guard !lease.isHeld, !ended.isEmpty else { return hasChanged }
        effects.append(.suspendVirtualIPs)
        for name in ended { cells[name]?.suspendAddress() }
        voidUnlessKept(into: &effects)
        return true
    }

    /// Another node may have the addresses by now: removes those that are still suspended, and stops their dependents.
    ///
    /// An unmanaged address is removed too, but stays suspended, so that its resumption adds it again.
    mutating func endRetention(into effects: inout [ExecutorEffect]) {
        lease.endRetention()
        if isReturning, !leaving { return }
        if !lease.isHeld, !servesWithoutLease { effects.append(.dropAllVirtualIPs) }
        let suspended: [ResourceName] = names.filter { cells[$0]?.isSuspended == true && !isFrozen($0) }
        let ended: Set<ResourceName> = Precedence.reached(from: suspended) {
            graph?.mandatoryFollowers(of: $0, on: node) ?? []
        }
        for name in names where ended.contains(name) && needsLease(name) { void(name, into: &effects) }
        if lease.endedAt != nil { voidUnlessKept(into: &effects) }
    }

    /// Notes that a probe found a resource running.
    mutating func markFound(_ cell: inout ResourceCell, by probe: UInt64, now: Instant) {
        (cell.wasFound, cell.isNew) = (true, false)
        let survives: Bool = lease.retention > .zero && (cell.resource.isAddress || !isGuarded(cell.resource.name))
        guard survives || isReturning || probesDecide && lease.isHeld else {
            cell.phase = cell.resource.multipleActive == .block ? .found(adoptableUntil: nil) : .stopping(.rest)
            return
        }
        cell.phase = .found(adoptableUntil: now + lease.retention)
        cell.startedBy = probe
        guard cell.resource.isAddress else { return }
        cell.isSuspended = true
        lease.retainAddresses(now: now)
    }

    /// Whether the guard kills a resource's processes when the lease ends.
    func isGuarded(_ name: ResourceName) -> Bool {
        guard let configuration, let graph else { return true }
        return configuration.requirement(of: name, in: graph) == .lease && lease.killsAtOnce
    }

    /// Whether a resource that was found running waits for the leader's decision.
    func awaitsDecision(on cell: inout ResourceCell, _ pass: inout Pass) -> Bool {
        guard case .found(var adoptableUntil) = cell.phase else { return false }
        if sheet != nil { return isTolerated(cell.resource.name) }
        if claims.addresses.contains(cell.resource.name) { return adoptableUntil != nil }
        if isReturning || cell.resource.multipleActive == .block && !cell.isSuspended { return true }
        let needsQuorum: Bool = needsLease(cell.resource.name) || configuration?.properties.withoutQuorum == .stop
        if probesDecide, !needsQuorum { return adoptableUntil != nil }
        // There is no lease, and so no sheet, before the last probe has ended.
        if !probed { adoptableUntil = pass.now + lease.retention }
        cell.phase = .found(adoptableUntil: adoptableUntil)
        return adoptableUntil.map { !pass.isDue($0) } ?? false
    }

    /// Takes over a resource that was found running, if the sheet says so.
    mutating func adoptIfOrdered(_ cell: inout ResourceCell, _ pass: inout Pass) {
        guard cell.isFound || cell.phase == .stopped, cell.isWanted, let epoch = cell.wanted, !leaving,
            let sheet,
            version >= sheet.version, sheet.adopt?.contains(cell.resource.name) == true
        else { return }
        guard cell.isFound else {
            // It has ended since its probe. The leader has not checked any constraint for a start.
            guard sheet.probes != nil else { return }
            (cell.epoch, cell.failures) = (epoch, 0)
            return cell.close(.stopped)
        }
        // No operation ends that would advance the units that wait for this one.
        pass.runAgain()
        markGaps(below: cell.resource)
        cell.adopt(under: epoch, now: pass.now)
    }

    func mayBeClaimedElsewhere(_ cell: ResourceCell) -> Bool {
        cell.isSuspended && configuration?.properties.lastNodeServes == true && !isFrozen(cell.resource.name)
    }

    /// Reactivates a suspended address once a sheet of the present lease names it.
    mutating func resume(_ cell: inout ResourceCell, _ pass: inout Pass, into effects: inout [ExecutorEffect]) {
        guard lease.isHeld, sheet != nil || faults.resumeWithoutSheet else { return }
        let name: ResourceName = cell.resource.name
        if mayBeClaimedElsewhere(cell), isHeld(name) || claims.taken.contains(name) {
            // The leader adopts the other node's address once this one has stopped.
            return lease.limitRetention(to: pass.now + CoreTimes.resumeTimeout)
        }
        // The node that has claimed its primary is about to claim it too.
        let primaries: [ResourceName] =
            graph?.mandatoryPrimaries(of: name, on: node) { cells[$0]?.isDown == false } ?? []
        if awaitsProbes(cell)
            || primaries.compactMap({ cells[$0] }).contains(where: { $0.isSuspended && awaitsProbes($0) })
        {
            return
        }
        if let retry = cell.nextMonitorAt, !pass.isDue(retry) { return }
        run(.start, &cell, pass.now, into: &effects)
    }

    /// A resumption that did not work is repeated for a while; the stop and start that follow count failures.
    mutating func endResume(_ cell: inout ResourceCell, _ outcome: OperationOutcome, isCancelled: Bool, now: Instant) {
        if outcome == .succeeded, !isCancelled {
            cell.isSuspended = false
            cell.nextMonitorAt = nil
        } else if isFrozen(cell.resource.name), outcome != .cancelled, !isCancelled {
            cell.nextMonitorAt = now + CoreTimes.resumeTimeout
        } else {
            cell.nextMonitorAt = now + CoreTimes.resumeInterval
            guard lease.isHeld, !isCancelled else { return }
            lease.limitRetention(to: now + CoreTimes.resumeTimeout)
        }
    }
}
