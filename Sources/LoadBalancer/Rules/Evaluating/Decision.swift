public import RuleLanguage

/// Why the proxy replies instead of a server.
public enum ReplyCause: Sendable {
    case denied, returned, redirected, unauthorized, monitored
}

/// How a request reaches the dashboard or the metrics.
public enum ServiceEntry: Sendable {
    /// By `service` or `stats-uri`.
    case site
    /// By `http-request use-service prometheus-exporter`, whatever its path.
    case exporter
}

/// What the rules decided about a connection, a request or a response.
public struct Decision: Sendable {
    /// What happens next.
    public enum Outcome: Hashable, Sendable {
        /// It goes on to the pool, or to the client.
        case pass
        /// The engine has a response for the client.
        case reply(ReplyCause)
        /// The proxy's dashboard or metrics answer it, with the settings of `pool`.
        case serve(ServiceEntry)
        /// The connection is closed without a response.
        case reject
        /// A rule needs more of the client's bytes.
        case wait
        /// Whether the request may pass depends on how a server reads the path.
        case ambiguousPath
        /// What a rule computed is too large, or not valid where it goes.
        case failed
    }

    /// What happens next.
    public var outcome: Outcome = .pass
    /// The pool; the listener's own number until one is chosen.
    public var pool: Int32
    /// The rule that ended the evaluation, or else the last that allowed or routed it.
    public var rule: RuleID?
    /// Whether the caller appends the standard `X-Forwarded-For`.
    public var addsForwardedFor: Bool = false
    /// Whether `ignore-persist` applies.
    public var ignoresPersistence: Bool = false
    /// How the caller compresses the response body, which the head announces as chunked.
    public var compression: CompressionAlgorithm?
    /// The host's number for the server that `use-server` chose; -1 for none.
    public var server: Int32 = -1
    /// What `set-timeout` has set.
    public var timeouts: TimeoutOverrides = TimeoutOverrides()
    /// Whether `server-sni` has a value, which is then the engine's `serverName`.
    public var hasServerName: Bool = false
    /// The hash of the value of `balance-hash`; nil if it has none.
    public var balanceHash: UInt32?
}

/// What the engine remembers of a request, for later rules and for those of the response.
public struct RequestMemo: Sendable, BitwiseCopyable {
    /// The longest `unique-id`; a longer one is cut, as in HAProxy.
    public static let idBytes: Int = 128

    private var method: InlineArray<24, UInt8> = InlineArray(repeating: 0)
    private var methodLength: Int = 0
    private var id: InlineArray<128, UInt8> = InlineArray(repeating: 0)
    private var idLength: Int = -1
    /// `%rt`, once it is drawn.
    var number: UInt32?
    /// What the client accepts of the algorithms of `compression`.
    var compression: CompressionAlgorithm?

    /// Nothing yet.
    public init() {}

    mutating func setMethod(_ text: Text, in arena: borrowing Arena) {
        methodLength = min(text.count, method.count)
        for offset in 0..<methodLength { method[offset] = arena[text.lowerBound + offset] }
    }

    mutating func setID(_ text: Text, in arena: borrowing Arena) {
        idLength = min(text.count, Self.idBytes)
        for offset in 0..<idLength { id[offset] = arena[text.lowerBound + offset] }
    }

    func method(in arena: inout Arena) -> Text? {
        methodLength == 0 ? nil : arena.append(method.span.extracting(first: methodLength))
    }

    func id(in arena: inout Arena) -> Text? { idLength < 0 ? nil : arena.append(id.span.extracting(first: idLength)) }
}

/// One rule that was evaluated, for `haven lb explain`.
public struct TracedRule: Hashable, Sendable {
    /// The listener or pool that has it.
    public let owner: Int32
    /// Its line.
    public let text: String
    /// Whether its condition held.
    public let applies: Bool
}
