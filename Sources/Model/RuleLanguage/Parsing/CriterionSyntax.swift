/// `CRITERION [FLAG…] [PATTERN…]`: the part of an `acl` line after its name, or an anonymous ACL.
struct CriterionSyntax {
    /// The criterion as written, without its arguments.
    let name: String
    /// The alternatives: several if `-i` applies to only some of the patterns, such as files before it.
    private(set) var criteria: [Criterion] = []
    private var current: Criterion
    private var hasExplicitMethod: Bool = false

    /// HAProxy compares these by number, so that `-i` has no effect on them.
    private static let standardMethods: [String] = [
        "OPTIONS", "GET", "HEAD", "POST", "PUT", "DELETE", "TRACE", "CONNECT",
    ]

    init(_ words: [String]) throws(RuleError) {
        guard let first: String = words.first else {
            throw RuleError("the criterion is missing", remedy: "write for example path_beg /api")
        }
        guard !words.contains("") else {
            throw RuleError("an ACL has an empty argument", remedy: "match an empty value with -m len 0")
        }
        var text: ArraySlice<UInt8> = Array(first.utf8)[...]
        var (fetch, converters): (Call, [Call]) = try Call.chain(&text)
        name = fetch.name
        let implied: (fetch: String, method: MatchMethod)? = Keywords.criteria[name]
        fetch.name = implied?.fetch ?? name
        let expression: Expression = try Expression(fetch: fetch, converters: converters, isCriterion: true)
        guard text.isEmpty else {
            throw RuleError(
                "unexpected \(String(utf8: text).quotedExcerpt) after \(name)",
                remedy: "separate the criterion, its patterns and braces with spaces"
            )
        }
        // In HAProxy 2.6 a converter cancels the suffix: `path_beg,lower` is an exact match.
        let method: MatchMethod? = converters.isEmpty ? implied?.method : nil
        current = Criterion(expression, method: method ?? expression.defaultMethod)
        var rest: ArraySlice<String> = words.dropFirst()
        guard !rest.isEmpty || expression.defaultMethod != .exact else {
            throw RuleError("\(name) has no pattern and would never match", remedy: "add a pattern, or -m found")
        }
        try readFlags(&rest)
        try readPatterns(Array(rest))
        if current.ignoresCase, !hasExplicitMethod, expression == Expression(.method) { separateStandardMethods() }
        criteria.append(current)
    }

    private mutating func separateStandardMethods() {
        func isStandard(_ pattern: MatchPattern) -> Bool {
            if case .text(let text) = pattern { Self.standardMethods.contains(text.uppercased()) } else { false }
        }
        let standard: [MatchPattern] = current.patterns.filter(isStandard)
        guard !standard.isEmpty else { return }
        criteria.append(Criterion(current.expression, method: .exact, patterns: standard))
        current.patterns.removeAll(where: isStandard)
    }

    private mutating func readFlags(_ words: inout ArraySlice<String>) throws(RuleError) {
        while let flag: String = words.first, flag.hasPrefix("-") {
            words.removeFirst()
            switch flag {
            case "--": return
            // Host names are never resolved, which is what -n asks for.
            case "-n": break
            case "-i":
                if !current.ignoresCase, !current.files.isEmpty {
                    criteria.append(current)
                    current.files = []
                }
                current.ignoresCase = true
            case "-f", "-m":
                guard let value: String = words.popFirst() else {
                    throw RuleError("the value of \(flag) is missing", remedy: "write -f PATH or -m METHOD")
                }
                if flag == "-f" { current.files.append(value) } else { try setMethod(value) }
            case "-M":
                if !current.readsMaps, !current.files.isEmpty {
                    criteria.append(current)
                    current.files = []
                }
                current.readsMaps = true
            case "-u": throw .unsupported("the flag \(flag)")
            default:
                throw RuleError(
                    "unknown flag \(flag.quotedExcerpt)",
                    remedy: "use -i, -m, -f, -M or -n, or put -- before a pattern that starts with a hyphen"
                )
            }
        }
    }

    private mutating func setMethod(_ word: String) throws(RuleError) {
        guard current.files.isEmpty, criteria.isEmpty else {
            throw RuleError("-m follows -f", remedy: "put -m before the first -f")
        }
        guard let method: MatchMethod = MatchMethod(rawValue: word) else {
            if word == "bin" { throw .unsupported("-m bin") }
            throw .unknown("match method", word, among: MatchMethod.allCases.map(\.rawValue))
        }
        let natural: MatchMethod = current.expression.defaultMethod
        let isNumeric: Bool = method == .integer || method == .boolean
        if (method == .address && (natural == .boolean || natural == .integer)) || (isNumeric && natural == .address)
            || ((isNumeric || method == .address) && current.expression == Expression(.method))
        {
            throw RuleError("-m \(word) cannot match the value of \(name)", remedy: "use -m \(natural.rawValue)")
        }
        current.method = method
        hasExplicitMethod = true
    }

    private mutating func readPatterns(_ words: [String]) throws(RuleError) {
        switch current.method {
        case .found, .boolean:
            // HAProxy ignores patterns here, so that `ssl_fc 0` would mean the opposite of what it says.
            guard [[], ["1"], ["true"], ["eq", "1"]].contains(words), current.files.isEmpty, criteria.isEmpty else {
                throw RuleError(
                    "\(name) takes no patterns with the match method \(current.method.rawValue)",
                    remedy: "remove them or choose a method with -m; conditions combine ACLs outside of braces"
                )
            }
        case .integer, .length: current.patterns = try MatchPattern.ranges(words)
        // `ReferenceCollector` compiles them, once it has checked their number.
        case .regex: current.patterns = words.map(MatchPattern.text)
        default: for word: String in words { current.patterns.append(try MatchPattern(word, method: current.method)) }
        }
    }
}
