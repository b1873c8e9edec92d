import Primitives

/// Finds the line of a systemd unit's log that explains its failure.
public enum UnitLog {
    /// How many of the last lines are worth reading.
    public static let mostLines: Int = 30

    /// Programs often end with a line such as "test failed", after the one that says what is wrong.
    private static let markers: [[String]] = [
        ["emerg", "alert", "crit", "fatal", "panic", "error", "exception"],
        ["cannot", "can't", "could not", "unable", "denied", "invalid", "no such", "not found"],
        ["fail"],
    ]
    private static let longestQuote: Int = 150

    /// The last line of the most telling kind, without what looks like a secret; nil if no line looks like an error.
    public static func lastError(in output: String) -> String? {
        let lines: [Substring] = output.split(whereSeparator: \.isNewline).reversed()
        let line: Substring? = markers.lazy.compactMap { words in
            lines.first { line in words.contains { line.lowercased().contains($0) } }
        }.first
        return line.map(quoted)
    }

    private static func quoted(_ line: Substring) -> String {
        let words: [Substring] = line.split {
            $0.isWhitespace || $0.unicodeScalars.contains { $0.properties.generalCategory == .control }
        }
        let text: String = Redactor(scanner: SecretScanner(isGreedy: true)).redact(words.joined(separator: " "))
        return text.count > longestQuote ? text.prefix(longestQuote - 3) + "..." : text
    }
}
