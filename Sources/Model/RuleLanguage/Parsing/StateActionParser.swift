// The actions that change stick tables and variables, and the options that change messages.
extension ActionParser {
    /// The names that `stateAction` accepts, for suggestions.
    static let stateActions: [String] = [
        "sc-inc-gpc0", "sc-inc-gpc1", "sc-set-gpt0", "set-var", "set-var-fmt", "track-sc0", "track-sc1", "track-sc2",
        "unset-var",
    ]

    /// A fetch with its converters, as one word.
    mutating func expression(_ word: String) throws(RuleError) -> Expression {
        var text: ArraySlice<UInt8> = Array(word.utf8)[...]
        let (fetch, converters): (Call, [Call]) = try Call.chain(&text)
        let expression: Expression = try Expression(fetch: fetch, converters: converters, isCriterion: false)
        guard text.isEmpty else {
            throw RuleError("unexpected text after \(fetch.name)", remedy: "write FETCH[,CONVERTER…] without spaces")
        }
        try FetchSource(expression.fetch).check(fetch.name, in: phase, isHTTP: isHTTP)
        try collector.add(expression)
        return expression
    }

    /// Nil if `word` is none of these actions.
    mutating func stateAction(_ word: String, _ words: inout Words) throws(RuleError) -> Action? {
        guard Self.stateActions.contains(String(word.prefix { $0 != "(" })) else { return nil }
        var text: ArraySlice<UInt8> = Array(word.utf8)[...]
        let (call, converters): (Call, [Call]) = try Call.chain(&text)
        guard converters.isEmpty, text.isEmpty else { throw .unknown("action", word, among: Self.stateActions) }
        collector.requireLevel4()
        if call.name.hasPrefix("track-sc") { return try track(call, &words) }
        if call.name.hasPrefix("sc-") { return try counterChange(call, &words) }
        if call.arguments.count > 1 { throw .unsupported("\(call.name) with conditions in parentheses") }
        try call.expect(1...1, "SCOPE.NAME")
        let variable: Variable = try Variable(call.arguments[0])
        if variable.scope != .session, phase == .connection || phase == .session {
            throw RuleError("there is no request yet in \(phase.rawValue)", remedy: "use the scope sess")
        }
        if call.name == "unset-var" { return .setVariable(variable, .none) }
        let value: String = try words.require("the value", usage: "\(word) VALUE")
        return .setVariable(variable, call.name == "set-var" ? .value(try expression(value)) : .text(try format(value)))
    }

    private mutating func track(_ call: Call, _ words: inout Words) throws(RuleError) -> Action {
        try call.expect(0...0)
        let key: Expression = try expression(try words.require("the key", usage: "\(call.name) KEY [table NAME]"))
        let table: String? = words.take("table") ? try words.value(of: "table") : nil
        collector.add(table: table)
        return .track(try CounterOperation.tracker(String(call.name.suffix(1))), key: key, table: table)
    }

    private func counterChange(_ call: Call, _ words: inout Words) throws(RuleError) -> Action {
        try call.expect(0...1, "TRACKER")
        let tracker: Int = try CounterOperation.tracker(call.argument(0) ?? "0")
        guard call.name == "sc-set-gpt0" else {
            return .count(.increment(call.name == "sc-inc-gpc0" ? .general0 : .general1), tracker: tracker)
        }
        guard let value: UInt32 = UInt32(try words.value(of: call.name)) else {
            throw .unsupported("sc-set-gpt0 with an expression", remedy: "give it a number")
        }
        return .count(.set(.tag, Int64(value)), tracker: tracker)
    }

    mutating func serverChoice(_ words: inout Words) throws(RuleError) -> Action {
        let usage: String = "SERVER [if CONDITION]"
        guard !words.isAtCondition else { throw RuleError("the server is missing", remedy: "write \(usage)") }
        return .useServer(try format(try words.require("the server", usage: usage)))
    }

    /// The value of `forwarded`.
    mutating func forwarded(_ words: inout Words) throws(RuleError) -> ForwardedParameters {
        let host: Fetch = .header(HeaderSelector(name: "host", message: .request, splitsAtCommas: false))
        let fields: [String: (WritableKeyPath<ForwardedParameters, Expression?>, Fetch)] = [
            "host": (\.host, host), "by": (\.proxy, .destination), "by_port": (\.proxyPort, .destinationPort),
            "for": (\.client, .source), "for_port": (\.clientPort, .sourcePort),
        ]
        var parameters: ForwardedParameters = ForwardedParameters()
        phase = .request
        while let word: String = words.next() {
            if word == "proto" {
                parameters.hasProtocol = true
            } else if let (field, fetch) = fields[word] {
                parameters[keyPath: field] = Expression(fetch)
            } else if word.hasSuffix("-expr"), let (field, _) = fields[String(word.dropLast("-expr".count))] {
                parameters[keyPath: field] = try expression(try words.value(of: word))
            } else {
                throw .unknown("parameter", word, among: ["proto"] + fields.keys.flatMap { [$0, "\($0)-expr"] })
            }
        }
        guard parameters.proxy != nil || parameters.proxyPort == nil,
            parameters.client != nil || parameters.clientPort == nil
        else { throw RuleError("a port has no address", remedy: "add by for by_port, and for for for_port") }
        return parameters
    }
}

extension Compression {
    private static let algorithmNames: [String: CompressionAlgorithm] = [
        "gzip": .gzip, "deflate": .deflate, "raw-deflate": .rawDeflate,
    ]

    /// Adds one line.
    mutating func read(_ words: inout Words) throws(RuleError) {
        let keyword: String = try words.require("the setting", usage: "algo, type or offload")
        var values: [String] = []
        while let word: String = words.next() { values.append(word) }
        if values.isEmpty != (keyword == "offload") || values.contains("") {
            throw RuleError(
                "wrong arguments for \(keyword.quotedExcerpt)",
                remedy: "write algo ALGORITHM…, type CONTENT-TYPE… or offload"
            )
        }
        switch keyword {
        case "offload": offloads = true
        case "type", "type-res": types += values.map { $0.lowercased() }
        case "algo", "algo-res":
            for name: String in values where name != "identity" {
                guard let algorithm: CompressionAlgorithm = Self.algorithmNames[name] else {
                    throw .unknown("algorithm", name, among: Self.algorithmNames.keys.sorted())
                }
                // As in HAProxy, the last one is preferred.
                algorithms = [algorithm] + algorithms.filter { $0 != algorithm }
            }
        default: throw .unknown("setting", keyword, among: ["algo", "type", "offload"])
        }
    }
}
