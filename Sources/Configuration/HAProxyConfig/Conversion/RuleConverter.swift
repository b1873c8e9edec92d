import ImportReport
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Converts ACLs, rules, routes and error pages.
///
/// Each line is tried with Haven's parser before it is kept.
struct RuleConverter {
    private typealias List = WritableKeyPath<ListenerRules, [String]?>

    private let draft: ProxyDraft
    private var rules: ListenerRules
    /// The lines of each usable ACL.
    private var acls: [Substring: [String]] = [:]
    /// The first bad line of each ACL that cannot be used.
    private var brokenACLs: [Substring: Obstacle] = [:]

    init(draft: ProxyDraft) {
        self.draft = draft
        rules = draft.listener.rules ?? ListenerRules()
    }

    mutating func convert() {
        convertACLs(draft.take(["acl"]))
        for rule in draft.take(["tcp-request"]) { convertTCP(rule) }
        for rule in ranked(draft.take(["http-request"])) { convertHTTP(rule, \.httpRequest) }
        for rule in draft.take(["redirect"]) { keepOrDrop(rule, \.redirects) }
        for rule in ranked(draft.take(["http-response"])) where convertHTTP(rule, \.httpResponse) {
            noteResponseHeaderTest(in: rule)
        }
        for rule in draft.take(["http-after-response"]) { convertHTTP(rule, \.httpAfterResponse) }
        for rule in draft.take(["monitor fail"]) { keepOrDrop(rule, \.monitorFail) }
        convertRoutes()
        for rule in draft.take(["ignore-persist"]) { keepOrDrop(rule, \.ignorePersist) }
        for rule in draft.take(["use-server"]) { convertServerChoice(rule) }
        convertSticks(draft.take(["stick"]))
        convertCompression()
        convertPlaceholder()
        convertErrorFiles()
        convertSettings()
        draft.listener.rules = rules == ListenerRules() ? nil : rules
        if rules.stickRules != nil { draft.listener.stick = Stickiness(.rules) }
    }

    /// The stored form of a `stats http-request` line, or why it cannot be used.
    mutating func statsRule(_ line: Directive) -> Result<String, Explanation> {
        let words: [String] = Array(line.words.dropFirst(2))
        return keep(words, in: \.statsRequest).map { .failure($0) } ?? .success(text(words))
    }

    private func ranked(_ rules: [Directive]) -> [Directive] { rules.sorted { $0.rank < $1.rank } }

    private mutating func convertACLs(_ lines: [Directive]) {
        for acl in lines where brokenACLs[acl.value[...]] == nil {
            var trial: ListenerRules = ListenerRules()
            trial.acls = [text(acl.arguments)]
            if case .failure(let problem) = check(trial) { brokenACLs[acl.value[...]] = Obstacle(acl, problem) }
        }
        for acl in lines {
            // The other lines of a broken ACL go too: without one alternative, its negation would match too much.
            if let broken: Obstacle = brokenACLs[acl.value[...]] {
                let other: Explanation = Explanation(
                    "line \(broken.directive.line.number) of this ACL is not carried over"
                )
                draft.report.add(.missing, acl, broken.directive.line == acl.line ? broken.explanation : other)
            } else if keep(acl.arguments, in: \.acls) == nil {
                acls[acl.value[...], default: []].append(text(acl.arguments))
            }
        }
    }

    private mutating func convertTCP(_ rule: Directive) {
        if rule.value == "inspect-delay" {
            let delay: Milliseconds? = Milliseconds(haproxy: rule[2])
            if delay == nil { draft.report.add(.missing, rule, "the value is not a time") }
            // An HTTP listener evaluates its rules when the request is complete.
            rules.inspectDelay = delay == 0 || draft.isHTTP ? nil : delay
        } else if rule[2] == "capture" || rule[2] == "set-log-level" {
            draft.report.add(.warning, rule, ProxyKeywords.logging)
        } else if rule[2] == "silent-drop" {
            substitute([rule.value, "reject"] + rule.condition, for: rule, \.tcpRequest)
        } else {
            keepOrDrop(rule, \.tcpRequest)
        }
    }

