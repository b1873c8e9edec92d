public import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives

/// One thing that differs between two configurations.
public struct ConfigurationDifference: Hashable, Sendable, CustomStringConvertible {
    /// How it differs.
    public enum Kind: String, Hashable, Sendable {
        /// It is only in the new one.
        case added = "+"
        /// It is only in the old one.
        case removed = "-"
        /// It is in both and not the same.
        case changed = "~"
    }

    /// How it differs.
    public var kind: Kind
    /// What, and for a change from what to what.
    public var text: String

    /// Creates a difference.
    public init(kind: Kind, text: String) {
        self.kind = kind
        self.text = text
    }

    /// `+ resource VirtualIP …`.
    public var description: String { "\(kind.rawValue) \(text)" }

    /// Everything that differs, in the order of a cluster file and then the secrets; empty when nothing does.
    ///
    /// A masked secret, as the agent shows it, may be any.
    public static func between(
        _ old: ClusterConfiguration,
        _ new: ClusterConfiguration
    ) -> [ConfigurationDifference] {
        let secrets: [SecretLocation] =
            EmbeddedSecrets(old).changes(to: EmbeddedSecrets(new))
            + SecretInventory(old).changes(to: SecretInventory(new))
        return visible(old.maskingAllSecrets(), new.maskingAllSecrets())
            + secrets.map { ConfigurationDifference(kind: .changed, text: "\($0) differs") }
    }

