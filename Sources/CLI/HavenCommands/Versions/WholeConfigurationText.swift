import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// The output of `config show`, in the order of `pcs config`.
///
/// Each part looks as its own command shows it.
enum WholeConfigurationText {
    static func text(_ configuration: ClusterConfiguration, label: String) -> String {
        let head: String = "Cluster Name: \(configuration.name)\nConfiguration: \(label)"
        let resources: [String] = configuration.resources.map { resource in
            ConfigurationText.text(resource, configuration.clones?.first { $0.resource == resource.name })
        }
        let sections: [String?] = [
            head,
            section("Nodes", configuration.nodes.map(text)),
            section("Resources", resources),
            optional("Groups", (configuration.groups ?? []).map { text($0, configuration) }),
            optional("Node Checks", (configuration.checks ?? []).map(\.line)),
            optional("Notify Scripts", (configuration.notifyScripts ?? []).map(\.line)),
            section("Stonith Devices", configuration.fenceDevices.map(ConfigurationText.text)),
            optional("Fencing Levels", (configuration.fencingLevels ?? []).map(text)),
            [ConfigurationText.locations, ConfigurationText.orders, ConfigurationText.colocations]
                .map { $0(configuration) }.joined(separator: "\n"),
            optional("Load Balancer", configuration.listeners.map(ConfigurationText.text)),
            optional("Rule Files", (configuration.ruleFiles ?? []).map(text)),
            optional("User Lists", (configuration.userLists ?? []).map(text)),
            configuration.alerts.map(AlertText.text),
            section("Cluster Properties", configuration.properties.listed.filter { !$0.isDefault }.map(text)),
        ]
        return sections.compactMap(\.self).joined(separator: "\n\n")
    }

    private static func section(_ title: String, _ parts: [String]) -> String {
        let lines: [Substring] = parts.flatMap { $0.split(separator: "\n") }
        return (["\(title):"] + lines.map { "  \($0)" }).joined(separator: "\n")
    }

    private static func optional(_ title: String, _ parts: [String]) -> String? {
        parts.isEmpty ? nil : section(title, parts)
    }

    private static func text(_ node: Node) -> String {
        let states: [String] =
            (node.role == .member ? [] : [node.role.rawValue]) + (node.standby ? ["standby"] : [])
            + (node.maintenance ? ["maintenance"] : [])
        let addresses: String = node.addresses.map(\.description).joined(separator: ", ")
        var lines: [String] = [
            "\(node.name): \(addresses)" + (states.isEmpty ? "" : " (\(states.joined(separator: ", ")))")
        ]
        let attributes: [Setting] = (node.attributes ?? [:]).sorted { $0.key < $1.key }.map { name, value in
            Setting(name: name, value: value)
        }
        if !attributes.isEmpty { lines.append("  Attributes: \(line(attributes))") }
        if node.utilization != nil {
            lines.append("  Utilization: \(line(UtilizationWords.settings(node.utilization)))")
        }
        return lines.joined(separator: "\n")
    }

    private static func text(_ group: ResourceGroup, _ configuration: ClusterConfiguration) -> String {
        let members: String =
            "\(group.name): \(group.resources.joined(separator: " "))"
            + (group.ordered == false ? " (ordered=false)" : "")
            + (group.meta == nil ? "" : "\n  Meta: \(line(ResourceWords.meta(group)))")
        guard let clone: ResourceClone = configuration.clones?.first(where: { $0.resource == group.name }) else {
            return members
        }
        let settings: [Setting] = CloneWords.settings(clone)
        return "\(members)\n  Clone: \(clone.name)" + (settings.isEmpty ? "" : " \(line(settings))")
    }

    private static func text(_ level: FencingLevel) -> String {
        "\(level.node) level \(level.number): \(level.devices.joined(separator: " and "))"
    }

    private static func text(_ file: RuleFile) -> String {
        "\(file.path): \(StatusText.count(file.content.utf8.count, "byte"))"
    }

    private static func text(_ list: UserList) -> String {
        let users: [String] = list.users.map { user in
            user.name + (user.groups.isEmpty ? "" : " (\(user.groups.joined(separator: ",")))")
        }
        return "\(list.name): \(users.joined(separator: ", "))"
    }

    private static func text(_ property: (name: String, value: String, isDefault: Bool)) -> String {
        "\(property.name)=\(property.value)"
    }

    private static func line(_ settings: [Setting]) -> String {
        settings.map { "\($0.name)=\(CommandWords.quoted($0.value))" }.joined(separator: " ")
    }
}
