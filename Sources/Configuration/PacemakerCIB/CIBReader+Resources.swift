import ClusterModel
import Placement
import XML

extension CIBReader {
    /// The most copies that a clone may have.
    static let mostCopies = 1000

    mutating func readResources() throws(PacemakerError) {
        for element in configuration.child("resources")?.children ?? [] {
            _ = try readResource(element, in: -1, inherited: Options())
        }
    }

    private mutating func readResource(
        _ element: XMLElement,
        in clone: Int,
        inherited: Options,
        isMember: Bool = false
    ) throws(PacemakerError) -> Int? {
        let isClone = element.name == "clone" || element.name == "master"
        let isGroup = element.name == "group"
        guard isClone || isGroup || element.name == "primitive" else { return nil }
        guard let name = element.attributes["id"], !name.isEmpty else {
            throw PacemakerError("a <\(element.name)> has no id")
        }
        guard positions[name] == nil else { throw PacemakerError("duplicate resource id \(name)") }
        let position = input.resources.count
        positions[name] = position
        resourceNames.append(name)
        input.resources.append(SchedulerResource())
        var options = Options(element.children("meta_attributes")).over(inherited)
        if isMember && isGroup || clone >= 0 && isClone || isMember && isClone {
            throw PacemakerError("\(name) cannot be nested in another group or clone")
        }
        if isClone, options.over(resourceDefaults)["resource-stickiness"] == nil {
            // Copies must not change places for nothing.
            options.set("resource-stickiness", "1")
        }
        details.append(Detail(element: element, options: options.over(resourceDefaults), clone: clone))
        var inside: [Int] = []
        for child in element.children {
            if let member = try readResource(
                child,
                in: isClone ? position : clone,
                inherited: options,
                isMember: isGroup
            ) {
                inside.append(member)
            }
        }
        input.resources[position] = settings(of: position)
        if isClone {
            guard let copied = inside.first else { throw PacemakerError("clone \(name) contains no resource") }
            let cloning = cloning(options, element)
            guard cloning.maximum ?? 0 <= Self.mostCopies else {
                throw PacemakerError("\(name) has more than \(Self.mostCopies) instances")
            }
            input.resources[position].shape = .clone(of: copied, cloning)
        } else if isGroup {
            input.resources[position].shape = .group(inside)
        }
        return position
    }

    private func settings(of position: Int) -> SchedulerResource {
        let options = details[position].options
        let isFenceDevice = details[position].element.attributes["class"] == "stonith"
        var result = SchedulerResource()
        result.priority = options["priority"].flatMap { Score(pacemaker: $0) } ?? Score(0)
        result.stickiness = options["resource-stickiness"].flatMap { Score(pacemaker: $0) } ?? Score(0)
        result.targetRole = options["target-role"].flatMap { ResourceRole(pacemaker: $0) }
        if result.targetRole == .started || result.targetRole == .promoted { result.targetRole = nil }
        result.isManaged = options.flag("is-managed") ?? properties.flag("is-managed-default") ?? true
        if options.flag("maintenance") ?? false || properties.flag("maintenance-mode") ?? false {
            result.isManaged = false
        }
        result.isCritical = options.flag("critical") ?? true
        result.allowsUnhealthyNodes = options.flag("allow-unhealthy-nodes") ?? false
        // A failed start counts as INFINITY, which is the limit unless there is another.
        let threshold = options["migration-threshold"].flatMap { Score(pacemaker: $0) } ?? .infinity
        result.migrationThreshold = Int(threshold.value)
        result.multipleActive = options["multiple-active"].flatMap { MultipleActive(rawValue: $0) } ?? .stopStart
        result.requires =
            switch options["requires"]?.lowercased() {
            case "nothing": .nothing
            case "quorum": .lease
            case "fencing", "unfencing": isFenceDevice ? .lease : .fencing
            default:
                if isFenceDevice {
                    .lease
                } else if isFencing {
                    .fencing
                } else {
                    properties["no-quorum-policy"] == "ignore" ? .nothing : .lease
                }
            }
        return result
    }

    private func cloning(_ options: Options, _ element: XMLElement) -> CloneSettings {
        func number(_ names: String...) -> Int? {
            names.lazy.compactMap { options[$0] }.first.flatMap { Int($0) }.map { max(0, $0) }
        }
        var result = CloneSettings()
        result.maximum = number("clone-max")
        result.maximumPerNode = number("clone-node-max") ?? 1
        result.minimum = number("clone-min") ?? 0
        result.isInterleaved = options.flag("interleave") ?? false
        result.isUnique = options.flag("globally-unique") ?? false
        if !result.isUnique { result.maximumPerNode = min(1, result.maximumPerNode) }
        if element.name == "master" || options.flag("promotable") ?? false {
            result.promoted = number("promoted-max", "master-max") ?? 1
            result.promotedPerNode = number("promoted-node-max", "master-node-max") ?? 1
        }
        return result
    }
}

extension ResourceRole {
    /// Reads a role in the words of any version.
    init?(pacemaker text: String) {
        switch text.lowercased() {
        case "stopped": self = .stopped
        case "started": self = .started
        case "unpromoted", "slave": self = .unpromoted
        case "promoted", "master": self = .promoted
        default: return nil
        }
    }
}
