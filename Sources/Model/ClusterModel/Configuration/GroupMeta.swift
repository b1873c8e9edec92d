public import ConfigurationSchema
public import Primitives

/// The meta attributes of groups.
///
/// Each member stores its effective values, which is all that the scheduler and older releases read. A member inherits
/// an attribute if it has the group's value, unless `ResourceGroup.ownMeta` lists it. Any other value is its own.
public enum GroupMeta {
    /// The protocol level from which a group stores attributes; below it, they are only set on the members.
    public static let protocolLevel: UInt8 = 7
    /// The attribute that `enable` and `disable` set.
    public static let targetRole: String = "target-role"
    /// The attribute that `manage` and `unmanage` set.
    public static let isManaged: String = "is-managed"
    static let stopped: String = "Stopped"

    /// The name and the value of a setting as a group stores them; the value is nil for the default.
    public static func canonical(_ name: String, _ value: String) throws(WordProblem) -> (name: String, value: String?)
    {
        var probe: Resource = Resource(name: "", kind: .process(ProcessSpecification(command: [])))
        if value.isEmpty {
            try Resource.metaAttributes.unset(name, in: &probe)
        } else {
            try Resource.metaAttributes.apply(Setting(name: name, value: value), to: &probe, bare: .seconds)
        }
        return (Resource.metaAttributes.canonicalName(name), probe[meta: name])
    }
}

extension Resource {
    /// The effective value of a meta attribute; nil for the default.
    ///
    /// An invalid value is not stored; validation refuses a group that has one.
    public subscript(meta name: String) -> String? {
        get { Self.metaAttributes.value(of: name, in: self) }
        set {
            guard let newValue else {
                try? Self.metaAttributes.unset(name, in: &self)
                return
            }
            try? Self.metaAttributes.apply(Setting(name: name, value: newValue), to: &self, bare: .seconds)
        }
    }
}

extension ResourceGroup {
    /// Whether a member has an attribute from this group.
    public func passesOn(_ name: String, to member: Resource) -> Bool {
        guard let value: String = meta?[name] else { return false }
        return member[meta: name] == value && ownMeta?[member.name]?.contains(name) != true
    }

    /// The attributes that a member has from this group, sorted.
    public func inheritedMeta(of member: Resource) -> [String] {
        (meta ?? [:]).keys.filter { passesOn($0, to: member) }.sorted()
    }
}

extension ClusterConfiguration {
    /// Gives a group an attribute, or none, and passes it on to the members for which `inherits` holds.
    public mutating func assignMeta(
        _ name: String,
        _ value: String?,
        toGroup group: ResourceName,
        inherits: (Resource) -> Bool
    ) {
        guard let position: Int = groups?.firstIndex(where: { $0.name == group }),
            var changed: ResourceGroup = groups?[position]
        else { return }
        var meta: [String: String] = changed.meta ?? [:]
        meta[name] = value
        changed.meta = meta.isEmpty ? nil : meta
        for index in changed.resources.compactMap({ place(of: $0) }) {
            let isHeir: Bool = inherits(resources[index])
            if isHeir { resources[index][meta: name] = value }
            changed.setOwn(name, of: resources[index], !isHeir)
        }
        groups?[position] = changed
    }

    /// Sets or removes an attribute of a group, as an operator does; the members' own values stay.
    public mutating func setMeta(_ name: String, to value: String?, ofGroup container: ResourceName) {
        guard let group: ResourceGroup = group(named: container) else { return }
        let unrecorded: Set<ResourceName> = presumedHeirs(of: name, becoming: value, in: group)
        assignMeta(name, value, toGroup: group.name) { member in
            // A group that is disabled stops as a whole.
            member[meta: name] == nil || group.passesOn(name, to: member) || unrecorded.contains(member.name)
                || value == GroupMeta.stopped && member.enabled
        }
    }

    /// Makes a member's present value its own, so that it outlasts the group's.
    public mutating func claimMeta(_ name: String, for member: ResourceName) {
        guard let position: Int = groups?.firstIndex(where: { $0.resources.contains(member) }),
            let resource: Resource = place(of: member).map({ resources[$0] })
        else { return }
        groups?[position].setOwn(name, of: resource, true)
    }

