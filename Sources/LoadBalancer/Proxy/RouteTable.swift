import Balancing
import CTLS
import HTTP1
import LoadBalancerModel
import ProxyControl
import Synchronization

/// What the loops know of the configuration and of servers' health: built by the control thread, never changed once
/// published, freed when every loop has moved on to a later one.
struct RouteTable {
    /// Raised with every publication.
    var serial: UInt64
    /// By listener number.
    var frontends: UnsafeMutableBufferPointer<FrontendEntry>
    /// By listener number, too: a listener's own servers are a pool, and a pool is a listener without binds.
    var pools: UnsafeMutableBufferPointer<PoolEntry>
    /// By server number.
    var servers: UnsafeMutableBufferPointer<ServerEntry>
    /// Rows of all listeners, in the order of configuration.
    var rows: UnsafeMutableBufferPointer<ServerRow>
    /// The server number of each row.
    var rowServers: UnsafeMutableBufferPointer<Int32>
    /// The share in new clients of each row; 0 for none.
    var weights: UnsafeMutableBufferPointer<UInt16>
    /// Round-robin sequences of all listeners.
    var sequences: UnsafeMutableBufferPointer<UInt16>
    /// Rings of all listeners with consistent hashing.
    var points: UnsafeMutableBufferPointer<RingPoint>
    /// Cookie names and values, and ready Set-Cookie values.
    var text: UnsafeMutableBufferPointer<UInt8>
    /// Where to listen.
    var binds: UnsafeMutableBufferPointer<BindEntry>
    /// Sessions that begin from now on are made by these `SSL_CTX`; a table holds a reference to each.
    var contexts: UnsafeMutableBufferPointer<OpaquePointer>
    /// Listening sockets: of bind b and thread t at `b * threads + t`.
    var sockets: UnsafeMutableBufferPointer<Int32>
    /// What wakes the control thread.
    var alarm: Int32
    /// Whether another process has the listening sockets: `binds` are then those whose addresses are elsewhere, without
    /// sockets.
    var isLeaving = false
    /// The compiled rules, to which the table holds a reference; nil if no listener has any.
    var book: Unmanaged<RuleBook>?
    /// The way to the dashboard and the metrics; nil until a plan has a service.
    var services: ServiceHost.Link?

    /// Frees all of it.
    static func destroy(_ table: UnsafeMutablePointer<RouteTable>) {
        table.pointee.frontends.deallocate()
        table.pointee.pools.deallocate()
        table.pointee.servers.deallocate()
        table.pointee.rows.deallocate()
        table.pointee.rowServers.deallocate()
        table.pointee.weights.deallocate()
        table.pointee.sequences.deallocate()
        table.pointee.points.deallocate()
        table.pointee.text.deallocate()
        table.pointee.binds.deallocate()
        table.pointee.sockets.deallocate()
        for context in table.pointee.contexts { SSL_CTX_free(context) }
        table.pointee.contexts.deallocate()
        table.pointee.book?.release()
        table.deallocate()
    }
}

/// A piece of `RouteTable.text`.
struct TextRange {
    var start: Int32 = 0
    var count: Int32 = 0
}

/// How a listener's servers are picked.
enum PickMethod: UInt8 {
    case sequence, leastLoaded, first, twoRandom
    /// By a hash: of the client's address or of the path, by division or on the ring.
    case sourceMap, sourceRing, pathMap, pathRing
    /// By the hash of `balance-hash`, or in sequence if that has no value.
    case keyMap, keyRing

    var isBySource: Bool { self == .sourceMap || self == .sourceRing }
    var isByPath: Bool { self == .pathMap || self == .pathRing }
    var isByHash: Bool { isBySource || isByPath || self == .keyMap || self == .keyRing }
    /// Whether any server is as good for a client as another one.
    var isIndifferent: Bool { self == .sequence || self == .leastLoaded || self == .twoRandom }
}

