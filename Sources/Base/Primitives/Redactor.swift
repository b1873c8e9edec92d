/// Replaces secrets in free text by `****`: known ones by their value, and others as `SecretScanner` finds them.
///
/// Apply it where another program's output enters Haven, and before that text is cut or escaped.
public struct Redactor: Sendable {
    private enum Role {
        case secret, withheld, spared
    }

    private struct Pattern {
        let bytes: [UInt8]
        let role: Role
        /// Whether it matches only between characters that are neither letters nor digits.
        let isWord: Bool
    }

    /// The fewest bytes of a value that is unlikely to be an ordinary word.
    public static let uncommonLength: Int = 6
    /// The most bytes of a `summary`.
    public static let longestSummary: Int = 400
    private static let summaryLines: Int = 3
    /// From these lengths on, a value is also masked inside a longer word.
    private static let distinctive: (secret: Int, withheld: Int) = (3, 12)

    /// Indexed by their first byte, with the spared ones first.
    private var patterns: [[Pattern]] = Array(repeating: [], count: 256)
    private let scanner: SecretScanner

    /// Creates a redactor.
    ///
    /// - Parameters:
    ///   - secrets: Values to mask everywhere.
    ///   - withheld: Other values that the reader may not see.
    ///   - spared: Names that stay whole although they contain a withheld value.
    ///   - scanner: Finds the secrets whose values are not known.
    public init(
        secrets: [String] = [],
        withheld: Set<String> = [],
        sparing spared: Set<String> = [],
        scanner: SecretScanner = SecretScanner()
    ) {
        self.scanner = scanner
        add(spared, as: .spared, wordsBelow: .max)
        add(Set(secrets.flatMap(Self.spellings)), as: .secret, wordsBelow: Self.distinctive.secret)
        add(withheld, as: .withheld, wordsBelow: Self.distinctive.withheld)
    }

    /// The text without its secrets.
    public func redact(_ text: String) -> String { String(decoding: redact(Array(text.utf8)), as: UTF8.self) }

    /// The bytes without their secrets.
    public func redact(_ bytes: [UInt8]) -> [UInt8] {
        Self.masking(knownRanges(in: bytes) + scanner.ranges(in: bytes[...]), in: bytes)
    }

    /// The last lines of a program's output as one redacted, printable and bounded line.
    public func summary(_ output: [UInt8]) -> String {
        let lines: [ArraySlice<UInt8>] = redact(output).split { $0 == 0x0A || $0 == 0x0D }
            .filter { line in line.contains { $0 > 0x20 } }
        let text: String = lines.suffix(Self.summaryLines).map(Self.printable).joined(separator: "; ")
        guard text.utf8.count > Self.longestSummary else { return text }
        return "…" + String(decoding: text.utf8.suffix(Self.longestSummary), as: UTF8.self)
    }

    /// The bytes with one mask for each run of overlapping ranges.
    public static func masking(_ ranges: [Range<Int>], in bytes: [UInt8]) -> [UInt8] {
        var result: [UInt8] = []
        var end: Int = 0
        for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if range.lowerBound >= end { result += bytes[end..<range.lowerBound] + Secret.masked.exposed.utf8 }
            end = max(end, range.upperBound)
        }
        return result + bytes[end...]
    }

    private mutating func add(_ values: Set<String>, as role: Role, wordsBelow length: Int) {
        for value in values where !value.isEmpty {
            let bytes: [UInt8] = Array(value.utf8)
            patterns[Int(bytes[0])].append(Pattern(bytes: bytes, role: role, isWord: bytes.count < length))
        }
    }

    /// A program may quote a secret as JSON, or only a part: one line of a key, or the password of a URL.
    private static func spellings(of secret: String) -> [String] {
        let bytes: [UInt8] = Array(secret.utf8)
        let inner: [ArraySlice<UInt8>] = SecretScanner().ranges(in: bytes[...]).compactMap {
            bytes[$0].split(separator: 0x20).last
        }
        let parts: [ArraySlice<UInt8>] = bytes.split { $0 == 0x0A || $0 == 0x0D } + inner
        return [secret, secret.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")]
            + parts.filter { $0.count >= uncommonLength }.map { String(decoding: $0, as: UTF8.self) }
    }

    private func knownRanges(in bytes: [UInt8]) -> [Range<Int>] {
        var found: [Range<Int>] = []
        var sparedEnd: Int = 0
        for start in bytes.indices where !patterns[Int(bytes[start])].isEmpty {
            let startsWord: Bool = Self.isBoundary(start, in: bytes)
            for pattern in patterns[Int(bytes[start])] where startsWord || !pattern.isWord {
                let end: Int = start + pattern.bytes.count
                guard bytes[start...].starts(with: pattern.bytes), !pattern.isWord || Self.isBoundary(end, in: bytes)
                else { continue }
                if pattern.role == .spared {
                    sparedEnd = max(sparedEnd, end)
                } else if pattern.role == .secret || end > sparedEnd {
                    found.append(start..<end)
                }
            }
        }
        return found
    }

    private static func isBoundary(_ index: Int, in bytes: [UInt8]) -> Bool {
        index == 0 || index == bytes.count || !SecretScanner.isAlphanumeric(bytes[index - 1])
            || !SecretScanner.isAlphanumeric(bytes[index])
    }

    private static func printable(_ line: ArraySlice<UInt8>) -> String {
        let clean: [UInt8] = line.map { $0 < 0x20 || $0 == 0x7F ? 0x20 : $0 }
        return String(decoding: clean.drop { $0 == 0x20 }, as: UTF8.self)
    }
}
