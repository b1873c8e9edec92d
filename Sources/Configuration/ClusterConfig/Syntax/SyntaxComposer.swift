import Primitives

/// Builds the tree of a YAML document from its events, and resolves aliases and merge keys.
///
/// An alias shares the tree of its anchor, so the work is proportional to the text, whatever size the tree has.
struct SyntaxComposer {
    /// A finished value, with the size that it has when its aliases are expanded.
    private struct Value {
        var node: SyntaxNode
        var count: Int = 1
        var bytes: Int = 0
        var height: Int = 0

        mutating func include(_ child: Value) {
            count = min(count + child.count, SyntaxLimits.nodes + 1)
            bytes = min(bytes + child.bytes, SyntaxLimits.expandedBytes + 1)
            height = max(height, child.height + 1)
        }
    }

    /// A sequence or mapping whose end is still to come.
    private struct Collection {
        var value: Value
        var anchor: String?
        var isMapping: Bool
        var items: [SyntaxNode] = []
        var entries: [SyntaxEntry] = []
        var keys: Set<String> = []
        /// The key whose value comes next.
        var key: (name: String, position: SourcePosition, isMerge: Bool)?
        /// The mappings of `<<`, and the index in `entries` at which it stood.
        var merge: (mappings: [[SyntaxEntry]], index: Int)?

        var awaitsKey: Bool { isMapping && key == nil }
    }

    private var open: [Collection] = []
    private var anchors: [String: Value] = [:]
    private var root: Value?
    private var documentStart: SourcePosition = SourcePosition(line: 1, column: 1)
    /// The events read and the entries merged so far.
    private var work: Int = 0

    /// Takes the next event.
    mutating func receive(_ event: YAMLEvent) throws(Diagnostics) {
        let position: SourcePosition = event.position
        switch event.kind {
        case .documentStart: documentStart = position
        case .scalar(let text, let isPlain):
            let isEmpty: Bool = isPlain && ["", "~", "null", "Null", "NULL"].contains(text)
            let node: SyntaxNode = SyntaxNode(content: isEmpty ? .empty : .scalar(text), position: position)
            try add(Value(node: node, bytes: text.utf8.count), anchor: event.anchor, isMerge: isPlain && text == "<<")
        case .alias(let name): try add(try resolve(name, at: position), anchor: nil)
        case .sequenceStart: try begin(event, isMapping: false)
        case .mappingStart: try begin(event, isMapping: true)
        case .end:
            guard var ended: Collection = open.popLast() else { return }
            ended.value.node.content = ended.isMapping ? .mapping(try entries(of: ended)) : .sequence(ended.items)
            try add(ended.value, anchor: ended.anchor)
        }
    }

    /// The document; nil for an empty one.
    func finish() throws(Diagnostics) -> SyntaxNode? {
        guard let root else { return nil }
        guard root.count > SyntaxLimits.nodes || root.bytes > SyntaxLimits.expandedBytes else { return root.node }
        let limit: String =
            root.count > SyntaxLimits.nodes ? "\(SyntaxLimits.nodes) values" : "\(SyntaxLimits.expandedBytes) bytes"
        throw failure(root.node.position, "aliases expand the file to more than \(limit)", "use fewer nested aliases")
    }

    private mutating func begin(_ event: YAMLEvent, isMapping: Bool) throws(Diagnostics) {
        let node: SyntaxNode = SyntaxNode(content: isMapping ? .mapping([]) : .sequence([]), position: event.position)
        if open.last?.awaitsKey == true {
            let remedy: String = isMapping ? "quote a value that begins with {, such as a template's {{ }}" : ""
            throw failure(event.position, "a key must be a string, not \(node.kind)", remedy)
        }
        try checkDepth(0, at: event.position)
        open.append(Collection(value: Value(node: node), anchor: event.anchor, isMapping: isMapping))
    }

    private func resolve(_ name: String, at position: SourcePosition) throws(Diagnostics) -> Value {
        if open.last?.awaitsKey == true {
            throw failure(position, "the alias *\(name) cannot be a key", "write the key itself")
        }
        if open.contains(where: { $0.anchor == name }) {
            throw failure(position, "the alias *\(name) is inside the value that it stands for")
        }
        guard var value: Value = anchors[name] else {
            // It is probably a password or a hash, which the message must not repeat.
            if let key: String = open.last?.key?.name, Secret.isNamedInResource(key) {
                throw failure(position, "this alias has no anchor", "quote a value that begins with *")
            }
            let remedy: String = "define &\(name) above it, or quote a value that begins with *"
            throw failure(position, "the alias *\(name) has no anchor", remedy)
        }
        try checkDepth(value.height, at: position)
        value.node.position = position
        return value
    }

