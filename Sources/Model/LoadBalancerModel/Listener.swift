public import Primitives
public import RuleLanguage

/// A `listen`, `frontend` or `backend` section of HAProxy. Without binds it is a pool, which listeners route to.
public struct Listener: Hashable, Codable, Sendable {
    /// Its name; unique among listeners.
    public var name: String
    /// Where it listens; no two alike in the cluster.
    public var binds: [Endpoint]
    /// Unix sockets on which it listens, too; nil: none.
    public var localBinds: [LocalBind]?
    /// How bytes are understood.
    public var mode: ListenerMode
    /// How a server is picked where no cookie decides.
    public var balance: BalanceAlgorithm
    /// How `source` and `uri` map a hash to a server; default map-based.
    public var hashType: HashType
    /// Whether all backup servers stand in together, not just the first; default false.
    public var allBackups: Bool
    /// Cookie persistence; HTTP mode only.
    public var cookie: CookiePersistence?
    /// Whether `X-Forwarded-For` is appended; HTTP mode only.
    public var forwardFor: Bool
    /// Time-outs.
    public var timeouts: ListenerTimeouts
    /// Connection attempts after the first failed one; default 3; 0 to 100.
    public var retries: Int
    /// Whether a retry may go to another server (HAProxy's `option redispatch`); default true.
    public var redispatch: Bool
    /// Which retry goes to another server: with N every Nth, with -N the Nth before the end, and nil means -1, the last;
    /// -100 to 100, not 0.
    public var redispatchInterval: Int?
    /// What else than a failed connection is answered with another attempt (HAProxy's `retry-on`); nil: a failed
    /// connection alone; empty: nothing.
    public var retryOn: [RetryWord]?
    /// Which connections to servers a request may be sent on that are open already; nil: `always`.
    public var reuse: ReuseMode?
    /// Whether a client is sent to its cookie's server even when that is down (HAProxy's `option persist`); nil: not.
    public var persist: Bool?
    /// Who stays with his server without a cookie (HAProxy's `stick on`); nil: nobody.
    public var stick: Stickiness?
    /// The most connections at once; more wait in the kernel's queue; default 40,000.
    public var maxConnections: Int
    /// The load from which on servers with `minConnections` get `maxConnections` each (HAProxy's `fullconn`): requests at
    /// all of them and those that wait, on one node; nil: a tenth of the listener's `maxConnections`.
    public var fullConnections: Int?
    /// The longest head of a request or response in bytes (HAProxy's `tune.bufsize`); nil: 16,384; HTTP mode only.
    public var headSize: Int?
    /// The most field lines of a head (HAProxy's `tune.http.maxhdr`); nil: 100; HTTP mode only.
    public var headFields: Int?
    /// What an HTTP check sends and expects; nil checks by TCP connect alone.
    public var httpCheck: HTTPCheck?
    /// A check in a service's own protocol; not together with an HTTP check; nil: none.
    public var serviceCheck: ServiceCheck?
    /// How many times rarer servers are checked on nodes that do not hold a virtual IP of this listener; nil: as often.
    public var passiveCheckFactor: Int?
    /// `role-status`; nil derives it from the check.
    public var roleStatus: [StatusRange]?
    /// `error-threshold`, in percent.
    public var errorThreshold: Int?
    /// `critical`; nil derives it from the routes, see `PoolRouting.isOptional`.
    public var isCritical: Bool?
    /// How its clients' connections are encrypted; nil for not at all.
    public var tls: ListenerTLS?
    /// Whether each connection begins with a header of the PROXY protocol, which says who the client is; nil: no.
    public var acceptsProxy: Bool?
    /// The servers, in the order of configuration (which decides between equal cookies).
    public var servers: [Server]
    /// ACLs, rules and routing; nil: none.
    public var rules: ListenerRules?
    /// The options that a new server starts with, as on a `server` line (HAProxy's `default-server`); nil: none.
    public var defaultServer: String?
    /// The keywords of the binds that have any; nil: none.
    public var bindSettings: [BindSettings]?
    /// Whether `forwardFor` also sets `X-Forwarded-Proto` for TLS clients; nil: yes.
    public var setsForwardedProto: Bool?
    /// TCP keepalive towards clients; nil: the defaults.
    public var clientKeepAlive: TCPKeepAlive?
    /// TCP keepalive towards servers; nil: the defaults.
    public var serverKeepAlive: TCPKeepAlive?
    /// Which connections end after each response; nil: neither.
    public var connectionMode: HTTPConnectionMode?
    /// Whether malformed responses that have only one reading are accepted; nil: no.
    public var acceptsInvalidResponses: Bool?
    /// Whether a request is aborted when its client closes its sending side; nil: no.
    public var abortsOnClose: Bool?
    /// `http-buffer-request`; nil: no.
    public var buffersRequests: Bool?
    /// `http-pretend-keepalive`; nil: no.
    public var pretendsKeepAlive: Bool?
    /// `prefer-last-server`; nil: no.
    public var prefersLastServer: Bool?
    /// `rate-limit-sessions`: the most new connections per second on each node; nil for no limit.
    public var sessionRateLimit: Int?
    /// Access log settings; nil: none.
    public var accessLog: AccessLogSettings?
    /// The most concurrent streams of an HTTP/2 client connection; nil: `defaultStreamsPerConnection`.
    public var streamsPerConnection: Int?

