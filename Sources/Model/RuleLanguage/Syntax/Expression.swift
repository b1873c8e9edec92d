/// A value of the connection, request or response: HAProxy's sample fetch.
public enum Fetch: Hashable, Sendable {
    /// `src`, `dst`.
    case source, destination
    /// `src_port`, `dst_port`.
    case sourcePort, destinationPort
    /// `ssl_fc`.
    case isTLS
    /// `ssl_fc_sni`: the server name of a handshake that the proxy terminated.
    case serverName
    /// `req.ssl_sni`, `req.ssl_hello_type`: read from a ClientHello that the proxy passes on.
    case helloServerName, helloType
    /// `req.proto_http`.
    case isHTTP
    /// `method`, `req.ver`.
    case method, version
    /// `url`, `path`, `pathq`, `query`, `base`.
    case url, path, pathAndQuery, query, base
    /// `url_param(NAME)`.
    case urlParameter(String)
    /// `req.hdr`, `res.hdr`, `hdr`, and the `fhdr` forms.
    case header(HeaderSelector)
    /// `req.hdr_cnt` and its relatives.
    case headerCount(HeaderSelector)
    /// `req.hdr_ip` and its relatives.
    case headerAddress(HeaderSelector)
    /// `req.hdr_val` and its relatives.
    case headerInteger(HeaderSelector)
    /// `req.cook(NAME)`.
    case cookie(String)
    /// `res.cook(NAME)`.
    case responseCookie(String)
    /// `status`.
    case status
    /// `nbsrv(POOL)`; nil for the listener or pool that has the rule.
    case usableServers(pool: String?)
    /// `http_auth(LIST)`.
    case isAuthenticated(userList: String)
    /// `http_auth_group(LIST)`: the groups of the authenticated user.
    case groups(userList: String)
    /// `unique-id`, `uuid`.
    case uniqueID, uuid
    /// `fe_name`, `be_name`, `srv_name`, `hostname`.
    case listenerName, poolName, chosenServerName, hostName
    /// `date`: seconds since 1970. The milliseconds within the second are `%ms`.
    case seconds, milliseconds
    /// `%rt`, `%pid`.
    case requestCounter, processID
    /// `str(TEXT)`.
    case text(String)
    /// `int(N)`.
    case integer(Int64)
    /// `always_true`, `always_false`.
    case boolean(Bool)
    /// `sc_*`, or `src_*` if `tracker` is nil. Without `table`, the tracked table or that of the rule's owner.
    case counter(CounterOperation, tracker: Int?, table: String?)
    /// `var(NAME[,DEFAULT])`.
    case variable(Variable, fallback: String?)
    /// `ssl_c_*`, and the details of `ssl_fc`.
    case tls(TLSProperty)
    /// `req.hdrs`.
    case headerBlock
    /// `base32+src`: a hash of `base`, and the client's address.
    case baseAndSource
    /// `srv_is_up([POOL/]SERVER)`.
    case isServerUp(pool: String?, server: String)
    /// `wait_end`: true once `inspect-delay` has passed.
    case hasWaited
    /// `req.len`: the bytes that a client has sent so far in TCP mode.
    case payloadLength
}

/// Which values of which header a fetch reads.
public struct HeaderSelector: Hashable, Sendable {
    /// The message that has the header.
    public enum Message: Hashable, Sendable {
        /// `req.hdr`.
        case request
        /// `res.hdr`, `shdr`.
        case response
        /// `hdr`: the response in response rules, and the request elsewhere.
        case current
    }

    /// The header's name, in any case.
    public var name: String
    /// The message.
    public var message: Message
    /// 1 is the first value and -1 the last; nil: all of them in a condition, and the last in a format.
    public var occurrence: Int?
    /// Whether commas separate values; false for `fhdr`.
    public var splitsAtCommas: Bool

    /// Describes a selection.
    public init(name: String, message: Message, occurrence: Int? = nil, splitsAtCommas: Bool = true) {
        self.name = name
        self.message = message
        self.occurrence = occurrence
        self.splitsAtCommas = splitsAtCommas
    }
}

/// A step that transforms a fetched value.
public enum Converter: Hashable, Sendable {
    /// `lower`, `upper`.
    case lower, upper
    /// `url_dec`.
    case urlDecode
    /// `field(N,DELIMITERS)`, which counts empty parts, and `word(N,DELIMITERS)`, which does not. -1 is the last.
    case field(Int, delimiters: String, skipsEmpty: Bool)
    /// `regsub(REGEX,REPLACEMENT[,FLAGS])`.
    case substitute(regex: String, replacement: String, ignoresCase: Bool, isGlobal: Bool)
    /// `map(PATH[,DEFAULT])`, `map_beg` and so on.
    case map(MatchMethod, path: String, fallback: String?)
    /// One that needs no file or regular expression.
    case value(ValueConverter)
}

/// A converter that encodes or computes, or that reads a variable or a stick table.
public enum ValueConverter: Hashable, Sendable {
    /// An operation on integers.
    public enum Arithmetic: String, CaseIterable, Hashable, Sendable {
        case add, sub, mul, div, mod
    }

    /// `base64`, `b64dec`, `hex`, `length`.
    case base64, base64Decode, hexadecimal, length
    /// `bool`, `not`.
    case truth(isNegated: Bool)
    /// `iif(TRUE,FALSE)`.
    case choice([UInt8], [UInt8])
    /// `add(N)` and its relatives.
    case arithmetic(Arithmetic, Operand)
    /// `strcmp(VARIABLE)`.
    case comparison(Variable)
    /// `concat(START,VARIABLE,END)`.
    case concatenation([UInt8], Variable?, [UInt8])
    /// `ipmask`, with masks of 4 and 16 bytes.
    case network(v4: [UInt8], v6: [UInt8]?)
    /// `table_*` and `in_table`.
    case counter(CounterOperation, table: String?)
}

/// A fetch with its converters.
public struct Expression: Hashable, Sendable {
    /// Where the value comes from.
    public var fetch: Fetch
    /// Applied in order.
    public var converters: [Converter]

    /// Describes an expression.
    public init(_ fetch: Fetch, converters: [Converter] = []) {
        self.fetch = fetch
        self.converters = converters
    }
}

/// Text with `%[…]` expressions and tags such as `%ci`: HAProxy's log format.
public struct Format: Hashable, Sendable {
    /// One part of the result.
    public enum Piece: Hashable, Sendable {
        /// Text as it stands.
        case literal(String)
        /// A value. `isHexadecimal` is `%{+X}` and `isQuoted` is `%{+Q}`.
        case value(Expression, isHexadecimal: Bool, isQuoted: Bool)
    }

    /// The parts in order.
    public var pieces: [Piece]

    /// Describes a format.
    public init(_ pieces: [Piece]) { self.pieces = pieces }
}
