public import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives

/// What an exported file holds beside the cluster's definition.
public enum ExportScope: Sendable {
    /// No operator state, so that a file in version control neither ends nor restores a standby.
    case definition
    /// Every item of the operator state, whether it is set or not.
    case state
    /// The state, and the values of those secrets that are not masked.
    ///
    /// Only a `ClusterDocument` with `allowsSecretValues` reads such a file.
    case backup
}

extension ClusterYAML {
    /// The file that, applied to a cluster with this configuration, changes nothing.
    ///
    /// It has the content of rule files, so it does not depend on the node where it is applied. With
    /// `showsInherited`, each member of a group has its effective meta attributes.
    public static func export(
        _ configuration: ClusterConfiguration,
        _ scope: ExportScope = .definition,
        withSecrets: Bool = false,
        showsInherited: Bool = false
    ) -> String {
        var writer: Writer = Writer(scope: scope, inlinesSecrets: withSecrets, showsInherited: showsInherited)
        let shown: ClusterConfiguration = writer.showsSecrets ? configuration : configuration.maskingAllSecrets()
        writer.cluster(scope == .definition ? OperatorState.removed(from: shown) : shown)
        return writer.text
    }
}

/// The parts of a file that depend on its scope.
extension ClusterYAML.Writer {
    /// Whether state is written even where it is not set.
    var namesAllState: Bool { scope == .state || scope == .backup }

    var showsSecrets: Bool { scope == .backup || inlinesSecrets }

    /// `settings`, and those of `unset` that they lack if all state is named.
    func namingState(_ settings: [Setting], unset: KeyValuePairs<String, String>) -> [Setting] {
        guard namesAllState else { return settings }
        return settings
            + unset.filter { pair in !settings.contains { $0.name == pair.key } }.map { Setting(name: $0, value: $1) }
    }

    mutating func meta(of resource: Resource, in group: ResourceGroup?) {
        let inherited: [String] = group?.inheritedMeta(of: resource) ?? []
        // A default must be spelt out where it overrides the group's value.
        let defaults: [Setting] = (group?.meta ?? [:]).keys.sorted().compactMap { name in
            guard resource[meta: name] == nil, let text: String = Resource.metaAttributes[name]?.defaultText,
                let parsed = try? GroupMeta.canonical(name, text), parsed.value == nil
            else { return nil }
            return Setting(name: name, value: text)
        }
        let unset: KeyValuePairs<String, String> = ["is-managed": "true", "target-role": "Started"]
        let all: [Setting] = namingState(ResourceWords.meta(resource) + defaults, unset: unset)
        mapping("meta", all.filter { showsInherited || !inherited.contains($0.name) }, indent: 4)
        if showsInherited, !inherited.isEmpty { line("    inherited: [\(inherited.joined(separator: ", "))]") }
    }

    /// A secret as YAML: the file that holds it, its value in a backup, or else the mask.
    func reference(to secret: Secret, owner: String, name: String) -> String {
        if let path: String = secretFiles[owner]?[name] { return ClusterYAML.scalar("@\(path)") }
        guard showsSecrets, secret != .masked else { return ClusterYAML.scalar(Secret.masked.exposed) }
        return "{value: \(ClusterYAML.quoted(secret.exposed))}"
    }

    mutating func secrets(_ secrets: [String: Secret], owner: String, indent: Int) {
        let margin: String = String(repeating: " ", count: indent)
        list("\(margin)secrets", secrets.sorted { $0.key < $1.key }) { writer, entry in
            let value: String = writer.reference(to: entry.value, owner: owner, name: entry.key)
            writer.line("\(margin)  \(ClusterYAML.scalar(entry.key)): \(value)")
        }
    }

    mutating func parameters(of resource: Resource) {
        let hidden: Set<String> = scope != nil && !showsSecrets ? resource.secretParameters : []
        mapping("parameters", ResourceWords.parameters(resource.kind).filter { !hidden.contains($0.name) }, indent: 4)
        secrets(Dictionary(uniqueKeysWithValues: hidden.map { ($0, .masked) }), owner: resource.secretOwner, indent: 4)
    }

    mutating func cookieKey(of listener: Listener) {
        guard showsSecrets, let key: Secret = listener.cookie?.dynamicKey, key != .masked else { return }
        line("    \(Lowering.cookieKey): \(reference(to: key, owner: "", name: ""))")
    }

    mutating func server(_ server: Server, defaults: ServerDefaults) {
        let words: [String] = [server.name] + ServerWords.words(server, defaults: defaults)
        let joined: String = words.joined(separator: " ")
        let text: String =
            Lowering.words(ofServerLine: joined) == words
            ? ClusterYAML.scalar(joined) : "[\(words.map(ClusterYAML.scalar).joined(separator: ", "))]"
        guard namesAllState || server.state == .drain else { return line("      - \(text)") }
        line("      - server: \(text)")
        line("        state: \(server.state.rawValue)")
        guard let drain: ServerDrain = server.drain, server.state != .ready else { return }
        line("        within: \(drain.within)")
        if drain.cuts { line("        cut: true") }
    }
}
