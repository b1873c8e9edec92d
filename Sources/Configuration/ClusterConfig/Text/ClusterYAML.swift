public import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// A configuration as a cluster file, which `ClusterDocument` reads back; only a backup has secrets.
public enum ClusterYAML {
    /// The whole file.
    ///
    /// - Parameters:
    ///   - configuration: What it shall say.
    ///   - secretFiles: The files that hold secrets, by fence device and parameter, or by `UserList.secretOwner` and
    ///     user; of others it says that they are stored already.
    ///   - merges: Whether the file adds to the running configuration. An empty cluster name is then left out.
    /// - Returns: The text.
    public static func text(
        _ configuration: ClusterConfiguration,
        secretFiles: [String: [String: String]] = [:],
        merges: Bool = false
    ) -> String {
        var writer: Writer = Writer(scope: nil, secretFiles: secretFiles)
        writer.cluster(configuration, merges: merges)
        return writer.text
    }

    /// Lines so far.
    struct Writer {
        /// Nil writes the state that is set and all parameters of resources, as an import needs.
        var scope: ExportScope?
        var inlinesSecrets: Bool = false
        var secretFiles: [String: [String: String]] = [:]
        /// Whether a member is written with the meta attributes that it inherits, which `inherited` then lists.
        var showsInherited: Bool = false
        var text = ""

        mutating func cluster(_ configuration: ClusterConfiguration, merges: Bool = false) {
            if !merges || !configuration.name.isEmpty { line("cluster: \(scalar(configuration.name))") }
            line("format: \(ClusterDocument.newestFormat)")
            if merges { line("merge: true") }
            if inlinesSecrets { line("inline-secrets: true") }
            list("nodes", configuration.nodes) { writer, node in
                writer.line("  - name: \(scalar(node.name))")
                writer.line("    addresses: [\(node.addresses.map { scalar("\($0)") }.joined(separator: ", "))]")
                if Int(node.id.rawValue) != (configuration.nodes.firstIndex(of: node) ?? -1) + 1 {
                    writer.line("    id: \(node.id.rawValue)")
                }
                if node.role != .member { writer.line("    role: \(node.role.rawValue)") }
                if node.standby || writer.namesAllState { writer.line("    standby: \(node.standby)") }
                if node.maintenance || writer.namesAllState { writer.line("    maintenance: \(node.maintenance)") }
                writer.mapping("attributes", ResourceWords.sorted(node.attributes ?? [:]), indent: 4)
                writer.mapping("utilization", UtilizationWords.settings(node.utilization), indent: 4)
            }
            let properties: [Setting] = ClusterProperties.options.settings(of: configuration.properties)
            mapping("properties", namingState(properties, unset: ["maintenance-mode": "false"]), indent: 0)
            var owners: [ResourceName: ResourceGroup] = [:]
            for group in configuration.groups ?? [] where group.meta != nil {
                for member in group.resources { owners[member] = group }
            }
            list("resources", configuration.resources) {
                $0.resource($1, in: owners[$1.name], configuration.properties)
            }
            list("groups", configuration.groups ?? []) { writer, group in
                writer.line("  - name: \(scalar(group.name))")
                writer.line("    resources: [\(group.resources.map(scalar).joined(separator: ", "))]")
                if group.ordered == false { writer.line("    ordered: false") }
                writer.mapping("meta", ResourceWords.meta(group), indent: 4)
            }
            list("clones", configuration.clones ?? []) { writer, clone in
                writer.line("  - name: \(scalar(clone.name))")
                writer.line("    resource: \(scalar(clone.resource))")
                for setting in CloneWords.settings(clone) {
                    writer.line("    \(setting.name): \(scalar(setting.value))")
                }
            }
            if configuration.constraintCount > 0 { constraints(configuration.asWritten) }
            attachments("node-checks", configuration.checks)
            attachments("notify-scripts", configuration.notifyScripts)
            list("stonith", configuration.fenceDevices) { $0.device($1) }
            list("stonith-levels", configuration.fencingLevels ?? []) { writer, level in
                writer.line("  - node: \(scalar(level.node))")
                writer.line("    level: \(level.number)")
                writer.line("    devices: [\(level.devices.map(scalar).joined(separator: ", "))]")
            }
            list("listeners", configuration.listeners.filter { !$0.isPool }) { $0.listener($1) }
            list("pools", configuration.listeners.filter(\.isPool)) { $0.listener($1) }
            list("userlists", configuration.userLists ?? []) { $0.userList($1) }
            list("alerts", configuration.alerts ?? []) { $0.alert($1) }
            list("files", configuration.ruleFiles ?? []) { $0.file($1) }
        }

