public import Primitives

/// One side of a constraint, or one of its sets.
///
/// A constraint on a group is stored with the members that it applies to, which is all that the scheduler and older
/// releases read, and with the group's name, from which every edit derives those members again.
public struct ResourceReference {
    /// Which members stand for a group.
    enum Members {
        case first, last, all, reversed
        /// No selection has the group's meaning, so it must have a single member.
        case only
    }

    var resources: [ResourceName]
    /// What the operator named, if that includes a group.
    var named: [ResourceName]?
    let members: Members

    mutating func restoreNames() { (resources, named) = (named ?? resources, nil) }

    fileprivate static func update(
        _ resource: inout ResourceName,
        _ group: inout ResourceName?,
        _ members: Members,
        _ change: (inout Self) -> Void
    ) {
        var reference: Self = Self(resources: [resource], named: group.map { [$0] }, members: members)
        change(&reference)
        (resource, group) = (reference.resources[0], reference.named?[0])
    }
}

/// A constraint of any kind.
public protocol ResourceConstraint: Equatable {
    /// Its unique name.
    var id: String { get set }
    /// Visits everything that it names.
    mutating func updateReferences(_ change: (inout ResourceReference) -> Void)
}

extension ResourceConstraint {
    /// The constraint as the operator wrote it, with groups in place of their members.
    public var asWritten: Self { updating { $0.restoreNames() } }

    /// The same constraint on the present members, which no longer follows their groups.
    public var onMembers: Self { updating { $0.named = nil } }

    /// The resources and groups that the operator named.
    public var subjects: [ResourceName] {
        var result: [ResourceName] = []
        _ = updating { result += $0.named ?? $0.resources }
        return result
    }

    func updating(_ change: (inout ResourceReference) -> Void) -> Self {
        var copy: Self = self
        copy.updateReferences(change)
        return copy
    }
}

extension LocationConstraint: ResourceConstraint {
    /// A group goes where its first member goes.
    public mutating func updateReferences(_ change: (inout ResourceReference) -> Void) {
        ResourceReference.update(&resource, &group, .first, change)
    }
}

extension LocationRule: ResourceConstraint {
    /// A group goes where its first member goes.
    public mutating func updateReferences(_ change: (inout ResourceReference) -> Void) {
        ResourceReference.update(&resource, &group, .first, change)
    }
}

extension ColocationConstraint: ResourceConstraint {
    /// As in Pacemaker, INFINITY needs the whole primary group, and other scores apply once its first member runs.
    public mutating func updateReferences(_ change: (inout ResourceReference) -> Void) {
        ResourceReference.update(&resource, &group, .first, change)
        ResourceReference.update(&with, &withGroup, score == .infinity ? .last : .first, change)
    }
}

extension OrderConstraint: ResourceConstraint {
    /// The start of a group begins with its first member and ends with its last; a stop is the reverse.
    public mutating func updateReferences(_ change: (inout ResourceReference) -> Void) {
        ResourceReference.update(&first, &firstGroup, firstAction.ends ? .first : .last, change)
        ResourceReference.update(&then, &thenGroup, thenAction.ends ? .last : .first, change)
    }
}

extension OrderSet: ResourceConstraint {
    /// With `require-all=false` the last member shows that a group runs, but the first would have to wait.
    public mutating func updateReferences(_ change: (inout ResourceReference) -> Void) {
        for (index, set) in sets.enumerated() {
            let choice: ResourceReference.Members = index == 0 ? .last : .only
            sets[index].update(set.requireAll == false ? choice : set.action.ends ? .reversed : .all, change)
        }
    }
}

extension ColocationSet: ResourceConstraint {
    /// The members of a group run together, so only the first can be kept apart from the rest of a set.
    public mutating func updateReferences(_ change: (inout ResourceReference) -> Void) {
        let members: ResourceReference.Members = isSpread ? .first : .all
        for index in sets.indices { sets[index].update(members, change) }
    }
}

extension ResourceSet {
    fileprivate mutating func update(_ members: ResourceReference.Members, _ change: (inout ResourceReference) -> Void)
    {
        var reference: ResourceReference = ResourceReference(resources: resources, named: named, members: members)
        change(&reference)
        (resources, named) = (reference.resources, reference.named)
    }
}
