import ClusterModel
import Placement
import XML

extension CIBReader {
    /// Reads the nodes, in the order of their names: that is how Pacemaker breaks ties.
    mutating func readNodes() {
        var states: [String: XMLElement] = [:]
        for state in root.child("status")?.children("node_state") ?? [] {
            for key in [state.attributes["id"], state.attributes["uname"]] {
                if let key, states[key] == nil { states[key] = state }
            }
        }
        let elements = (configuration.child("nodes")?.children("node") ?? [])
            .sorted { $0.attributes["uname"] ?? "" < $1.attributes["uname"] ?? "" }
        input.canFence = isFencing && details.contains { $0.element.attributes["class"] == "stonith" }
        input.changesNothing = isFencing && !input.canFence && !(properties.flag("have-watchdog") ?? false)
        for element in elements {
            let name = element.attributes["uname"] ?? element.attributes["id"] ?? ""
            let state = states[element.attributes["id"] ?? ""] ?? states[name]
            nodePositions[name] = input.nodes.count
            if let id = element.attributes["id"] { nodePositions[id] = nodePositions[id] ?? input.nodes.count }
            nodeNames.append(name)
            input.nodes.append(node(element, state, name))
        }
        let policy = healthPolicy
        for index in input.nodes.indices { input.nodes[index].health = policy.score(of: input.nodes[index].attributes) }
    }

    /// What the health of nodes is worth.
    private var healthPolicy: NodeHealthPolicy {
        var result = ClusterConfiguration(name: "", nodes: [])
        for name in ClusterProperty.names where name.hasPrefix("node-health-") {
            guard let value = properties[name], let property = try? ClusterProperty(name: name, value: value) else {
                continue
            }
            result.set(property)
        }
        return result.properties.nodeHealth ?? NodeHealthPolicy()
    }

    private func node(_ element: XMLElement, _ state: XMLElement?, _ name: String) -> SchedulerNode {
        let transient = Options(
            state?.child("transient_attributes")?.children("instance_attributes") ?? [],
            areNodes: true
        )
        let permanent = Options(element.children("instance_attributes"), areNodes: true)
        var node = SchedulerNode()
        node.attributes = transient.over(permanent).values
        node.attributes["#uname"] = name
        node.attributes["#id"] = element.attributes["id"]
        node.attributes["#kind"] = element.attributes["type"] ?? "cluster"
        node.attributes["#is_dc"] = element.attributes["id"] == root.attributes["dc-uuid"] ? "true" : "false"
        node.isStandby = Options.isTrue(node.attributes["standby"])
        node.isInMaintenance = Options.isTrue(node.attributes["maintenance"])
        guard let state else {
            node.availability = .unavailable(.unknown)
            node.isMember = false
            node.mustBeFenced = isFencing && properties.flag("startup-fencing") ?? true
            return node
        }
        judge(&node, state, transient)
        return node
    }

    /// Whether a node takes part, by what is written down of it.
    private func judge(_ node: inout SchedulerNode, _ state: XMLElement, _ attributes: Options) {
        let since = attributes["shutdown"] ?? state.attributes["shutdown"] ?? "0"
        let isLeaving = Int64(since) ?? 0 != 0
        let isInMembership =
            Options.isTrue(state.attributes["in_ccm"]) || Int64(state.attributes["in_ccm"] ?? "") ?? 0 > 1
        let isPeer = state.attributes["crmd"] == "online" || Int64(state.attributes["crmd"] ?? "") ?? 0 > 1
        let join = state.attributes["join"] ?? "down"
        let isExpected = state.attributes["expected"] == "member" && !isLeaving
        let isWanted = Options.isTrue(attributes["terminate"])
        node.isMember = isInMembership && isPeer
        guard isFencing else {
            let isOnline = isInMembership && isPeer && join == "member"
            node.availability = isOnline ? (isLeaving ? .unavailable(.leaving) : .available) : .unavailable(.lost)
            return
        }
        node.availability = .unavailable(.lost)
        if isLeaving {
            if isPeer { node.availability = .unavailable(.leaving) }
            node.mustBeFenced = !isInMembership && isPeer
        } else if !isWanted, join == "down", !isExpected {
            // It is down, or on its way up.
            if isInMembership && isPeer { node.availability = .unavailable(.starting) }
        } else if isWanted, join == "down", !isInMembership, !isPeer {
            // It was just powered off.
        } else if !isInMembership || !isPeer || isWanted {
            node.mustBeFenced = true
        } else if join == "member" {
            node.availability = .available
        } else if join == "pending" || join == "down" {
            node.availability = .unavailable(.starting)
        } else {
            node.mustBeFenced = true
        }
    }
}