        mutating func line(_ line: String) { text += line + "\n" }

        mutating func list<Element>(_ key: String, _ elements: [Element], _ body: (inout Writer, Element) -> Void) {
            if elements.isEmpty { return }
            line("\(key):")
            for element in elements { body(&self, element) }
        }

        mutating func mapping(_ key: String, _ settings: [Setting], indent: Int) {
            if settings.isEmpty { return }
            let margin = String(repeating: " ", count: indent)
            line("\(margin)\(key):")
            for setting in settings { line("\(margin)  \(scalar(setting.name)): \(scalar(setting.value))") }
        }

        private mutating func attachments(_ key: String, _ attachments: [some ResourceAttachment]?) {
            list(key, attachments ?? []) { $0.item([Setting(name: "name", value: $1.name)] + $1.settings, indent: 2) }
        }

        /// A mapping as an element of a list.
        private mutating func item(_ settings: [Setting], indent: Int) {
            let margin: String = String(repeating: " ", count: indent)
            for (index, setting) in settings.enumerated() {
                line("\(margin)\(index == 0 ? "-" : " ") \(scalar(setting.name)): \(scalar(setting.value))")
            }
        }

        mutating func resource(_ resource: Resource, in group: ResourceGroup?, _ properties: ClusterProperties) {
            line("  - name: \(scalar(resource.name))")
            line("    agent: \(scalar(Self.agent(resource.kind)))")
            parameters(of: resource)
            var plain: Resource = resource
            plain.operations = properties.defaultOperations(of: resource.kind)
            let usual = ResourceWords.operations(plain)
            let changed = ResourceWords.operations(resource).filter { operation in
                usual.first { $0.name == operation.name }?.settings != operation.settings
            }
            if !changed.isEmpty {
                line("    operations:")
                let monitors: [[Setting]] = changed.filter { $0.name == "monitor" }.map(\.settings)
                for operation in changed where operation.name != "monitor" || monitors.count == 1 {
                    mapping(operation.name, operation.settings, indent: 6)
                }
                if monitors.count > 1 { list("      monitor", monitors) { $0.item($1, indent: 8) } }
            }
            meta(of: resource, in: group)
            mapping("utilization", UtilizationWords.settings(resource.utilization), indent: 4)
        }

        private static func agent(_ kind: ResourceKind) -> String {
            switch kind {
            case .virtualIP: "IPaddr2"
            case .process: "process"
            case .ocf(let specification): "ocf:\(specification.provider):\(specification.type)"
            case .systemd(let unit): "systemd:\(unit)"
            }
        }

