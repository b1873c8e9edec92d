import Primitives

/// Adds and deletes constraints. A generated ID names members and never a group, because scripts know those IDs.
extension ClusterConfiguration {
    /// The IDs of all constraints.
    var constraintIDs: [String] { ConfigurationSection.constraints.flatMap { $0.objects(self).map(\.name) } }

    /// The index of the constraint that a new, resolved one repeats; `key` is what two must not share.
    ///
    /// Releases before protocol level 6 stored a group's constraint on a member alone, so such a one counts too.
    public func index<Constraint: ResourceConstraint, Key: Equatable>(
        repeatedBy new: Constraint,
        in known: [Constraint],
        key: (Constraint) -> Key
    ) -> Int? {
        let keys: [Key] = known.map { key($0.asWritten) }
        return keys.firstIndex(of: key(new.asWritten)) ?? keys.firstIndex(of: key(new))
            ?? keys.firstIndex(of: key((new as? ColocationConstraint).map(withLastMember) as? Constraint ?? new))
    }

    /// A name for a constraint that an operator gave none.
    func freeID(_ name: String) -> String {
        let taken: Set<String> = Set(constraintIDs)
        var (id, number): (String, Int) = (name, 1)
        while taken.contains(id) {
            number += 1
            id = "\(name)-\(number)"
        }
        return id
    }

    mutating func addConstraint(_ edit: ConfigurationEdit) throws(EditError) {
        switch edit {
        case .addLocation(let resource, let node, let score, let id, let discovery):
            var new: LocationConstraint = LocationConstraint(id: "", resource: resource, node: node, score: score)
            new.discovery = discovery
            try add(try checked(new), id: id)
        case .addLocationRule(let wanted):
            var rule: LocationRule = try checked(wanted)
            if rule.id.isEmpty { rule.id = freeID("location-\(rule.resource)-rule") }
            locationRules.orEmpty.append(rule)
        case .addColocation(let resource, let with, let score, let id, let withRole, let influence, let role):
            var new: ColocationConstraint = .init(id: id ?? "", resource: resource, with: with, score: score)
            (new.role, new.withRole, new.influence) = (role, withRole, influence)
            try add(try checked(new))
        case .addOrder(let first, let then, let kind, let symmetrical, let id, let action, let thenAction, let all):
            var new: OrderConstraint = OrderConstraint(id: id ?? "", first: first, then: then, kind: kind)
            (new.firstAction, new.thenAction, new.symmetrical) = (action, thenAction, symmetrical)
            new.requireAll = all == false ? false : nil
            try add(try checked(new).normalized)
        case .addOrderSet(let constraint): try addOrderSet(constraint)
        case .addColocationSet(let constraint): try addColocationSet(constraint)
        default: assertionFailure("the edit adds no constraint")
        }
    }

    mutating func deleteConstraint(_ id: String) throws(EditError) {
        let known: [String] = constraintIDs
        guard known.contains(id) else { throw .unknown(.constraint, id, known: known) }
        for section in ConfigurationSection.constraints {
            section.store(section.objects(self).filter { $0.name != id }, &self)
        }
    }

    mutating func deleteConstraints(naming name: ResourceName) {
        locations.removeAll { $0.resource == name }
        locationRules.orEmpty.removeAll { $0.resource == name }
        colocations.removeAll { $0.resource == name || $0.with == name }
        orders.orEmpty.removeAll { $0.first == name || $0.then == name }
        forgetInSets(name)
    }

    /// The resolved constraint, if all that it names exists.
    func checked<Constraint: ResourceConstraint>(_ wanted: Constraint) throws(EditError) -> Constraint {
        let constraint: Constraint = resolving(wanted)
        for name in constraint.onMembers.subjects { _ = try position(of: name, in: resources) }
        return constraint
    }

    private mutating func add(_ wanted: LocationConstraint, id: String?) throws(EditError) {
        _ = try position(of: wanted.node, in: nodes)
        let replaced: Int? = index(repeatedBy: wanted, in: locations) { [$0.resource, $0.node] }
        if let replaced { locations.remove(at: replaced) }
        var new: LocationConstraint = wanted
        new.id = id ?? freeID("location-\(new.resource)-\(new.node)-\(new.score)")
        locations.insert(new, at: replaced ?? locations.endIndex)
    }

    private mutating func add(_ wanted: ColocationConstraint) throws(EditError) {
        if let other: Int = index(repeatedBy: wanted, in: colocations, key: \.pair) {
            throw .constraintExists(id: colocations[other].id)
        }
        var new: ColocationConstraint = wanted
        if new.id.isEmpty { new.id = freeID("colocation-\(new.resource)-\(withLastMember(new).with)-\(new.score)") }
        colocations.append(new)
    }

    private mutating func add(_ wanted: OrderConstraint) throws(EditError) {
        if let other: Int = index(repeatedBy: wanted, in: orders.orEmpty, key: \.steps) {
            throw .constraintExists(id: orders.orEmpty[other].id)
        }
        var new: OrderConstraint = wanted
        if new.id.isEmpty { new.id = freeID(new.usualID) }
        orders.orEmpty.append(new)
    }

    private func withLastMember(_ constraint: ColocationConstraint) -> ColocationConstraint {
        ConstraintIdentity(in: self).level5Form(of: constraint)
    }
}
