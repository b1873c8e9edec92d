import ByteRegex
import RuleLanguage

/// Compiles the rules of one listener or pool.
struct RuleCompiler {
    let owner: String
    var expressions: ExpressionCompiler
    /// How many bytes of a key count for the stick table; nil for all.
    var stickKeyLength: Int?

    mutating func compile(_ rules: [Rule], isHTTP: Bool = false) throws -> [CompiledRule] {
        let steps: [CompiledRule.Step] = try rules.map { try compile($0.action, isHTTPRule: isHTTP) }
        let lastRefusal: Int = steps.lastIndex(where: \.isRefusal) ?? -1
        return try zip(rules, steps).enumerated().map { index, pair in
            let (rule, step): (Rule, CompiledRule.Step) = pair
            return CompiledRule(
                step,
                condition: try rule.condition.map { try expressions.compile($0) },
                id: RuleID(owner: owner, text: rule.text),
                text: rule.text,
                limits: (rule.condition?.alternatives ?? []).joined().flatMap(\.criteria).compactMap(Self.limit),
                restricts: step.isRefusal || step.isAllow && index < lastRefusal
            )
        }
    }

    /// An `errorfile`.
    ///
    /// An empty one, such as /dev/null, gives status 0: the connection is closed without a response.
    func page(at path: String) throws -> CompiledReply {
        let content: String = try expressions.content(of: path)
        if content.isEmpty { return CompiledReply(status: 0, headers: [], body: .format(CompiledFormat([]), .none)) }
        let page: ErrorPage = try ErrorPage(content)
        return CompiledReply(
            status: page.status,
            reason: Array(page.reason.utf8),
            headers: page.headers.map { (HeaderName($0.name), Self.literal(Array($0.value.utf8))) },
            body: .format(Self.literal(page.body), .none)
        )
    }

    private static func limit(in criterion: Criterion) -> String? {
        var operation: CounterOperation?
        if case .counter(let fetched, _, _) = criterion.expression.fetch { operation = fetched }
        for case .value(.counter(let converted, _)) in criterion.expression.converters { operation = converted }
        guard let name: String = operation?.counter?.name else { return nil }
        guard case .range(let range) = criterion.patterns.first else { return name }
        if range.upperBound == .max, range.lowerBound > 0 { return "\(name) over \(range.lowerBound - 1)" }
        return range.lowerBound == .min ? "\(name) up to \(range.upperBound)" : name
    }

    private static func literal(_ bytes: [UInt8]) -> CompiledFormat { CompiledFormat([.literal(bytes)]) }

    private mutating func compile(_ action: Action, isHTTPRule: Bool) throws -> CompiledRule.Step {
        switch action {
        case .allow: return .end(.allow)
        case .reject: return .end(.reject)
        case .failMonitor: return .end(.failMonitor)
        case .exportMetrics: return .end(.exportMetrics)
        case .ignorePersistence: return .end(.ignorePersistence)
        case .setTimeout(let kind, let time): return .timeout(kind, try expressions.compile(time))
        case .stick(let use, let key): return .stick(use, try expressions.compile(key), length: stickKeyLength)
        case .useServer(let name): return .end(.useServer(try expressions.compile(name)))
        case .track(let tracker, let key, let table):
            let name: [UInt8] = Array((table ?? "").utf8)
            return .effect(.track(tracker, key: try expressions.compile(key), table: name, countsRequest: isHTTPRule))
        case .count(let operation, let tracker): return .effect(.count(operation, tracker: tracker))
        case .setSource(let address): return .effect(.setSource(try expressions.compile(address)))
        case .setVariable(let variable, .none): return .effect(.unset(variable))
        case .setVariable(let variable, .value(let value)):
            return .effect(.set(variable, try expressions.compile(value)))
        case .setVariable(let variable, .text(let text)):
            return .effect(.setText(variable, try expressions.compile(text)))
        case .setHeader(let name, let value):
            return .edit(.addHeader(HeaderName(name), try expressions.compile(value), replaces: true))
        case .addHeader(let name, let value):
            return .edit(.addHeader(HeaderName(name), try expressions.compile(value), replaces: false))
        case .deleteHeader(let name, .exact): return .edit(.deleteHeader(HeaderName(name)))
        case .deleteHeader(let name, let method):
            return .edit(.deleteHeaders(try PatternSet([.text(name)], method: method, ignoresCase: true)))
        case .replaceHeader(let name, let regex, let value, let splitsAtCommas):
            let format: CompiledFormat = try expressions.compile(value, hasGroups: true)
            let pattern: BytePattern = try BytePattern(regex, ignoresCase: false)
            return .edit(.replaceHeader(HeaderName(name), pattern, format, splitsAtCommas: splitsAtCommas))
        case .setPath(let path): return .edit(.setPath(try expressions.compile(path)))
        case .setQuery(let query): return .edit(.setQuery(try expressions.compile(query)))
        case .replacePath(let regex, let path):
            return .edit(
                .replacePath(try BytePattern(regex, ignoresCase: false), try expressions.compile(path, hasGroups: true))
            )
        case .setStatus(let status, let reason): return .edit(.setStatus(status, reason: Array((reason ?? "").utf8)))
        case .deny(let reply): return .end(.reply(try compile(reply), .denied))
        case .reply(let reply): return .end(.reply(try compile(reply), .returned))
        case .redirect(let redirect): return .end(.redirect(redirect, try expressions.compile(redirect.target)))
        case .authenticate(let realm): return .end(.reply(challenge(realm: realm ?? owner), .unauthorized))
        case .usePool(let name): return .end(.usePool(try expressions.compile(name)))
        }
    }

    private mutating func compile(_ reply: Reply) throws -> CompiledReply {
        var headers: [(name: HeaderName, value: CompiledFormat)] = try reply.headers.map {
            (HeaderName($0.name), try expressions.compile($0.value))
        }
        let content: CompiledFormat
        switch reply.body {
        case .errorPage: return CompiledReply(status: reply.status, headers: headers, body: .errorPage)
        case .errorFile(let path): return try page(at: path)
        case .empty: content = CompiledFormat([])
        case .text(let format): content = try expressions.compile(format)
        case .file(let path): content = Self.literal(Array(try expressions.content(of: path).utf8))
        }
        if let type: String = reply.contentType, reply.body != .empty {
            headers.insert((HeaderName("Content-Type"), Self.literal(Array(type.utf8))), at: 0)
        }
        let escaping: Escaping = Escaping(contentType: reply.contentType)
        return CompiledReply(status: reply.status, headers: headers, body: .format(content, escaping))
    }

    private func challenge(realm: String) -> CompiledReply {
        let quoted: [UInt8] = realm.utf8.flatMap { $0.isOne(of: "\"\\") ? [UInt8(ascii: "\\"), $0] : [$0] }
        let value: CompiledFormat = Self.literal(Array("Basic realm=\"".utf8) + quoted + [UInt8(ascii: "\"")])
        return CompiledReply(status: 401, headers: [(HeaderName("WWW-Authenticate"), value)], body: .errorPage)
    }
}
