import ClusterModel
import ConfigurationSchema
import Primitives
import ReplicatedState
import XML

extension CIBImport {
    /// Reads the nodes, in the order of corosync.conf where there is one: set-up numbers them so.
    mutating func readNodes(_ members: [CorosyncMember]) {
        var nodes: [(node: Node, line: Int, rank: Int)] = []
        var leftOut: [(name: String, line: Int)] = []
        var strangers = Set(members.indices)
        let elements = configuration.child("nodes")?.children ?? []
        for element in elements {
            guard let name = element.attributes["uname"] ?? element.attributes["id"], element.name == "node" else {
                findings.missing(element.line, element.label, "it names no node")
                continue
            }
            let label = "node \"\(name)\""
            if ["remote", "ping"].contains(element.attributes["type"]?.lowercased()) {
                let remedy = "install Haven on it, and run haven node add \(name)=ADDRESS --role satellite"
                findings.missing(element.line, label, "it is not a full cluster node", remedy)
                continue
            }
            // By number first: the name may be a host name there.
            let rank =
                members.firstIndex { $0.id != nil && $0.id == element.attributes["id"] }
                ?? members.firstIndex { $0.name == name }
            if let rank { strangers.remove(rank) }
            if rank == nil, !members.isEmpty {
                leftOut.append((label, element.line))
                continue
            }
            guard nodes.count < ConfigurationLimits.nodes else {
                let reason = "a cluster has at most \(ConfigurationLimits.nodes) nodes"
                findings.missing(element.line, label, reason)
                continue
            }
            var node = Node(id: NodeID(0), name: name, addresses: rank.map { members[$0].addresses } ?? [])
            nodeNames[name] = name
            if let id = element.attributes["id"], nodeNames[id] == nil { nodeNames[id] = name }
            readAttributes(element, &node, label)
            nodes.append((node, element.line, rank ?? nodes.count))
        }
        findings.note(about: leftOut, "corosync.conf no longer lists it")
        let line = configuration.child("nodes")?.line ?? configuration.line
        for member in strangers.sorted().map({ members[$0] }) {
            let label = "node \"\(member.name ?? member.id ?? "")\" of corosync.conf"
            findings.missing(line, label, "it is not in the CIB", "if it is a node, pass it to haven cluster setup")
        }
        nodes.sort { $0.rank < $1.rank }
        for (index, entry) in nodes.enumerated() {
            draft.configuration.nodes.append(entry.node)
            draft.configuration.nodes[index].id = NodeID(UInt8(index + 1))
            draft.note(.nodes, entry.line)
        }
        tellOfAddresses(line)
    }

    private mutating func tellOfAddresses(_ line: Int) {
        let nodes = draft.configuration.nodes
        guard nodes.contains(where: \.addresses.isEmpty) else { return }
        let reason = "their addresses are unknown, so the file omits the nodes"
        let remedy = "also import a corosync.conf with addresses, or pass them to haven cluster setup"
        findings.note(line, "nodes", reason, remedy)
        for (index, node) in nodes.enumerated() {
            for (word, isSet) in [("standby", node.standby), ("maintenance", node.maintenance)] where isSet {
                let reason = "\(word) is omitted with the nodes"
                let remedy = "run haven node \(word) \(node.name) after the cluster is set up"
                findings.missing(draft.line(.nodes, index), "node \"\(node.name)\"", reason, remedy)
            }
            let room = node.utilization?.mapValues { "\($0)" }
            for (command, what, values) in [
                ("attribute", "attributes are", node.attributes), ("utilization", "utilization is", room),
            ] {
                guard let values else { continue }
                let words = values.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: " ")
                let reason = "its \(what) omitted with the nodes"
                let remedy = "run haven node \(command) \(node.name) \(words) after the cluster is set up"
                findings.missing(draft.line(.nodes, index), "node \"\(node.name)\"", reason, remedy)
            }
        }
    }

    private mutating func readAttributes(_ element: XMLElement, _ node: inout Node, _ label: String) {
        findings.rest(
            of: element,
            attributes: ["uname", "type"],
            children: ["instance_attributes", "utilization"]
        )
        let (options, pairs) = findings.settings(
            element.children("instance_attributes"),
            of: label,
            areNamedFreely: true
        )
        nodeAttributes[node.name] = options
        node.standby = Options.isTrue(options["standby"])
        node.maintenance = Options.isTrue(options["maintenance"])
        for pair in pairs where !["standby", "maintenance"].contains(pair.name) {
            if isAgentAttribute(pair.name) {
                carry(pair, of: label, to: \.permanent[of: node.name])
            } else if let violation = Self.violation(of: pair) {
                findings.missing(pair.line, "attribute \(pair.name) of \(label)", violation)
            } else {
                node.attributes = (node.attributes ?? [:]).merging([pair.name: pair.value]) { $1 }
            }
        }
        node.utilization = readUtilization(element, label)
    }

    private static func violation(of pair: Pair) -> String? {
        if pair.value.isEmpty { return "it is empty" }
        return AttributeRule.violation(name: pair.name) ?? AttributeRule.reservation(of: pair.name)
            ?? AttributeRule.violation(pair.name, value: pair.value)
    }

    /// How much room a node has or a resource needs; nothing is as good as 0.
    mutating func readUtilization(_ element: XMLElement, _ label: String) -> [String: Int]? {
        var result: [String: Int] = [:]
        for pair in findings.settings(element.children("utilization"), of: label, areNamedFreely: true).pairs {
            let value = Int(pair.value)
            if value == 0 { continue }
            if let value, ConfigurationLimits.room.contains(value), AttributeRule.violation(name: pair.name) == nil {
                result[pair.name] = value
            } else {
                findings.missing(
                    pair.line,
                    "utilization \(pair.shown) of \(label)",
                    "it is not a positive integer"
                )
            }
        }
        return result.isEmpty ? nil : result
    }
}
