public import Primitives

/// Where in a group new members are put.
public enum GroupPlace: Hashable, Codable, Sendable {
    /// After all others.
    case end
    /// Right before a member.
    case before(ResourceName)
    /// Right after a member.
    case after(ResourceName)
}

extension ClusterConfiguration {
    /// Puts resources into a group, which may be new, and takes them out of the one that they were in.
    mutating func addToGroup(_ name: String, _ members: [ResourceName], _ place: GroupPlace) throws(EditError) {
        for member in members { _ = try position(of: member, in: resources) }
        let joining: [ResourceName] = members.filter { group(with: $0)?.name != name }
        for member in joining { dropInheritedMeta(of: member) }
        var list = groups ?? []
        if !list.contains(where: { $0.name == name }) { list.append(ResourceGroup(name: name, resources: [])) }
        for index in list.indices { list[index].resources.removeAll(where: members.contains) }
        let at = try position(of: name, in: list)
        let index: Int
        switch place {
        case .end: index = list[at].resources.count
        case .before(let other): index = try list[at].position(of: other)
        case .after(let other): index = try list[at].position(of: other) + 1
        }
        list[at].resources.insert(contentsOf: members, at: index)
        try checkClones(of: list)
        setGroups(list)
        for member in joining { adoptGroupMeta(for: member) }
    }

    /// Takes resources out of a group, all where none is named; they lose what they have inherited.
    mutating func removeFromGroup(_ name: String, _ members: [ResourceName]) throws(EditError) {
        var list = groups ?? []
        let at = try position(of: name, in: list)
        for member in members { _ = try list[at].position(of: member) }
        for member in members.isEmpty ? list[at].resources : members { dropInheritedMeta(of: member) }
        list[at].resources.removeAll { members.isEmpty || members.contains($0) }
        try checkClones(of: list)
        setGroups(list)
    }

    /// Takes a resource that is deleted out of its group; with the last member the group and its clone are gone.
    mutating func forgetMember(_ name: ResourceName) {
        guard var list = groups else { return }
        for index in list.indices { list[index].resources.removeAll { $0 == name } }
        for group in list where group.resources.isEmpty {
            forgetClone(of: group.name)
            deleteConstraints(naming: group.name)
        }
        setGroups(list)
    }

    /// What runs on every node must not run on one alone just because its group is gone.
    private func checkClones(of list: [ResourceGroup]) throws(EditError) {
        let copied = (clones ?? []).map(\.resource)
        for group in list where group.resources.isEmpty && copied.contains(group.name) {
            throw .clonedGroup(group.name)
        }
    }

    private mutating func setGroups(_ list: [ResourceGroup]) {
        for group in list where group.resources.isEmpty { passConstraintsToMembers(of: group.name) }
        groups.orEmpty = list.filter { !$0.resources.isEmpty }
    }

    /// The members of a dissolved group keep running, so they still need what the group needed.
    ///
    /// Where a member has such a constraint of its own, that one stays.
    private mutating func passConstraintsToMembers(of group: ResourceName) {
        let resolver: ReferenceResolver = ReferenceResolver(self)
        var passed: Set<String> = []
        self = updatingReferences { id, reference in
            guard reference.resources.contains(group) else { return }
            passed.insert(id)
            let members: [ResourceName] = resolver.members(of: group, reference.members)
            reference.resources = reference.resources.flatMap { $0 == group ? members : [$0] }
        }
        func dropRepeats<Constraint: ResourceConstraint>(_ list: inout [Constraint], key: (Constraint) -> [String]) {
            var seen: Set<[String]> = Set(list.filter { !passed.contains($0.id) }.map(key))
            list = list.filter { !passed.contains($0.id) || seen.insert(key($0)).inserted }
        }
        dropRepeats(&locations) { [$0.resource, $0.node] }
        dropRepeats(&colocations, key: \.pair)
        dropRepeats(&orders.orEmpty, key: \.normalized.steps)
    }
}

extension ResourceGroup {
    fileprivate func position(of member: ResourceName) throws(EditError) -> Int {
        if let at = resources.firstIndex(of: member) { return at }
        throw .unknown(.member, member, known: resources)
    }
}
