public import Primitives

/// Resources that run together, in order: each starts after the one before it and stops before it, and without one those
/// after it do not run.
public struct ResourceGroup: Hashable, Codable, Sendable {
    /// Its name; unique among groups and resources.
    public var name: ResourceName
    /// Its members, the first to start first; at least one, and each in one group only.
    public var resources: [ResourceName]

    /// Names a group.
    public init(name: ResourceName, resources: [ResourceName]) {
        self.name = name
        self.resources = resources
    }
}

extension ClusterConfiguration {
    /// What runs together or apart: what operators stated, and what groups mean, each member with the one before it.
    public var allColocations: [ColocationConstraint] {
        guard let groups else { return statedColocations }
        var result = statedColocations
        for group in groups {
            for (one, next) in zip(group.resources, group.resources.dropFirst()) {
                result.append(ColocationConstraint(id: group.name, resource: next, with: one, score: .infinity))
            }
        }
        return result
    }

    /// The members of a group of that name, what a clone of that name copies, or the name itself.
    public func members(of name: ResourceName) -> [ResourceName] {
        if let clone = clones?.first(where: { $0.name == name }) { return copiedResources(of: clone) }
        return groups?.first { $0.name == name }?.resources ?? [name]
    }

    /// The resource that others of a group follow, or the name itself.
    public func firstMember(of name: ResourceName) -> ResourceName { members(of: name).first ?? name }

    /// The member of its group that a resource starts after; nil for the first, and outside of groups.
    public func member(before resource: ResourceName) -> ResourceName? {
        guard let members = group(with: resource)?.resources, let at = members.firstIndex(of: resource), at > 0 else {
            return nil
        }
        return members[at - 1]
    }

    /// The group that a resource is in.
    public func group(with resource: ResourceName) -> ResourceGroup? {
        groups?.first { $0.resources.contains(resource) }
    }
}
