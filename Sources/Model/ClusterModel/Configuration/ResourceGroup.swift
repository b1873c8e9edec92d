public import Primitives

/// Resources that run together, in order: each starts after the one before it and stops before it, and without one those
/// after it do not run.
public struct ResourceGroup: Hashable, Codable, Sendable {
    /// Its name; unique among groups and resources.
    public var name: ResourceName
    /// Its members, the first to start first; at least one, and each in one group only.
    public var resources: [ResourceName]
    /// False if a member may be restarted or disabled without the later ones; nil otherwise.
    public var ordered: Bool?
    /// The meta attributes that its members inherit, as ``GroupMeta`` describes; nil for none.
    public var meta: [String: String]?
    /// By member, the attributes whose value is its own although the group has or had the same; nil for none.
    public var ownMeta: [ResourceName: [String]]?

    /// The protocol level from which constraints and bans can name a group, and a group can be unordered.
    public static let objectLevel: UInt8 = 6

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
            let members: [ResourceName] = chain(of: group)
            for (one, next) in zip(members, members.dropFirst()) {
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

    /// The members of which each needs the previous one; an unordered group runs without its disabled members.
    public func chain(of group: ResourceGroup) -> [ResourceName] {
        guard group.ordered == false else { return group.resources }
        let enabled: [ResourceName] = group.resources.filter { place(of: $0).map { resources[$0].enabled } ?? true }
        return enabled.isEmpty ? group.resources : enabled
    }

    /// The resource that others of a group follow, or the name itself.
    public func firstMember(of name: ResourceName) -> ResourceName {
        (group(named: name).map(chain) ?? members(of: name)).first ?? name
    }

    /// The first member of a resource's group, which carries the group's location constraints.
    public func firstMember(beside resource: ResourceName) -> ResourceName? {
        group(with: resource).flatMap { chain(of: $0).first }
    }

    /// The members of a resource's ordered group, of which the later ones restart with the earlier; else the resource.
    public func stack(with resource: ResourceName) -> [ResourceName] {
        guard let group: ResourceGroup = group(with: resource), group.ordered != false else { return [resource] }
        return group.resources
    }

    /// The resource or group that a clone of that name runs; else the name itself.
    public func uncloned(_ name: ResourceName) -> ResourceName { clones?.first { $0.name == name }?.resource ?? name }

    /// The group of that name, or the one that a clone of that name runs.
    public func group(named name: ResourceName) -> ResourceGroup? {
        guard let groups else { return nil }
        let own: ResourceName = uncloned(name)
        return groups.first { $0.name == own }
    }

    /// The member of its group that a resource starts after; nil for the first, and outside of groups.
    public func member(before resource: ResourceName) -> ResourceName? {
        guard let members = group(with: resource).map(chain), let at = members.firstIndex(of: resource), at > 0 else {
            return nil
        }
        return members[at - 1]
    }

    /// The group that a resource is in.
    public func group(with resource: ResourceName) -> ResourceGroup? {
        groups?.first { $0.resources.contains(resource) }
    }
}