/// The client-side settings of a listener as the loops see them; times in milliseconds.
struct FrontendEntry {
    var name: TextRange = TextRange()
    /// Its access log, which `AccessLogs` keeps for as long as the table; nil if nothing reads its lines.
    var log: LogPointer?
    /// TCP keepalive towards clients.
    var probes: KeepAliveOptions = KeepAliveOptions()
    /// Whether server connections end after each response, whatever the pool.
    var closesServers: Bool = false
    var isHTTP: Bool = false
    var forwardsFor: Bool = false
    /// No longer in the plan: its connections close after their current request.
    var isRemoved: Bool = false
    /// Whether a client may send another request on its connection.
    var keepsClients: Bool = true
    /// `http-buffer-request`.
    var buffersRequests: Bool = false
    /// Whether a drain before a planned stop affects it.
    var isDraining: Bool = false
    /// Whether it admits no request until its single writer has been switched.
    var isPaused: Bool { isDraining && maxConnections == 0 }
    /// Whether its clients can reach a pool that sends all clients to one server.
    var reachesSharedServer: Bool = false
    /// Whether TLS clients' requests get `X-Forwarded-Proto: https`.
    var forwardsProto: Bool = false
    /// The pool for streams that no rule routes: `default_backend`, or else the listener's own number.
    var defaultPool: Int32 = 0
    /// Whether it has `tcp-request connection` or `session` rules.
    var filtersConnections: Bool = false
    /// Whether its streams need the rule engine, for its own rules or for those of `defaultPool`.
    var filtersRequests: Bool = false
    /// Whether it has `http-response` rules, which also apply where it is the pool.
    var filtersResponses: Bool = false
    /// `inspect-delay`.
    var inspectDelay: Int64 = 0
    /// Limits for the heads of requests and responses.
    var heads: HeadBounds = HeadBounds()
    /// `h2-max-concurrent-streams`.
    var streams: Int32 = 0
    var maxConnections: Int32 = 0
    /// `rate-limit-sessions`; 0 for none.
    var sessionRateLimit: Int32 = 0
    /// `timeout-client`.
    var client: Int64 = 0
    /// `timeout-http-request`.
    var request: Int64 = 0
    /// `timeout-http-keep-alive`.
    var keepAlive: Int64 = 0
    /// `timeout-client-fin`; 0 for none.
    var clientFin: Int64 = 0
}

/// The server-side settings of a listener or pool as the loops see them; times in milliseconds.
struct PoolEntry {
    /// Whether server connections end after each response.
    var closesServers: Bool = false
    /// `accept-invalid-http-response`.
    var repairsResponses: Bool = false
    /// `http-pretend-keepalive`.
    var pretendsKeepAlive: Bool = false
    /// `abortonclose`.
    var abortsOnClose: Bool = false
    var prefersLastServer: Bool = false
    var forwardsFor: Bool = false
    /// No longer in the plan: it has no servers, and its streams finish with those that they have reached.
    var isRemoved: Bool = false
    var method: PickMethod = .sequence
    var hasCookie: Bool = false
    var cookieName: TextRange = TextRange()
    var cookie: CookieRule = CookieRule()
    /// Its stick table; nil for none.
    var stick: UnsafeMutablePointer<StickTable>?
    /// Whether all its clients go to one server.
    var sticksTogether: Bool = false
    /// Whether rules compute the keys of its stick table.
    var sticksByRules: Bool = false
    var redispatches: Bool = false
    /// Whether clients that have no server connection yet leave a server that has gone down.
    var leavesDownServers: Bool = false
    var retries: Int32 = 0
    /// Which retry goes to another server; see `RetryPolicy`.
    var redispatchInterval: Int32 = -1
    var retryOn: RetryCauses = .connectionFailure
    /// The pause before the same server is tried again.
    var turnAround: Int64 = 0
    /// `timeout-connect`.
    var connect: Int64 = 0
    /// `timeout-server`.
    var server: Int64 = 0
    /// `timeout-tunnel`; nil where the client and server timeouts apply to tunnels.
    var tunnel: Int64?
    /// `timeout-server-fin`; 0 for none.
    var serverFin: Int64 = 0
    /// `timeout-queue`.
    var queue: Int64 = 0
    /// Whether any of its servers has `maxconn`: then every stream needs a connection slot.
    var isLimited: Bool = false
    var firstRow: Int32 = 0
    var rowCount: Int32 = 0
    var firstInSequence: Int32 = 0
    var sequenceCount: Int32 = 0
    var firstPoint: Int32 = 0
    var pointCount: Int32 = 0
    /// How many servers take new clients.
    var eligible: Int32 = 0
    /// The reason that a client gets when there is no server for it.
    var whyNobody: AnswerReason = .noServer
    /// The reason that is logged for a pick that no cookie influenced.
    var usualPick: PickReason = .balance
}

