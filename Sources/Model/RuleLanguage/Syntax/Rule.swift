/// What a rule does when its condition holds.
public enum Action: Hashable, Sendable {
    /// `accept` and `allow`: skip the rest of this list.
    case allow
    /// `reject`: close the connection without a response.
    case reject
    /// `set-header NAME FORMAT`.
    case setHeader(String, Format)
    /// `add-header NAME FORMAT`.
    case addHeader(String, Format)
    /// `del-header NAME [-m METHOD]`.
    case deleteHeader(String, MatchMethod)
    /// `replace-header`, or `replace-value` if `splitsAtCommas`. In the result `\1` is a group of the match.
    case replaceHeader(String, regex: String, Format, splitsAtCommas: Bool)
    /// `set-path FORMAT`.
    case setPath(Format)
    /// `set-query FORMAT`.
    case setQuery(Format)
    /// `replace-path REGEX FORMAT`.
    case replacePath(regex: String, Format)
    /// `set-status CODE [reason TEXT]`.
    case setStatus(Int, reason: String?)
    /// `deny`.
    case deny(Reply)
    /// `return`.
    case reply(Reply)
    /// `redirect`.
    case redirect(Redirect)
    /// `auth [realm REALM]`.
    case authenticate(realm: String?)
    /// `use_backend`.
    case usePool(Format)
    /// `monitor fail`.
    case failMonitor
    /// `use-service prometheus-exporter`.
    case exportMetrics
    /// `track-sc0 KEY [table NAME]` and its relatives.
    case track(Int, key: Expression, table: String?)
    /// `sc-inc-gpc0`, `sc-inc-gpc1`, `sc-set-gpt0`.
    case count(CounterOperation, tracker: Int)
    /// `set-var`, `set-var-fmt`, `unset-var`.
    case setVariable(Variable, VariableSource)
    /// `use-server`.
    case useServer(Format)
    /// `ignore-persist`.
    case ignorePersistence
    /// `set-src`.
    case setSource(Expression)
    /// `set-timeout`, in milliseconds.
    case setTimeout(StreamTimeout, Expression)
    /// `stick`.
    case stick(StickUse, Expression)
}

/// What a `stick` rule does with its key.
public enum StickUse: String, CaseIterable, Hashable, Sendable {
    /// Both `match` and `storeRequest`.
    case on
    case match
    case storeRequest = "store-request"
    case storeResponse = "store-response"
}

/// A timeout that a rule can set for one request.
public enum StreamTimeout: String, CaseIterable, Hashable, Sendable {
    case client, server, tunnel
}

/// What a variable is set to.
public enum VariableSource: Hashable, Sendable {
    case none
    case value(Expression)
    case text(Format)
}

/// The response of `return` or `deny`.
public struct Reply: Hashable, Sendable {
    /// Where the body comes from.
    public enum Body: Hashable, Sendable {
        /// No body.
        case empty
        /// The `errorfile` for the status, or the built-in page: a plain `deny`, and `default-errorfiles`.
        case errorPage
        /// `errorfile PATH`: a whole HTTP response.
        case errorFile(path: String)
        /// `string` and `lf-string`.
        case text(Format)
        /// `file PATH`.
        case file(path: String)
    }

    /// `hdr NAME FORMAT`.
    public struct Header: Hashable, Sendable {
        /// The name.
        public var name: String
        /// The value.
        public var value: Format

        /// Describes a header.
        public init(name: String, value: Format) {
            self.name = name
            self.value = value
        }
    }

    /// The status code.
    public var status: Int
    /// `content-type`.
    public var contentType: String?
    /// The body.
    public var body: Body
    /// Further headers.
    public var headers: [Header]

    /// Describes a response.
    public init(status: Int, contentType: String? = nil, body: Body, headers: [Header] = []) {
        self.status = status
        self.contentType = contentType
        self.body = body
        self.headers = headers
    }
}

/// The arguments of `redirect`.
public struct Redirect: Hashable, Sendable {
    /// What the target replaces.
    public enum Kind: String, Hashable, Sendable {
        case location, prefix, scheme
    }

    /// `location`, `prefix` or `scheme`.
    public var kind: Kind
    /// A format in `http-request` and `http-response`; one literal in a `redirect` line.
    public var target: Format
    /// `code`.
    public var status: Int = 302
    /// `drop-query`.
    public var dropsQuery: Bool = false
    /// `append-slash`.
    public var appendsSlash: Bool = false
    /// The whole `Set-Cookie` value that `set-cookie` or `clear-cookie` stands for.
    public var cookie: String?

    /// Describes a redirect.
    public init(_ kind: Kind, target: Format) {
        self.kind = kind
        self.target = target
    }
}

/// An action with its condition.
public struct Rule: Hashable, Sendable {
    /// What it does.
    public var action: Action
    /// Nil: always.
    public var condition: Condition?
    /// The line with its keyword, such as `http-request deny if blocked`.
    public var text: String

    /// Describes a rule.
    public init(_ action: Action, condition: Condition? = nil, text: String) {
        self.action = action
        self.condition = condition
        self.text = text
    }
}

/// The parsed rules of one listener or pool.
///
/// Each list is in the order of evaluation.
public struct ParsedRules: Hashable, Sendable {
    /// `tcp-request connection`: before a PROXY protocol header and a TLS handshake.
    public var connection: [Rule] = []
    /// `tcp-request session`: after them.
    public var session: [Rule] = []
    /// `tcp-request content`: once per connection in TCP mode, and once per request in HTTP mode.
    public var content: [Rule] = []
    /// `monitor fail`.
    public var monitor: [Rule] = []
    /// `http-request`.
    public var request: [Rule] = []
    /// `stats http-request`, followed by the rule that `stats-auth` stands for.
    public var stats: [Rule] = []
    /// `redirect`.
    ///
    /// An `allow` in `request` does not skip them.
    public var redirects: [Rule] = []
    /// `use_backend`.
    public var routing: [Rule] = []
    /// `ignore-persist`.
    public var persistence: [Rule] = []
    /// `use-server`.
    public var serverChoice: [Rule] = []
    /// `stick on`, `match` and `store-request`.
    public var requestSticks: [Rule] = []
    /// `stick store-response`.
    public var responseSticks: [Rule] = []
    /// `balance-hash`.
    public var balanceHash: Expression?
    /// `forwarded`.
    public var forwarded: ForwardedParameters?
    /// `compression`.
    public var compression: Compression?
    /// `http-response`.
    public var response: [Rule] = []
    /// `http-after-response`.
    public var afterResponse: [Rule] = []
    /// `server-sni`.
    public var serverName: Expression?
    /// `errorfile`: the path for each status.
    public var errorFiles: [Int: String] = [:]
    /// `unique-id-format`.
    public var uniqueID: Format?
    /// `forwardfor except`: always a `.network`.
    public var forwardForExcept: MatchPattern?
    /// The pools, user lists and files that the text names.
    public internal(set) var references: RuleReferences = RuleReferences()

    /// No rules.
    public init() {}
}