    private static func visible(_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> [ConfigurationDifference] {
        var differences: [ConfigurationDifference] = []
        if old.name != new.name {
            differences.append(.init(kind: .changed, text: "cluster name \(old.name) -> \(new.name)"))
        }
        differences += compare(old.nodes.map(Facts.init), new.nodes.map(Facts.init))
        for (before, after) in zip(old.properties.listed, new.properties.listed) where before.value != after.value {
            differences.append(
                .init(kind: .changed, text: "property \(before.name): \(before.value) -> \(after.value)")
            )
        }
        differences += compare(old.resources.map(Facts.init), new.resources.map(Facts.init))
        differences += compare((old.groups ?? []).map(Facts.init), (new.groups ?? []).map(Facts.init))
        differences += compare((old.clones ?? []).map(Facts.init), (new.clones ?? []).map(Facts.init))
        differences += compare(old.locations.map(Facts.init), new.locations.map(Facts.init))
        differences += compare((old.locationRules ?? []).map(Facts.init), (new.locationRules ?? []).map(Facts.init))
        differences += compare(old.colocations.map(Facts.init), new.colocations.map(Facts.init))
        differences += compare((old.colocationSets ?? []).map(Facts.init), (new.colocationSets ?? []).map(Facts.init))
        differences += compare((old.orders ?? []).map(Facts.init), (new.orders ?? []).map(Facts.init))
        differences += compare((old.orderSets ?? []).map(Facts.init), (new.orderSets ?? []).map(Facts.init))
        differences += compare(old.fenceDevices.map(Facts.init), new.fenceDevices.map(Facts.init))
        differences += compare((old.fencingLevels ?? []).map(Facts.init), (new.fencingLevels ?? []).map(Facts.init))
        differences += compare(old.listeners.map(Facts.init), new.listeners.map(Facts.init))
        differences += rules(old, new)
        differences += servers(old, new)
        differences += users(old, new)
        differences += compare(attachments(old.checks), attachments(new.checks))
        differences += compare(attachments(old.notifyScripts), attachments(new.notifyScripts))
        differences += alerts(old, new)
        differences += files(old, new)
        return differences
    }

    static func compare(_ old: [Facts], _ new: [Facts]) -> [ConfigurationDifference] {
        let before = Dictionary(old.map { ($0.label, $0) }) { first, _ in first }
        let after = Set(new.map(\.label))
        let removed = old.filter { !after.contains($0.label) }
        var differences = removed.map { ConfigurationDifference(kind: .removed, text: $0.text) }
        for facts in new {
            guard let earlier = before[facts.label] else {
                differences.append(.init(kind: .added, text: facts.text))
                continue
            }
            let changes = facts.changes(since: earlier)
            if !changes.isEmpty {
                differences.append(.init(kind: .changed, text: "\(facts.label): \(changes.joined(separator: ", "))"))
            }
        }
        return differences
    }

    private static func servers(_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> [ConfigurationDifference] {
        new.listeners.flatMap { listener -> [ConfigurationDifference] in
            let earlier = old.listener(named: listener.name)?.servers ?? []
            func facts(_ servers: [Server]) -> [Facts] { servers.map { Facts($0, listener: listener.name) } }
            var differences = compare(facts(earlier), facts(listener.servers))
            let kept = listener.servers.map(\.name).filter { name in earlier.contains { $0.name == name } }
            let before = earlier.map(\.name).filter { kept.contains($0) }
            if kept != before {
                differences.append(
                    .init(kind: .changed, text: "\(listener.kindName) \(listener.name): order of its servers")
                )
            }
            return differences
        }
    }
}

/// An element of the configuration as its name and what is set, in words that operators write.
struct Facts {
    var label: String
    /// What stands behind the label in brackets, as the agent of a resource does.
    var kind = ""
    var settings: [Setting]

    var text: String {
        let words = settings.map { "\($0.name)=\(CommandWords.quoted($0.value))" }
        return ([label] + (kind.isEmpty ? [] : ["(\(kind))"]) + words).joined(separator: " ")
    }

    /// `weight 1 -> 5` and the like.
    func changes(since earlier: Facts) -> [String] {
        var changes: [String] = []
        if earlier.kind != kind { changes.append("\(earlier.kind) -> \(kind)") }
        for setting in earlier.settings where !settings.contains(where: { $0.name == setting.name }) {
            changes.append("\(setting.name) \(CommandWords.quoted(setting.value)) -> (default)")
        }
        for setting in settings {
            let before = earlier.settings.first { $0.name == setting.name }
            if before?.value == setting.value { continue }
            let old = before.map { CommandWords.quoted($0.value) } ?? "(default)"
            changes.append("\(setting.name) \(old) -> \(CommandWords.quoted(setting.value))")
        }
        return changes
    }
}

extension Facts {
    init(_ node: Node) {
        label = "node \(node.name)"
        let addresses = node.addresses.map(\.description).joined(separator: ",")
        settings = [
            Setting(name: "addresses", value: addresses), Setting(name: "standby", value: "\(node.standby)"),
            Setting(name: "maintenance", value: "\(node.maintenance)"),
            Setting(name: "role", value: node.role.rawValue),
        ]
        for attribute in ResourceWords.sorted(node.attributes ?? [:]) {
            settings.append(Setting(name: "attribute \(attribute.name)", value: attribute.value))
        }
        settings += Self.utilization(node.utilization)
    }

    init(_ resource: Resource) {
        label = "resource \(resource.name)"
        kind = resource.kind.agentName
        let usual = ResourceWords.operations(Resource(name: resource.name, kind: resource.kind)).flatMap(Self.flat)
        let operations = ResourceWords.operations(resource).flatMap(Self.flat).filter { !usual.contains($0) }
        settings = ResourceWords.parameters(resource.kind) + operations + ResourceWords.meta(resource)
        settings += Self.utilization(resource.utilization)
    }

    private static func utilization(_ values: [String: Int]?) -> [Setting] {
        UtilizationWords.settings(values).map { Setting(name: "utilization \($0.name)", value: $0.value) }
    }

    private static func flat(_ operation: (name: String, settings: [Setting])) -> [Setting] {
        let role: Setting? = operation.settings.first { $0.name == "role" }
        let prefix: String = role.map { "\($0.value.lowercased())-\(operation.name)" } ?? operation.name
        return operation.settings.filter { $0.name != "role" }
            .map { Setting(name: "\(prefix)-\($0.name)", value: $0.value) }
    }

    init(_ group: ResourceGroup) {
        label = "group \(group.name)"
        settings = [Setting(name: "resources", value: group.resources.joined(separator: ","))]
    }

    init(_ clone: ResourceClone) {
        label = "clone \(clone.name)"
        settings = [Setting(name: "resource", value: clone.resource)] + CloneWords.settings(clone)
    }

    init(_ constraint: LocationConstraint) {
        label = "location \(constraint.id)"
        settings = [
            Setting(name: "resource", value: constraint.resource), Setting(name: "node", value: constraint.node),
            Setting(name: "score", value: "\(constraint.score)"),
        ]
        if let discovery = constraint.discovery {
            settings.append(Setting(name: "resource-discovery", value: discovery.rawValue))
        }
    }

    init(_ constraint: LocationRule) {
        label = "location \(constraint.id)"
        settings = [
            Setting(name: "resource", value: constraint.resource),
            Setting(name: "rule", value: "\(constraint.rule)"),
            constraint.scoreAttribute.map { Setting(name: "score-attribute", value: $0) }
                ?? Setting(name: "score", value: "\(constraint.score)"),
        ]
        if let role = constraint.role { settings.append(Setting(name: "role", value: role.rawValue)) }
        if let discovery = constraint.discovery {
            settings.append(Setting(name: "resource-discovery", value: discovery.rawValue))
        }
    }

    init(_ constraint: ColocationConstraint) {
        label = "colocation \(constraint.id)"
        settings = [
            Setting(name: "resource", value: constraint.resource), Setting(name: "with", value: constraint.with),
            Setting(name: "score", value: "\(constraint.score)"),
        ]
        if let role = constraint.role { settings.append(Setting(name: "role", value: role.rawValue)) }
        if let role = constraint.withRole { settings.append(Setting(name: "with-role", value: role.rawValue)) }
        if let influence = constraint.influence { settings.append(Setting(name: "influence", value: "\(influence)")) }
    }

    init(_ order: OrderConstraint) {
        label = "order \(order.id)"
        settings = [
            Setting(name: "first", value: order.first), Setting(name: "then", value: order.then),
            Setting(name: "kind", value: order.kind.rawValue),
        ]
        for (name, action) in [("first-action", order.firstAction), ("then-action", order.thenAction)]
        where action != .start {
            settings.append(Setting(name: name, value: action.rawValue))
        }
        if order.requireAll == false { settings.append(Setting(name: "require-all", value: "false")) }
        if !order.symmetrical { settings.append(Setting(name: "symmetrical", value: "false")) }
    }

    init(_ constraint: ColocationSet) {
        label = "colocation \(constraint.id)"
        let names = constraint.isSpread ? constraint.sets[0].resources.joined(separator: " ") : nil
        settings = [
            names.map { Setting(name: "apart", value: $0) }
                ?? Setting(name: "sets", value: SetWords.text(constraint.sets, ofOrder: false)),
            Setting(name: "score", value: "\(constraint.isSpread ? constraint.weight : constraint.score)"),
        ]
    }

    init(_ order: OrderSet) {
        label = "order \(order.id)"
        settings = [
            Setting(name: "sets", value: SetWords.text(order.sets, ofOrder: true)),
            Setting(name: "kind", value: order.kind.rawValue),
        ]
        if !order.symmetrical { settings.append(Setting(name: "symmetrical", value: "false")) }
    }

    init(_ device: FenceDevice) {
        label = "fence device \(device.name)"
        kind = device.agent
        settings = FenceDeviceWords.settings(device)
        if device.disabled != nil { settings.append(Setting(name: "disabled", value: "true")) }
    }

    init(_ level: FencingLevel) {
        label = "fencing level \(level.number) of \(level.node)"
        settings = [Setting(name: "devices", value: level.devices.joined(separator: ","))]
    }

    init(_ listener: Listener) {
        label = "\(listener.kindName) \(listener.name)"
        settings = ListenerWords.settings(listener).filter { RuleList(rawValue: $0.name) == nil }
    }

    init(_ server: Server, listener: String) {
        label = "server \(listener)/\(server.name)"
        let words = ServerWords.words(server)
        settings = [
            Setting(name: "words", value: words.joined(separator: " ")),
            Setting(name: "state", value: server.state.rawValue),
        ]
        if let drain: ServerDrain = server.drain, server.state == .drain {
            settings.append(Setting(name: "within", value: "\(drain.within)"))
            if drain.cuts { settings.append(Setting(name: "cut", value: "true")) }
        }
    }
}

extension ConfigurationDifference {
    private static func attachments<Attachment: ResourceAttachment>(_ list: [Attachment]?) -> [Facts] {
        (list ?? []).map { Facts(label: "\(Attachment.noun.rawValue) \($0.name)", settings: $0.settings) }
    }
}
