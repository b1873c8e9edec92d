import ClusterModel
import Primitives
import ReplicatedState

/// Finds the settings that outlast an edit with which pcs would drop them, and that may keep a resource stopped.
struct KeptSettings {
    let state: ClusterState
    let edit: ConfigurationEdit
    /// The configuration after the edit.
    let changed: ClusterConfiguration

    /// One for each setting, with the command that removes it.
    var notes: [String] {
        switch edit {
        case .addLocation(let name, let node, let score, _, _) where score.value > 0:
            let subjects: Set<ResourceName> = names(of: name)
            return banNotes { subjects.contains($0.resource) && $0.node == changed.node(named: node)?.id }
        case .uncloneResource(let name): return uncloneNotes(for: former.uncloned(name))
        case .addToGroup, .removeFromGroup:
            return banNotes { former.group(named: $0.resource) != nil && changed.group(named: $0.resource) == nil }
        default: return []
        }
    }

    private var former: ClusterConfiguration { state.configuration }

    /// A resource, or a group and its members.
    private func names(of name: ResourceName) -> Set<ResourceName> {
        Set([former.uncloned(name)] + former.members(of: name))
    }

    private func banNotes(where isKept: (StandingOrder) -> Bool) -> [String] {
        (state.standingOrders ?? []).filter { $0.kind == .ban && isKept($0) }.compactMap { ban in
            guard let node: NodeName = changed.node(ban.node)?.name else { return nil }
            let name: ResourceName = changed.group(named: ban.resource)?.name ?? former.firstMember(of: ban.resource)
            return "\(name) stays banned from \(node); haven resource clear \(name) \(node) ends the ban"
        }
    }

    private func uncloneNotes(for name: ResourceName) -> [String] {
        let subjects: Set<ResourceName> = names(of: name)
        var notes: [String] = banNotes { subjects.contains($0.resource) }
        let ids: [String] = changed.constraints.filter { !subjects.isDisjoint(with: $0.subjects) }.map(\.id)
        if !ids.isEmpty {
            notes.append(
                "\(name) keeps these constraints: \(ids.joined(separator: ", ")); haven constraint delete removes them"
            )
        }
        if changed.resource(named: changed.firstMember(of: name))?.enabled == false {
            notes.append("\(name) stays disabled; haven resource enable \(name) starts it")
        }
        return notes
    }
}
