import ClusterModel
import ConfigurationSchema
import Primitives
import XML

extension CIBImport {
    mutating func readResource(_ element: XMLElement) {
        switch element.name {
        case "primitive": _ = readPrimitive(element, inherited: Options())
        case "group": _ = readGroup(element, inherited: Options())
        case "clone", "master": readClone(element)
        case "bundle" where replacesHAProxy && Self.isBalancer(element): replaceBalancer(element)
        case "bundle": readBundle(element)
        case "template": leave(element, Self.template, Self.templateRemedy)
        default: leave(element, "it is not supported")
        }
    }

    private static let template = "resource templates are not supported"
    private static let templateRemedy = "expand the template in each resource that uses it, and import again"

    /// Tells that something, with all that is inside of it, is not carried over.
    mutating func leave(_ element: XMLElement, _ reason: String, _ remedy: String = "") {
        findings.missing(element.line, element.label, reason, remedy)
        remember(element, as: .left)
    }

    private mutating func remember(_ element: XMLElement, as fate: Fate) {
        for part in [element] + element.children + element.children.flatMap(\.children) {
            guard ["primitive", "group", "clone", "master", "bundle", "template"].contains(part.name) else { continue }
            if let id = part.attributes["id"], fates[id] == nil { fates[id] = fate }
        }
    }

    // MARK: - Primitives

    /// Reads a resource or a fence device.
    ///
    /// - Returns: The resource's name, where one was carried over.
    mutating func readPrimitive(_ element: XMLElement, inherited: Options) -> ResourceName? {
        let label = element.label
        guard let name = element.attributes["id"], fates[name] == nil else {
            findings.missing(
                element.line,
                label,
                element.attributes["id"] == nil ? "it has no id" : "its id is a duplicate"
            )
            return nil
        }
        if replacesHAProxy, Self.isBalancer(element) {
            replaceBalancer(element)
            return nil
        }
        if element.attributes["template"] != nil {
            leave(element, Self.template, Self.templateRemedy)
            return nil
        }
        findings.rest(
            of: element,
            attributes: ["class", "provider", "type"],
            children: ["meta_attributes", "instance_attributes", "operations", "utilization"]
        )
        if element.attributes["class"] == "stonith" {
            fates[name] = .fenceDevice
            fencing.readDevice(element, name, inherited: inherited.over(resourceDefaults), &findings)
            return nil
        }
        guard draft.configuration.resources.count < ConfigurationLimits.resources else {
            leave(element, "a cluster has at most \(ConfigurationLimits.resources) resources")
            return nil
        }
        guard let kind = readKind(of: element, label) else {
            fates[name] = .left
            return nil
        }
        fates[name] = .carried(.init(first: name, last: name))
        var resource = Resource(name: name, kind: kind)
        resource.operations = readOperations(of: element, kind, label)
        let (own, pairs) = findings.settings(element.children("meta_attributes"), of: label)
        for pair in pairs { judge(pair, of: label, kind) }
        apply(own.over(inherited), to: &resource)
        resource.utilization = readUtilization(element, label)
        draft.configuration.resources.append(resource)
        draft.note(.resources, element.line)
        return name
    }

    // MARK: - Groups and clones

    /// Reads a group, which may be cloned.
    ///
    /// - Returns: The group, where one was carried over.
    mutating func readGroup(_ element: XMLElement, inherited: Options, isCloned: Bool = false) -> ResourceGroup? {
        let label = element.label
        guard let name = element.attributes["id"], fates[name] == nil else {
            leave(element, element.attributes["id"] == nil ? "it has no id" : "its id is a duplicate")
            return nil
        }
        // Before its members are read, so that none of them can have the same name.
        fates[name] = .left
        findings.rest(of: element, attributes: [], children: ["meta_attributes", "instance_attributes", "primitive"])
        let (options, pairs) = findings.settings(element.children("meta_attributes"), of: label)
        for pair in pairs { judge(pair, of: label) }
        for set in element.children("instance_attributes") where !set.children.isEmpty {
            let reason = "a group cannot have parameters"
            findings.missing(set.line, "instance_attributes of \(label)", reason, "set them on its members")
        }
        var members: [ResourceName] = []
        for member in element.children("primitive") {
            if isCloned, Self.isBalancer(member) {
                replaceBalancer(member)
            } else if let resource = readPrimitive(member, inherited: options.over(inherited)) {
                members.append(resource)
            }
        }
        guard let first = members.first, let last = members.last else {
            let isFencing = element.children("primitive").allSatisfy { $0.attributes["class"] == "stonith" }
            let reason = "none of its members is imported as a resource"
            if replacesHAProxy, !isFencing, element.children("primitive").allSatisfy(Self.isBalancer) {
                fates[name] = .balancer
            } else if isFencing {
                findings.note(element.line, label, reason)
            } else {
                findings.missing(element.line, label, reason)
            }
            return nil
        }
        fates[name] = .carried(.init(first: first, last: last, group: name))
        for member in members { groupOf[member] = name }
        inheritPriority(options.over(inherited), members)
        let group = ResourceGroup(name: name, resources: members)
        draft.configuration.groups = (draft.configuration.groups ?? []) + [group]
        draft.note(.groups, element.line)
        return group
    }

    private mutating func readClone(_ element: XMLElement) {
        let group = element.child("group")
        let copied = (group ?? element).children("primitive")
        if !copied.isEmpty, copied.allSatisfy({ $0.attributes["class"] == "stonith" }) {
            findings.note(element.line, element.label, "every node can use all fence devices")
            for id in [element, group].compactMap({ $0?.attributes["id"] }) { fates[id] = .fenceDevice }
            for device in copied { _ = readPrimitive(device, inherited: Options()) }
            return
        }
        let options = Options(element.children("meta_attributes"))
        let isPromotable = element.name == "master" || options.flag("promotable") ?? false
        if !copied.isEmpty, copied.allSatisfy(Self.isBalancer) {
            return replaceBalancer(element)
        }
        guard let inside = group ?? copied.first else {
            return leave(element, "it contains no supported resource")
        }
        if isPromotable, group != nil {
            let remedy = "take the promotable resource out of the group, and import again"
            return leave(element, "promotable groups are not supported", remedy)
        }
        readClone(of: inside, in: element, isPromotable: isPromotable)
    }

    private mutating func replaceBalancer(_ element: XMLElement) {
        let reason: String = "the built-in load balancer on every node replaces it"
        if replacesHAProxy {
            findings.note(element.line, element.label, "\(reason), with the listeners of haproxy.cfg")
        } else {
            let remedy: String = "import haproxy.cfg together with the CIB, or use haven lb listener create"
            findings.missing(element.line, element.label, reason, remedy)
        }
        remember(element, as: .balancer)
    }

    private static func isBalancer(_ element: XMLElement) -> Bool {
        if element.name == "bundle" { return ["haproxy", "haproxy-bundle"].contains(element.attributes["id"]) }
        let type: String = element.attributes["type"]?.lowercased() ?? ""
        // Fuel's agent is ns_haproxy. An exporter only reads HAProxy's statistics.
        return type == "ns_haproxy" || (type.hasPrefix("haproxy") && type.firstRange(of: "exporter") == nil)
    }
}
