import Primitives

/// Replaces the names of groups and clones in constraints by the resources that they stand for.
struct ReferenceResolver {
    /// The resource or group of each clone.
    private var cloned: [ResourceName: ResourceName] = [:]
    private var chains: [ResourceName: [ResourceName]] = [:]

    init(_ configuration: ClusterConfiguration) {
        for clone in configuration.clones ?? [] { cloned[clone.name] = clone.resource }
        for group in configuration.groups ?? [] where !group.resources.isEmpty {
            chains[group.name] = configuration.chain(of: group)
        }
    }

    /// The groups whose members differ in another configuration, or that it lacks.
    func groups(differingIn other: Self) -> Set<ResourceName> {
        Set(chains.filter { other.chains[$0.key] != $0.value }.keys)
    }

    func resolve(_ reference: inout ResourceReference) {
        let names: [ResourceName] = (reference.named ?? reference.resources).map { cloned[$0] ?? $0 }
        reference.resources = names.flatMap { members(of: $0, reference.members) }
        reference.named = reference.members != .only && names.contains { chains[$0] != nil } ? names : nil
    }

    /// A name that cannot be resolved stays, and validation reports it.
    func members(of name: ResourceName, _ selection: ResourceReference.Members) -> [ResourceName] {
        guard let chain: [ResourceName] = chains[name] else { return [name] }
        return switch selection {
        case .first: Array(chain.prefix(1))
        case .last: Array(chain.suffix(1))
        case .all: chain
        case .reversed: chain.reversed()
        case .only: chain.count == 1 ? chain : [name]
        }
    }
}

extension ClusterConfiguration {
    /// All constraints.
    public var constraints: [any ResourceConstraint] {
        ConfigurationSection.constraints.flatMap { $0.objects(self) }.compactMap { $0.value as? any ResourceConstraint }
    }

    /// The IDs of the constraints that name a group.
    public var groupConstraintIDs: Set<String> {
        guard groups != nil else { return [] }
        var result: Set<String> = []
        _ = updatingReferences { if $1.named != nil { result.insert($0) } }
        return result
    }

    /// The configuration whose constraints have groups in place of their members: for files, listings and edits.
    public var asWritten: ClusterConfiguration { updatingReferences { $1.restoreNames() } }

    /// The configuration in which these constraints stay on their present members.
    public func pinningConstraints(_ ids: Set<String>) -> ClusterConfiguration {
        ids.isEmpty ? self : updatingReferences { if ids.contains($0) { $1.named = nil } }
    }

    /// Derives the members that constraints apply to, from the groups and clones of `definitions` (default: its own).
    public mutating func resolveMembers(in definitions: ClusterConfiguration? = nil) {
        let resolver: ReferenceResolver = ReferenceResolver(definitions ?? self)
        self = updatingReferences { resolver.resolve(&$1) }
    }

    /// A constraint with the members that it applies to.
    public func resolving<Constraint: ResourceConstraint>(_ constraint: Constraint) -> Constraint {
        constraint.updating(ReferenceResolver(self).resolve)
    }

    /// `change` also gets the constraint's ID.
    func updatingReferences(_ change: (String, inout ResourceReference) -> Void) -> ClusterConfiguration {
        func update(_ list: inout [some ResourceConstraint]) {
            list = list.map { constraint in constraint.updating { change(constraint.id, &$0) } }
        }
        var copy: ClusterConfiguration = self
        update(&copy.locations)
        update(&copy.locationRules.orEmpty)
        update(&copy.colocations)
        update(&copy.colocationSets.orEmpty)
        update(&copy.orders.orEmpty)
        update(&copy.orderSets.orEmpty)
        return copy
    }
}
