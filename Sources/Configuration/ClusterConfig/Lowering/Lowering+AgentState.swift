import ClusterModel
import ReplicatedState

/// The section `agent-state`.
extension Lowering {
    mutating func readAgentState(_ entry: SyntaxEntry) {
        var reader: MappingReader = MappingReader(entry.value, "\"agent-state\"", &diagnostics)
        if let cluster: SyntaxEntry = reader.take("cluster") { agentState.cluster = attributes(cluster) }
        if let nodes: SyntaxEntry = reader.take("permanent") { agentState.permanent = attributesByNode(nodes) }
        if let nodes: SyntaxEntry = reader.take("transient") { agentState.transient = attributesByNode(nodes) }
        reader.finish("\"agent-state\"", &diagnostics)
    }

    private mutating func attributesByNode(_ entry: SyntaxEntry) -> [String: [String: String]] {
        var reader: MappingReader = MappingReader(entry.value, "\"\(entry.key)\"", &diagnostics)
        return reader.takeRest().reduce(into: [:]) { $0[$1.key] = attributes($1) }
    }

    private mutating func attributes(_ entry: SyntaxEntry) -> [String: String] {
        var reader: MappingReader = MappingReader(entry.value, "\"\(entry.key)\"", &diagnostics)
        var result: RecordedAttributes = RecordedAttributes()
        for field in reader.takeRest() {
            guard let value: String = field.value.text("\"\(field.key)\"", &diagnostics) else { continue }
            let change: AttributeChange = AttributeChange(.cluster, field.key, value)
            if let reason: String = result.objection(to: change) ?? AttributeRule.reservation(of: field.key) {
                diagnostics.append(Diagnostic(field.keyPosition, reason))
            } else {
                result.make(change)
            }
        }
        return result.cluster
    }
}
