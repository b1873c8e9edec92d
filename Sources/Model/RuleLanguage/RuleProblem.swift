import Primitives

/// What is wrong with one line of a listener's rules, or with a file that the line names.
public struct RuleProblem: Hashable, Sendable, CustomStringConvertible {
    /// The listener option, such as `http-request`.
    public var option: String
    /// The line's index in that option's list, from 0; nil if the option has a single value.
    public var index: Int?
    /// What is wrong.
    public var text: String
    /// How to correct it.
    public var remedy: String

    /// The location, the problem and the remedy on one line.
    public var description: String { "\(option)\(index.map { " line \($0 + 1)" } ?? ""): \(text); \(remedy)" }
}

/// All problems of a listener's rules.
public struct RuleProblems: Error, Hashable, Sendable, CustomStringConvertible {
    /// One problem for each bad line.
    public var problems: [RuleProblem]

    /// One line for each problem.
    public var description: String { problems.map(\.description).joined(separator: "\n") }
}

/// Why a line or a file cannot be parsed.
public struct RuleError: Error, Hashable, Sendable, CustomStringConvertible {
    /// What is wrong.
    public var text: String
    /// How to correct it.
    public var remedy: String
    /// The line of a file, from 1.
    public var line: Int?

    init(_ text: String, remedy: String, line: Int? = nil) {
        self.text = text
        self.remedy = remedy
        self.line = line
    }

    /// The location, the problem and the remedy on one line.
    public var description: String { "\(line.map { "line \($0): " } ?? "")\(text); \(remedy)" }

    static let seeReference: String = "see docs/reference/rules.md"

    /// A name that is not among `known`, with the nearest one as the remedy.
    static func unknown(_ kind: String, _ name: String, among known: [String], remedy: String? = nil) -> RuleError {
        let nearest: String? = NearestName.among(known.sorted(), to: name)
        let list: String = known.count <= 16 ? "use one of \(known.joined(separator: ", "))" : seeReference
        return RuleError(
            "unknown \(kind) \(name.quotedExcerpt)",
            remedy: nearest.map { "did you mean \($0.quotedExcerpt)?" } ?? remedy ?? list
        )
    }

    /// Valid HAProxy that Haven lacks.
    static func unsupported(_ subject: String, remedy: String? = nil) -> RuleError {
        RuleError("\(subject) is not supported", remedy: remedy ?? "\(seeReference) for what rules can use")
    }

    static func tooMany(_ subject: String, limit: Int, remedy: String) -> RuleError {
        RuleError("more than \(limit) \(subject)", remedy: remedy)
    }
}

extension String {
    /// The start of the text in quotes, without control characters, for an error message.
    var quotedExcerpt: String {
        let limit: Int = 48
        var result: String = "\""
        for scalar: Unicode.Scalar in unicodeScalars.prefix(limit) {
            let isControl: Bool = scalar.value < 0x20 || (0x7F...0x9F).contains(scalar.value)
            result += isControl ? scalar.escaped(asASCII: true) : String(scalar)
        }
        return result + (unicodeScalars.dropFirst(limit).isEmpty ? "\"" : "…\"")
    }

    init(utf8 bytes: some Collection<UInt8>) { self.init(decoding: bytes, as: UTF8.self) }
}
