import Primitives

extension ClusterConfiguration {
    mutating func setAttributes(of name: NodeName, _ values: [String: String]) throws(EditError) {
        let at = try position(of: name, in: nodes)
        let present = nodes[at].attributes ?? [:]
        let changed = present.merging(values) { _, new in new }.filter { !$0.value.isEmpty }
        nodes[at].attributes = changed.isEmpty ? nil : changed
    }
}
