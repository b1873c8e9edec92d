public import ReplicatedState

extension ClusterYAML {
    /// The section `agent-state`, to be appended to a cluster file; empty without attributes.
    public static func text(_ state: AgentState) -> String {
        guard state.count > 0 else { return "" }
        func pairs(_ values: [String: String], indent: String) -> [String] {
            values.sorted { $0.key < $1.key }.map { "\(indent)\(scalar($0.key)): \(scalar($0.value))" }
        }
        var lines: [String] = ["", "# Initial attributes, set only when their resources are created.", "agent-state:"]
        if !state.cluster.isEmpty { lines += ["  cluster:"] + pairs(state.cluster, indent: "    ") }
        for (key, nodes) in [("permanent", state.permanent), ("transient", state.transient)] where !nodes.isEmpty {
            lines.append("  \(key):")
            for (node, values) in nodes.sorted(by: { $0.key < $1.key }) {
                lines += ["    \(scalar(node)):"] + pairs(values, indent: "      ")
            }
        }
        return lines.joined(separator: "\n") + "\n"
    }
}