    /// Removes a member's own value, so that it has its group's.
    public mutating func inheritMeta(_ name: String, for member: ResourceName) {
        guard let position: Int = groups?.firstIndex(where: { $0.resources.contains(member) }),
            let index: Int = place(of: member)
        else { return }
        resources[index][meta: name] = groups?[position].meta?[name]
        let resource: Resource = resources[index]
        groups?[position].setOwn(name, of: resource, false)
    }

    /// Makes the values that an edit has given to a resource its own.
    mutating func claimChangedMeta(since former: Resource) {
        for name in (group(with: former.name)?.meta ?? [:]).keys
        where resource(named: former.name)?[meta: name] != former[meta: name] {
            claimMeta(name, for: former.name)
        }
    }

    /// Takes from a resource what it has inherited from its group.
    mutating func dropInheritedMeta(of member: ResourceName) {
        guard let group: ResourceGroup = group(with: member), let index: Int = place(of: member) else { return }
        for name in group.inheritedMeta(of: resources[index]) { resources[index][meta: name] = nil }
    }

    /// Passes a group's attributes on to a new member.
    mutating func adoptGroupMeta(for member: ResourceName) {
        for name in (group(with: member)?.meta ?? [:]).keys {
            if resource(named: member)?[meta: name] == nil {
                inheritMeta(name, for: member)
            } else {
                claimMeta(name, for: member)
            }
        }
    }

    /// Forgets the own values that members no longer have, and ends the `disable` of a group whose members all run.
    mutating func pruneGroupMeta() {
        for (position, group) in (groups ?? []).enumerated() where group.hasMeta {
            var own: [ResourceName: [String]] = [:]
            let members: [Resource] = group.resources.compactMap { resource(named: $0) }
            for member in members {
                let names: [String] = group.ownMeta?[member.name]?.filter { member[meta: $0] != nil } ?? []
                if !names.isEmpty { own[member.name] = names }
            }
            groups?[position].ownMeta = own.isEmpty ? nil : own
            if group.meta?[GroupMeta.targetRole] == GroupMeta.stopped, members.allSatisfy(\.enabled) {
                assignMeta(GroupMeta.targetRole, nil, toGroup: group.name) { _ in false }
            }
        }
    }

    /// The members whose value stands for that of a group without one, as older releases and imports store it.
    ///
    /// That is so if all have the same. `enable` also takes the disabled members that keep the whole group stopped.
    public func presumedHeirs(of name: String, becoming value: String?, in group: ResourceGroup) -> Set<ResourceName> {
        guard group.meta?[name] == nil else { return [] }
        let isUnmarked: (ResourceName) -> Bool = { group.ownMeta?[$0]?.contains(name) != true }
        let values: Set<String?> = Set(group.resources.map { resource(named: $0)?[meta: name] })
        if values.count == 1 { return Set(group.resources.filter(isUnmarked)) }
        guard name == GroupMeta.targetRole, value == nil else { return [] }
        return Set(chain(of: group).prefix { resource(named: $0)?.enabled == false }.filter(isUnmarked))
    }
}

extension ResourceGroup {
    /// Whether it stores anything that needs ``GroupMeta/protocolLevel``.
    public var hasMeta: Bool { meta != nil || ownMeta != nil }

    /// A mark outlasts the group's value, so that a repeated command for the group leaves the member alone too.
    fileprivate mutating func setOwn(_ name: String, of member: Resource, _ isOwn: Bool) {
        var all: [ResourceName: [String]] = ownMeta ?? [:]
        var names: Set<String> = Set(all[member.name] ?? [])
        let wasOwn: Bool = names.remove(name) != nil
        if isOwn, let value: String = member[meta: name], value == meta?[name] || wasOwn { names.insert(name) }
        all[member.name] = names.isEmpty ? nil : names.sorted()
        ownMeta = all.isEmpty ? nil : all
    }
}
