/// Rules as operators write them, in the words of pcs: `#uname eq ctl1 or rack gt 4 and defined ssd`.
///
/// `and` and `or` bind alike, from left to right, as in pcs; parentheses group.
extension NodeRule: CustomStringConvertible {
    /// How deep parentheses may be nested.
    public static let deepest = 8
    /// How many conditions one rule may have.
    public static let mostConditions = 64

    /// How many conditions it has.
    public var conditions: Int {
        switch self {
        case .all(let rules), .any(let rules): rules.reduce(0) { $0 + $1.conditions }
        case .defined, .undefined, .compares, .date, .constant: 1
        }
    }

    /// The expression; it is read back as the same rule wherever `violation` is nil.
    public var description: String {
        switch self {
        case .all(let rules): rules.map(\.operand).joined(separator: " and ")
        case .any(let rules): rules.map(\.operand).joined(separator: " or ")
        case .defined(let name): "defined \(name)"
        case .undefined(let name): "not_defined \(name)"
        case .date(let date): "\(date)"
        case .constant(let value): value ? "always" : "never"
        case .compares(let name, let comparison, .attribute(let other), _):
            "\(name) \(comparison.rawValue) attribute \(other)"
        case .compares(let name, let comparison, .text(let text), let kind):
            kind == .usual(comparison, text)
                ? "\(name) \(comparison.rawValue) \(Self.quoted(text))"
                : "\(name) \(comparison.rawValue) \(kind.rawValue) \(Self.quoted(text))"
        }
    }

    private var operand: String {
        switch self {
        case .all, .any: "(\(self))"
        default: description
        }
    }

    private static func quoted(_ text: String) -> String {
        let isPlain = text.unicodeScalars.allSatisfy { scalar in
            scalar.value > 0x20 && scalar.value < 0x7F && !["(", ")", "'", "\""].contains(scalar)
        }
        if isPlain, !text.isEmpty, !reserved.contains(text.lowercased()) { return text }
        return text.contains("\"") ? "'\(text)'" : "\"\(text)\""
    }

    /// Words that mean something where a value may stand.
    private static let reserved = Set(Kind.allCases.map(\.rawValue) + ["and", "or"])

    /// Why it cannot be configured; nil when it can.
    public var violation: String? {
        if conditions > Self.mostConditions { return "a rule can have at most \(Self.mostConditions) conditions" }
        do throws(NodeRuleError) {
            if try NodeRule(expression: description) == self { return nil }
        } catch {
            return error.description
        }
        return "the rule \"\(self)\" cannot be written as an expression"
    }

    /// Reads an expression.
    public init(expression: String) throws(NodeRuleError) {
        var reading = Reading(try Reading.tokens(of: expression)[...])
        self = try reading.expression(depth: 0)
        if let extra = reading.rest.first {
            throw NodeRuleError("unexpected \"\(extra)\" in a rule; combine conditions with \"and\" or \"or\"")
        }
        if conditions > Self.mostConditions {
            throw NodeRuleError("a rule can have at most \(Self.mostConditions) conditions")
        }
    }
}

extension NodeRule.Kind {
    /// As what Pacemaker compares where nobody says: order is one of numbers, and equality one of texts.
    public static func usual(_ comparison: NodeRule.Comparison, _ value: String) -> Self {
        if comparison == .equal || comparison == .notEqual { return .string }
        return value.contains(".") ? .number : .integer
    }
}

/// Why a text is no rule, and what to write.
public struct NodeRuleError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The sentence.
    public let description: String

    init(_ description: String) { self.description = description }
}

/// What is left of an expression.
private struct Reading {
    enum Token: Hashable, CustomStringConvertible {
        case open
        case close
        case word(String)
        /// In quotes, so that it is never a keyword.
        case quoted(String)

        var text: String? {
            switch self {
            case .word(let text), .quoted(let text): text
            case .open, .close: nil
            }
        }

        var description: String { text ?? (self == .open ? "(" : ")") }
    }

    var rest: ArraySlice<Token>

    init(_ tokens: ArraySlice<Token>) { rest = tokens }

    static func tokens(of text: String) throws(NodeRuleError) -> [Token] {
        var tokens: [Token] = []
        var word = ""
        var quote: Character?
        func end() {
            if !word.isEmpty { tokens.append(.word(word)) }
            word = ""
        }
        for character in text {
            switch (quote, character) {
            case (let open?, _) where character == open:
                tokens.append(.quoted(word))
                (word, quote) = ("", nil)
            case (.some, _): word.append(character)
            case (nil, "'"), (nil, "\""):
                end()
                quote = character
            case (nil, "("), (nil, ")"):
                end()
                tokens.append(character == "(" ? .open : .close)
            case (nil, _) where character.isWhitespace: end()
            default: word.append(character)
            }
        }
        if let quote { throw NodeRuleError("a rule has no closing \(quote)") }
        end()
        return tokens
    }

