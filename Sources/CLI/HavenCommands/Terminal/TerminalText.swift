import Bytes

/// Makes text from agents, BMCs and servers safe for a terminal, and colours the words that name a state.
enum TerminalText {
    private enum Colour: String {
        case red = "1;31"
        case yellow = "33"
        case green = "32"
    }

    private static let colours: [Substring: Colour] = {
        let words: [(Colour, [Substring])] = [
            (.red, ["CRITICAL", "OFFLINE", "UNCLEAN", "FAILED", "DOWN", "WITHOUT", "MISSING", "NONE", "NO", "NOT"]),
            (.red, ["DISABLED", "SILENT", "Fenced"]),
            (.yellow, ["WARNING", "WARNINGS", "UNKNOWN", "Standby", "Maintenance", "Suspect", "Pending", "MAINT"]),
            (.yellow, ["Starting", "Stopping", "Stopped"]),
            (.green, ["OK", "Online", "Started", "Promoted", "Unpromoted", "UP"]),
        ]
        return Dictionary(uniqueKeysWithValues: words.flatMap { colour, words in words.map { ($0, colour) } })
    }()

    /// Writes control characters as `\u001b`, which is also valid inside a JSON string.
    ///
    /// With `keepingLines`, line feeds and tabs pass.
    static func escaped(_ text: String, keepingLines: Bool = false) -> String {
        func isUnsafe(_ scalar: Unicode.Scalar) -> Bool {
            switch scalar.value {
            case 0x09, 0x0a: !keepingLines
            // C0, DEL and C1, and the marks that reorder bidirectional text.
            case 0..<0x20, 0x7f...0x9f, 0x202a...0x202e, 0x2066...0x2069: true
            default: false
            }
        }
        guard text.unicodeScalars.contains(where: isUnsafe) else { return text }
        return text.unicodeScalars.map { isUnsafe($0) ? JSONEscape.numeric($0) : String($0) }.joined()
    }

    /// Joins lines after escaping each, so that remote text cannot forge a line.
    static func joined(_ lines: [String]) -> String { lines.map { escaped($0) }.joined(separator: "\n") }

    /// Colours whole words only, so the text reads the same without colour.
    static func coloured(_ text: String) -> String {
        var result: String = ""
        var rest: Substring = text[...]
        while let first: Character = rest.first {
            let word: Substring = rest.prefix { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" }
            if word.isEmpty {
                result.append(first)
            } else if let colour: Colour = colours[word] {
                result += "\u{1b}[\(colour.rawValue)m\(word)\u{1b}[0m"
            } else {
                result += word
            }
            rest = rest.dropFirst(max(1, word.count))
        }
        return result
    }
}
