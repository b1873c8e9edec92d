/// How a value is compared with patterns: the argument of `-m`.
public enum MatchMethod: String, Hashable, Sendable, CaseIterable {
    case found
    case boolean = "bool"
    case integer = "int"
    case address = "ip"
    case length = "len"
    case exact = "str"
    case substring = "sub"
    case prefix = "beg"
    case suffix = "end"
    case directory = "dir"
    case domain = "dom"
    case regex = "reg"
}

/// One pattern, in the form that its match method needs.
public enum MatchPattern: Hashable, Sendable {
    /// For the text methods; the source of the regular expression for `reg`.
    case text(String)
    /// For `int` and `len`: `200`, `200:299` and `ge 500` are all ranges.
    case range(ClosedRange<Int64>)
    /// For `ip`: 4 or 16 bytes each.
    case network(address: [UInt8], mask: [UInt8])
}

/// One `acl` line, or an anonymous ACL in braces.
public struct Criterion: Hashable, Sendable {
    /// The value to test.
    public var expression: Expression
    /// From `-m`, the criterion's suffix, or the type of the value.
    public var method: MatchMethod
    /// `-i`.
    public var ignoresCase: Bool
    /// The patterns on the line.
    public var patterns: [MatchPattern]
    /// `-f`: paths of files with further patterns.
    public var files: [String]
    /// `-M`: the files are maps, whose keys are the patterns.
    public var readsMaps: Bool = false

    /// Describes a test.
    public init(
        _ expression: Expression,
        method: MatchMethod,
        ignoresCase: Bool = false,
        patterns: [MatchPattern] = [],
        files: [String] = []
    ) {
        self.expression = expression
        self.method = method
        self.ignoresCase = ignoresCase
        self.patterns = patterns
        self.files = files
    }
}

/// `if …` or `unless …`, with ACL names resolved.
public struct Condition: Hashable, Sendable {
    /// An ACL, possibly negated.
    public struct Term: Hashable, Sendable {
        /// The ACL matches if any of these does.
        public var criteria: [Criterion]
        /// `!`.
        public var isNegated: Bool

        /// Describes a term.
        public init(_ criteria: [Criterion], isNegated: Bool = false) {
            self.criteria = criteria
            self.isNegated = isNegated
        }
    }

    /// The parts between `or`; each holds if all of its terms do.
    public var alternatives: [[Term]]
    /// `unless`.
    public var isInverted: Bool

    /// Describes a condition.
    public init(_ alternatives: [[Term]], isInverted: Bool = false) {
        self.alternatives = alternatives
        self.isInverted = isInverted
    }
}
