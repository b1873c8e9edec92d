import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel

/// Parts of the configuration as text, in words that create them.
enum ConfigurationText {
    static func text(_ resource: Resource, _ clone: ResourceClone? = nil, group: ResourceGroup? = nil) -> String {
        var lines = ["Resource: \(resource.name) (\(resource.kind.agentName))"]
        if let group { lines.append("  Group: \(group.name)") }
        if let clone {
            let settings = CloneWords.settings(clone)
            lines.append("  Clone: \(clone.name)" + (settings.isEmpty ? "" : " \(line(settings))"))
        }
        add("Attributes", ResourceWords.parameters(resource.kind), &lines)
        add("Meta", ResourceWords.meta(resource), &lines)
        if let inherited: [String] = group?.inheritedMeta(of: resource), !inherited.isEmpty {
            lines.append("  Inherited from the group: \(inherited.joined(separator: " "))")
        }
        add("Utilization", UtilizationWords.settings(resource.utilization), &lines)
        lines.append("  Operations:")
        for operation in ResourceWords.operations(resource) {
            lines.append("    \(operation.name): \(line(operation.settings))")
        }
        if resource.requires == nil {
            let usual = clone == nil ? resource.kind.defaultRequirement : .nothing
            lines.append("  Requires: \(usual.rawValue) (default)")
        }
        return lines.joined(separator: "\n")
    }

    static func text(_ device: FenceDevice) -> String {
        let state = device.disabled == nil ? "" : " (disabled)"
        var lines = ["Fence device: \(device.name) (\(device.agent))\(state)"]
        add("Attributes", FenceDeviceWords.settings(device), &lines)
        return lines.joined(separator: "\n")
    }

    static func text(_ listener: Listener) -> String {
        var lines = ["\(listener.isPool ? "Pool" : "Listener"): \(listener.name)"]
        add("Options", ListenerWords.settings(listener).filter { !RuleLine.covers(option: $0.name) }, &lines)
        let rules: [RuleLine] = RuleLine.all(of: listener)
        if !rules.isEmpty { lines += ["  Rules:"] + rules.map { "    \($0.text)" } }
        if !listener.servers.isEmpty { lines.append("  Servers:") }
        for server in listener.servers {
            let drain = server.state == .drain ? " (drain)" : ""
            lines.append("    \(server.name) \(ServerWords.words(server).joined(separator: " "))\(drain)")
        }
        return lines.joined(separator: "\n")
    }

    static func locations(_ configuration: ClusterConfiguration) -> String {
        let lines = configuration.locations.map(\.asWritten).map { constraint in
            let verb = constraint.score < Score(0) ? "avoids" : "prefers"
            let discovery = constraint.discovery.map { " (resource-discovery:\($0.rawValue))" } ?? ""
            return "  \(constraint.resource) \(verb) \(constraint.node) (score:\(constraint.score))\(discovery) "
                + "(id:\(constraint.id))"
        }
        let rules = (configuration.locationRules ?? []).map(\.asWritten).map { constraint in
            let score = constraint.scoreAttribute.map { "score-attribute:\($0)" } ?? "score:\(constraint.score)"
            let role = constraint.role.map { " (role:\($0.rawValue))" } ?? ""
            let discovery = constraint.discovery.map { " (resource-discovery:\($0.rawValue))" } ?? ""
            return
                "  \(constraint.resource) rule \(constraint.rule) (\(score))\(role)\(discovery) (id:\(constraint.id))"
        }
        return (["Location Constraints:"] + lines + rules).joined(separator: "\n")
    }

    static func colocations(_ configuration: ClusterConfiguration) -> String {
        let lines = configuration.colocations.map(\.asWritten).map { constraint in
            let influence = constraint.influence.map { " (influence:\($0))" } ?? ""
            let options = "(score:\(constraint.score))\(influence) (id:\(constraint.id))"
            return "  \(constraint.followerText) with \(constraint.primaryText) \(options)"
        }
        let sets = (configuration.colocationSets ?? []).map(\.asWritten).map { constraint in
            let isSpread = constraint.isSpread
            let words =
                isSpread
                ? "apart \(constraint.sets[0].resources.joined(separator: " "))"
                : SetWords.text(constraint.sets, ofOrder: false)
            return "  \(words) (score:\(isSpread ? constraint.weight : constraint.score)) (id:\(constraint.id))"
        }
        return (["Colocation Constraints:"] + lines + sets).joined(separator: "\n")
    }

    static func orders(_ configuration: ClusterConfiguration) -> String {
        let lines = (configuration.orders ?? []).map { "  \(text($0.asWritten)) (id:\($0.id))" }
        let sets = (configuration.orderSets ?? []).map(\.asWritten).map { order in
            "  \(SetWords.text(order.sets, ofOrder: true)) \(options(order.kind, order.symmetrical)) (id:\(order.id))"
        }
        return (["Order Constraints:"] + lines + sets).joined(separator: "\n")
    }

    private static func options(_ kind: OrderKind, _ isSymmetrical: Bool) -> String {
        "(kind:\(kind.rawValue))" + (isSymmetrical ? "" : " (symmetrical:false)")
    }

    /// What nodes have room for, or resources need, one line for each.
    static func utilization(_ title: String, _ values: [(name: String, utilization: [String: Int]?)]) -> String {
        let lines = values.filter { $0.utilization != nil }.map { owner in
            "  \(owner.name): \(line(UtilizationWords.settings(owner.utilization)))"
        }
        return (["\(title) Utilization:"] + lines).joined(separator: "\n")
    }

    /// An order without its name.
    static func text(_ order: OrderConstraint) -> String {
        let first = "\(order.firstAction.rawValue) \(order.firsts.joined(separator: " or "))"
        let then = "\(order.thenAction.rawValue) \(order.then)"
        let any: String = order.requireAll == false && order.alternatives.isEmpty ? " (require-all:false)" : ""
        return "\(first) then \(then) \(options(order.kind, order.symmetrical))\(any)"
    }

    private static func add(_ title: String, _ settings: [Setting], _ lines: inout [String]) {
        if !settings.isEmpty { lines.append("  \(title): \(line(settings))") }
    }

    private static func line(_ settings: [Setting]) -> String {
        settings.map { "\($0.name)=\(CommandWords.quoted($0.value))" }.joined(separator: " ")
    }
}