    /// Whether it only has servers for other listeners: a `backend` of HAProxy.
    public var isPool: Bool { binds.isEmpty && (localBinds ?? []).isEmpty }

    /// A listener with HAProxy's words and Haven's defaults.
    public init(name: String, binds: [Endpoint], mode: ListenerMode) {
        self.name = name
        self.binds = binds
        self.mode = mode
        balance = .roundRobin
        hashType = .mapBased
        allBackups = false
        cookie = nil
        forwardFor = mode == .http
        timeouts = ListenerTimeouts()
        retries = 3
        redispatch = true
        maxConnections = 40_000
        httpCheck = nil
        serviceCheck = nil
        passiveCheckFactor = nil
        tls = nil
        servers = []
    }
}

/// How a listener understands bytes.
public enum ListenerMode: String, Codable, CaseIterable, Sendable {
    /// As an opaque stream.
    case tcp
    /// As HTTP requests and responses.
    case http
}

/// How a server is picked.
public enum BalanceAlgorithm: String, Codable, CaseIterable, Sendable {
    /// Each in turn, in proportion to weights.
    case roundRobin = "roundrobin"
    /// Likewise; HAProxy's name for a round robin whose weights cannot change, which they can here.
    case staticRoundRobin = "static-rr"
    /// The one with the fewest connections for its weight.
    case leastConnections = "leastconn"
    /// By the client's address: the same client comes to the same server.
    case source
    /// By the path of the request; HTTP mode only.
    case uri
    /// The first in the order of configuration.
    case first
    /// The one with fewer connections of two drawn at random.
    case random
}

/// How a hash is mapped to a server.
public enum HashType: String, Codable, CaseIterable, Sendable {
    /// By division: even shares, but a change of the servers moves most clients.
    case mapBased = "map-based"
    /// On a ring: a change of the servers moves only the clients of those that changed.
    case consistent
}

/// Time-outs of a listener; each 1 ms to 49 days.
public struct ListenerTimeouts: Hashable, Codable, Sendable {
    /// Until a server accepts; default 5 s.
    public var connect: Milliseconds = 5000
    /// Silence of a client; default 60 s.
    public var client: Milliseconds = 60_000
    /// Silence of a server; default 60 s.
    public var server: Milliseconds = 60_000
    /// Until a request head is complete; default 10 s.
    public var httpRequest: Milliseconds = 10_000
    /// Until a check's answer, after the connection; nil: the whole check may take as long as there is between two, and a
    /// second at least.
    public var check: Milliseconds? {
        get { isCheckBrief == true ? nil : checkAnswer }
        set { (checkAnswer, isCheckBrief) = newValue.map { ($0, nil) } ?? (Self.earlierCheck, true) }
    }
    /// Silence on both sides of a connection that only passes bytes on: in HTTP mode after a change of protocol (as
    /// WebSocket's), where it is an hour if nil; in TCP mode any, where nil leaves it to `client` and `server`.
    public var tunnel: Milliseconds?
    /// Whether a nil `tunnel` leaves it to `client` and `server` in HTTP mode too.
    public var isTunnelPerSide: Bool?
    /// Between two requests on a connection that stays open; nil: as `httpRequest`.
    public var httpKeepAlive: Milliseconds?
    /// In a queue for a place at a server with a limit; nil: as `connect`, as in HAProxy.
    public var queue: Milliseconds?
    /// Inactivity of the client in a half-closed tunnel; nil: as in an open one.
    public var clientFin: Milliseconds?
    /// Inactivity of the server in a half-closed tunnel; nil: as in an open one.
    public var serverFin: Milliseconds?
    /// What an HTTP tunnel gets where nothing is set.
    public static let usualTunnel: Milliseconds = 3_600_000
    /// What nodes of the first level go by, which know no checks without a time of their own.
    private var checkAnswer = Self.earlierCheck
    private static let earlierCheck: Milliseconds = 10_000
    private var isCheckBrief: Bool? = true