    /// Returns whether the rule is kept as it is.
    @discardableResult
    private mutating func convertHTTP(_ rule: Directive, _ list: List) -> Bool {
        switch rule.value {
        case "capture", "set-log-level": draft.report.add(.warning, rule, ProxyKeywords.logging)
        case "silent-drop":
            substitute([list == \.httpRequest ? "reject" : "deny"] + rule.condition, for: rule, list)
        case "tarpit":
            let hasStatus: Bool = rule.words.contains("deny_status") || rule.words.contains("status")
            substitute(["deny"] + (hasStatus ? [] : ["deny_status", "500"]) + rule.words.dropFirst(2), for: rule, list)
        case "set-priority-class" where !draft.context.topology.hasQueue(behind: draft.index),
            "set-priority-offset" where !draft.context.topology.hasQueue(behind: draft.index):
            draft.report.add(.note, rule, "no server has a maxconn, so no request waits in a queue")
        default:
            if OldSpellings.deletesByValue(rule) {
                draft.report.add(.missing, rule, "if one \(rule[2]) header matches, all of that name are removed")
            }
            guard let problem: Explanation = keep(rule, in: list) else { return true }
            if !removesHeader(insteadOf: rule, problem) { draft.drop(rule, problem) }
        }
        return false
    }

    private func noteResponseHeaderTest(in rule: Directive) {
        let words: [String] = rule.condition.flatMap { word in
            (acls[word.drop { $0 == "!" }] ?? []).flatMap { (try? RuleText.words($0))?.dropFirst().prefix(1) ?? [] } + [
                word
            ]
        }
        guard words.contains(where: { ($0.hasPrefix("hdr(") || $0.hasPrefix("hdr_")) && $0.contains("(") }) else {
            return
        }
        let reason: String = "hdr never matches here in HAProxy, but tests the response in Haven"
        draft.report.add(.missing, rule, reason, "write res.hdr, or remove the test")
    }

    /// Servers trust a header that the proxy sets or removes, so a client's value must not get through in its place.
    private mutating func removesHeader(insteadOf rule: Directive, _ problem: Explanation) -> Bool {
        guard let header: String = AccessRestriction.changedHeader(of: rule), header.lowercased() != "host",
            !rule.value.hasPrefix("replace"),
            !AccessRestriction.mayInfluence(rule, draft.testedWords)
        else { return false }
        let method: [String] = rule.value == "del-header" && rule[3] == "-m" ? ["-m", rule[4]] : []
        let removal: [String] = ["del-header", header] + method
        if keep(removal, in: \.httpRequest) != nil {
            // A plain name is refused only for the framing headers, which the proxy writes itself.
            if !method.isEmpty { draft.exclude(rule, problem) }
            return false
        }
        draft.report.add(.missing, rule, "\(problem.reason), so \(header) is always removed instead", problem.remedy)
        return true
    }

    /// Keeps a restriction in the nearest form that Haven has.
    private mutating func substitute(_ words: [String], for rule: Directive, _ list: List) {
        if let problem: Explanation = keep(words, in: list) { return draft.exclude(rule, problem) }
        draft.report.add(.missing, rule, "Haven refuses these clients at once, and they can tell")
    }

    private mutating func convertRoutes() {
        let renamed: [String: String] = draft.context.topology.renamed
        let routes: [Directive] = draft.take(["use_backend"])
        let fallback: Directive? = draft.takeLast("default_backend")
        if let fallback, draft.context.topology.hasUselessDefault(draft.index) {
            draft.report.add(.note, fallback, "a use_backend without a condition takes all clients")
        } else if let fallback {
            rules.defaultBackend = renamed[fallback.value] ?? fallback.value
            draft.origins["default_backend"] = fallback
            if !draft.proxy["server"].isEmpty {
                draft.report.add(.warning, fallback, "it takes precedence over the servers of \(draft.proxy.name)")
            }
        }
        for route in routes {
            var target: String = renamed[route.value] ?? route.value
            if case .map(_, let fallback?) = BackendChoice(target), let name: String = renamed[fallback] {
                target = target.replacing(",\(fallback))]", with: ",\(name))]")
            }
            guard let problem: Explanation = keep([target] + route.words.dropFirst(2), in: \.useBackend) else {
                continue
            }
            // Its clients would reach whichever servers come next.
            let fallsThrough: Bool =
                route.line != routes.last?.line || rules.defaultBackend != nil || !draft.listener.servers.isEmpty
            if fallsThrough { draft.exclude(route, problem) } else { draft.report.add(.missing, route, problem) }
        }
    }

    private mutating func convertServerChoice(_ rule: Directive) {
        let name: String = renaming.server(rule.value, of: draft.index)
        guard name.contains("%") || draft.listener.servers.contains(where: { $0.name == name }) else {
            return draft.report.add(.missing, rule, "the server \(name) is not carried over")
        }
        if let problem: Explanation = keep([name] + rule.arguments.dropFirst(), in: \.useServer) {
            draft.report.add(.missing, rule, problem)
        }
    }

