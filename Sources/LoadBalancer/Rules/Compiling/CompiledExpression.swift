import ByteRegex
import RuleLanguage

// The compiled forms are classes, so that the request path retains one object and not each of its arrays.

/// What a result may depend on that servers read in different ways.
struct ExpressionInputs: OptionSet {
    let rawValue: UInt8

    static var path: ExpressionInputs { ExpressionInputs(rawValue: 1) }
    static var variables: ExpressionInputs { ExpressionInputs(rawValue: 2) }
}

/// An expression with its names as bytes and its files loaded.
final class CompiledExpression: Sendable {
    enum Step: Sendable {
        case lower, upper, urlDecode
        case field(Int, delimiters: [UInt8], skipsEmpty: Bool)
        case substitute(BytePattern, CompiledFormat, isGlobal: Bool)
        case map(CompiledMap, fallback: [UInt8]?)
        case value(ValueConverter)
    }

    let fetch: Fetch
    /// The fetch's argument: a text or a name, which is in lower case for a header.
    let argument: [UInt8]
    /// The accounts, for `http_auth`.
    let users: [UserList.User]
    let steps: [Step]
    let inputs: ExpressionInputs

    var readsPath: Bool { inputs.contains(.path) }

    init(_ fetch: Fetch, argument: [UInt8], users: [UserList.User], steps: [Step]) {
        self.fetch = fetch
        self.argument = argument
        self.users = users
        self.steps = steps
        var inputs: ExpressionInputs = [.path, .pathAndQuery, .url, .base].contains(fetch) ? .path : []
        if case .variable = fetch { inputs.insert(.variables) }
        for case .value in steps { inputs.insert(.variables) }
        self.inputs = inputs
    }
}

/// A format, or the replacement for a regular expression's match.
final class CompiledFormat: Sendable {
    enum Piece: Sendable {
        case literal([UInt8])
        case value(CompiledExpression, isHexadecimal: Bool, isQuoted: Bool)
        /// `\1`.
        case group(Int)
    }

    let pieces: [Piece]
    let inputs: ExpressionInputs

    init(_ pieces: [Piece]) {
        self.pieces = pieces
        inputs = pieces.reduce(into: []) { inputs, piece in
            if case .value(let expression, _, _) = piece { inputs.formUnion(expression.inputs) }
        }
    }

    var isLiteral: Bool { pieces.allSatisfy { if case .literal = $0 { true } else { false } } }

    /// The text that every result starts with.
    var leadingLiteral: [UInt8] {
        if case .literal(let bytes) = pieces.first { bytes } else { [] }
    }
}

/// One test of a condition.
final class CompiledCriterion: Sendable {
    let expression: CompiledExpression
    let patterns: PatternSet

    init(_ expression: CompiledExpression, _ patterns: PatternSet) {
        self.expression = expression
        self.patterns = patterns
    }
}

/// `if …` or `unless …`.
final class CompiledCondition: Sendable {
    struct Term: Sendable {
        let criteria: [CompiledCriterion]
        let isNegated: Bool
    }

    let alternatives: [[Term]]
    let isInverted: Bool
    let expressions: [CompiledExpression]
    let inputs: ExpressionInputs

    init(_ alternatives: [[Term]], isInverted: Bool) {
        self.alternatives = alternatives
        self.isInverted = isInverted
        expressions = alternatives.joined().flatMap(\.criteria).map(\.expression)
        inputs = expressions.reduce([]) { $0.union($1.inputs) }
    }
}
