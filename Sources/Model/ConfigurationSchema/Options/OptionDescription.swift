public import Primitives

/// What `--help`, shell completion and the reference pages show of an option.
public struct OptionDescription: Sendable {
    /// The name in commands and cluster files.
    public var name: String
    /// Other names that are accepted but never written.
    public var aliases: [String] = []
    /// The values that it accepts.
    public var values: OptionValues
    /// The value that applies while it is not set.
    public var defaultText: String
    /// The lowest protocol level of a cluster that may set it.
    public var level: UInt8
    /// The parts of its syntax that need a higher protocol level.
    public var laterSyntax: [(level: UInt8, text: String)] = []
    /// The option that this one refines: this one is refused without it, and unset with it.
    public var parent: String?
    /// What else the option requires, such as `mode=http`.
    public var condition: String?
    /// The value that unsets it, such as `0` or the empty string.
    public var unsetValue: String?
    /// Markdown; the first sentence is the summary in `--help`.
    public var help: String
    /// Its heading in `--help`; nil in a table without groups.
    public var heading: String?

    /// Describes an option without aliases or requirements.
    public init(name: String, values: OptionValues, defaultText: String, level: UInt8, help: String) {
        self.name = name
        self.values = values
        self.defaultText = defaultText
        self.level = level
        self.help = help
    }

    /// The first sentence of `help`, as plain text on one line.
    public var summary: String {
        let words: [Substring] = help.split(whereSeparator: \.isWhitespace)
        let last: Int = words.firstIndex { $0.hasSuffix(".") } ?? words.count - 1
        return words.prefix(last + 1).joined(separator: " ").filter { $0 != "`" }
    }
}

/// The type and range of an option's values.
public enum OptionValues: Hashable, Sendable {
    /// No value: a keyword of a server line that stands alone.
    case flag
    /// True or false, in Pacemaker's spellings.
    case boolean
    /// A whole number.
    case integer(ClosedRange<Int>)
    /// A whole number with a unit.
    case duration(ClosedRange<Milliseconds>)
    /// A whole number from `lowest` up, or `INFINITY`.
    case score(lowest: Int)
    /// One of a few keywords.
    case choice([String])
    /// The name of another object, which may be spelled like a keyword.
    case name
    /// A value with a grammar of its own; with a `separator`, a cluster file may give its items as a list.
    case text(syntax: String, examples: [String], separator: String? = nil)
    /// The same for a script, which a cluster file may give as a list of rules.
    case rules(syntax: String, examples: [String])

    /// What stands for the value in a synopsis.
    public var syntax: String {
        switch self {
        case .flag: ""
        case .boolean: "true|false"
        case .integer: "N"
        case .duration: "TIME"
        case .score: "SCORE"
        case .choice(let keywords): keywords.joined(separator: "|")
        case .name: "NAME"
        case .text(let syntax, _, _), .rules(let syntax, _): syntax
        }
    }

    /// What joins the items of a list in a cluster file; nil for an option that takes one value.
    public var separator: String? {
        switch self {
        case .rules: "\n"
        case .text(_, _, let separator): separator
        case .flag, .boolean, .integer, .duration, .score, .choice, .name: nil
        }
    }

    /// All values, if they are few enough for a shell to offer.
    public var keywords: [String] {
        if case .choice(let keywords) = self { return keywords }
        return self == .boolean ? ["true", "false"] : []
    }
}