    private enum CodingKeys: String, CodingKey {
        case connect, client, server, httpRequest, tunnel, httpKeepAlive, queue, isCheckBrief, clientFin, serverFin
        case isTunnelPerSide
        case checkAnswer = "check"
    }

    /// The defaults.
    public init() {}
}

/// An HTTP health check.
public struct HTTPCheck: Hashable, Codable, Sendable {
    /// The `host` of an HTTP/1.1 check that has no Host header on purpose.
    public static let noHost: String = "-"

    /// `GET`, `HEAD`, `OPTIONS`, `POST` or `PUT`; default `OPTIONS`, as HAProxy's.
    public var method: String
    /// The request target; default `/`.
    public var uri: String
    /// The Host header; nil sends none.
    public var host: String?
    /// The Host header that is sent.
    public var hostHeader: String? { host == Self.noHost ? nil : host }
    /// Status codes that pass, as inclusive ranges, where `expect` is nil; default 200–399.
    public var expectStatus: [StatusRange]
    /// The request's version; nil: HTTP/1.1 with a Host, HTTP/1.0 without.
    public var version: HTTPCheckVersion?
    /// Further field lines; nil: none.
    public var headers: [CheckHeader]?
    /// The request's body; nil: none.
    public var body: String?
    /// What the answer must look like, all of it, in place of `expectStatus`; nil: the status alone counts.
    public var expect: [HTTPExpectation]?
    /// Whether a 404 of a server that is up means that it takes no new clients; nil: no.
    public var disableOn404: Bool?
    /// `http-check send-state`; nil: no.
    public var sendsState: Bool?

    /// Describes a check.
    public init(
        method: String = "OPTIONS",
        uri: String = "/",
        host: String? = nil,
        expectStatus: [StatusRange] = [StatusRange(200, 399)]
    ) {
        self.method = method
        self.uri = uri
        self.host = host
        self.expectStatus = expectStatus
        version = nil
        headers = nil
        body = nil
        expect = nil
        disableOn404 = nil
    }
}

/// Status codes from `first` to `last`, both included; 100 to 599.
public struct StatusRange: Hashable, Codable, Sendable {
    /// The lowest.
    public var first: Int
    /// The highest.
    public var last: Int

    /// States both ends.
    public init(_ first: Int, _ last: Int) {
        self.first = first
        self.last = last
    }
}

/// One server of a pool; the words are those of a haproxy.cfg `server` line.
public struct Server: Hashable, Codable, Sendable {
    /// Its name; unique in the listener.
    public var name: String
    /// Where it listens; 0.0.0.0 where it has a name, and 0.0.0.0 with port 0 where it has a path, see `place`.
    public var endpoint: Endpoint
    /// The name of its machine, which each node asks its resolver for; nil: its address is given.
    public var host: String?
    /// The path of the Unix socket where it listens on each node; nil: at `endpoint`.
    public var path: String?
    /// Its share; 0 to 256, 0 takes no new clients but keeps those with its cookie; default 1.
    public var weight: Int
    /// The cookie's value that means this server.
    public var cookie: String?
    /// How its health is known; nil trusts it always.
    public var check: ServerCheck?
    /// What the operator wants of it.
    public var state: ServerAdminState
    /// Whether it takes new clients only when no other server does; default false.
    public var isBackup: Bool
    /// A program that says how the server is; nil: none.
    public var agent: AgentCheck?
    /// What clients' traffic tells of it; nil: nothing.
    public var observe: Observation?
    /// What happens to its connections when it goes down; nil: they go on.
    public var onMarkedDown: MarkedDownAction?
    /// What happens when it comes back; nil: nothing.
    public var onMarkedUp: MarkedUpAction?
    /// The server whose checks count for this one; nil: its own.
    public var track: TrackedServer?
    /// The resource that is its service: where that is not to run the server serves nobody, whatever checks say; nil: none.
    public var resource: ResourceName?
    /// The node that it runs on; nil: the node that has its name or its address.
    public var node: NodeName?
    /// How connections to it are encrypted; nil for not at all.
    public var tls: ServerTLS?
    /// How long its share grows to its weight after it came up again; nil: at once.
    public var slowStart: Milliseconds?
    /// The most requests (in TCP mode connections) at once from one node's proxy, more wait; nil: no limit.
    public var maxConnections: Int?
    /// The same while its listener has little to do, from where it rises with the load; nil: always `maxConnections`.
    public var minConnections: Int?
    /// How its drain ends, or how the one ended that put it into maintenance; nil for a state that lasts until it is changed.
    public var drain: ServerDrain?
    /// The most that wait for this server alone; nil: no limit but the proxy's own.
    public var maxQueue: Int?
    /// How it is told of the client before all else; nil: not at all.
    public var sendProxy: ProxyHeaderVersion?
    /// The weight before a change through the stats socket, to which percentages refer; nil: `weight`.
    public var initialWeight: Int?
    /// `proto`: the HTTP version of all its connections; nil: ALPN decides.
    public var httpProtocol: HTTPProtocol?
    /// `resolvers`: the DNS servers that resolve `host`; nil: the system resolver.
    public var nameServers: [Endpoint]?
    /// `resolve-prefer`; nil for IPv4.
    public var preferredFamily: PreferredFamily?
    /// `resolve-slot`: its number among the servers that share out the addresses of `host`.
    public var addressSlot: Int?
    /// `resolve-interval`; nil: `usualResolveInterval`.
    public var resolveInterval: Milliseconds?
    /// `shared-address`: it may have the address of an earlier server.
    public var sharesAddress: Bool?
    /// How often a host name is resolved by default.
    public static let usualResolveInterval: Milliseconds = 10_000
    /// `port-offset`: what is added to the port that the client connected to; nil if its port is fixed.
    public var portOffset: Int?

