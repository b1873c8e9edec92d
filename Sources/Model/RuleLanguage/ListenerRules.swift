public import Primitives

/// The rules of a listener or pool as they are stored: HAProxy's lines without their keyword, in order.
public struct ListenerRules: Hashable, Codable, Sendable {
    /// `acl`: `NAME CRITERION [FLAG…] [PATTERN…]`.
    ///
    /// Lines with the same name are alternatives.
    public var acls: [String]?
    /// `tcp-request`: `connection|session|content accept|reject [CONDITION]`.
    public var tcpRequest: [String]?
    /// `tcp-request inspect-delay`: how long rules wait for the client's first bytes in TCP mode; nil: not at all.
    public var inspectDelay: Milliseconds?
    /// `http-request`: `ACTION [ARGUMENT…] [CONDITION]`.
    public var httpRequest: [String]?
    /// `redirect`: `scheme|location|prefix TARGET [OPTION…] [CONDITION]`.
    ///
    /// They follow all `http-request` rules.
    public var redirects: [String]?
    /// `use_backend`: `POOL [CONDITION]`, where the name may be a format.
    public var useBackend: [String]?
    /// `default_backend`: the pool for requests that no `use_backend` takes; nil: the listener's own servers.
    public var defaultBackend: String?
    /// `http-response`: `ACTION [ARGUMENT…] [CONDITION]`.
    public var httpResponse: [String]?
    /// `monitor-uri`: the request target that the proxy answers itself.
    public var monitorURI: String?
    /// `monitor fail`: `CONDITION`.
    public var monitorFail: [String]?
    /// `errorfile`: `STATUS PATH`.
    public var errorFiles: [String]?
    /// `unique-id-format`: the format itself, unquoted.
    public var uniqueIDFormat: String?
    /// `unique-id-header`: the request header that carries the ID to the server.
    public var uniqueIDHeader: String?
    /// `forwardfor except`: the network whose clients get no header.
    public var forwardForExcept: String?
    /// `forwardfor header`: the header in place of `X-Forwarded-For`.
    public var forwardForHeader: String?
    /// `forwardfor if-none`: add the header only if the request has none.
    public var forwardForIfNone: Bool?
    /// `service`: what answers the requests that would go to the listener's own servers.
    public var service: ProxyService?
    /// `stats enable`.
    public var statsEnable: Bool?
    /// `stats uri`.
    public var statsURI: String?
    /// The user list that stands for `stats auth`.
    public var statsAuth: String?
    /// `stats realm`.
    public var statsRealm: String?
    /// `stats http-request`: `allow|deny|auth [CONDITION]`.
    public var statsRequest: [String]?
    /// `stats scope`: names of listeners and pools, or `.`.
    public var statsScope: [String]?
    /// `stats refresh`.
    public var statsRefresh: Milliseconds?
    /// `stats hide-version`.
    public var statsHideVersion: Bool?
    /// `stats-hide-addresses`, which stands for the absence of `stats show-legends`.
    public var statsHideAddresses: Bool?
    /// `stick-table` with `store`.
    public var counterTable: CounterTableSettings?
    /// `use-server`: `SERVER [CONDITION]`, where the name may be a format.
    public var useServer: [String]?
    /// `ignore-persist`: `CONDITION`.
    public var ignorePersist: [String]?
    /// `option forwarded`: its parameters.
    public var forwarded: String?
    /// `compression`: `algo ALGORITHM…`, `type CONTENT-TYPE…` or `offload`.
    public var compression: [String]?
    /// `http-after-response`: `ACTION [ARGUMENT…] [CONDITION]`.
    public var httpAfterResponse: [String]?
    /// `server-sni`: the expression for the SNI of TLS servers that have no fixed one.
    public var serverSNI: String?
    /// `stick`, other than a plain `on src` or `on dst`: `USE EXPRESSION [CONDITION]`.
    public var stickRules: [String]?
    /// The `len` of a `stick-table` without `store`.
    public var stickKeyBytes: Int?
    /// `balance-hash`: the expression whose value chooses the server.
    public var balanceHash: String?

    /// How many bytes of a `stick` rule's key count; nil for all.
    public var stickKeyLength: Int? {
        guard let table: CounterTableSettings = counterTable else { return stickKeyBytes }
        return table.type.defaultLength.map { table.keyBytes ?? $0 }
    }

    /// No rules.
    public init() {}
}

/// A file that rules read: patterns, a map or a page.
///
/// Its content is replicated, so that all nodes decide alike.
public struct RuleFile: Hashable, Codable, Sendable {
    /// The path by which rules name it.
    public var path: String
    /// UTF-8 text, with its line ends as they were.
    public var content: String

    /// Describes a file.
    public init(path: String, content: String) {
        self.path = path
        self.content = content
    }
}

/// The users that `http_auth(NAME)` accepts: HAProxy's `userlist`.
public struct UserList: Hashable, Codable, Sendable {
    /// One account.
    public struct User: Hashable, Codable, Sendable {
        /// The login name.
        public var name: String
        /// A crypt(3) hash, or the password itself if `isHashed` is false.
        public var password: Secret
        /// True for HAProxy's `password`, false for `insecure-password`.
        public var isHashed: Bool
        /// The groups that `http_auth_group` matches.
        public var groups: [String]

        /// Describes an account.
        public init(name: String, password: Secret, isHashed: Bool, groups: [String] = []) {
            self.name = name
            self.password = password
            self.isHashed = isHashed
            self.groups = groups
        }
    }

    /// Unique among user lists.
    public var name: String
    /// The accounts.
    public var users: [User]

    /// Describes a list.
    public init(name: String, users: [User]) {
        self.name = name
        self.users = users
    }
}
