/// Parses `log-format`, which has more tags than the formats of rules and also applies flags to expressions.
struct LogFormatParser {
    private let isHTTP: Bool
    private let requestHeaders: [String]
    private let responseHeaders: [String]
    private var rest: ArraySlice<UInt8> = []
    /// Set by `%o` for all later values.
    private var defaults: LogFormat.Flags = []

    private static let untagged: [LogField] = [.tlsServerName, .tlsIsResumed, .reason]
    /// Fetches that the log knows without the rule engine.
    private static let fields: [String: LogField] = [
        "fe_name": .listenerName, "be_name": .poolName, "srv_name": .serverName, "unique-id": .uniqueID,
        "capture.req.method": .method, "capture.req.uri": .target, "capture.req.ver": .version,
        "ssl_fc_protocol": .tlsVersion, "ssl_fc_cipher": .tlsCipher, "ssl_fc_sni": .tlsServerName,
        "ssl_fc_is_resumed": .tlsIsResumed, "haven_reason": .reason,
    ]
    private static let aliases: [String: String] = ["capture.req.uri": "url", "capture.req.method": "method"]

    init(isHTTP: Bool, requestHeaders: [String], responseHeaders: [String]) {
        self.isHTTP = isHTTP
        self.requestHeaders = requestHeaders
        self.responseHeaders = responseHeaders
    }

    mutating func parse(_ text: String) throws(RuleError) -> [LogFormat.Piece] {
        try HTTPText.checkValue(text, of: "the format")
        rest = Array(text.utf8)[...]
        var pieces: [LogFormat.Piece] = []
        var values: Int = 0
        while !rest.isEmpty {
            let literal: String = rest.take { $0 != UInt8(ascii: "%") && $0 != UInt8(ascii: " ") }
            if !literal.isEmpty { pieces.append(.literal(literal)) }
            if rest.take(" ") { pieces.append(.separator) }
            guard rest.take("%") else { continue }
            if rest.take("%") {
                pieces.append(.literal("%"))
            } else if let value: LogFormat.Piece = try readValue() {
                pieces.append(value)
                values += 1
            }
        }
        guard values <= LogFormat.mostValues else {
            throw .tooMany("values", limit: LogFormat.mostValues, remedy: "use fewer")
        }
        return pieces
    }

    /// Reads what follows a `%`; nil for `%o`.
    private mutating func readValue() throws(RuleError) -> LogFormat.Piece? {
        let flags: LogFormat.Flags = try readFlags()
        if rest.take("[") { return try readExpression(flags) }
        let tag: String = rest.take { $0.isLetter || $0.isDigit }
        if tag.isEmpty { throw RuleError("a % is not followed by a tag or [", remedy: "write %% for a percent sign") }
        if tag == "o" {
            defaults = flags
            return nil
        }
        guard let field: LogField = LogField(rawValue: tag) else {
            let known: [String] = LogField.allCases.filter { !Self.untagged.contains($0) }.map { "%" + $0.rawValue }
            throw .unknown("format tag", "%" + tag, among: known, remedy: "write %% for a percent sign")
        }
        return .field(field, flags)
    }

    private mutating func readFlags() throws(RuleError) -> LogFormat.Flags {
        var flags: LogFormat.Flags = defaults
        guard rest.take("{") else { return flags }
        let list: String = rest.take { $0 != UInt8(ascii: "}") }
        guard rest.take("}") else { throw RuleError("\"%{\" has no closing brace", remedy: "write as in %{+Q}r") }
        let known: [Substring: LogFormat.Flags] = ["Q": .quoted, "X": .hexadecimal, "E": .escaped, "M": []]
        for word: Substring in list.split(separator: ",") {
            guard word.first == "+" || word.first == "-", let flag: LogFormat.Flags = known[word.dropFirst()] else {
                throw .unknown("format flag", String(word), among: ["+Q", "-Q", "+X", "-X", "+E", "-E"])
            }
            if word.first == "+" { flags.formUnion(flag) } else { flags.subtract(flag) }
        }
        return flags
    }

    private mutating func readExpression(_ given: LogFormat.Flags) throws(RuleError) -> LogFormat.Piece {
        var (fetch, converters): (Call, [Call]) = try Call.chain(&rest)
        guard rest.take("]") else {
            throw RuleError("\"%[\(fetch.name)\" has no closing bracket", remedy: "write %[FETCH,CONVERTER…]")
        }
        var flags: LogFormat.Flags = given
        if converters.last?.name == "json" {
            converters.removeLast()
            flags.insert(.json)
        }
        if converters.isEmpty, let field: LogField = Self.fields[fetch.name] {
            try fetch.expect(0...0)
            return .field(field, flags)
        }
        if fetch.name == "capture.req.hdr" || fetch.name == "capture.res.hdr" {
            return try capture(fetch, converters, flags)
        }
        let name: String = fetch.name
        fetch.name = Self.aliases[name] ?? name
        if Self.fields[fetch.name] != nil, !name.hasPrefix("ssl_fc_") {
            throw Self.unsupported("a converter after \(name)")
        }
        return try sample(try Expression(fetch: fetch, converters: converters, isCriterion: false), name, flags)
    }

    private func capture(
        _ fetch: Call,
        _ converters: [Call],
        _ flags: LogFormat.Flags
    ) throws(RuleError) -> LogFormat.Piece {
        try fetch.expect(1...1, "INDEX")
        let isRequest: Bool = fetch.name == "capture.req.hdr"
        let names: [String] = isRequest ? requestHeaders : responseHeaders
        guard let index: Int = Int(fetch.arguments[0]), names.indices.contains(index) else {
            throw RuleError(
                "\(fetch.name) names capture \(fetch.arguments[0].quotedExcerpt), but there are \(names.count)",
                remedy: "add capture='\(isRequest ? "request" : "response") header NAME len N'; the first has index 0"
            )
        }
        if converters.isEmpty { return .capture(isRequest ? .request : .response, index: index, flags) }
        let message: HeaderSelector.Message = isRequest ? .request : .response
        let header: HeaderSelector = HeaderSelector(name: names[index], message: message, splitsAtCommas: false)
        var expression: Expression = Expression(.header(header))
        for call: Call in converters { expression.converters.append(try Converter(call)) }
        return try sample(expression, fetch.name, flags)
    }

    private func sample(
        _ expression: Expression,
        _ name: String,
        _ flags: LogFormat.Flags
    ) throws(RuleError) -> LogFormat.Piece {
        var collector: ReferenceCollector = ReferenceCollector()
        try collector.add(expression)
        guard collector.references.files.isEmpty else { throw Self.unsupported("a map") }
        // The log has no owner, so it cannot check a table's name or default to its own.
        guard collector.references.tables.isEmpty, !collector.references.usesOwnTable else {
            throw Self.unsupported("a stick table other than the tracked one")
        }
        switch expression.fetch {
        case .isAuthenticated, .groups, .usableServers, .helloServerName, .helloType, .isHTTP, .isServerUp, .hasWaited,
            .payloadLength:
            throw Self.unsupported(name)
        case .counter(let operation, _, _) where operation.isChange:
            throw Self.unsupported(name)
        default: break
        }
        let source: FetchSource = FetchSource(expression.fetch)
        if source == .connection || source == .handshake { return .sample(expression, .end, flags) }
        guard isHTTP else { throw RuleError("\(name) is not available in TCP mode", remedy: "set mode to http") }
        return .sample(expression, source == .response ? .response : .request, flags)
    }

    private static func unsupported(_ subject: String) -> RuleError {
        .unsupported("\(subject) in a log format", remedy: "see docs/reference/log-formats.md")
    }
}
