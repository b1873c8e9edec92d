import RuleLanguage

/// What a request's rules would have left different for another reading of its path.
///
/// Rules that only route or edit follow the path as it was sent. A restriction that tests their results cannot tell.
struct PathDoubts {
    /// In lower case.
    private var headers: [[UInt8]] = []
    private var hasAllHeaders: Bool = false
    private var hasTarget: Bool = false
    private var hasSource: Bool = false
    private var hasCounters: Bool = false
    private(set) var isEmpty: Bool = true

    /// Records what a step changes; variables keep their own doubts, because they outlast the request.
    mutating func add(_ step: CompiledRule.Step) {
        switch step {
        case .edit(.addHeader(let name, _, _)), .edit(.deleteHeader(let name)),
            .edit(.replaceHeader(let name, _, _, _)):
            headers.append(name.lowercase)
        case .edit(.deleteHeaders): hasAllHeaders = true
        case .edit(.setPath), .edit(.setQuery), .edit(.replacePath): hasTarget = true
        case .effect(.track), .effect(.count): hasCounters = true
        case .effect(.setSource): hasSource = true
        case .effect(.set), .effect(.setText), .effect(.unset), .edit(.setStatus), .timeout, .stick, .end: return
        }
        isEmpty = false
    }

    func affect(_ expression: CompiledExpression) -> Bool {
        for case .value(.counter) in expression.steps where hasCounters { return true }
        return switch expression.fetch {
        case .header, .headerCount, .headerAddress, .headerInteger:
            hasAllHeaders || headers.contains(expression.argument)
        case .headerBlock: hasAllHeaders || !headers.isEmpty
        case .cookie: has("cookie")
        case .isAuthenticated, .groups: has("authorization")
        case .url, .path, .pathAndQuery, .query, .urlParameter: hasTarget
        case .base: hasTarget || has("host")
        case .baseAndSource: hasTarget || has("host") || hasSource
        case .source: hasSource
        case .counter: hasCounters || hasSource
        default: false
        }
    }

    private func has(_ header: String) -> Bool { hasAllHeaders || headers.contains(Array(header.utf8)) }
}

extension CompiledRule.Step {
    /// Whether it keeps a request from its server.
    var isRefusal: Bool {
        switch self {
        case .end(.reject), .end(.redirect): true
        case .end(.reply(let reply, let cause)): cause != .returned || reply.status >= 400
        default: false
        }
    }

    var isAllow: Bool { if case .end(.allow) = self { true } else { false } }

    /// The variable that it changes.
    var variable: Variable? {
        switch self {
        case .effect(.set(let variable, _)), .effect(.setText(let variable, _)), .effect(.unset(let variable)): variable
        default: nil
        }
    }

    /// What the value that it stores is computed from.
    var expressions: [CompiledExpression] {
        switch self {
        case .effect(.set(_, let value)), .effect(.setSource(let value)), .effect(.track(_, let value, _, _)): [value]
        case .effect(.setText(_, let format)), .edit(.addHeader(_, let format, _)), .edit(.setPath(let format)),
            .edit(.setQuery(let format)), .edit(.replaceHeader(_, _, let format, _)),
            .edit(.replacePath(_, let format)),
            .end(.usePool(let format)):
            format.pieces.compactMap { if case .value(let expression, _, _) = $0 { expression } else { nil } }
        default: []
        }
    }
}
