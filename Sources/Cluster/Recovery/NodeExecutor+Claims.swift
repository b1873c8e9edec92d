import ClusterModel
import Primitives
import Timing

/// Follows the advice of `Claims`.
///
/// A claim changes no phase or epoch, so a returning leader resumes, adopts or stops its address like any other.
extension NodeExecutor {
    mutating func take(_ new: Claims, into effects: inout [ExecutorEffect]) {
        let hasChanged: Bool = exchange(&claims, with: new).addresses != new.addresses
        for name in new.taken where cells[name]?.isRunning == true { cells[name]?.suspendAddress() }
        if hasChanged, lease.endedAt != nil || lease.isQuorumTimeoutOver { voidUnlessKept(into: &effects) }
    }

    /// Whether the start or resumption of an address needs probes that show no other holder.
    func needsProbes(_ cell: ResourceCell) -> Bool {
        if addressRules[cell.resource.name] == .silence { return claims.needsProbes || cell.isSuspended }
        // A detached holder does not learn of a new rule, so a start that has begun to wait keeps waiting.
        return claims.needsProbes && awaitedAddresses.contains(cell.resource.name)
    }

    func awaitsProbes(_ cell: ResourceCell) -> Bool {
        // A claim has had its probes.
        if case .serving? = cell.claim { return false }
        return needsProbes(cell) && !claims.vacant.contains(cell.resource.name)
    }

    /// Starts, monitors or stops a claimed address; returns whether an operation has begun.
    mutating func serveClaim(
        _ cell: inout ResourceCell,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) -> Bool {
        let name: ResourceName = cell.resource.name
        let isWanted: Bool = claims.addresses.contains(name)
        let kind: OperationKind
        switch cell.claim {
        case nil:
            guard isWanted, cell.isClaimable, let configured = configuration?.resource(named: name) else {
                return false
            }
            if cell.isDown { cell.resource = configured }
            (kind, cell.claim) = (.start, .serving(nextMonitor: pass.now + CoreTimes.claimMonitorInterval))
        case .serving(let next) where isWanted:
            guard pass.isDue(next) else { return false }
            (kind, cell.claim) = (.monitor, .serving(nextMonitor: pass.now + CoreTimes.claimMonitorInterval))
        case .serving: (kind, cell.claim) = (.stop, .paused(until: pass.now))
        case .failed: (kind, cell.claim) = (.stop, .paused(until: pass.now + CoreTimes.claimMonitorInterval))
        case .paused(let end):
            if pass.isDue(end) { cell.claim = nil }
            return false
        }
        run(kind, &cell, pass.now, isClaim: true, into: &effects)
        return true
    }
}

extension ResourceCell {
    /// How far the claim of a virtual IP has come.
    enum Claim: Hashable, Sendable {
        case serving(nextMonitor: Instant)
        /// Its start or monitor has failed, so a stop is due.
        case failed
        /// It was stopped, and is not claimed again until then.
        case paused(until: Instant)
    }

    /// Whether it is an address that is absent, or present without an instruction.
    var isClaimable: Bool {
        if case .paused? = claim { return false }
        guard resource.isAddress, claim != .failed else { return false }
        return switch phase {
        case .stopped, .failed: true
        case .running, .found: isSuspended && !isVoid && (operation?.kind != .start || operation?.isClaim == true)
        default: false
        }
    }

    mutating func endClaimOperation(_ kind: OperationKind, _ outcome: OperationOutcome) {
        // Notify scripts learn of the stop from the next probe.
        if kind == .stop, isFound { nextMonitorAt = .zero }
        guard kind != .stop, kind == .start || outcome != .cancelled else { return }
        if outcome != .succeeded {
            claim = .failed
        } else if isDown {
            // Its probe makes it known to the next leader.
            (phase, isNew) = (.unprobed, false)
        }
    }
}