        mutating func constraints(_ configuration: ClusterConfiguration) {
            let rules = configuration.locationRules ?? []
            line("constraints:")
            if !configuration.locations.isEmpty || !rules.isEmpty { line("  location:") }
            for constraint in configuration.locations {
                line("    - resource: \(scalar(constraint.resource))")
                line("      node: \(scalar(constraint.node))")
                if let discovery = constraint.discovery { line("      resource-discovery: \(discovery.rawValue)") }
                end(constraint.score, constraint.id)
            }
            for constraint in rules {
                line("    - resource: \(scalar(constraint.resource))")
                line("      rule: \(scalar("\(constraint.rule)"))")
                if let role = constraint.role { line("      role: \(role.rawValue)") }
                if let discovery = constraint.discovery { line("      resource-discovery: \(discovery.rawValue)") }
                if let attribute = constraint.scoreAttribute {
                    line("      score-attribute: \(scalar(attribute))")
                    line("      id: \(scalar(constraint.id))")
                } else {
                    end(constraint.score, constraint.id)
                }
            }
            let together = configuration.colocationSets ?? []
            if !configuration.colocations.isEmpty || !together.isEmpty { line("  colocation:") }
            for constraint in configuration.colocations {
                line("    - resource: \(scalar(constraint.resource))")
                if let role = constraint.role { line("      role: \(role.rawValue)") }
                line("      with: \(scalar(constraint.with))")
                if let role = constraint.withRole { line("      with-role: \(role.rawValue)") }
                if let influence = constraint.influence { line("      influence: \(influence)") }
                end(constraint.score, constraint.id)
            }
            for constraint in together {
                if constraint.isSpread {
                    line("    - apart: [\(constraint.sets[0].resources.map(scalar).joined(separator: ", "))]")
                } else {
                    sets(constraint.sets, ofOrder: false)
                }
                end(constraint.isSpread ? constraint.weight : constraint.score, constraint.id)
            }
            if configuration.orders != nil || configuration.orderSets != nil { line("  order:") }
            for order in configuration.orders ?? [] {
                line("    - first: \(scalar(order.first))")
                if order.firstAction != .start { line("      first-action: \(order.firstAction.rawValue)") }
                line("      then: \(scalar(order.then))")
                if order.thenAction != .start { line("      then-action: \(order.thenAction.rawValue)") }
                if order.requireAll == false { line("      require-all: false") }
                end(order.kind, order.symmetrical, order.id)
            }
            for order in configuration.orderSets ?? [] {
                sets(order.sets, ofOrder: true)
                end(order.kind, order.symmetrical, order.id)
            }
        }

        private mutating func sets(_ sets: [ResourceSet], ofOrder isOrder: Bool) {
            line("    - sets:")
            for set in sets {
                line("        - resources: [\(set.resources.map(scalar).joined(separator: ", "))]")
                for option in SetWords.options(set, ofOrder: isOrder) {
                    line("          \(option.name): \(option.value)")
                }
            }
        }

        private mutating func end(_ kind: OrderKind, _ isSymmetrical: Bool, _ id: String) {
            line("      kind: \(kind.rawValue)")
            if !isSymmetrical { line("      symmetrical: false") }
            line("      id: \(scalar(id))")
        }

        private mutating func end(_ score: Score, _ id: String) {
            line("      score: \(scalar("\(score)"))")
            line("      id: \(scalar(id))")
        }

        mutating func device(_ device: FenceDevice) {
            let device = device.secretsApart
            line("  - name: \(scalar(device.name))")
            line("    agent: \(scalar(device.agent))")
            mapping("parameters", ResourceWords.sorted(device.parameters), indent: 4)
            let fromFiles: [String: Secret] = (secretFiles[device.name] ?? [:]).mapValues { _ in .masked }
            secrets(device.secrets.merging(fromFiles) { own, _ in own }, owner: device.name, indent: 4)
            mapping("nodes", ResourceWords.sorted(device.targets), indent: 4)
            for setting in FenceDeviceWords.options(device) { line("    \(setting.name): \(scalar(setting.value))") }
            if device.disabled != nil || namesAllState { line("    disabled: \(device.disabled != nil)") }
        }

        mutating func listener(_ listener: Listener) {
            line("  - name: \(scalar(listener.name))")
            for setting in ListenerWords.settings(listener) {
                if let rules: RuleList = RuleList(rawValue: setting.name) {
                    list("    \(setting.name)", listener[rules]) { $0.line("      - \(scalar($1))") }
                } else {
                    line("    \(setting.name): \(scalar(setting.value))")
                }
            }
            cookieKey(of: listener)
            let defaults: ServerDefaults = ServerDefaults(of: listener)
            list("    servers", listener.servers) { $0.server($1, defaults: defaults) }
        }
    }
}