    /// The lines that `PersistenceConverter` has left, because they are more than a plain `on src` or `on dst`.
    private mutating func convertSticks(_ lines: [Directive]) {
        for rule in lines {
            var words: [String] = rule.arguments
            if words.dropFirst(2).starts(with: ["table", draft.proxy.name]) { words.removeSubrange(2...3) }
            if rules.stickRules?.count == RuleLimits.stickRules {
                draft.report.add(.missing, rule, "a pool has at most \(RuleLimits.stickRules) stick rules")
            } else if let problem: Explanation = keep(words, in: \.stickRules) {
                draft.report.add(.missing, rule, problem)
            } else {
                draft.origins["stick"] = rule
            }
        }
    }

    private mutating func convertCompression() {
        for line in draft.proxy["filter"] where line.arguments == ["compression"] { draft.take(line) }
        for line in draft.take(["compression"]) where line.arguments != ["direction", "response"] {
            if line.value == "offload", line.isInherited {
                draft.report.add(.warning, line, "HAProxy ignores it in a defaults section")
            } else if let problem: Explanation = keep(line.arguments, in: \.compression) {
                draft.report.add(.missing, line, problem)
            }
        }
    }

    /// kolla-ansible leaves its ACME backend empty on purpose.
    ///
    /// A rule tells that apart from a pool that lost its servers.
    private mutating func convertPlaceholder() {
        guard draft.isHTTP, !draft.proxy.isFrontend, rules == ListenerRules(),
            ["server", "server-template", "stats"].allSatisfy({ draft.proxy[$0].isEmpty }),
            draft.proxy["stick-table"].last.flatMap(CounterTableLine.init) == nil,
            draft.context.topology.isConditional[draft.index] == true
        else { return }
        rules.httpRequest = ["return status 503 default-errorfiles if { nbsrv eq 0 }"]
        draft.report.add(.note, draft.proxy.header, "it has no servers, so a rule gives HAProxy's answer, 503")
    }

    private mutating func convertErrorFiles() {
        var pages: [String: Directive] = [:]
        for line in draft.take(["errorfile", "errorfiles"]) {
            if line[0] == "errorfile" {
                pages[line.value] = line
                continue
            }
            guard let shared: [Directive] = draft.context.globals.errorFiles[line.value] else {
                draft.report.add(.missing, line, "there is no http-errors section \(line.value)")
                continue
            }
            for page in shared where line.words.count == 2 || line.words.dropFirst(2).contains(page.value) {
                pages[page.value] = page
                draft.report.carry(page)
            }
        }
        for (_, page) in pages.sorted(by: { $0.key < $1.key }) { keepOrDrop(page, \.errorFiles) }
    }

    private mutating func convertSettings() {
        if let (expression, line): (String, Directive) = draft.balanceHash {
            set(\.balanceHash, expression, from: line)
        }
        if let name: ServerOption = draft.computedName {
            set(\.serverSNI, name.value, from: name.directive)
            if draft.hasUnnamedTLSServer {
                draft.exclude(name.directive, Explanation("only some TLS servers have sni", "give each one sni"))
            }
            if rules.serverSNI == nil, draft.listener.servers.contains(where: { $0.tls?.verifiesCAOnly == true }) {
                let reason: String = "sni cannot be computed, and the server's certificate must have that name"
                draft.exclude(name.directive, Explanation(reason, "write sni str(NAME), or add verifyhost"))
            }
        }
        if let line: Directive = draft.takeLast("monitor-uri") { set(\.monitorURI, line.value, from: line) }
        if let line: Directive = draft.takeLast("unique-id-format") { set(\.uniqueIDFormat, line.value, from: line) }
        if let line: Directive = draft.takeLast("unique-id-header") {
            if rules.uniqueIDFormat != nil {
                set(\.uniqueIDHeader, line.value, from: line)
            } else {
                draft.report.add(.missing, line, "there is no unique-id-format for it")
            }
        }
        if let line: Directive = draft.takeLast("option forwarded") {
            set(\.forwarded, line.arguments.isEmpty ? "proto for" : text(line.arguments), from: line)
        }
        let option: Directive? = draft.takeLast("option forwardfor")
        draft.listener.forwardFor = option != nil
        guard let option else { return }
        if draft.proxy.isFrontend { draft.listener.setsForwardedProto = false }
        var rest: ArraySlice<String> = option.arguments[...]
        while let word: String = rest.popFirst() {
            switch word {
            case "except": set(\.forwardForExcept, rest.popFirst() ?? "", from: option)
            case "header": set(\.forwardForHeader, rest.popFirst() ?? "", from: option)
            case "if-none": rules.forwardForIfNone = true
            default: draft.report.add(.missing, option, "option forwardfor has no argument \(word)")
            }
        }
    }

