public import RuleLanguage

/// One end of a client's connection.
public struct ConnectionEnd: Sendable {
    let address: HostAddress
    let port: UInt16

    /// Describes an end.
    public init(address: HostAddress, port: UInt16) {
        self.address = address
        self.port = port
    }
}

/// A listener or pool, as rules see it.
public struct RuleOwner: Sendable {
    /// The host's number for it.
    public let number: Int32
    /// Nil if it has none.
    public let rules: CompiledRules?
    /// Whether it has `forwardfor`.
    public let forwardsFor: Bool
    /// False if none is configured, so that a route to it refuses requests.
    let hasServers: Bool

    /// Describes a listener or pool.
    public init(number: Int32, rules: CompiledRules?, forwardsFor: Bool, hasServers: Bool = true) {
        self.hasServers = hasServers
        self.number = number
        self.rules = rules
        self.forwardsFor = forwardsFor
    }
}

/// The value of a `TLSProperty`; a Boolean one is 0 or 1.
public enum TLSValue: Sendable {
    case bytes([UInt8])
    case integer(Int64)
}

/// What `use-server` finds for a name.
public enum NamedServer: Sendable {
    case unknown, unusable
    /// With the host's number for it.
    case usable(Int32)
}

/// What rules can learn beyond the message.
///
/// The engine asks only for what a rule uses.
public protocol RuleHost: AnyObject {
    /// The client; nil on a Unix socket.
    var source: ConnectionEnd? { get }
    /// Where the client connected to; nil on a Unix socket.
    var destination: ConnectionEnd? { get }
    /// Whether the proxy terminates TLS on the client's connection.
    var isTLS: Bool { get }
    /// Whether the client uses HTTP/2.
    var isHTTP2: Bool { get }
    /// The server name of its TLS session.
    var serverName: [UInt8]? { get }
    /// The server that answered; nil before one is chosen.
    var chosenServerName: [UInt8]? { get }
    /// The node's host name.
    var hostName: [UInt8] { get }
    /// The proxy's process ID.
    var processID: Int64 { get }
    /// Milliseconds since 1970.
    var wallClock: Int64 { get }

    /// Replaces the client's address until the request ends, or the connection if there is none yet.
    func setSource(_ address: HostAddress)
    /// A number that no other request of this process gets.
    func nextRequestNumber() -> UInt32
    /// Random bits for a UUID.
    func nextRandom() -> UInt64
    /// The pool of that name, if the listener can route to it.
    func pool(named name: Span<UInt8>) -> RuleOwner?
    /// The listener of that name, if it serves the dashboard or the metrics.
    func serviceListener(named name: Span<UInt8>) -> RuleOwner?
    /// The number of the listener or pool of that name, whatever its mode.
    func number(ofOwnerNamed name: Span<UInt8>) -> Int32?
    /// The name of a listener or pool.
    func name(of number: Int32) -> [UInt8]
    /// How many servers of a pool take new clients.
    func usableServers(in number: Int32) -> Int
    /// Whether this is the user's password.
    func accepts(_ password: Span<UInt8>, for user: UserList.User) -> Bool
    /// A property of the client's TLS session; nil in clear text, or without the certificate that it concerns.
    func tlsValue(of property: TLSProperty) -> TLSValue?
    /// The server of that name in a pool.
    func server(named name: Span<UInt8>, in pool: Int32) -> NamedServer
    /// The variables of the connection or of the request; nil if it has none and `creating` is false.
    func variables(ofConnection: Bool, creating: Bool) -> Variables?
    /// Whether there is capacity to compress another response.
    var canCompress: Bool { get }

    /// The stick table of the listener or pool of that name, or that of `owner` if the name is empty.
    func counterTable(named name: [UInt8], or owner: Int32) -> (number: Int32, shape: CounterKeyShape)?
    /// Tracks an entry until the request ends, or the connection if there is none yet, unless the tracker is in use.
    func track(_ key: Span<UInt8>, table: Int32, as tracker: Int)
    /// Counts the request for each tracked entry that has not counted it yet.
    func countRequest()
    /// Reads or changes a tracked entry, or the entry with its key in another table; nil if there is no value.
    func count(_ operation: CounterOperation, tracker: Int, table: Int32?) -> Int64?
    /// Reads or changes the entry with a key; nil if there is no value.
    func count(_ operation: CounterOperation, key: Span<UInt8>, table: Int32) -> Int64?
}

extension RuleHost {
    /// A host without a connection describes an HTTP/1 request.
    public var isHTTP2: Bool { false }

    func isUp(server: String, inPoolNamed name: String?, or owner: Int32) -> Bool {
        let (poolName, serverName): ([UInt8], [UInt8]) = (Array((name ?? "").utf8), Array(server.utf8))
        guard let pool: Int32 = name == nil ? owner : number(ofOwnerNamed: poolName.span),
            case .usable = self.server(named: serverName.span, in: pool)
        else { return false }
        return true
    }
}
