import HTTP1
import Rules

typealias StreamPointer = UnsafeMutablePointer<Stream>

/// One request and its response; in TCP mode, the single exchange of a connection.
///
/// A stream begins when a request head is complete, and ends when the response has been handed to the client's
/// connection. It refers to its connections, or to channels on them, and owns no socket.
struct Stream {
    /// What the stream waits for.
    ///
    /// Retries move among `queued`, `connecting`, `paused` and `forwarding`.
    enum Phase: UInt8 {
        /// The request is being examined, and no server has been tried. A TCP stream waits here for `inspect-delay`.
        case request
        /// Waits for a connection slot at a server with `maxconn`, or has just been given one.
        case queued
        /// A connection to the server is being opened.
        case connecting
        /// Waits before the same server is tried again, or while the server's node is suspect.
        case paused
        /// The server has the request head, and the response head is expected.
        case forwarding
        /// The client has the response head, and the body is being relayed.
        case responding
        /// Bytes are relayed unchanged in both directions.
        case tunnel
        /// Logged and returned to the slab.
        case ended
    }

    struct Flags: OptionSet {
        let rawValue: UInt32
        /// An HTTP request and not a TCP connection.
        static let http: Flags = Flags(rawValue: 1 << 0)
        /// The request is HTTP/1.0.
        static let oldVersion: Flags = Flags(rawValue: 1 << 1)
        /// The request asks for another protocol.
        static let upgrading: Flags = Flags(rawValue: 1 << 2)
        /// The first request of its connection.
        static let firstRequest: Flags = Flags(rawValue: 1 << 3)
        /// The whole request has been read.
        static let requestDone: Flags = Flags(rawValue: 1 << 4)
        /// The server takes no more of the request.
        static let stopped: Flags = Flags(rawValue: 1 << 5)
        /// `held` may be sent twice.
        static let replayable: Flags = Flags(rawValue: 1 << 6)
        /// A cookie or `use-server` chose the server.
        static let followsCookie: Flags = Flags(rawValue: 1 << 7)
        /// A stick table chose the server.
        static let stuck: Flags = Flags(rawValue: 1 << 8)
        /// The stick table does not know yet that the server is reachable.
        static let unproven: Flags = Flags(rawValue: 1 << 9)
        /// Paused until the server's node is heard again or declared lost.
        static let awaitsVerdict: Flags = Flags(rawValue: 1 << 10)
        /// Occupies one of the connection slots that the server's `maxconn` allows.
        static let holdsPlace: Flags = Flags(rawValue: 1 << 11)
        /// In a queue for such a slot.
        static let inLine: Flags = Flags(rawValue: 1 << 12)
        /// The server reported success before it had the whole request body, and still gets the rest.
        static let acceptedEarly: Flags = Flags(rawValue: 1 << 13)
        /// The request body took several writes, so the kernel may hold part of it after the response.
        static let streamedBody: Flags = Flags(rawValue: 1 << 14)
        /// Its listener had an access log when it began.
        static let logged: Flags = Flags(rawValue: 1 << 15)
        /// The log has seen a response head from the server.
        static let capturedResponse: Flags = Flags(rawValue: 1 << 16)
        /// Has waited for an HTTP/2 connection that another stream was opening.
        static let awaitedConnection: Flags = Flags(rawValue: 1 << 17)
        /// An HTTP/2 server has refused it once.
        static let refused: Flags = Flags(rawValue: 1 << 18)
        /// Its next attempt must not join an existing HTTP/2 connection.
        static let needsNewConnection: Flags = Flags(rawValue: 1 << 19)
        /// The server connection's timer fires before the response is due, for `DeliveryCheck`.
        static let awaitsDelivery: Flags = Flags(rawValue: 1 << 20)
        /// `balance-hash` has set `pathHash`.
        static let hashed: Flags = Flags(rawValue: 1 << 21)
        /// `use-server` has set its server, or `ignore-persist` applies.
        static let steered: Flags = Flags(rawValue: 1 << 28)
        /// Its request's cookie does not count, and its response gets none.
        static let ignoresPersistence: Flags = Flags(rawValue: 1 << 29)
        /// The proxy's dashboard or metrics answer it, over a connection that belongs to no pool.
        static let served: Flags = Flags(rawValue: 1 << 30)
        /// The request gets an `X-Forwarded-For` header.
        static let forwardsFor: Flags = Flags(rawValue: 1 << 31)
    }