    private mutating func set(_ field: WritableKeyPath<ListenerRules, String?>, _ value: String, from line: Directive) {
        var trial: ListenerRules = ListenerRules()
        trial[keyPath: field] = value
        switch check(trial) {
        case .failure(let problem): draft.report.add(.missing, line, problem)
        case .success(let references):
            rules[keyPath: field] = value
            note(references)
        }
    }

    private mutating func keepOrDrop(_ rule: Directive, _ list: List) {
        if let problem: Explanation = keep(rule, in: list) { draft.drop(rule, problem) }
    }

    /// Appends a rule as HAProxy reads it, or returns why it cannot be used.
    private mutating func keep(_ rule: Directive, in list: List) -> Explanation? {
        guard let problem: Explanation = keep(rule.arguments, in: list) else { return nil }
        guard draft.hasLevel7, let words: [String] = OldSpellings.withoutStrayPercent(rule),
            keep(words, in: list) == nil
        else {
            return problem
        }
        draft.report.add(.warning, rule, "HAProxy drops a % that begins no tag", "write %% for a percent sign")
        return nil
    }

    /// Appends a line to a list, or returns why it cannot be used.
    private mutating func keep(_ words: [String], in list: List) -> Explanation? {
        if draft.context.host.protocolLevel < 6, list != \.acls,
            words.dropFirst(list == \.tcpRequest ? 1 : 0).first == "set-src"
        {
            return .needsLevel(6, "set-src")
        }
        var trial: ListenerRules = ListenerRules()
        let condition: ArraySlice<String> = list == \.acls ? [] : words.drop { $0 != "if" && $0 != "unless" }
        var isInBraces: Bool = false
        var named: Set<Substring> = []
        for name in condition.dropFirst().map({ $0.drop { $0 == "!" } }) {
            if name == "{" || name == "}" { isInBraces = name == "{" }
            guard !isInBraces, named.insert(name).inserted else { continue }
            if let broken: Obstacle = brokenACLs[name] {
                let cause: String = broken.directive.redaction.apply(to: broken.explanation.reason)
                return Explanation("it needs the ACL \(name) at line \(broken.directive.line.number), where \(cause)")
            }
            if let lines: [String] = acls[name] { trial.acls = (trial.acls ?? []) + lines }
        }
        let line: String = text(words)
        trial[keyPath: list] = [line]
        switch check(trial) {
        case .failure(let problem): return problem
        case .success(let references):
            if rules[keyPath: list] == nil { rules[keyPath: list] = [] }
            rules[keyPath: list]?.append(line)
            note(references)
            return nil
        }
    }

    private func check(_ trial: ListenerRules) -> Result<RuleReferences, Explanation> {
        do throws(RuleProblems) {
            let parsed: ParsedRules = try trial.parse(isHTTP: draft.isHTTP)
            if parsed.references.needsLevel7, !draft.hasLevel7 { return .failure(.needsLevel(7)) }
            let lists: [UserList] = draft.context.userLists.lists
            for name in parsed.references.userLists where !lists.contains(where: { $0.name == name }) {
                return .failure(Explanation("there is no userlist \(name)", "import all of HAProxy's files together"))
            }
            for name in parsed.references.pools where draft.context.topology.positions[name] == nil {
                return .failure(Explanation("there is no backend \(name)", "import all of HAProxy's files together"))
            }
            if let problem: Explanation = missingTable(in: parsed.references) { return .failure(problem) }
            return draft.context.files.problem(of: parsed).map { .failure($0) } ?? .success(parsed.references)
        } catch {
            return .failure(Explanation(error.problems.first?.text ?? "", error.problems.first?.remedy ?? ""))
        }
    }

    private func missingTable(in references: RuleReferences) -> Explanation? {
        let topology: Topology = draft.context.topology
        let named: [Int] = references.tables.compactMap { topology.positions[$0] }
        let lacking: Int? = (named + (references.usesOwnTable ? [draft.index] : [])).first { index in
            topology.proxies[index]["stick-table"].last.flatMap { CounterTableLine($0) } == nil
        }
        return lacking.map {
            Explanation("\(topology.proxies[$0].name) has no stick table with counters that Haven has")
        }
    }

    private func note(_ references: RuleReferences) {
        draft.files += references.files
        draft.dependencies.formUnion(references.pools.compactMap { draft.context.topology.positions[$0] })
    }

    private var renaming: RuleRenaming { RuleRenaming(topology: draft.context.topology, owner: draft.index) }

    /// The stored form of a line.
    private func text(_ words: [String]) -> String { RuleText.line(renaming.apply(to: words)) }
}
