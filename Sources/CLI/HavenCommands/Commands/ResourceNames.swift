import AdminAPI
import ClusterModel
import Primitives

/// Commands take the name of a group or a clone wherever they take that of a resource.
extension ClusterConfiguration {
    /// The names of all resources, groups and clones.
    var allResourceNames: [ResourceName] {
        resources.map(\.name) + (groups ?? []).map(\.name) + (clones ?? []).map(\.name)
    }

    /// The resources that the names stand for, in the order of creation; all for no name.
    func resources(named names: [String]) throws(CommandFailure) -> [Resource] {
        _ = try Selection.choose(names, allResourceNames, noun: .resource, \.self)
        let chosen: Set<ResourceName> = Set(names.flatMap(members))
        return resources.filter { names.isEmpty || chosen.contains($0.name) }
    }

    /// The one resource that a name stands for; a group is refused with a list of its members.
    func primitive(named name: String) throws(CommandFailure) -> Resource {
        let members: [Resource] = try resources(named: [name])
        guard members.count == 1 else {
            let names: String = members.map(\.name).joined(separator: ", ")
            throw CommandFailure(.failed, "\(name) has several members; specify one of them: \(names)")
        }
        return members[0]
    }

    /// The clone of that name, or the clone of the resource or group of that name.
    func clone(addressedBy name: String) -> ResourceClone? {
        clones?.first { $0.name == name || $0.resource == name }
    }

    /// The group that a clone of that name runs; otherwise the name itself.
    func groupName(for name: String) -> ResourceName { group(named: name)?.name ?? name }

    /// The name of a resource, and those of its group and its clone.
    func aliases(of resource: ResourceName) -> [ResourceName] {
        [resource] + [group(with: resource)?.name, clone(of: firstMember(of: resource))?.name].compactMap(\.self)
    }

    /// Whether only a fence device has that name; in Pacemaker those are resources too.
    func isFenceDevice(_ name: String) -> Bool {
        fenceDevices.contains { $0.name == name } && !allResourceNames.contains(name)
    }
}

extension StatusView {
    /// The resources or clone instances that a name stands for; all for nil.
    func resources(named name: String?) throws(CommandFailure) -> [ResourceView] {
        guard let name else { return resources }
        let chosen: [ResourceView] = resources.filter {
            [$0.name, $0.group, $0.copy?.clone, $0.copy?.resource].contains(name)
        }
        guard chosen.isEmpty, !fenceDevices.contains(where: { $0.name == name }) else { return chosen }
        let known: Set<String> = Set(
            resources.flatMap { [$0.copy?.resource ?? $0.name, $0.group, $0.copy?.clone] }.compactMap(\.self)
        )
        throw CommandFailure(.failed, "\(EditError.unknown(.resource, name, known: known.sorted()))")
    }
}

extension Session {
    /// The promotable clone that a name stands for.
    func promotableClone(_ name: String) throws(CommandFailure) -> ResourceClone {
        let configuration: ClusterConfiguration = try self.configuration().0
        _ = try configuration.resources(named: [name])
        guard let clone: ResourceClone = configuration.clone(addressedBy: name), clone.promoted != nil else {
            throw CommandFailure(.failed, "\(name) is not a promotable clone, so it has no promoted role")
        }
        return clone
    }

    /// Makes several edits as one change, so that the cluster never acts on a part of them.
    func edit(together edits: [ConfigurationEdit], force: Bool = false) throws(CommandFailure) {
        if edits.count == 1 { return try edit(edits[0], force: force) }
        try revise(force: force) { present throws(CommandFailure) in
            var wanted: ClusterConfiguration = present
            do throws(EditError) {
                for edit in edits { wanted = try wanted.applying(edit) }
            } catch {
                throw CommandFailure(.failed, error.description)
            }
            return .replaceAll(wanted)
        }
    }

    /// Sets the meta attribute `ordered` of a group; nil leaves it.
    func setOrdered(_ isOrdered: Bool?, ofGroup name: ResourceName) throws(CommandFailure) {
        guard let isOrdered else { return }
        if !isOrdered, !isStaged, let level: UInt8 = try status().level, level < ResourceGroup.objectLevel {
            let need: String = "ordered=false needs protocol level \(ResourceGroup.objectLevel)"
            throw CommandFailure(.failed, "\(need), but the cluster is at level \(level); upgrade every node")
        }
        try revise { present throws(CommandFailure) in
            var wanted: ClusterConfiguration = present
            if let index: Int = present.groups?.firstIndex(where: { $0.name == name }) {
                wanted.groups?[index].ordered = isOrdered ? nil : false
            }
            return .replaceAll(wanted)
        }
    }

    /// Enables or disables resources, and the fence devices among the names.
    func setEnabled(_ names: [String], _ isEnabled: Bool, in configuration: ClusterConfiguration) throws(CommandFailure)
    {
        let devices: [String] = names.filter(configuration.isFenceDevice)
        let others: [String] = names.filter { !devices.contains($0) }
        if !others.isEmpty { try edit(.setEnabled(resources: others, enabled: isEnabled)) }
        let groups: [String] = others.filter { isEnabled && configuration.group(named: $0) != nil }
        if !groups.isEmpty, let after: ClusterConfiguration = try? self.configuration().0 {
            note(groups.flatMap { GroupNotes.ownValues(of: [GroupMeta.targetRole], inGroup: $0, after) })
        }
        if !devices.isEmpty { try edit(.setFenceDevices(devices, enabled: isEnabled)) }
    }
}
