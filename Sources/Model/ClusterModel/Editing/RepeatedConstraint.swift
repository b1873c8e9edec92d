/// A constraint that an edit would add, and that is in force already.
public struct RepeatedConstraint: Sendable {
    /// The ID of the stored constraint.
    public let id: String
    /// The configuration in which that constraint follows the groups that the edit names.
    public let configuration: ClusterConfiguration

    /// Nil for any other edit, and for one that releases have stored beside the constraint, as that of a single member.
    public init?(_ edit: ConfigurationEdit, in current: ClusterConfiguration) {
        guard edit.addsConstraint else { return nil }
        var bare: ClusterConfiguration = current
        for section in ConfigurationSection.constraints { section.store([], &bare) }
        guard (try? bare.addConstraint(edit)) != nil else { return nil }
        let identity: ConstraintIdentity = ConstraintIdentity(in: current)
        var result: ClusterConfiguration = current
        var isWrittenAlike: Bool = false
        func find<Constraint: ResourceConstraint>(
            _ list: WritableKeyPath<ClusterConfiguration, [Constraint]>
        ) -> String? {
            let known: [Constraint] = current[keyPath: list]
            guard var new: Constraint = bare[keyPath: list].first,
                let index: Int = known.firstIndex(where: { identity.isSame($0, new) })
            else { return nil }
            new.id = known[index].id
            isWrittenAlike = new == known[index]
            if new.groupCount > known[index].groupCount { result[keyPath: list][index] = new }
            return new.id
        }
        let found: [String?] = [
            find(\.locations), find(\.locationRules.orEmpty), find(\.colocations), find(\.colocationSets.orEmpty),
            find(\.orders.orEmpty), find(\.orderSets.orEmpty),
        ]
        guard let id: String = found.compactMap(\.self).first else { return nil }
        guard isWrittenAlike && edit.lacksID || (try? current.applyingAsNew(edit)) == nil else { return nil }
        (self.id, configuration) = (id, result)
    }
}

extension ConfigurationEdit {
    /// Whether it adds a constraint of any kind.
    public var addsConstraint: Bool {
        switch self {
        case .addLocation, .addLocationRule, .addColocation, .addOrder, .addOrderSet, .addColocationSet: true
        default: false
        }
    }

    /// Whether it adds a rule or a set that would get a new ID each time, and so count twice.
    fileprivate var lacksID: Bool {
        switch self {
        case .addLocationRule(let rule): rule.id.isEmpty
        case .addOrderSet(let constraint): constraint.id.isEmpty
        case .addColocationSet(let constraint): constraint.id.isEmpty
        default: false
        }
    }
}
