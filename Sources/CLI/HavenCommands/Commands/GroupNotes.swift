import ClusterModel
import ConfigurationSchema
import Primitives

/// Tells the operator where a group's meta attributes do not apply, or begin or cease to.
enum GroupNotes {
    /// The members that have not followed a change of these attributes.
    static func ownValues(
        of names: [String],
        inGroup container: ResourceName,
        _ configuration: ClusterConfiguration
    ) -> [String] {
        guard let group: ResourceGroup = configuration.group(named: container) else { return [] }
        return group.resources.compactMap(configuration.resource(named:)).flatMap { member in
            names.map(Resource.metaAttributes.canonicalName).compactMap { name -> String? in
                guard let value: String = member[meta: name], value != group.meta?[name] else { return nil }
                return
                    "\(member.name) keeps its own \(name)=\(value); haven resource meta \(member.name) \(name)= removes it"
            }
        }
    }

    /// The resources that start or stop because they have joined or left a disabled group.
    static func targetRoles(from before: ClusterConfiguration, to after: ClusterConfiguration) -> [String] {
        let members: [ResourceName] = [before, after].flatMap { $0.groups ?? [] }.filter { $0.meta != nil }
            .flatMap(\.resources)
        return Set(members).sorted().compactMap { name in
            guard let resource: Resource = after.resource(named: name),
                resource.enabled != before.resource(named: name)?.enabled ?? true
            else { return nil }
            if resource.enabled {
                return "\(name) has left a disabled group, and starts; haven resource disable \(name) stops it"
            }
            guard let group: ResourceGroup = after.group(with: name), group.passesOn(GroupMeta.targetRole, to: resource)
            else { return nil }
            return "\(name) is stopped until its group is enabled: haven resource enable \(group.name)"
        }
    }
}
