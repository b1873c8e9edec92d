public import RuleLanguage

/// A listener option whose value is a list of haproxy.cfg lines, in the order of evaluation.
public enum RuleList: String, CaseIterable, Sendable {
    case acl
    case tcpRequest = "tcp-request"
    case monitorFail = "monitor-fail"
    case httpRequest = "http-request"
    case statsRequest = "stats-http-request"
    case redirect
    case useBackend = "use_backend"
    case ignorePersist = "ignore-persist"
    case useServer = "use-server"
    case compression
    case httpResponse = "http-response"
    case httpAfterResponse = "http-after-response"
    case errorFile = "errorfile"

    /// What the lines begin with in haproxy.cfg.
    public var keyword: String {
        switch self {
        case .monitorFail: "monitor fail"
        case .statsRequest: "stats http-request"
        default: rawValue
        }
    }

    fileprivate var field: WritableKeyPath<ListenerRules, [String]?> {
        switch self {
        case .acl: \.acls
        case .tcpRequest: \.tcpRequest
        case .monitorFail: \.monitorFail
        case .httpRequest: \.httpRequest
        case .statsRequest: \.statsRequest
        case .redirect: \.redirects
        case .useBackend: \.useBackend
        case .ignorePersist: \.ignorePersist
        case .useServer: \.useServer
        case .compression: \.compression
        case .httpResponse: \.httpResponse
        case .httpAfterResponse: \.httpAfterResponse
        case .errorFile: \.errorFiles
        }
    }
}

extension ListenerRules {
    /// The lines of one list, without their keyword.
    public subscript(list: RuleList) -> [String] {
        get { self[keyPath: list.field] ?? [] }
        set { self[keyPath: list.field] = newValue.isEmpty ? nil : newValue }
    }
}

extension Listener {
    /// The lines of one list, without their keyword.
    public subscript(list: RuleList) -> [String] {
        get { rules?[list] ?? [] }
        set { changeRules { $0[list] = newValue } }
    }

    /// Changes its rules, which are nil while they are empty.
    public mutating func changeRules(_ change: (inout ListenerRules) -> Void) {
        var changed: ListenerRules = rules ?? ListenerRules()
        change(&changed)
        rules = changed == ListenerRules() ? nil : changed
    }

    /// The syntax tree of its rules; nil if it has none, or if they are invalid.
    public var parsedRules: ParsedRules? { try? rules?.parse(isHTTP: mode == .http) }
}

extension ListenerRules {
    /// The most characters of a rule that an error quotes.
    private static let quotedLength: Int = 100

    /// The text of a problem, preceded by the rule that has it.
    public func describe(_ problem: RuleProblem) -> String {
        guard let list: RuleList = RuleList(rawValue: problem.option), let index: Int = problem.index,
            self[list].indices.contains(index)
        else { return problem.text }
        let line: String = self[list][index]
        let shown: String = line.count > Self.quotedLength ? "\(line.prefix(Self.quotedLength))…" : line
        return "\(list.keyword) \(shown): \(problem.text)"
    }
}
