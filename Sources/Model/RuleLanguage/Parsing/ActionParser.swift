import ByteRegex
import Primitives

/// Parses the action of a rule, up to its condition.
struct ActionParser {
    let isHTTP: Bool
    var phase: Phase = .request
    var collector: ReferenceCollector = ReferenceCollector()
    /// An earlier rule may have changed the path or the query.
    var followsRewrite: Bool = false

    private static let sharedActions: [String] = [
        "add-header", "allow", "del-header", "deny", "redirect", "replace-header", "replace-value", "return",
        "set-header", "set-timeout",
    ]
    private static let requestActions: [String] = [
        "auth", "reject", "replace-path", "set-path", "set-query", "set-src", "use-service",
    ]
    private static let responseActions: [String] = ["set-status"]

    mutating func format(_ text: String) throws(RuleError) -> Format {
        let syntax: FormatSyntax = try FormatSyntax(text)
        for (name, expression): (String, Expression) in syntax.expressions {
            try FetchSource(expression.fetch).check(name, in: phase, isHTTP: isHTTP)
            try collector.add(expression)
        }
        if followsRewrite, let name: String = syntax.originalTargetName {
            throw .unsupported(
                "\(name) after a rule that changes the path or query",
                remedy: "put it before that rule, or use %[url] or %[path] for the changed target"
            )
        }
        return Format(syntax.pieces)
    }

    /// A format whose result goes into a header.
    mutating func headerFormat(_ text: String, of subject: String = "the header value") throws(RuleError) -> Format {
        let format: Format = try format(text)
        try HTTPText.checkValue(format.literalText, of: subject)
        return format
    }

    private mutating func targetFormat(_ text: String, of subject: String) throws(RuleError) -> Format {
        let format: Format = try format(text)
        try HTTPText.checkTarget(format.literalText, of: subject)
        return format
    }

    /// The action of a `tcp-request` rule.
    mutating func tcpAction(_ words: inout Words) throws(RuleError) -> Action {
        let name: String = try words.require("the action", usage: "accept or reject")
        if let action: Action = try stateAction(name, &words) { return action }
        switch name {
        case "accept": return .allow
        case "reject": return .reject
        case "set-src": return try source(&words)
        default: throw Self.unknownAction(name, among: ["accept", "reject", "set-src"] + Self.stateActions)
        }
    }

    private mutating func source(_ words: inout Words) throws(RuleError) -> Action {
        collector.requireLevel6()
        return .setSource(try expression(try words.require("the address", usage: "set-src EXPRESSION")))
    }

    mutating func poolChoice(_ words: inout Words) throws(RuleError) -> Action {
        guard !words.isAtCondition else { throw RuleError("the pool is missing", remedy: "write POOL [if CONDITION]") }
        let name: Format = try targetFormat(
            try words.require("the pool", usage: "POOL [if CONDITION]"),
            of: "the pool name"
        )
        if name.isLiteral { collector.add(pool: name.literalText) }
        return .usePool(name)
    }

    /// The action of an `http-request` or `http-response` rule.
    mutating func httpAction(_ words: inout Words) throws(RuleError) -> Action {
        let name: String = try words.require("the action", usage: "ACTION [ARGUMENT…] [if CONDITION]")
        if let action: Action = try stateAction(name, &words) { return action }
        let known: [String] = Self.sharedActions + (phase == .response ? Self.responseActions : Self.requestActions)
        guard known.contains(name) else {
            guard (Self.requestActions + Self.responseActions).contains(name) else {
                throw Self.unknownAction(name, among: known + Self.stateActions)
            }
            let other: Phase = phase == .response ? .request : .response
            throw RuleError("\(name) is not available in \(phase.rawValue)", remedy: "use it in \(other.rawValue)")
        }
        switch name {
        case "allow": return .allow
        case "reject": return .reject
        case "deny": return .deny(try denial(&words))
        case "return": return .reply(try reply(&words, status: 200))
        case "redirect": return .redirect(try redirect(&words))
        case "auth": return .authenticate(realm: try Self.realm(&words))
        case "set-timeout": return try timeout(&words)
        case "set-src": return try source(&words)
        case "use-service": return try Self.service(&words)
        case "del-header": return try headerDeletion(&words)
        case "set-path": return .setPath(try targetFormat(try words.value(of: name), of: "the path"))
        case "set-query": return .setQuery(try targetFormat(try words.value(of: name), of: "the query"))
        case "replace-path":
            let usage: String = "replace-path REGEX FORMAT"
            let regex: String = try words.require("the regular expression", usage: usage)
            try collector.add(regex: regex)
            let path: String = try words.require("the replacement", usage: usage)
            return .replacePath(regex: regex, try targetFormat(path, of: "the path"))
        case "set-status":
            let status: Int = try words.status(of: name, in: 200...999)
            let reason: String? = words.take("reason") ? try words.value(of: "reason") : nil
            try HTTPText.checkValue(reason ?? "", of: "the reason")
            return .setStatus(status, reason: reason)
        default: return try headerChange(name, &words)
        }
    }

