import AdminAPI
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

/// Commits a change of meta attributes; one that concerns a group also records what its members inherit.
struct MetaChange {
    /// The resource, group or clone.
    let name: ResourceName
    let words: [String]
    let session: Session

    /// `edit` makes the whole change as if groups had no attributes.
    func commit(
        force: Bool,
        in configuration: ClusterConfiguration,
        _ edit: (ClusterConfiguration) throws(CommandFailure) -> ConfigurationEdit
    ) throws(CommandFailure) {
        let plain: ConfigurationEdit = try edit(configuration)
        let settings: [Setting] = words.compactMap { Setting($0) }
        let isGroup: Bool = configuration.group(named: name) != nil
        guard !settings.isEmpty, isGroup || configuration.group(with: name)?.hasMeta == true,
            try groupsStoreMeta()
        else {
            return try session.edit(plain, force: force)
        }
        var result: ClusterConfiguration = configuration
        try session.revise(force: force) { present throws(CommandFailure) in
            result = try changed(present, settings, try edit(present))
            return .replaceAll(result)
        }
        if isGroup { session.note(GroupNotes.ownValues(of: settings.map(\.name), inGroup: name, result)) }
    }

    private func groupsStoreMeta() throws(CommandFailure) -> Bool {
        if session.isStaged { return true }
        return try session.status().level ?? ProtocolLevel.newest >= GroupMeta.protocolLevel
    }

    private func changed(
        _ present: ClusterConfiguration,
        _ settings: [Setting],
        _ edit: ConfigurationEdit
    ) throws(CommandFailure) -> ClusterConfiguration {
        var wanted: ClusterConfiguration
        do throws(EditError) {
            wanted = try present.applying(edit)
        } catch {
            throw CommandFailure(.failed, error.description)
        }
        let isGroup: Bool = present.group(named: name) != nil
        if isGroup { (wanted.resources, wanted.groups) = (present.resources, present.groups) }
        for setting in settings {
            // The edit has accepted the setting.
            guard let parsed = try? GroupMeta.canonical(setting.name, setting.value) else { continue }
            if isGroup {
                wanted.setMeta(parsed.name, to: parsed.value, ofGroup: name)
            } else if setting.value.isEmpty {
                wanted.inheritMeta(parsed.name, for: name)
            } else {
                wanted.claimMeta(parsed.name, for: name)
            }
        }
        return wanted
    }
}