    /// Describes a server.
    public init(name: String, endpoint: Endpoint) {
        self.name = name
        self.endpoint = endpoint
        weight = 1
        cookie = nil
        check = nil
        state = .ready
        isBackup = false
        agent = nil
        observe = nil
        onMarkedDown = nil
        onMarkedUp = nil
        track = nil
        tls = nil
    }
}

/// When a server is checked and what changes its state.
public struct ServerCheck: Hashable, Codable, Sendable {
    /// Time between checks; default 2 s.
    public var inter: Milliseconds = 2000
    /// Passed checks in a row until up; default 2.
    public var rise = 2
    /// Failed checks in a row until down; default 3.
    public var fall = 3
    /// `init-state`; nil for `up`.
    public var initialState: InitialHealth?
    /// The port to check where it is not the server's own.
    public var port: UInt16?
    /// Time between checks while the last results disagree with the state; nil: `inter`.
    public var fastInter: Milliseconds?
    /// Time between checks while the server is fully down; nil: `inter`.
    public var downInter: Milliseconds?
    /// The address to check where it is not the server's own.
    public var address: IPAddress?
    /// Whether checks begin with a header of the PROXY protocol wherever they go; nil: only where clients' connections to
    /// the same place do.
    public var sendsProxy: Bool?
    /// How they are encrypted wherever they go; nil: only where clients' connections to the same place are.
    public var tls: CheckTLS?
    /// `check-proto`; nil: the server's `proto`.
    public var httpProtocol: HTTPProtocol?
    /// `check-alpn`; nil: the server's `alpn`.
    public var protocols: [String]?
    /// `check-linger`: whether checks end with FIN instead of a reset; nil: only those of MySQL and PostgreSQL.
    public var lingers: Bool?
    /// `check-paused`; nil: no.
    public var isPaused: Bool?

    /// The defaults.
    public init() {}
}

/// What the operator wants of a server.
public enum ServerAdminState: String, Codable, Sendable {
    /// Serves.
    case ready
    /// Keeps clients with its cookie, takes no new ones.
    case drain
    /// Serves nobody and is not checked.
    case maint
}

extension Server {
    /// Where it is reached.
    public var place: ServerPlace { path.map(ServerPlace.local) ?? .network(endpoint) }

    /// Where it is reached, in the words of the configuration: with its name if it has one.
    public var placeText: String { host.map { "\($0):\(endpoint.port)" } ?? "\(place)" }

    /// Describes a server by the name of its machine.
    public init(name: String, host: String, port: UInt16) {
        self.init(name: name, endpoint: Endpoint(address: .unspecified, port: port))
        self.host = host
    }

    /// Describes a server at a Unix socket.
    public init(name: String, path: String) {
        self.init(name: name, endpoint: Endpoint(address: .unspecified, port: 0))
        self.path = path
    }
}