    private static func unknownAction(_ word: String, among known: [String]) -> RuleError {
        let name: String = String(word.prefix { $0 != "(" })
        let isMisplaced: Bool = (sharedActions + requestActions + responseActions + ["accept"]).contains(name)
        return HAProxyNames.argumentCount(ofAction: name) != nil && !isMisplaced
            ? .unsupported("the action \(name.quotedExcerpt)") : .unknown("action", word, among: known)
    }

    private mutating func timeout(_ words: inout Words) throws(RuleError) -> Action {
        let usage: String = "set-timeout client|server|tunnel TIME"
        let name: String = try words.require("the timeout", usage: usage)
        guard let kind: StreamTimeout = StreamTimeout(rawValue: name) else {
            throw .unknown("timeout", name, among: StreamTimeout.allCases.map(\.rawValue))
        }
        let value: String = try words.require("the time", usage: usage)
        collector.requireLevel5()
        guard value.first?.isNumber == true else { return .setTimeout(kind, try expression(value)) }
        guard let time: Milliseconds = Milliseconds(value, bare: .milliseconds), time > 0 else {
            throw RuleError("\(value.quotedExcerpt) is not a time above 0", remedy: "write one such as 30s")
        }
        return .setTimeout(kind, Expression(.integer(time.count)))
    }

    private static func service(_ words: inout Words) throws(RuleError) -> Action {
        let name: String = try words.require("the service", usage: "use-service prometheus-exporter")
        guard name == "prometheus-exporter" else {
            throw .unsupported("the service \(name.quotedExcerpt)", remedy: "use prometheus-exporter")
        }
        return .exportMetrics
    }

    private static func realm(_ words: inout Words) throws(RuleError) -> String? {
        guard words.take("realm") else { return nil }
        let realm: String = try words.value(of: "realm")
        try HTTPText.checkValue(realm, of: "the realm")
        guard !realm.utf8.contains(where: "\"\\".utf8.contains) else {
            throw RuleError("the realm contains a double quote or a backslash", remedy: "remove it")
        }
        return realm
    }

    /// `set-header`, `add-header`, `replace-header` and `replace-value`.
    private mutating func headerChange(_ action: String, _ words: inout Words) throws(RuleError) -> Action {
        let replaces: Bool = action.hasPrefix("replace")
        let usage: String = "\(action) NAME \(replaces ? "REGEX " : "")FORMAT"
        let name: String = try words.require("the header name", usage: usage)
        try HTTPText.checkWritableName(name)
        let regex: String? = replaces ? try words.require("the regular expression", usage: usage) : nil
        guard let text: String = words.next() else { throw RuleError("the value is missing", remedy: "write \(usage)") }
        let value: Format = try headerFormat(text)
        guard let regex else { return action == "set-header" ? .setHeader(name, value) : .addHeader(name, value) }
        try collector.add(regex: regex)
        return .replaceHeader(name, regex: regex, value, splitsAtCommas: action == "replace-value")
    }

    private mutating func headerDeletion(_ words: inout Words) throws(RuleError) -> Action {
        let name: String = try words.require("the header name", usage: "del-header NAME [-m METHOD]")
        let methods: [MatchMethod] = [.exact, .prefix, .suffix, .substring, .regex]
        let word: String = words.take("-m") ? try words.value(of: "-m") : "str"
        guard let method: MatchMethod = MatchMethod(rawValue: word), methods.contains(method) else {
            throw .unknown("match method", word, among: methods.map(\.rawValue))
        }
        if method == .regex { try collector.add(regex: name) } else { try HTTPText.checkName(name) }
        let regex: BytePattern? = method == .regex ? try MatchPattern.regex(name, ignoresCase: true) : nil
        let part: String = HTTPText.normalized(name)
        for header: String in HTTPText.framingHeaders {
            let matches: Bool =
                switch method {
                case .prefix: header.hasPrefix(part)
                case .suffix: header.hasSuffix(part)
                case .substring: header.indices.contains { header[$0...].hasPrefix(part) }
                default: regex?.matches(Array(header.utf8)) ?? (header == part)
                }
            if matches { throw HTTPText.changesFraming(header) }
        }
        return .deleteHeader(name, method)
    }
}
