import Bytes
import Primitives

/// Why libyaml stopped reading.
enum YAMLFailure {
    /// A character that YAML does not allow, at a byte offset.
    case character(offset: Int)
    case syntax(String, SourcePosition)

    /// The message, which names invisible causes that libyaml's own text leaves out.
    func diagnostic(in bytes: [UInt8]) -> Diagnostic {
        switch self {
        case .character(let offset):
            let before: [ArraySlice<UInt8>] = TextLines.split(String(decoding: bytes.prefix(offset), as: UTF8.self))
            let column: Int = String(decoding: before.last ?? [], as: UTF8.self).unicodeScalars.count + 1
            let scalar: UInt32 =
                String(decoding: bytes.dropFirst(offset).prefix(4), as: UTF8.self).unicodeScalars.first?.value ?? 0
            let name: String = "U+" + scalar.zeroPadded(to: 4, radix: 16, uppercase: true)
            return Diagnostic(
                SourcePosition(line: before.count, column: column),
                "invalid YAML: the control character \(name) is not allowed",
                remedy: "remove it, and save the file as UTF-8 text"
            )
        case .syntax(let problem, let position):
            let lines: [ArraySlice<UInt8>] = TextLines.split(String(decoding: bytes, as: UTF8.self))
            // A line without a valid `key: ` is only noticed in the next one.
            let remedy: String? = lines.prefix(position.line).suffix(2).reversed().lazy
                .compactMap { Self.remedy(for: String(decoding: $0, as: UTF8.self)) }.first
            let usual: String = "check indentation, colons, brackets and quotes"
            return Diagnostic(position, "invalid YAML: \(problem)", remedy: remedy ?? usual)
        }
    }

    private static func remedy(for line: String) -> String? {
        if line.hasPrefix("```") { return "remove the ``` lines of Markdown" }
        if line.prefix(while: { $0.isWhitespace || $0 == "-" }).contains("\t") {
            return "indent with spaces, not tabs"
        }
        if line.contains("\u{A0}") { return "replace the no-break space with an ordinary one" }
        if line.contains(where: "“”‘’".contains) { return "replace the typographic quotes with \" or '" }
        if line.contains(": @") { return "quote a value that begins with @" }
        return nil
    }
}
