import ClusterModel
import ConfigurationSchema
import Placement
import Primitives
import XML

extension CIBImport {
    /// The meta attributes that `apply` translates itself; `Resource.metaAttributes` reads all others.
    private static let translated: Set<String> = [
        "target-role", "is-managed", "resource-stickiness", "migration-threshold", "failure-timeout", "priority",
        "requires",
    ]

    /// Sets a meta attribute by its table entry, and returns whether the value is valid.
    private static func set(_ name: String, to value: String, of resource: inout Resource) -> Bool {
        // For Pacemaker, every Boolean that is not true is false.
        let text: String = Resource.metaAttributes[name]?.values == .boolean ? "\(Options.isTrue(value))" : value
        return (try? Resource.metaAttributes.apply(Setting(name: name, value: text), to: &resource, bare: .seconds))
            != nil
    }

    /// Gives a resource what its attributes say; `options` are its own and those of its group.
    func apply(_ options: Options, to resource: inout Resource) {
        let all = options.over(resourceDefaults)
        resource.enabled = all["target-role"]?.lowercased() != "stopped"
        if hasRoles, all["target-role"].flatMap({ ResourceRole(pacemaker: $0) }) == .unpromoted {
            resource.staysUnpromoted = true
        }
        resource.managed = all.flag("is-managed") ?? properties.flag("is-managed-default") ?? true
        if all.flag("maintenance") ?? false { resource.managed = false }
        for (name, value) in all.values where !Self.translated.contains(name) {
            _ = Self.set(name, to: value, of: &resource)
        }
        // The default for all is the cluster's property.
        resource.stickiness = options["resource-stickiness"].flatMap { Score(pacemaker: $0) }
        resource.migrationThreshold = options["migration-threshold"].flatMap { Int(pacemakerFailures: $0) }
        resource.failureTimeout = options["failure-timeout"].flatMap { Milliseconds(pacemaker: $0) }
        let priority = all["priority"].flatMap { Score(pacemaker: $0) }
        resource.priority = priority == Score(0) ? nil : priority
        switch all["requires"]?.lowercased() {
        case "nothing": resource.requires = .nothing
        case "fencing", "unfencing": resource.requires = .fencing
        case "quorum": break
        default: if draft.configuration.properties.stonithEnabled { resource.requires = .fencing }
        }
    }

    /// Tells what an attribute of a resource, a group or of all says that is not carried over.
    ///
    /// - Parameters:
    ///   - pair: The attribute.
    ///   - owner: What it belongs to.
    ///   - kind: What the resource is, where it belongs to one.
    mutating func judge(_ pair: Pair, of owner: String, _ kind: ResourceKind? = nil) {
        let value = pair.value.lowercased()
        let isTrue = Options.isTrue(value)
        switch pair.name {
        case "maintenance": break
        case "target-role":
            let role = ResourceRole(pacemaker: value)
            let isCarriedOver = hasRoles ? role != nil : role == .started || role == .stopped
            if !isCarriedOver {
                tell(pair, of: owner, "only promotable clones have other roles, so the resource is started")
            }
        case "resource-stickiness", "priority":
            if Score(pacemaker: value) == nil { tell(pair, of: owner, "it is not a valid score") }
        case "requires": judge(requirement: pair, value, of: owner, kind)
        case "migration-threshold":
            if Int(pacemakerFailures: value) == nil { tell(pair, of: owner, "it is not a valid failure count") }
        case "failure-timeout":
            if Milliseconds(pacemaker: value) == nil { tell(pair, of: owner, "it is not a valid time") }
        case "allow-migrate":
            if isTrue { tell(pair, of: owner, "live migration is not supported; a move stops and starts the resource") }
        case "ordered", "collocated":
            if !isTrue { tell(pair, of: owner, "the members of an imported group are ordered and colocated") }
        case "container", "remote-node", "remote-addr", "remote-port", "remote-connect-timeout":
            let remedy = "to run resources in a guest, add it as a node: haven node add NODE=ADDRESS --role satellite"
            tell(pair, of: owner, "guest nodes are not supported", remedy)
        case let name where Resource.metaAttributes[name] != nil:
            var scratch: Resource = Resource(name: owner, kind: kind ?? .process(ProcessSpecification(command: [])))
            if !Self.set(name, to: pair.value, of: &scratch) { tell(pair, of: owner, "it is not a valid value") }
        default: tell(pair, of: owner, "this meta attribute is not supported")
        }
    }

    private mutating func judge(requirement pair: Pair, _ value: String, of owner: String, _ kind: ResourceKind?) {
        switch value {
        case "nothing", "fencing": break
        case "quorum":
            // So it is for virtual IPs, and for everything where nothing is fenced.
            if kind?.defaultRequirement == .lease || !draft.configuration.properties.stonithEnabled { break }
            let reason = "it starts elsewhere only after its lost node is fenced"
            let remedy = "with the property self-fence=watchdog it can use requires=lease (docs/guide/fencing.md)"
            tell(pair, of: owner, reason, remedy)
        case "unfencing": tell(pair, of: owner, "unfencing is not supported; nodes are only powered off and on")
        default: tell(pair, of: owner, "it is not a valid value for requires")
        }
    }

    private mutating func tell(_ pair: Pair, of owner: String, _ reason: String, _ remedy: String = "") {
        findings.missing(pair.line, "\(pair.shown) of \(owner)", reason, remedy)
    }
}
