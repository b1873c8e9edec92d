import Balancing
import HTTP1
import ProxyControl
import Rules

/// What is remembered of an exchange (in TCP mode, of a connection) until it ends; times in milliseconds.
struct ExchangeNotes {
    /// Whether a server was picked; which one and why.
    var hasPick = false
    var pick = PickReason.balance
    var clientCookie = ClientCookie.absent
    var serverCookie = ServerCookie.absent
    var isRedispatched = false
    /// Whether the stream is one of its pool's sessions in the statistics.
    var countsForPool: Bool = false
    /// Why the proxy answered itself or cut the connection; nil for neither.
    var answer: AnswerReason?
    /// Of the response; 0 for none.
    var status: UInt16 = 0
    /// When the request was there.
    let begun: Int64
    /// How long after that it was sent to the server that answered; -1 for never.
    var connected: Int32 = -1
    /// How long after that the response's head was there; -1 for never.
    var answered: Int32 = -1
    /// How long it waited for a place at a server.
    var waited: Int32 = 0
    /// What the client's cookie said about its age.
    var dates = CookieDates()
    /// The rule that answered, rejected or routed it.
    var rule: RuleID?
    /// How long the request head took to arrive, from its first byte.
    var receiving: Int32 = 0
    /// Bytes from and to the client that `Body.relayed` does not count: heads, generated responses, first TCP bytes.
    var otherBytesIn: Int64 = 0
    var otherBytesOut: Int64 = 0
    /// Who ended a stream that is cut without an `answer`.
    var abortCause: Termination.Cause = .clientAbort
    /// Its position when it entered its server's queue, or the pool's; 0 for not at all.
    var serverQueue: Int32 = 0
    var poolQueue: Int32 = 0

    init(begun: Int64) { self.begun = begun }

    /// When the request was sent to the current server.
    var connectedAt: Int64 { begun + Int64(connected) }

    mutating func noteConnected(_ now: Int64) { connected = Int32(clamping: now - begun) }

    mutating func noteAnswered(_ now: Int64, status: Int) {
        answered = Int32(clamping: now - begun)
        self.status = UInt16(clamping: status)
    }

    /// Another server is tried: the one that a valid cookie named could not be reached.
    mutating func noteRedispatch() {
        isRedispatched = true
        if clientCookie == .valid { clientCookie = .down }
    }
}
