import ClusterModel
import Primitives

/// Finds what does not follow a group when its members change.
///
/// Such a constraint names a member, as all do that were stored before protocol level 6, or its group is dissolved.
enum PcsGroupConstraints {
    /// The notes for edits of a configuration; none if the edits fail.
    static func notes(on edits: [ConfigurationEdit], of before: ClusterConfiguration) -> [String] {
        guard let groups: [ResourceGroup] = before.groups,
            let after: ClusterConfiguration = try? edits.reduce(before, { try $0.applying($1) })
        else { return [] }
        return GroupNotes.targetRoles(from: before, to: after)
            + groups.flatMap { group -> [String] in
                let members: [ResourceName]? = after.group(named: group.name)?.resources
                if members == group.resources { return [] }
                var notes: [String] = []
                let own: [String] = before.constraints.filter { $0.subjects.contains(group.name) }.map(\.id)
                let left: [String] = after.constraints.filter {
                    own.contains($0.id) && !$0.subjects.contains(group.name)
                }
                .map(\.id)
                if !left.isEmpty {
                    notes.append(
                        "these constraints of the group \(group.name) now name single resources: "
                            + "\(left.joined(separator: ", ")); haven constraint delete removes them"
                    )
                }
                let ids: [String] = members.map { displaced(in: before.asWritten, from: group.resources, to: $0) } ?? []
                if !ids.isEmpty {
                    notes.append(
                        "these constraints name a member, and do not follow the group \(group.name): "
                            + "\(ids.joined(separator: ", ")); add them for the group if they were meant for it"
                    )
                }
                return notes + startNotes(for: group, before, after)
            }
    }

    /// A new member inherits nothing if only the other members are disabled, as older releases stored a disabled group.
    private static func startNotes(
        for group: ResourceGroup,
        _ before: ClusterConfiguration,
        _ after: ClusterConfiguration
    ) -> [String] {
        guard !group.resources.contains(where: { before.resource(named: $0)?.enabled == true }),
            let grown: ResourceGroup = after.group(named: group.name)
        else { return [] }
        return after.chain(of: grown).prefix { after.resource(named: $0)?.enabled == true }.map {
            "\($0) runs although the rest of the group \(group.name) is disabled; haven resource disable \($0) stops it"
        }
    }

    private static func displaced(
        in configuration: ClusterConfiguration,
        from old: [ResourceName],
        to new: [ResourceName]
    ) -> [String] {
        let first: ResourceName? = old.first == new.first ? nil : old.first
        let last: ResourceName? = old.last == new.last ? nil : old.last
        var ids: [String] = (configuration.orders ?? []).filter { $0.then == first || $0.first == last }.map(\.id)
        // A member that stays in the group still places all of it.
        if let first, !new.contains(first) {
            ids += configuration.locations.filter { $0.resource == first }.map(\.id)
            ids += (configuration.locationRules ?? []).filter { $0.resource == first }.map(\.id)
            ids += configuration.colocations.filter { $0.resource == first }.map(\.id)
        }
        if let last, !new.contains(last) { ids += configuration.colocations.filter { $0.with == last }.map(\.id) }
        return ids
    }
}
