public import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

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
    /// A masked secret, as the agent shows it, may be any. A group's constraints and meta attributes count by what they
    /// mean for its members, which is all that older releases stored.
    public static func between(
        _ old: ClusterConfiguration,
        _ new: ClusterConfiguration
    ) -> [ConfigurationDifference] {
        let secrets: [SecretLocation] =
            EmbeddedSecrets(old).changes(to: EmbeddedSecrets(new))
            + SecretInventory(old).changes(to: SecretInventory(new))
        let comparable: ClusterConfiguration = new.spellingConstraints(as: old)
        return visible(old.maskingAllSecrets().asWritten, comparable.maskingAllSecrets().asWritten)
            + secrets.map { ConfigurationDifference(kind: .changed, text: "\($0) differs") }
    }

    private static func visible(_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> [ConfigurationDifference] {
        var differences: [ConfigurationDifference] = []
        if old.name != new.name {
            differences.append(.init(kind: .changed, text: "cluster name \(old.name) -> \(new.name)"))
        }
        for section in ConfigurationSection.ordered(last: [.userLists, .checks, .notifyScripts, .alerts, .ruleFiles]) {
            if section.id == .resources { differences += properties(old.properties, new.properties) }
            if section.id == .ruleFiles {
                differences += files(old.ruleFiles ?? [], new.ruleFiles ?? [])
            } else if section.differs(old, new) {
                differences += compare(section.objects(old), section.objects(new))
                if section.id == .listeners { differences += rules(old, new) + servers(old, new) }
            }
        }
        return differences
    }

    private static func properties(_ old: ClusterProperties, _ new: ClusterProperties) -> [ConfigurationDifference] {
        zip(old.listed, new.listed).filter { $0.value != $1.value }.map { before, after in
            ConfigurationDifference(kind: .changed, text: "property \(before.name): \(before.value) -> \(after.value)")
        }
    }

    private static func compare(_ old: [ConfigurationObject], _ new: [ConfigurationObject]) -> [Self] {
        let comparison: ListComparison<Facts> =
            ListComparison(from: old.flatMap(Facts.withParts), to: new.flatMap(Facts.withParts), name: \.label)
        return comparison.removed.map { Self(kind: .removed, text: $0.text) }
            + comparison.pairs.compactMap { earlier, facts -> Self? in
                guard let earlier else { return Self(kind: .added, text: facts.text) }
                let changes: String = facts.changes(since: earlier).joined(separator: ", ")
                return changes.isEmpty ? nil : Self(kind: .changed, text: "\(facts.label): \(changes)")
            }
    }

    private static func servers(_ old: ClusterConfiguration, _ new: ClusterConfiguration) -> [ConfigurationDifference] {
        new.listeners.flatMap { listener -> [ConfigurationDifference] in
            let known: Listener? = old.listener(named: listener.name)
            let earlier = known?.servers ?? []
            var differences = compare(known?.serverObjects ?? [], listener.serverObjects)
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
    /// The facts of an object, followed by those of its users or recipients.
    static func withParts(_ object: ConfigurationObject) -> [Facts] {
        let parts: [ConfigurationObject] =
            switch object.value {
            case let list as UserList: list.users.map { ConfigurationObject(.user, "\(list.name)/\($0.name)", $0) }
            case let alert as Alert:
                alert.recipients.map { ConfigurationObject(.alert, "\(alert.name) recipient \($0.name)", $0) }
            default: []
            }
        return ([object] + parts).map { Facts($0) }
    }

    private init(_ object: ConfigurationObject) {
        self.init(label: object.label, settings: [])
        switch object.value {
        case let node as Node: describe(node)
        case let resource as Resource: describe(resource)
        case let group as ResourceGroup:
            add("resources", group.resources.joined(separator: ","))
            add("ordered", group.ordered?.description)
        case let clone as ResourceClone:
            settings = [Setting(name: "resource", value: clone.resource)] + CloneWords.settings(clone)
        case let constraint as LocationConstraint: describe(constraint)
        case let constraint as LocationRule: describe(constraint)
        case let constraint as ColocationConstraint: describe(constraint)
        case let constraint as ColocationSet: describe(constraint)
        case let order as OrderConstraint: describe(order)
        case let order as OrderSet: describe(order)
        case let attachment as any ResourceAttachment: settings = attachment.settings
        case let device as FenceDevice:
            (kind, settings) = (device.agent, FenceDeviceWords.settings(device))
            if device.disabled != nil { add("disabled", "true") }
        case let level as FencingLevel: add("devices", level.devices.joined(separator: ","))
        case let listener as Listener:
            label = listener.label
            settings = ListenerWords.settings(listener).filter { RuleList(rawValue: $0.name) == nil }
        case let server as Server: describe(server)
        case is UserList: break
        case let user as UserList.User:
            kind = user.isHashed ? "password" : "insecure-password"
            if !user.groups.isEmpty { add("groups", user.groups.joined(separator: ",")) }
        case let alert as Alert:
            kind = alert.path ?? "webhook"
            describe(alert.settings)
        case let recipient as AlertRecipient:
            add("value", recipient.value)
            describe(recipient.settings)
        default: assertionFailure("a plan cannot describe \(object.label)")
        }
    }

    private mutating func add(_ name: String, _ value: String?) {
        if let value { settings.append(Setting(name: name, value: value)) }
    }

    private mutating func describe(_ node: Node) {
        let addresses = node.addresses.map(\.description).joined(separator: ",")
        settings = [
            Setting(name: "addresses", value: addresses), Setting(name: "standby", value: "\(node.standby)"),
            Setting(name: "maintenance", value: "\(node.maintenance)"),
            Setting(name: "role", value: node.role.rawValue),
        ]
        for attribute in ResourceWords.sorted(node.attributes ?? [:]) {
            add("attribute \(attribute.name)", attribute.value)
        }
        settings += Self.utilization(node.utilization)
    }

    private mutating func describe(_ resource: Resource) {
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

    private mutating func describe(_ constraint: LocationConstraint) {
        label = "location \(constraint.id)"
        settings = [
            Setting(name: "resource", value: constraint.resource), Setting(name: "node", value: constraint.node),
            Setting(name: "score", value: "\(constraint.score)"),
        ]
        add("resource-discovery", constraint.discovery?.rawValue)
    }

    private mutating func describe(_ constraint: LocationRule) {
        label = "location \(constraint.id)"
        settings = [
            Setting(name: "resource", value: constraint.resource),
            Setting(name: "rule", value: "\(constraint.rule)"),
            constraint.scoreAttribute.map { Setting(name: "score-attribute", value: $0) }
                ?? Setting(name: "score", value: "\(constraint.score)"),
        ]
        add("role", constraint.role?.rawValue)
        add("resource-discovery", constraint.discovery?.rawValue)
    }

    private mutating func describe(_ constraint: ColocationConstraint) {
        label = "colocation \(constraint.id)"
        settings = [
            Setting(name: "resource", value: constraint.resource), Setting(name: "with", value: constraint.with),
            Setting(name: "score", value: "\(constraint.score)"),
        ]
        add("role", constraint.role?.rawValue)
        add("with-role", constraint.withRole?.rawValue)
        if let influence = constraint.influence { add("influence", "\(influence)") }
    }

    private mutating func describe(_ order: OrderConstraint) {
        label = "order \(order.id)"
        settings = [
            Setting(name: "first", value: order.first), Setting(name: "then", value: order.then),
            Setting(name: "kind", value: order.kind.rawValue),
        ]
        for (name, action) in [("first-action", order.firstAction), ("then-action", order.thenAction)]
        where action != .start {
            add(name, action.rawValue)
        }
        if order.requireAll == false { add("require-all", "false") }
        if !order.symmetrical { add("symmetrical", "false") }
    }

    private mutating func describe(_ constraint: ColocationSet) {
        label = "colocation \(constraint.id)"
        let names = constraint.isSpread ? constraint.sets[0].resources.joined(separator: " ") : nil
        settings = [
            names.map { Setting(name: "apart", value: $0) }
                ?? Setting(name: "sets", value: SetWords.text(constraint.sets, ofOrder: false)),
            Setting(name: "score", value: "\(constraint.isSpread ? constraint.weight : constraint.score)"),
        ]
    }

    private mutating func describe(_ order: OrderSet) {
        label = "order \(order.id)"
        settings = [
            Setting(name: "sets", value: SetWords.text(order.sets, ofOrder: true)),
            Setting(name: "kind", value: order.kind.rawValue),
        ]
        if !order.symmetrical { add("symmetrical", "false") }
    }

    private mutating func describe(_ server: Server) {
        let words = ServerWords.words(server)
        settings = [
            Setting(name: "words", value: words.joined(separator: " ")),
            Setting(name: "state", value: server.state.rawValue),
        ]
        if let drain: ServerDrain = server.drain, server.state == .drain {
            add("within", "\(drain.within)")
            if drain.cuts { add("cut", "true") }
        }
    }

    private mutating func describe(_ alert: AlertSettings) {
        add("description", alert.description)
        for option in AlertWords.options(alert) { add("option \(option.name)", option.value) }
        settings += AlertMeta.options.settings(of: alert.meta)
    }
}
