import ClusterModel
import Primitives
import ReplicatedState

/// What is known of the copies of a resource beside the one on which an agent acts.
extension NodeExecutor {
    /// Where copies are when one is started, stopped, promoted or demoted; nil where its agent does not ask for it.
    ///
    /// Databases look there for whom to follow: no notification tells a copy that starts of promotions before that.
    func copies(beside resource: Resource, _ kind: OperationKind) -> CloneNotification? {
        guard kind == .start || kind == .stop, let copy = resource.copy, copy.notify, let configuration else {
            return nil
        }
        // PostgreSQL's takes an empty list for the word that nobody follows: nothing is said before the log is known.
        if kind == .stop, places[resource.name] != node { return nil }
        let operation: CloneOperation =
            switch (kind == .start, copy.isPromotion) {
            case (true, true): .promote
            case (true, false): .start
            case (false, true): .demote
            case (false, false): .stop
            }
        var result = CloneNotification(number: 0, resource: copy.resource, phase: .pre, operation: operation)
        var (active, leading): ([NodeID], [NodeID]) = ([], [])
        for unit in configuration.unitNames(of: copy.resource) {
            // As it was before.
            guard let place = places[unit], kind == .stop || unit != resource.name else { continue }
            if UnitName.isPromotion(unit) { leading.append(place) } else { active.append(place) }
        }
        result.setCopies(active: active, leading: leading, in: configuration)
        result[operation] = configuration.copyMembers(on: [node])
        return result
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
            case .starting, .running, .pausing, .stopping(.restart): return true
            default: return false
            }
        }
    }
}
