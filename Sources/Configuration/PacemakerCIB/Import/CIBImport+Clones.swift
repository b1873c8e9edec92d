import ClusterModel
import ConfigurationSchema
import Primitives
import XML

extension CIBImport {
    /// Reads the clone of a resource or of a group.
    mutating func readClone(of element: XMLElement, in clone: XMLElement, isPromotable: Bool) {
        let label = clone.label
        guard let name = clone.attributes["id"], fates[name] == nil else {
            let reason = clone.attributes["id"] == nil ? "it has no id" : "its id is a duplicate"
            return findings.missing(clone.line, label, reason)
        }
        // Before what it copies is read, which cannot have the same name.
        fates[name] = .left
        findings.rest(of: clone, attributes: [], children: ["meta_attributes", "instance_attributes", element.name])
        for set in clone.children("instance_attributes") where !set.children.isEmpty {
            let reason = "a clone cannot have parameters"
            findings.missing(set.line, "instance_attributes of \(label)", reason, "set them on the cloned resource")
        }
        let (options, pairs) = findings.settings(clone.children("meta_attributes"), of: label)
        var result = ResourceClone(of: "", name: name, promoted: isPromotable ? 1 : nil)
        result.interleave = false
        hasRoles = isPromotable
        defer { hasRoles = false }
        for pair in pairs { judge(pair, of: label, &result) }
        let group = element.name == "group" ? readGroup(element, inherited: options, isCloned: true) : nil
        let resource = element.name == "group" ? nil : readPrimitive(element, inherited: options)
        guard let copied = group?.name ?? resource, let members = group?.resources ?? resource.map({ [$0] }),
            let first = members.first, let last = members.last
        else { return }
        result.resource = copied
        if result.notify == true, !members.contains(where: isAgent),
            let pair = pairs.last(where: { $0.name == "notify" })
        {
            result.notify = nil
            let reason = "only OCF resource agents can be notified"
            findings.missing(pair.line, "\(pair.shown) of \(label)", reason)
        }
        if result.unique == true, let reason = objection(toDifferentCopiesOf: result, isGroup: group != nil),
            let pair = pairs.last(where: { $0.name == "globally-unique" })
        {
            (result.unique, result.maximumPerNode) = (nil, nil)
            findings.missing(pair.line, "\(pair.shown) of \(label)", reason)
        }
        if result.unique != true, result.maximumPerNode != nil,
            let pair = pairs.last(where: { $0.name == "clone-node-max" })
        {
            result.maximumPerNode = nil
            findings.missing(pair.line, "\(pair.shown) of \(label)", "a node runs at most one instance")
        }
        readZeroLimits(pairs, of: label, members)
        writeDefaults(ofInstances: members)
        inheritPriority(options, members)
        fates[name] = .carried(.init(first: first, last: last, group: group?.name))
        draft.configuration.clones = (draft.configuration.clones ?? []) + [result]
        draft.note(.clones, clone.line)
    }

    /// Haven's limits begin at 1, so a limit of 0 becomes the target role that has the same effect.
    private mutating func readZeroLimits(_ pairs: [Pair], of label: String, _ members: [ResourceName]) {
        for pair in pairs where Int(pair.value) == 0 {
            let runsNone: Bool = ["clone-max", "clone-node-max"].contains(pair.name)
            guard runsNone || hasRoles && ["promoted-max", "master-max"].contains(pair.name) else { continue }
            for index in draft.configuration.resources.indices.suffix(members.count) {
                if runsNone { draft.configuration.resources[index].enabled = false }
                if !runsNone { draft.configuration.resources[index].staysUnpromoted = true }
            }
            let reason: String = "it becomes target-role=\(runsNone ? "Stopped" : "Unpromoted")"
            findings.note(pair.line, "\(pair.shown) of \(label)", reason)
        }
    }

    /// Why the copies of a clone cannot differ; nil when they can.
    private func objection(toDifferentCopiesOf clone: ResourceClone, isGroup: Bool) -> String? {
        if isGroup || clone.promoted != nil { return "cloned groups and promotable clones cannot be globally unique" }
        if clone.notify == true { return "clones with notify=true cannot be globally unique" }
        if isAgent(clone.resource) { return nil }
        return "only clones of OCF resources can be globally unique"
    }

    private func isAgent(_ resource: ResourceName) -> Bool {
        if case .ocf? = draft.configuration.resource(named: resource)?.kind { return true }
        return false
    }

    private mutating func judge(_ pair: Pair, of owner: String, _ clone: inout ResourceClone) {
        let isTrue = Options.isTrue(pair.value)
        var reason: String?
        switch pair.name {
        case "clone-max":
            clone.maximum = Int(pair.value)
            if clone.maximum == nil { reason = "it is not a number" }
            if clone.maximum == 0 { clone.maximum = nil }
        case "clone-min": clone.minimum = Int(pair.value).flatMap { $0 > 0 ? $0 : nil }
        case "clone-node-max": clone.maximumPerNode = Int(pair.value).flatMap { $0 > 1 ? $0 : nil }
        case "globally-unique": clone.unique = isTrue ? true : nil
        case "notify": clone.notify = isTrue ? true : nil
        case "ordered": clone.ordered = isTrue ? true : nil
        case "interleave": clone.interleave = isTrue ? nil : false
        case "promotable": break
        case "promoted-max", "master-max":
            guard clone.promoted != nil else { break }
            if let count: Int = Int(pair.value), count >= 0 {
                clone.promoted = max(1, count)
            } else {
                reason = "it is not a number"
            }
        case "promoted-node-max", "master-node-max":
            // A node has one instance of a promotable clone, so every limit from 1 up holds.
            if Int(pair.value) ?? 0 < 1 { reason = "it must be 1 or more; target-role=Unpromoted promotes no instance" }
        default: return judge(pair, of: owner)
        }
        if let reason { findings.missing(pair.line, "\(pair.shown) of \(owner)", reason) }
    }
}
