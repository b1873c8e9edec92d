import ClusterModel
import Primitives

/// Applies one node's edits of tracked and notify scripts, which all nodes share.
struct AttachmentMerge {
    /// The cluster's group or resource for each name in the former and the new import.
    struct Targets {
        var old: [ResourceName: ResourceName] = [:]
        var new: [ResourceName: ResourceName] = [:]
    }

    private(set) var configuration: ClusterConfiguration
    let targets: Targets
    /// The edits that would overwrite another version; one node's arguments could do harm on the others.
    private(set) var conflicts: [String] = []

    mutating func apply<Attachment: ResourceAttachment>(from old: [Attachment], to new: [Attachment]) {
        func settings(_ attachment: Attachment?) -> Attachment? {
            var result: Attachment? = attachment
            result?.resources = []
            return result
        }
        var list: [Attachment] = configuration[keyPath: Attachment.list] ?? []
        for name in Set((old + new).map(\.name)).sorted() {
            let before: Attachment? = old.first { $0.name == name }
            let after: Attachment? = new.first { $0.name == name }
            let index: Int? = list.firstIndex { $0.name == name }
            let present: Attachment? = index.map { list[$0] }
            let had: [ResourceName] = before?.resources.compactMap { targets.old[$0] } ?? []
            let has: [ResourceName] = after?.resources.compactMap { targets.new[$0] } ?? []
            var result: Attachment? = present
            if let after, settings(after) != settings(before) || present == nil && !Set(has).isSubset(of: had) {
                guard [settings(before), settings(after)].contains(settings(present)) else {
                    conflicts.append(
                        "\(after.label): the cluster has another version; use the same on all nodes, or change it with haven"
                    )
                    continue
                }
                result = after
            }
            let kept: [ResourceName] = (present?.resources ?? []).filter { has.contains($0) || !had.contains($0) }
            result?.resources = kept + has.filter { !had.contains($0) && !kept.contains($0) }
            let replacement: [Attachment] = [result].compactMap(\.self).filter { !$0.resources.isEmpty }
            if let index { list.replaceSubrange(index...index, with: replacement) } else { list += replacement }
        }
        configuration[keyPath: Attachment.list] = list.isEmpty ? nil : list
    }
}