    /// Conditions joined by `and` and `or`, from left to right.
    mutating func expression(depth: Int) throws(NodeRuleError) -> NodeRule {
        guard depth <= NodeRule.deepest else {
            throw NodeRuleError("parentheses in a rule can be nested at most \(NodeRule.deepest) deep")
        }
        var parts = [try operand(depth: depth)]
        var isAll = true
        var count: Int = 1
        func joined() -> NodeRule { parts.count == 1 ? parts[0] : isAll ? .all(parts) : .any(parts) }
        while case .word(let word)? = rest.first, ["and", "or"].contains(word.lowercased()) {
            rest.removeFirst()
            // Each change of the operator nests the rule further, so the count cannot wait for its end.
            count += 1
            guard count <= NodeRule.mostConditions else {
                throw NodeRuleError("a rule can have at most \(NodeRule.mostConditions) conditions")
            }
            let joinsAll = word.lowercased() == "and"
            if parts.count > 1, joinsAll != isAll { parts = [joined()] }
            isAll = joinsAll
            parts.append(try operand(depth: depth))
        }
        return joined()
    }

    private mutating func operand(depth: Int) throws(NodeRuleError) -> NodeRule {
        guard let token = rest.popFirst() else {
            throw NodeRuleError("a rule requires a condition, such as rack eq 1 or defined ssd")
        }
        if token == .open {
            let inner = try expression(depth: depth + 1)
            guard rest.popFirst() == .close else { throw NodeRuleError("a rule has no closing )") }
            return inner
        }
        switch token {
        case .word("defined"): return .defined(try name(after: "defined"))
        case .word("not_defined"): return .undefined(try name(after: "not_defined"))
        case .word("date"): return .date(try date())
        case .word("date-spec"): return .date(try DateRule(specification: takeSettings()))
        case .word(let name), .quoted(let name): return try comparison(of: name)
        case .open, .close: throw NodeRuleError("expected an attribute name in a rule, found \"\(token)\"")
        }
    }

    /// Words such as `hours=9-16`.
    private mutating func takeSettings() -> [String] {
        var words: [String] = []
        while case .word(let word)? = rest.first, word.contains("=") {
            words.append(word)
            rest.removeFirst()
        }
        return words
    }

    /// What stands behind `date`.
    private mutating func date() throws(NodeRuleError) -> DateRule {
        let word = rest.popFirst()?.text ?? ""
        guard ["gt", "lt", "in_range"].contains(word) else {
            throw NodeRuleError("date must be followed by one of gt, lt, in_range")
        }
        guard let first = rest.popFirst()?.text else { throw NodeRuleError("date \(word) requires a date") }
        if word == "gt" { return .after(try RuleDate(first)) }
        if word == "lt" { return .before(try RuleDate(first)) }
        guard rest.popFirst()?.text == "to", let last = rest.popFirst()?.text else {
            throw NodeRuleError("date in_range requires two dates: date in_range \(first) to DATE")
        }
        let start = try RuleDate(first)
        let end = try last == "duration" ? start.adding(takeSettings()) : RuleDate(last)
        return try DateRule(first: start, last: end)
    }

    private mutating func name(after word: String) throws(NodeRuleError) -> String {
        guard let name = rest.popFirst()?.text else { throw NodeRuleError("\(word) requires an attribute name") }
        return name
    }

    private mutating func comparison(of name: String) throws(NodeRuleError) -> NodeRule {
        let known = NodeRule.Comparison.allCases.map(\.rawValue).joined(separator: ", ")
        guard let word = rest.popFirst()?.text, let comparison = NodeRule.Comparison(rawValue: word) else {
            throw NodeRuleError("the attribute \(name) must be followed by one of \(known)")
        }
        guard let first = rest.popFirst(), var value = first.text else {
            throw NodeRuleError("\(name) \(comparison.rawValue) requires a value")
        }
        var kind = NodeRule.Kind.usual(comparison, value)
        if case .word(let word) = first, let wanted = NodeRule.Kind(rawValue: word), let next = valueAhead {
            rest.removeFirst()
            (kind, value) = (wanted, next)
        }
        return .compares(name, comparison, .text(value), as: kind)
    }

    /// The next word if it can be a value.
    private var valueAhead: String? {
        switch rest.first {
        case .quoted(let text)?: text
        case .word(let text)?: ["and", "or"].contains(text.lowercased()) ? nil : text
        case .open?, .close?, nil: nil
        }
    }
}
