import Primitives

/// Recognizes a group's constraint under the name of the group, and of the member that a release stored for it.
struct ConstraintIdentity {
    private let resolver: ReferenceResolver

    /// Uses the groups and clones of a configuration.
    init(in configuration: ClusterConfiguration) { resolver = ReferenceResolver(configuration) }

    /// Whether two constraints say the same, whatever their IDs.
    func isSame<Constraint: ResourceConstraint>(_ one: Constraint, _ other: Constraint) -> Bool {
        var renamed: Constraint = other
        renamed.id = one.id
        return storedForms(of: one).contains(where: storedForms(of: renamed).contains)
    }

    /// The constraint as releases before protocol level 6 stored it: on the last member of a primary group.
    func level5Form(of constraint: ColocationConstraint) -> ColocationConstraint {
        var result: ColocationConstraint = constraint.onMembers
        result.with = constraint.withGroup.flatMap { resolver.members(of: $0, .last).first } ?? constraint.with
        return result
    }

    private func storedForms<Constraint: ResourceConstraint>(of constraint: Constraint) -> [Constraint] {
        let resolved: Constraint = constraint.updating(resolver.resolve)
        let former: Constraint? = (resolved as? ColocationConstraint).map(level5Form) as? Constraint
        return [resolved.onMembers] + (former.map { [$0] } ?? [])
    }
}

extension ResourceConstraint {
    /// How many of its references name a group.
    var groupCount: Int {
        var count: Int = 0
        _ = updating { if $0.named != nil { count += 1 } }
        return count
    }
}

extension ClusterConfiguration {
    /// The configuration in which the constraints that `other` has under another name are spelt as there.
    public func spellingConstraints(as other: ClusterConfiguration) -> ClusterConfiguration {
        respelling(as: other, onlyGroups: false)
    }

    /// The configuration in which a constraint that names a member goes on following the group that `other` names.
    public func keepingGroupConstraints(of other: ClusterConfiguration) -> ClusterConfiguration {
        var result: ClusterConfiguration = respelling(as: other, onlyGroups: true)
        if result != self { result.resolveMembers() }
        return result
    }

    /// Resolves the constraints of a cluster file.
    public mutating func resolveMembersOfFile(in definitions: ClusterConfiguration? = nil) {
        resolveMembers(in: definitions)
        let known: ClusterConfiguration = definitions ?? self
        colocations = colocations.map { $0.resource == $0.with ? known.level5SelfColocation($0) ?? $0 : $0 }
    }

    /// A colocation of a group with itself as releases before protocol level 6 accepted it; nil for any other.
    ///
    /// They read it as a colocation of the group's first member with its last.
    public func level5SelfColocation(_ wanted: ColocationConstraint) -> ColocationConstraint? {
        let resolved: ColocationConstraint = resolving(wanted)
        guard resolved.resource == resolved.with, resolved.withGroup != nil else { return nil }
        return ConstraintIdentity(in: self).level5Form(of: resolved)
    }

    /// The configuration whose constraints are on the members that releases before protocol level 6 chose.
    public var withLevel5Constraints: ClusterConfiguration {
        var result: ClusterConfiguration = self
        result.colocations = colocations.map(ConstraintIdentity(in: self).level5Form)
        return result.pinningConstraints(result.groupConstraintIDs)
    }

    private func respelling(as other: ClusterConfiguration, onlyGroups: Bool) -> ClusterConfiguration {
        guard groups != nil else { return self }
        let identity: ConstraintIdentity = ConstraintIdentity(in: self)
        var result: ClusterConfiguration = self
        func respell<Constraint: ResourceConstraint>(_ list: WritableKeyPath<ClusterConfiguration, [Constraint]>) {
            let known: [String: Constraint] = Dictionary(other[keyPath: list].map { ($0.id, $0) }) { $1 }
            result[keyPath: list] = self[keyPath: list].map { own in
                guard let stored: Constraint = known[own.id], stored != own,
                    !onlyGroups || stored.groupCount > own.groupCount, identity.isSame(own, stored)
                else { return own }
                return stored
            }
        }
        respell(\.locations)
        respell(\.locationRules.orEmpty)
        respell(\.colocations)
        respell(\.colocationSets.orEmpty)
        respell(\.orders.orEmpty)
        respell(\.orderSets.orEmpty)
        return result
    }
}
