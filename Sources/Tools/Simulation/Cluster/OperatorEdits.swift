import ClusterModel
import Primitives

/// The changes of the configuration that simulated operators make.
enum OperatorEdits {
    static func change(_ configuration: inout ClusterConfiguration, _ number: Int, knowsGroups: Bool) {
        // What must run with two others that nothing draws together runs nowhere, here as in Pacemaker; so no group is made
        // of what must run with one copy alone.
        let isPromotable =
            configuration.colocations.contains { $0.withRole != nil || $0.role != nil }
            || configuration.orders?.contains { $0.firstRole != nil } == true
        let needsOneCopy =
            configuration.colocations.contains { $0.id == "served" } && (isPromotable || configuration.clones == nil)
        switch number % 5 {
        case 0 where configuration.groups?.first?.name == ClusterOptions.copiedGroup:
            changeCopiedGroup(&configuration, number / 5)
        case 0 where knowsGroups && !needsOneCopy && (number / 5).isMultiple(of: 2):
            // A group comes and goes.
            var group = ResourceGroup(name: "pair", resources: ["solo", "vip"])
            if (number / 10).isMultiple(of: 3) { group.ordered = false }
            configuration.groups = configuration.groups == nil ? [group] : nil
        case 0
        where knowsGroups && configuration.resources.contains(where: { $0.name == ClusterOptions.copied })
            && !isPromotable && configuration.groups == nil:
            // A resource runs everywhere, then on one node, and everywhere again.
            configuration.clones = configuration.clones == nil ? [ResourceClone(of: ClusterOptions.copied)] : nil
        case 0: configuration.properties.resourceStickiness = Score(number % 200)
        case 1 where configuration.properties.withoutQuorum == .freeze && (number / 5).isMultiple(of: 4):
            configuration.properties.withoutQuorum = nil
        case 1:
            let profiles = TimingProfile.allCases
            configuration.properties.profile = profiles[number / 5 % profiles.count]
        case 2 where configuration.clones != nil && (number / 5).isMultiple(of: 2):
            // What is cloned starts after another resource, or before one, for a while.
            let copied = ClusterOptions.copied
            let (first, then) = (number / 10).isMultiple(of: 2) ? ("app", copied) : (copied, "solo")
            let order = OrderConstraint(id: "cloned", first: first, then: then)
            let others = (configuration.orders ?? []).filter { $0.id != order.id }
            let isOver = others.count < configuration.orders?.count ?? 0
            configuration.orders = isOver ? (others.isEmpty ? nil : others) : others + [order]
        case 2:
            // The mandatory one comes and goes.
            let wanted = ClusterOptions.together
            if configuration.colocations.contains(where: { $0.id == wanted.id }) {
                configuration.colocations.removeAll { $0.id == wanted.id }
            } else {
                configuration.colocations.append(wanted)
            }
        default:
            for index in configuration.resources.indices {
                if case .ocf(var agent) = configuration.resources[index].kind,
                    agent.provider == SimulatedAgents.provider
                {
                    agent.parameters["number"] = String(number % 200)
                    configuration.resources[index].kind = .ocf(agent)
                    return
                }
                guard case .process(var process) = configuration.resources[index].kind else { continue }
                process.environment["NUMBER"] = String(number % 200)
                configuration.resources[index].kind = .process(process)
                return
            }
        }
    }

    /// A group runs everywhere, then on one node, and everywhere again; so does its last member without it.
    private static func changeCopiedGroup(_ configuration: inout ClusterConfiguration, _ number: Int) {
        let (first, last) = (ClusterOptions.copied, ClusterOptions.behind)
        switch number % 4 {
        case 0, 1:
            let clone = ResourceClone(of: ClusterOptions.copiedGroup)
            configuration.clones = configuration.clones == nil ? [clone] : nil
        case 2:
            let isWhole = configuration.groups?.first?.resources.count == 2
            configuration.groups?[0].resources = isWhole ? [first] : [first, last]
        default: configuration.groups?[0].resources.reverse()
        }
    }

    static func isCareLeft(_ configuration: ClusterConfiguration) -> Bool {
        configuration.properties.maintenanceMode || configuration.nodes.contains(where: \.maintenance)
            || !configuration.resources.allSatisfy { $0.managed && $0.operations.onFail != .ignore }
            || configuration.fenceDevices.contains { $0.disabled != nil }
    }

    static func takeCare(_ configuration: inout ClusterConfiguration) {
        configuration.properties.maintenanceMode = false
        for index in configuration.nodes.indices { configuration.nodes[index].maintenance = false }
        for index in configuration.resources.indices { configuration.resources[index].managed = true }
        // Nothing restarts a resource whose failures are ignored.
        for index in configuration.resources.indices where configuration.resources[index].operations.onFail == .ignore {
            configuration.resources[index].operations.onFail = nil
        }
        // A controller that lied is looked at, and does not lie for ever.
        for index in configuration.fenceDevices.indices { configuration.fenceDevices[index].disabled = nil }
    }

    /// Maintenance of the cluster, of a node or of a resource begins.
    static func leaveCare(
        _ configuration: inout ClusterConfiguration,
        _ node: NodeID,
        _ resource: ResourceName,
        _ number: Int
    ) {
        switch number / 7 % 3 {
        case 0: configuration.properties.maintenanceMode = true
        case 1:
            for index in configuration.nodes.indices where configuration.nodes[index].id == node {
                configuration.nodes[index].maintenance = true
            }
        default:
            for index in configuration.resources.indices where configuration.resources[index].name == resource {
                configuration.resources[index].managed = false
            }
        }
    }
}