/// A server as the loops see it.
struct ServerEntry {
    var family: Int32 = 0
    var addressLength: UInt32 = 0
    /// The sockaddr; of a Unix socket it is in `path`.
    var address = InlineArray<28, UInt8>(repeating: 0)
    /// The sockaddr of a Unix socket, in the table's text.
    var path = TextRange()
    /// The value of the Set-Cookie line that binds a client to it (or ends a binding, where it has no cookie).
    var setCookie = TextRange()
    /// Whether connections to it are encrypted; by `tls`, and not at all while that is nil.
    var isEncrypted = false
    /// Whether requests may travel over HTTP/2, and whether they do so without negotiation (`proto h2`).
    var multiplexes: Bool = false
    var assumesHTTP2: Bool = false
    /// Whether a TLS handshake or the HTTP/2 preface precedes the first request.
    var hasPreface: Bool = false
    /// Whether a connection is ready as soon as it is open.
    var isPlain: Bool { !hasPreface && header == nil }
    /// The `SSL_CTX` of sessions with it.
    var tls: OpaquePointer?
    /// The name that it is asked for, with a zero byte; empty for none.
    var serverName = TextRange()
    /// Whether the pool's `server-sni` gives that name instead.
    var computesName: Bool = false
    /// `port-offset`.
    var portOffset: Int32?
    /// Its cookie's value; empty for none.
    var cookieValue = TextRange()
    /// How many bytes of `setCookie` stand in front of the cookie's dates; 0 where it never has any.
    var beforeDates: Int32 = 0
    /// How it is told of the client before all else; nil for not at all.
    var header: ProxyHeaderVersion?
    /// TCP keepalive towards it.
    var probes: KeepAliveOptions = KeepAliveOptions()
    /// Which open connections a request may be sent on.
    var reuse = ConnectionReuse.always
    /// Raised whenever connections are made in another way than before: older ones serve no further request.
    var way: UInt32 = 0
    /// Its name in the configuration.
    var label: TextRange = TextRange()
    /// Its name as stick tables know it.
    var name: UInt64 = 0
    /// Whether clients may be on it at all.
    var isUsable = false
    /// Whether its node is gone, or it is marked down and ends its sessions, so that open connections will never be
    /// answered.
    var isLost = false
    /// Whether streams that cannot move to another server stay although it is lost.
    var sparesSessions: Bool = false
    /// When nothing is sent to it, in milliseconds of the loops' clock.
    var suspicion = Suspicion(lossDue: nil)
    /// Whether connections that only pass bytes on end now: a drain is over that said so.
    var cutsTunnels = false
    /// Whether broken, late and 5xx answers count as errors, too.
    var observesAnswers = false
    /// Raised whenever all its connections shall end.
    var sessions: UInt32 = 0
    /// How many errors in a row are too many.
    var errorLimit: UInt32 = 0
    /// Errors in a row; nil where nobody observes it.
    var errors: UnsafeMutablePointer<Atomic<UInt32>>?

    /// Its texts stand so much further behind.
    mutating func move(by distance: Int32) {
        path.start += distance
        setCookie.start += distance
        serverName.start += distance
        cookieValue.start += distance
        label.start += distance
    }
}

/// One address and port to listen on.
struct BindEntry {
    /// Never used again for another bind.
    var id: Int64
    var listener: Int32
    var isVirtual: Bool
    /// Whether another node has its address.
    var isAway = false
    /// Whether clients must use TLS. None is served while `tls` is nil.
    var isEncrypted: Bool = false
    /// The `SSL_CTX` of its clients' sessions.
    var tls: OpaquePointer?
    /// Whether connections begin with a PROXY protocol header.
    var acceptsProxy: Bool = false
    /// `proto h2`.
    var assumesHTTP2: Bool = false
    /// `proto h1`.
    var refusesHTTP2: Bool = false
    /// Where it is; known of those without sockets only.
    var address = ClientAddress()
}
