/// Recognizes the lines that keep clients or their data away from a server.
enum AccessRestriction {
    private static let refusals: Set<String> = ["deny", "reject", "auth", "tarpit", "silent-drop", "close"]
    /// Actions that answer in place of the server, or hand the decision to other code.
    private static let diversions: Set<String> = ["redirect", "return", "use-service", "send-spoe-group"]
    /// Actions that change what later rules test, each group with the starts of the criteria that it affects.
    private static let rewrites: [(actions: Set<String>, criteria: [String])] = [
        (
            [
                "set-path", "set-pathq", "set-query", "set-uri", "set-method", "replace-path", "replace-pathq",
                "replace-uri", "normalize-uri", "reqrep", "reqirep",
            ],
            ["path", "url", "base", "query", "method", "METH_", "HTTP_URL", "hdr", "req.hdr", "req.fhdr"]
        ),
        (["set-src", "set-src-port", "expect-proxy", "expect-netscaler-cip"], ["src", "LOCALHOST"]),
        (["set-dst", "set-dst-port", "expect-proxy", "expect-netscaler-cip"], ["dst"]),
        (["add-acl", "del-acl", "set-map", "del-map"], ["-f", "map"]),
    ]
    /// The starts of the criteria that read a header without naming it.
    private static let headerReaders: [String: [String]] = [
        "host": ["base"], "cookie": ["cook", "req.cook"], "authorization": ["http_auth"],
    ]
    private static let headerActions: Set<String> = [
        "set-header", "add-header", "del-header", "replace-header", "replace-value",
    ]
    private static let keywords: Set<String> = [
        "redirect", "reqdeny", "reqideny", "reqtarpit", "reqitarpit", "reqdel", "reqidel", "rspdeny", "rspideny",
        "reqsetbe", "reqisetbe", "use-fcgi-app",
    ]

    /// The action of a rule; empty for another line.
    static func action(of directive: Directive) -> String {
        let word: String =
            switch directive[0] {
            case "http-request", "http-response", "http-after-response": directive[1]
            case "tcp-request", "tcp-response": directive[2]
            default: ""
            }
        return String(word.prefix { $0 != "(" })
    }

    /// Whether dropping the line would let requests or responses through that HAProxy stops.
    static func isImposed(by directive: Directive) -> Bool {
        let action: String = action(of: directive)
        if servesMetrics(directive) { return false }
        if refusals.contains(action) || diversions.contains(action) || action.hasPrefix("lua.") { return true }
        switch directive.keyword {
        case "filter": return directive.value == "spoe" || directive.value.hasPrefix("lua.")
        case "option http-restrict-req-hdr-names": return directive.value != "preserve"
        default: return keywords.contains(directive[0])
        }
    }

    /// The same for a line that is not understood, such as one with a misspelt keyword.
    static func isSuggested(by directive: Directive) -> Bool {
        isImposed(by: directive)
            || directive.words.contains { refusals.contains($0) || ["block", "redirect", "verify"].contains($0) }
    }

    static func servesMetrics(_ directive: Directive) -> Bool {
        directive.words.starts(with: ["http-request", "use-service", "prometheus-exporter"])
    }

    /// The request header that a rule changes.
    static func changedHeader(of directive: Directive) -> String? {
        directive[0] == "http-request" && headerActions.contains(directive[1]) ? directive[2] : nil
    }

    /// The words of the restrictions and routes among some lines, of their exceptions, and of the ACLs that they use.
    static func testedWords(in directives: [Directive]) -> Set<Substring> {
        let restricts: Bool = directives.contains(where: isImposed)
        let rules: [Directive] = directives.filter {
            isImposed(by: $0) || $0[0] == "use_backend" || restricts && ["allow", "accept"].contains(action(of: $0))
        }
        let words: Set<Substring> = Set(rules.flatMap(\.tokens))
        return words.union(directives.filter { $0[0] == "acl" && words.contains($0.value[...]) }.flatMap(\.tokens))
    }

    /// Whether a rule changes something that restrictions with these words may test.
    static func mayInfluence(_ directive: Directive, _ words: @autoclosure () -> Set<Substring>) -> Bool {
        if let header: String = changedHeader(of: directive)?.lowercased() {
            let readers: [String] = headerReaders[header] ?? []
            return words().contains { $0.lowercased() == header || readers.contains(where: $0.hasPrefix) }
        }
        if ["set-var", "set-var-fmt", "unset-var"].contains(action(of: directive)) {
            // Variables that restrictions test may be computed from others.
            return words().contains("var")
        }
        let name: String = directive[0].hasPrefix("req") ? directive[0] : action(of: directive)
        let criteria: [String] = rewrites.filter { $0.actions.contains(name) }.flatMap(\.criteria)
        return !criteria.isEmpty && words().contains { criteria.contains(where: $0.hasPrefix) }
    }
}
