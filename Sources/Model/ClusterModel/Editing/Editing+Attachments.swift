import Primitives

/// A change of the node checks or of the notify scripts.
public enum AttachmentEdit<Attachment: ResourceAttachment>: Hashable, Codable, Sendable {
    /// Adds one, or replaces the one of the same name.
    case store(Attachment)
    /// Deletes one.
    case delete(String)
}

extension ClusterConfiguration {
    /// The names of all resources, groups and clones.
    var attachmentTargets: Set<ResourceName> {
        Set(resources.map(\.name)).union((groups ?? []).map(\.name)).union((clones ?? []).map(\.name))
    }

    mutating func change<Attachment>(_ edit: AttachmentEdit<Attachment>) throws(EditError) {
        var list: [Attachment] = self[keyPath: Attachment.list] ?? []
        let names: [String] = list.map(\.name)
        switch edit {
        case .store(let new): list.store(new, by: \.name)
        case .delete(let name):
            guard let index: Int = names.firstIndex(of: name) else {
                throw .unknown(Attachment.noun, name, known: names)
            }
            list.remove(at: index)
        }
        self[keyPath: Attachment.list] = list.isEmpty ? nil : list
    }

    /// Passes the attachments of a dissolved group or clone to its members, and deletes those left without resources.
    mutating func reattach(after edit: ConfigurationEdit, of earlier: ClusterConfiguration) {
        if case .replaceAll = edit { return }
        checks = reattached(checks, earlier)
        notifyScripts = reattached(notifyScripts, earlier)
    }

    private func reattached<Attachment: ResourceAttachment>(
        _ list: [Attachment]?,
        _ earlier: ClusterConfiguration
    ) -> [Attachment]? {
        guard let list else { return nil }
        let removed: Set<ResourceName> = earlier.attachmentTargets.subtracting(attachmentTargets)
        if removed.isEmpty { return list }
        let kept: [Attachment] = list.compactMap { attachment in
            var result: Attachment = attachment
            var excluded: Set<ResourceName> = removed
            result.resources = attachment.resources.flatMap { name -> [ResourceName] in
                guard removed.contains(name) else { return [name] }
                return earlier.clones?.first { $0.name == name }.map { [$0.resource] } ?? earlier.members(of: name)
            }.filter { excluded.insert($0).inserted }
            return result.resources.isEmpty ? nil : result
        }
        return kept.isEmpty ? nil : kept
    }
}
