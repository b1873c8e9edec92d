import ByteRegex
import RuleLanguage

/// Something that a rule names and that was not supplied.
struct MissingReference: Error, CustomStringConvertible {
    let description: String
}

/// Compiles the expressions, formats and conditions of one listener.
///
/// An ACL that many rules use is compiled once.
struct ExpressionCompiler {
    private let files: [RuleFile]
    private let userLists: [UserList]
    private var criteria: [Criterion: [CompiledCriterion]] = [:]
    private let cache: PatternCache

    init(files: [RuleFile], userLists: [UserList], cache: PatternCache) {
        self.cache = cache
        self.files = files
        self.userLists = userLists
    }

    func content(of path: String) throws -> String {
        guard let file: RuleFile = files.first(where: { $0.path == path }) else {
            throw MissingReference(description: "the file \(path) is not in the configuration")
        }
        return file.content
    }

    mutating func compile(_ condition: Condition) throws -> CompiledCondition {
        let alternatives: [[CompiledCondition.Term]] = try condition.alternatives.map { terms in
            try terms.map { term in
                let criteria: [CompiledCriterion] = try term.criteria.flatMap { try compile($0) }
                return CompiledCondition.Term(criteria: criteria, isNegated: term.isNegated)
            }
        }
        return CompiledCondition(alternatives, isInverted: condition.isInverted)
    }

    /// - Parameters:
    ///   - format: The parsed format.
    ///   - hasGroups: Whether `\1` in its literal text is a group. It never is in a value, which a client may control.
    /// - Returns: The compiled format.
    /// - Throws: If a file or user list is missing or invalid.
    mutating func compile(_ format: Format, hasGroups: Bool = false) throws -> CompiledFormat {
        var pieces: [CompiledFormat.Piece] = []
        for piece in format.pieces {
            switch piece {
            case .literal(let text): pieces += hasGroups ? Self.replacement(text) : [.literal(Array(text.utf8))]
            case .value(let expression, let isHexadecimal, let isQuoted):
                pieces.append(.value(try compile(expression), isHexadecimal: isHexadecimal, isQuoted: isQuoted))
            }
        }
        return CompiledFormat(pieces)
    }

    /// - Returns: Alternatives. Path patterns that are about the encoded form get one of their own, so that the others
    ///   still see the decoded path.
    private mutating func compile(_ criterion: Criterion) throws -> [CompiledCriterion] {
        if let known: [CompiledCriterion] = criteria[criterion] { return known }
        let expression: CompiledExpression = try compile(criterion.expression)
        var sets: [PatternSet] = [try patterns(criterion)]
        if expression.readsPath, sets[0].mentionsEscapes {
            sets = [try patterns(criterion, isEncoded: false), try patterns(criterion, isEncoded: true)]
        }
        let compiled: [CompiledCriterion] = sets.map { CompiledCriterion(expression, $0) }
        criteria[criterion] = compiled
        return compiled
    }

    private func patterns(_ criterion: Criterion, isEncoded: Bool? = nil) throws -> PatternSet {
        let contents: [String] = try criterion.files.map { try content(of: $0) }
        func compile() throws -> PatternSet {
            let listed: [MatchPattern] = try contents.flatMap { content in
                criterion.readsMaps
                    ? try MapFile.entries(content, method: criterion.method).map(\.pattern)
                    : try PatternFile.patterns(content, method: criterion.method)
            }
            let wanted: [MatchPattern] = (criterion.patterns + listed).filter { pattern in
                guard let isEncoded, case .text(let text) = pattern else { return true }
                return PathReading.hasEncodedReserved(Array(text.utf8)) == isEncoded
            }
            return try PatternSet(wanted, method: criterion.method, ignoresCase: criterion.ignoresCase)
        }
        guard !contents.isEmpty else { return try compile() }
        let use: PatternCache.Use = PatternCache.Use(
            paths: criterion.files,
            method: criterion.method,
            ignoresCase: criterion.ignoresCase,
            patterns: criterion.patterns,
            isEncoded: isEncoded,
            hasMapKeys: criterion.readsMaps
        )
        return try cache.compiled(use, contents: contents, compile)
    }

    mutating func compile(_ expression: Expression) throws -> CompiledExpression {
        var argument: [UInt8] = []
        var users: [UserList.User] = []
        switch expression.fetch {
        case .header(let selector), .headerCount(let selector), .headerAddress(let selector),
            .headerInteger(let selector):
            argument = selector.name.utf8.map(\.lowercase)
        case .urlParameter(let text), .cookie(let text), .responseCookie(let text), .text(let text),
            .usableServers(let text?),
            .counter(_, _, let text?), .variable(_, let text?):
            argument = Array(text.utf8)
        case .isAuthenticated(let name), .groups(let name):
            guard let list: UserList = userLists.first(where: { $0.name == name }) else {
                throw MissingReference(description: "the user list \(name) is not in the configuration")
            }
            users = list.users
        default: break
        }
        let steps: [CompiledExpression.Step] = try expression.converters.map { try compile($0) }
        return CompiledExpression(expression.fetch, argument: argument, users: users, steps: steps)
    }

    private mutating func compile(_ converter: Converter) throws -> CompiledExpression.Step {
        switch converter {
        case .value(let converter): return .value(converter)
        case .lower: return .lower
        case .upper: return .upper
        case .urlDecode: return .urlDecode
        case .field(let number, let delimiters, let skipsEmpty):
            return .field(number, delimiters: Array(delimiters.utf8), skipsEmpty: skipsEmpty)
        case .substitute(let regex, let replacement, let ignoresCase, let isGlobal):
            let pattern: BytePattern = try BytePattern(regex, ignoresCase: ignoresCase)
            return .substitute(pattern, CompiledFormat(Self.replacement(replacement)), isGlobal: isGlobal)
        case .map(let method, let path, let fallback):
            let text: String = try content(of: path)
            let use: PatternCache.Use = PatternCache.Use(paths: [path], method: method, isMap: true)
            let map: CompiledMap = try cache.compiled(use, contents: [text]) { try CompiledMap(text, method: method) }
            return .map(map, fallback: fallback.map { Array($0.utf8) })
        }
    }

    /// `\0` to `\9` are groups; a backslash before anything else stands for that character.
    private static func replacement(_ text: String) -> [CompiledFormat.Piece] {
        var pieces: [CompiledFormat.Piece] = []
        var literal: [UInt8] = []
        var rest: ArraySlice<UInt8> = ArraySlice(text.utf8)
        while let byte: UInt8 = rest.popFirst() {
            guard byte == UInt8(ascii: "\\"), let next: UInt8 = rest.popFirst() else {
                literal.append(byte)
                continue
            }
            guard next.isDigit else {
                literal.append(next)
                continue
            }
            pieces += [.literal(literal), .group(Int(next - 0x30))]
            literal = []
        }
        return pieces + [.literal(literal)]
    }
}
