/// The named ACLs of a listener, and the conditions that use them.
struct ACLTable {
    private struct ACL {
        var criteria: [Criterion] = []
        /// The first criterion for each source, so that a use is checked without visiting every line.
        var sources: [(source: FetchSource, criterion: String)] = []

        mutating func add(_ syntax: CriterionSyntax) {
            criteria += syntax.criteria
            let source: FetchSource = FetchSource(syntax.criteria[0].expression.fetch)
            if !sources.contains(where: { $0.source == source }) { sources.append((source, syntax.name)) }
        }
    }

    private let isHTTP: Bool
    private var named: [String: ACL] = [:]
    private var criteriaInConditions: Int = 0
    /// A suggestion compares a name with every ACL, which is too slow for thousands of bad lines.
    private var suggestionsLeft: Int = 8

    init(isHTTP: Bool) { self.isHTTP = isHTTP }

    /// Parses an `acl` line.
    mutating func define(_ words: inout Words, collector: inout ReferenceCollector) throws(RuleError) {
        let name: String = try words.require("the name", usage: "NAME CRITERION [PATTERN…]")
        guard name.utf8.allSatisfy({ $0.isLetter || $0.isDigit || "-_.:".utf8.contains($0) }), name.lowercased() != "or"
        else {
            throw RuleError(
                "\(name.quotedExcerpt) is not a valid ACL name",
                remedy: "start the line with a name of letters, digits and - _ . : other than \"or\""
            )
        }
        // Even a bad line defines the name, so that the rules that use it are not reported too.
        if named[name] == nil { named[name] = ACL() }
        var rest: [String] = []
        while let word: String = words.next() { rest.append(word) }
        let syntax: CriterionSyntax = try CriterionSyntax(rest)
        for criterion: Criterion in syntax.criteria { try collector.add(criterion) }
        named[name]?.add(syntax)
    }

    /// Parses the rest of a rule; nil if nothing is left.
    mutating func condition(
        _ words: inout Words,
        in phase: Phase,
        collector: inout ReferenceCollector
    ) throws(RuleError) -> Condition? {
        guard words.isAtCondition else {
            // The word is not shown: it is often the rest of an unquoted value, such as a token.
            throw RuleError(
                "expected if, unless or the end of the rule",
                remedy: "start a condition with if or unless, and quote a value that contains spaces"
            )
        }
        guard var previous: String = words.next() else { return nil }
        var condition: Condition = Condition([[]], isInverted: previous == "unless")
        var isNegated: Bool = false
        var termCount: Int = 0
        var expectsTerm: Bool = true
        while let word: String = words.next() {
            if word == "||" || word.lowercased() == "or" {
                guard !expectsTerm else { break }
                condition.alternatives.append([])
                (previous, expectsTerm) = (word, true)
                continue
            }
            var name: Substring = word[...]
            while name.first == "!" {
                name.removeFirst()
                isNegated.toggle()
                (previous, expectsTerm) = ("!", true)
            }
            if name.isEmpty, !word.isEmpty { continue }
            termCount += 1
            guard termCount <= RuleLimits.termsPerCondition else {
                throw .tooMany("ACLs in a condition", limit: RuleLimits.termsPerCondition, remedy: "split the rule")
            }
            let acl: ACL =
                name == "{" ? try anonymous(&words, collector: &collector) : try resolve(String(name), &collector)
            try use(acl, named: name, in: phase)
            condition.alternatives[condition.alternatives.count - 1].append(.init(acl.criteria, isNegated: isNegated))
            (isNegated, expectsTerm) = (false, false)
        }
        guard !expectsTerm else {
            throw RuleError("an ACL is missing after \"\(previous)\"", remedy: "write a name or { CRITERION PATTERN… }")
        }
        return condition
    }

    private mutating func use(_ acl: ACL, named name: Substring, in phase: Phase) throws(RuleError) {
        for (source, criterion): (FetchSource, String) in acl.sources {
            let subject: String = name == "{" ? criterion : "\(criterion) (in the ACL \(String(name).quotedExcerpt))"
            try source.check(subject, in: phase, isHTTP: isHTTP)
        }
        guard criteriaInConditions + acl.criteria.count <= RuleLimits.criteriaPerListener else {
            throw .tooMany(
                "criteria in the conditions of one listener",
                limit: RuleLimits.criteriaPerListener,
                remedy: "merge the lines of an ACL, or move its patterns to a file"
            )
        }
        criteriaInConditions += acl.criteria.count
    }

    private func anonymous(_ words: inout Words, collector: inout ReferenceCollector) throws(RuleError) -> ACL {
        var inside: [String] = []
        while !words.take("}") {
            guard let word: String = words.next() else {
                throw RuleError("\"{\" has no closing brace", remedy: "close it with }, with a space on each side")
            }
            inside.append(word)
        }
        var acl: ACL = ACL()
        acl.add(try CriterionSyntax(inside))
        for criterion: Criterion in acl.criteria { try collector.add(criterion) }
        return acl
    }

    private mutating func resolve(_ name: String, _ collector: inout ReferenceCollector) throws(RuleError) -> ACL {
        if let acl: ACL = named[name] { return acl }
        if let definition: String = Keywords.predefinedACLs[name] {
            var acl: ACL = ACL()
            acl.add(try CriterionSyntax(try RuleText.words(definition)))
            if acl.criteria.contains(where: \.expression.needsLevel4) { collector.requireLevel4() }
            return acl
        }
        if Keywords.unsupportedACLs.contains(name) { throw .unsupported("the predefined ACL \(name)") }
        let hint: String? =
            switch name.lowercased() {
            case "and", "&&": "separate ACLs with a space to require all of them"
            case "not": "negate an ACL with !"
            case _ where name.hasPrefix("{"): "put a space on each side of { and }"
            default: nil
            }
        suggestionsLeft -= 1
        let known: [String] =
            hint == nil && suggestionsLeft >= 0 ? Array(named.keys) + Keywords.predefinedACLs.keys : []
        throw .unknown("ACL", name, among: known, remedy: hint ?? "define it with acl, or put a criterion in { }")
    }
}
