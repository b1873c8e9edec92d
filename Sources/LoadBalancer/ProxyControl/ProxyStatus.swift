public import Balancing
public import LoadBalancerModel
public import Statistics

/// What a proxy is doing.
public struct ProxyStatus: Codable, Sendable {
    /// The plan that every thread applies.
    public var generation: UInt64
    /// Event-loop threads.
    public var threads: Int
    /// Resident memory.
    public var residentBytes: UInt64
    /// Client connections now.
    public var connections: Int
    /// Whether binds on virtual IPs answer now; true where the proxy runs without a lease.
    public var holdsLease: Bool
    /// Its listeners, in the plan's order.
    public var listeners: [ListenerStatus]
    /// The names of all listeners of this part, where `listeners` leaves out those that are as they were told last; nil where
    /// it has all.
    public var names: [String]?
    /// Which listener comes next; nil where none is left.
    public var next: Int?

    /// Describes a proxy.
    public init(
        generation: UInt64,
        threads: Int,
        residentBytes: UInt64,
        connections: Int,
        holdsLease: Bool,
        listeners: [ListenerStatus]
    ) {
        self.generation = generation
        self.threads = threads
        self.residentBytes = residentBytes
        self.connections = connections
        self.holdsLease = holdsLease
        self.listeners = listeners
    }
}

/// A listener's counters since the proxy started.
public struct ListenerStatus: Hashable, Codable, Sendable {
    /// Its name.
    public var name: String
    /// Client connections now.
    public var connections = 0
    /// Client connections ever.
    public var accepted: UInt64 = 0
    /// Requests; in TCP mode connections that were given a server.
    public var requests: UInt64 = 0
    /// Connections that were reset because a virtual IP's lease was over, or another node had got it.
    public var resetWithoutLease: UInt64 = 0
    /// Clients whose handshake failed.
    public var handshakeFailures: UInt64 = 0
    /// Clients that wait for a place at any of its servers; nil from a proxy without limits of servers.
    public var waiting: Int?
    /// Clients that had to wait for a place, ever.
    public var queued: UInt64?
    /// Connections that were closed because they did not begin with a header of the PROXY protocol; nil for none.
    public var unannounced: UInt64?
    /// Connections that were reset because their buffers took more memory than there was; nil for none.
    public var resetForMemory: UInt64?
    /// Access log lines that a target did not get; nil for none.
    public var droppedLogs: UInt64?
    /// Why log targets are losing lines; nil if none is.
    public var logFaults: [String]?
    /// Why a bind resets all clients, such as a missing certificate; nil if none does.
    public var failure: String?
    /// The file whose absence is that failure.
    public var missingFile: MissingFile?
    /// Answers that the proxy made itself, and connections that it ended, by reason; only those that happened.
    public var answers: [String: UInt64] = [:]
    /// Picks of servers, by reason; only those that happened.
    public var picks: [String: UInt64] = [:]
    /// Its servers, in the plan's order.
    public var servers: [ServerReport] = []
    /// Its traffic; nil before the first client, and from an older proxy.
    public var figures: ListenerFigures?

    /// Starts with nothing counted.
    public init(name: String) { self.name = name }
}

/// One server as the proxy sees it.
public struct ServerReport: Hashable, Codable, Sendable {
    /// Its name.
    public var name: String
    /// Its state.
    public var status: ServerStatus
    /// What the cluster says of its node.
    public var node: NodeCondition
    /// Since when it is in that state, in milliseconds since 1970.
    public var since: Int64
    /// Its last check; nil before the first.
    public var lastCheck: CheckReport?
    /// The last line of its agent; nil before the first, and without one.
    public var agentText: String?
    /// What the next process should know; nil where nothing was found out yet.
    public var memory: HealthMemory?
    /// Whether it is the one server that all clients of a `stick on dst` listener go to; nil: no.
    public var isWriter: Bool?
    /// Connections that serve clients now.
    public var connections = 0
    /// The most of them at once; nil for no limit.
    public var limit: Int?
    /// Requests (in TCP mode connections) that count towards it.
    public var places: Int?
    /// Clients that wait for a place at this server alone.
    public var waiting: Int?
    /// Connections that wait for reuse.
    public var idleConnections = 0
    /// Requests sent to it; in TCP mode connections.
    public var requests: UInt64 = 0
    /// Connection attempts that failed.
    public var connectFailures: UInt64 = 0
    /// Connections that stood and whose handshake failed.
    public var handshakeFailures: UInt64 = 0
    /// Responses that ended too early or were no HTTP.
    public var badResponses: UInt64 = 0
    /// Answers that clients got of the proxy after this server had been picked for them, and connections that it ended, by
    /// reason; nil for none.
    public var answers: [String: UInt64]?

    /// Starts with nothing counted.
    public init(name: String, status: ServerStatus, node: NodeCondition, since: Int64, lastCheck: CheckReport?) {
        self.name = name
        self.status = status
        self.node = node
        self.since = since
        self.lastCheck = lastCheck
    }
}

/// The result of one check.
public struct CheckReport: Hashable, Codable, Sendable {
    /// HAProxy's code.
    public var result: CheckResult
    /// The status of an HTTP check that got one.
    public var httpStatus: Int?
    /// How long it took.
    public var milliseconds: Int64
    /// What the service said, or what was wrong; nil for nothing.
    public var info: String?
    /// Whether it failed only because of the role that the server reported; nil for no.
    public var hasOtherRole: Bool?

    /// Describes a result.
    public init(
        result: CheckResult,
        httpStatus: Int? = nil,
        milliseconds: Int64,
        info: String? = nil,
        hasOtherRole: Bool = false
    ) {
        self.result = result
        self.httpStatus = httpStatus
        self.milliseconds = milliseconds
        self.info = info
        self.hasOtherRole = hasOtherRole ? true : nil
    }

    /// Whether it shows a healthy server that the check rejects by design, such as a replica.
    public func showsOtherRole(of server: Server, in listener: Listener) -> Bool {
        hasOtherRole == true || !result.isPass && httpStatus.map { listener.isRoleStatus($0, of: server) } == true
    }
}

extension ServerReport {
    /// Whether it is down only because of its role.
    public func hasOtherRole(as server: Server, in listener: Listener) -> Bool {
        status == .down && !node.isGone && lastCheck?.showsOtherRole(of: server, in: listener) == true
    }
}
