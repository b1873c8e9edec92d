import Bytes

/// A YAML document as it was written: every value is text with a place, and nothing is guessed from how it looks.
struct SyntaxNode {
    /// What stands there.
    enum Content {
        case scalar(String)
        /// Nothing, `~` or `null`.
        case empty
        case sequence([SyntaxNode])
        case mapping([SyntaxEntry])
    }

    var content: Content
    var position: SourcePosition

    /// For messages.
    var kind: String {
        switch content {
        case .scalar: "a string"
        case .empty: "nothing"
        case .sequence: "a list"
        case .mapping: "a mapping"
        }
    }
}

/// One `key: value`.
struct SyntaxEntry {
    var key: String
    var keyPosition: SourcePosition
    var value: SyntaxNode
}

/// Bounds of what is read; a configuration at the limits of the model is far below them.
enum SyntaxLimits {
    static let bytes = 8 * 1024 * 1024
    /// Aliases can make a short file a large tree.
    static let nodes = 500_000
    static let expandedBytes: Int = 4 * bytes
    static let depth = 32
}

extension SyntaxNode {
    /// Reads a document; an empty one is nil.
    static func parse(_ text: String) throws(Diagnostics) -> SyntaxNode? {
        let start = SourcePosition(line: 1, column: 1)
        if text.utf8.count > SyntaxLimits.bytes {
            throw Diagnostics([Diagnostic(start, "the file is larger than \(SyntaxLimits.bytes) bytes")])
        }
        var composer: SyntaxComposer = SyntaxComposer()
        try YAMLEvent.read(withoutMarks(text)) { event throws(Diagnostics) in try composer.receive(event)
        }
        return try composer.finish()
    }

    /// Files that were concatenated have a byte order mark at the start of a later line.
    private static func withoutMarks(_ text: String) -> String {
        guard text.unicodeScalars.contains("\u{FEFF}") else { return text }
        let lines: [ArraySlice<UInt8>] = TextLines.split(text).map { ByteOrderMark.removed(from: Array($0)) }
        return String(decoding: Array(lines.joined(separator: [0x0A])), as: UTF8.self)
    }
}
