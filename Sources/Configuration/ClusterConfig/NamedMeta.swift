import ClusterModel
import Primitives

/// The meta attributes that a cluster file names, from which it follows what the members of its groups inherit.
struct NamedMeta: Sendable {
    /// The attributes of each resource in the file.
    var resources: [ResourceName: Set<String>] = [:]
    /// Those that it lists as `inherited`.
    var inherited: [ResourceName: Set<String>] = [:]
    /// The attributes of each group in the file; a nil value is the default.
    var groups: [ResourceName: [String: String?]] = [:]
    /// Whether the file leaves the operator state alone that it does not name.
    var keepsState: Bool = false

    /// `wanted` with the attributes of its groups passed on to the members.
    func resolving(_ wanted: ClusterConfiguration, current: ClusterConfiguration) -> ClusterConfiguration {
        var result: ClusterConfiguration = wanted
        for (index, group) in (wanted.groups ?? []).enumerated() {
            let stored: ResourceGroup? = current.group(named: group.name)
            if let own: [ResourceName: [String]] = stored?.ownMeta?.filter({ group.resources.contains($0.key) }) {
                result.groups?[index].ownMeta = own.isEmpty ? nil : own
            }
            for name in Set((stored?.meta ?? [:]).keys).union((groups[group.name] ?? [:]).keys).sorted() {
                resolve(name, of: group, current, in: &result)
            }
        }
        return result
    }

    private func resolve(
        _ name: String,
        of group: ResourceGroup,
        _ current: ClusterConfiguration,
        in result: inout ClusterConfiguration
    ) {
        let given: String?? = groups[group.name]?[name]
        let isState: Bool = keepsState && OperatorState.metaAttributes.contains(name)
        let stored: ResourceGroup? = current.group(named: group.name)
        let value: String? = given ?? stored?.meta?[name]
        let formerHeirs: Set<ResourceName> = stored.map { Self.heirs(of: name, becoming: value, $0, current) } ?? []
        let members: [Resource] = group.resources.compactMap { result.resource(named: $0) }
        let named: [Resource] = members.filter { resources[$0.name]?.contains(name) == true }
        // An older export has the group's value on each member instead.
        let isOlderExport: Bool =
            given == nil && named.allSatisfy { !formerHeirs.contains($0.name) || $0[meta: name] == value }
        func isHeir(_ member: Resource) -> Bool {
            let (former, wasHeir): (Resource?, Bool) = (
                current.resource(named: member.name), formerHeirs.contains(member.name)
            )
            if resources[member.name]?.contains(name) == true {
                let isUnchanged: Bool = wasHeir && member[meta: name] == former?[meta: name]
                guard inherited[member.name]?.contains(name) == true else { return isOlderExport && isUnchanged }
                return isUnchanged || member[meta: name] == value
            }
            guard let former, resources[member.name] == nil || isState else {
                return given != nil || isState || groups[group.name] == nil
            }
            let overridesWithDefault: Bool = given == nil && stored?.resources.contains(former.name) == true
            return wasHeir || former[meta: name] == nil && !overridesWithDefault
        }
        let heirs: Set<ResourceName> = Set(members.filter(isHeir).map(\.name))
        // An attribute that the file does not name stays only while it changes nothing that the file says.
        let fits: Bool = isState || groups[group.name] == nil || members.allSatisfy { $0[meta: name] != nil }
        let applies: Bool = given != nil || fits && (!heirs.isEmpty || members.allSatisfy { $0[meta: name] == value })
        result.assignMeta(name, applies ? value : nil, toGroup: group.name) { applies && heirs.contains($0.name) }
    }

    private static func heirs(
        of name: String,
        becoming value: String?,
        _ group: ResourceGroup,
        _ configuration: ClusterConfiguration
    ) -> Set<ResourceName> {
        let members: [Resource] = group.resources.compactMap(configuration.resource(named:))
        return configuration.presumedHeirs(of: name, becoming: value, in: group)
            .union(members.filter { group.passesOn(name, to: $0) }.map(\.name))
    }
}
