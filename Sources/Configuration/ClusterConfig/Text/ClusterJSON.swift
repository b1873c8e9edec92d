import Bytes

/// Writes a cluster file as JSON, for scripts.
public enum ClusterJSON {
    /// The same keys in the same order.
    ///
    /// Every scalar is a string, as the reader of cluster files sees it.
    public static func text(yaml: String) throws(Diagnostics) -> String {
        try SyntaxNode.parse(yaml).map { text($0, indent: "") } ?? "{}"
    }

    private static func text(_ node: SyntaxNode, indent: String) -> String {
        let inner: String = indent + "  "
        func block(_ open: String, _ items: [String], _ close: String) -> String {
            if items.isEmpty { return open + close }
            return "\(open)\n\(inner)\(items.joined(separator: ",\n" + inner))\n\(indent)\(close)"
        }
        switch node.content {
        case .scalar(let value): return quoted(value)
        case .empty: return "null"
        case .sequence(let items): return block("[", items.map { text($0, indent: inner) }, "]")
        case .mapping(let entries):
            return block("{", entries.map { "\(quoted($0.key)): \(text($0.value, indent: inner))" }, "}")
        }
    }

    private static func quoted(_ value: String) -> String {
        // The command apply reads this output as YAML, which prints fewer characters than JSON.
        let pieces: [String] = value.unicodeScalars.map {
            JSONEscape.text(of: $0, isPrintable: ClusterYAML.isPrintable($0))
        }
        return "\"\(pieces.joined())\""
    }
}