    private mutating func add(_ value: Value, anchor: String?, isMerge: Bool = false) throws(Diagnostics) {
        try spend(1, at: value.node.position)
        if let anchor { anchors[anchor] = value }
        guard var parent: Collection = open.popLast() else {
            // Templates and editors leave a `---` without content at either end.
            if case .empty = value.node.content { return }
            guard root == nil else {
                throw failure(documentStart, "the file has a second YAML document", "remove the --- line")
            }
            root = value
            return
        }
        parent.value.include(value)
        if !parent.isMapping {
            parent.items.append(value.node)
        } else if let key: (name: String, position: SourcePosition, isMerge: Bool) = parent.key.take() {
            if key.isMerge {
                parent.merge = (try mappings(toMerge: value.node), parent.entries.count)
            } else {
                if case .empty = value.node.content { try checkColon(in: key.name, at: key.position) }
                parent.entries.append(SyntaxEntry(key: key.name, keyPosition: key.position, value: value.node))
            }
        } else {
            let name: String = try key(value.node)
            guard isMerge ? parent.merge == nil : parent.keys.insert(name).inserted else {
                let remedy: String = isMerge ? "use <<: [*first, *second]" : "merge them"
                throw failure(value.node.position, "key \"\(name)\" is given twice in one mapping", remedy)
            }
            parent.key = (name, value.node.position, isMerge)
        }
        open.append(parent)
    }

    private func key(_ node: SyntaxNode) throws(Diagnostics) -> String {
        guard case .scalar(let name) = node.content else {
            throw failure(node.position, "a key must be a string, not \(node.kind)")
        }
        // Text copied from a web page is often indented with these.
        if name.hasPrefix("\u{A0}") {
            throw failure(node.position, "the line is indented with no-break spaces", "use ordinary spaces")
        }
        return name
    }

    /// In braces `password:text` is one key without a value, and later messages would quote it.
    private func checkColon(in key: String, at position: SourcePosition) throws(Diagnostics) {
        let name: String = String(key.prefix { $0 != ":" && $0 != "=" })
        guard name != key, Secret.isNamedInResource(name) else { return }
        throw failure(position, "\"\(name)\" has no value", "write a colon and a space after the key")
    }

    private func mappings(toMerge node: SyntaxNode) throws(Diagnostics) -> [[SyntaxEntry]] {
        let sources: [SyntaxNode] = if case .sequence(let items) = node.content { items } else { [node] }
        return try sources.map { source throws(Diagnostics) in
            if case .mapping(let entries) = source.content { return entries }
            throw failure(source.position, "<< merges mappings, not \(source.kind)", "use <<: *NAME or <<: [*A, *B]")
        }
    }

    /// A mapping's own keys override merged ones, and an earlier merged mapping overrides a later one.
    private mutating func entries(of mapping: Collection) throws(Diagnostics) -> [SyntaxEntry] {
        guard let merge: (mappings: [[SyntaxEntry]], index: Int) = mapping.merge else { return mapping.entries }
        try spend(merge.mappings.reduce(0) { $0 + 1 + $1.count }, at: mapping.value.node.position)
        var keys: Set<String> = mapping.keys
        var entries: [SyntaxEntry] = mapping.entries
        entries.insert(contentsOf: merge.mappings.joined().filter { keys.insert($0.key).inserted }, at: merge.index)
        return entries
    }

    private mutating func spend(_ amount: Int, at position: SourcePosition) throws(Diagnostics) {
        work += amount
        if work > SyntaxLimits.nodes { throw failure(position, "there are more than \(SyntaxLimits.nodes) values") }
    }

    private func checkDepth(_ height: Int, at position: SourcePosition) throws(Diagnostics) {
        guard open.count + height > SyntaxLimits.depth else { return }
        let text: String = "values are nested more than \(SyntaxLimits.depth) levels deep"
        throw failure(position, text, "check brackets and indentation")
    }

    private func failure(_ position: SourcePosition, _ text: String, _ remedy: String = "") -> Diagnostics {
        Diagnostics([Diagnostic(position, text, remedy: remedy)])
    }
}
