import ClusterModel
import Primitives
import ReplicatedState

/// A clone instance and its promoted roles.
extension NodeExecutor {
    /// Takes the end of an operation, and what follows from it for the other units of the same instance.
    mutating func takeResult(of id: UInt64, _ name: ResourceName, _ outcome: OperationOutcome, now: Instant) -> Bool {
        let isPromoted: Bool = if case .failedPromoted = outcome { true } else { false }
        let own: OperationOutcome = isPromoted ? .failed(outcome.sentence) : outcome
        guard let cell: ResourceCell = cells[name], takeEnd(of: id, name, own, now: now) else { return false }
        guard let copy: ResourceCopy = cell.resource.copy, let configuration else { return true }
        let recovery: RoleRecovery = RoleRecovery(
            before: cell,
            instance: instanceName(of: name),
            roles: roles(of: copy),
            isPromoted: isPromoted,
            onFail: configuration.onFail(of: cell.resource)
        )
        if copy.promoted != nil { recovery.apply(to: &cells) }
        RecoveryRecheck.record(outcome, of: cell, instance: recovery.instance, in: &cells, now: now)
        return true
    }

    /// This node's instance of the clone that a unit belongs to.
    func instanceName(of unit: ResourceName) -> ResourceName {
        UnitName.copy(of: UnitName.configured(unit), on: configuration?.node(node)?.name ?? "")
    }

    /// The promoted roles of a copy's resource that this node knows, also those beyond a promoted-max that was lowered.
    func roles(of copy: ResourceCopy) -> [ResourceName] {
        if copy.promoted == nil { return [] }
        return UnitName.promotions(of: copy.resource, mostPromoted).filter { cells[$0] != nil }
    }

    /// Whether a copy has the promoted role here, or is getting or losing it: otherwise it must not be promoted.
    func mayLead(_ resource: Resource) -> Bool {
        guard let copy = resource.copy, copy.promoted != nil else { return true }
        return roles(of: copy).contains { role in
            switch cells[role]?.phase {
            case .stopped, .failed, nil: cells[role]?.isProbeDue == true
            default: true
            }
        }
    }

    /// Whether a role that nobody has looked for yet is new beside one that the copy here has: a probe would take that for it.
    func hasOtherRole(_ name: ResourceName, _ cell: ResourceCell) -> Bool {
        guard let copy = cell.resource.copy, copy.isPromotion else { return false }
        return roles(of: copy).contains { role in
            guard role != name else { return false }
            switch cells[role]?.phase {
            case .starting, .running, .pausing, .stopping(.restart, _): return true
            default: return false
            }
        }
    }
}