    /// The client's connection.
    ///
    /// The stream uses its timer and its turn in the run queue.
    let client: SlotPointer
    /// The server connection, from the start of an attempt to its end.
    private(set) var upstream: SlotPointer?
    /// The number of the listener that accepted the client: the source of client-side settings.
    let listener: Int32
    /// The number of the chosen pool: the source of server-side settings.
    ///
    /// -1 before `Loop.choosePool`.
    var pool: Int32 = -1
    /// The number of the chosen server; -1 for none.
    var server: Int32 = -1
    var flags: Flags = []
    private(set) var phase: Phase = .request
    var method: Method = .other
    /// Failed attempts that count against `retries`.
    var attempts: UInt8 = 0
    /// Interim responses during the current attempt.
    var interims: UInt8 = 0
    /// The hash of the path for `balance uri`, or of the value of `balance-hash`.
    var pathHash: UInt32 = 0
    var timeouts: TimeoutOverrides = TimeoutOverrides()
    var requestBody: Body = Body()
    var responseBody: Body = Body()
    /// The request as the server gets it, kept until it is sent or, if replayable, until the response begins.
    var held: Buffer = Buffer()
    /// A `RequestMemo`, if there are response rules.
    var memo: Buffer = Buffer()
    /// Its tracked entries and variables, once a rule needs them.
    var ruleState: Unmanaged<RuleState>?
    var notes: ExchangeNotes
    var waiter: Waiter = Waiter()
    var texts: StreamTexts = StreamTexts()
    var excerpt: RequestExcerpt = RequestExcerpt()

    @inline(__always)
    init(client: SlotPointer, listener: Int32, now: Int64) {
        self.client = client
        self.listener = listener
        notes = ExchangeNotes(begun: now)
    }

    /// Whether the client may have received something, so that a failure can no longer be answered.
    var hasResponded: Bool { phase == .responding || phase == .tunnel }

    /// Whether an HTTP request or response is being relayed.
    var isRelaying: Bool { phase == .forwarding || phase == .responding }

    /// Whether more of the request body is to be relayed.
    var isSending: Bool { flags.isDisjoint(with: [.requestDone, .stopped]) }

    /// Whether the request may turn its server connection into a tunnel, which the proxy does only with HTTP/1.1.
    var needsHTTP1: Bool { flags.contains(.upgrading) || method == .connect }

    /// Whether the request can be sent again.
    var canReplay: Bool { flags.contains(.replayable) && held.base != nil }

    /// The bytes received from the client, including the request head.
    var bytesIn: Int64 { notes.otherBytesIn &+ requestBody.relayed }

    /// The bytes handed to the client's connection, including response heads.
    var bytesOut: Int64 { notes.otherBytesOut &+ (hasResponded ? responseBody.relayed : 0) }

    // MARK: Transitions

    mutating func beginQueueing() { move(to: .queued) }

    mutating func beginConnecting() { move(to: .connecting) }

    mutating func pause() { move(to: .paused) }

    mutating func beginForwarding() {
        move(to: .forwarding)
        interims = 0
    }

    mutating func beginResponse() { move(to: .responding) }

    mutating func beginTunnel() {
        move(to: .tunnel)
        notes.otherBytesIn &+= requestBody.relayed
        (requestBody, responseBody) = (Body(.untilClose), Body(.untilClose))
    }

    mutating func end() {
        assert(phase != .ended && upstream == nil)
        phase = .ended
    }

    @inline(__always)
    private mutating func move(to next: Phase) {
        assert(!hasResponded && phase != .ended, "only the end can follow a response")
        phase = next
    }

    fileprivate mutating func setUpstream(_ slot: SlotPointer?) { upstream = slot }
}

extension UnsafeMutablePointer<Stream> {
    @inline(__always)
    var client: SlotPointer { pointee.client }

    /// Whether all of these flags are set.
    @inline(__always)
    func has(_ flags: Stream.Flags) -> Bool { pointee.flags.contains(flags) }

    @inline(__always)
    func set(_ flags: Stream.Flags) { pointee.flags.formUnion(flags) }

    @inline(__always)
    func clear(_ flags: Stream.Flags) { pointee.flags.subtract(flags) }

    /// Links the stream and a server connection.
    @inline(__always)
    func attach(_ upstream: SlotPointer) {
        pointee.setUpstream(upstream)
        upstream.pointee.stream = self
    }

    @inline(__always)
    func detachUpstream() {
        pointee.upstream?.pointee.stream = nil
        pointee.setUpstream(nil)
    }
}
