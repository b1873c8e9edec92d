public import LoadBalancerModel
public import Primitives

/// What the proxies that were asked say.
public struct LoadBalancerReport: Hashable, Codable, Sendable {
    /// What each sees: the asked node first, then the others in the order of the configuration.
    public var nodes: [LoadBalancerView]
    /// Nodes whose agents gave no answer.
    public var silent: [NodeName]

    /// States a report.
    public init(nodes: [LoadBalancerView], silent: [NodeName] = []) {
        self.nodes = nodes
        self.silent = silent
    }
}

/// Listeners and servers as one node's proxy sees them.
public struct LoadBalancerView: Hashable, Codable, Sendable {
    /// The node.
    public var node: NodeName
    /// Whether the proxy of that node runs; where it does not, the rest is the configuration's alone.
    public var proxyRuns: Bool
    /// Connections that earlier proxies finish while this one has taken over; nil for none.
    public var finishing: Int?
    /// The listeners, in the order of creation.
    public var listeners: [ListenerView]
    /// The listeners and pools for which `haven lb status` chose this node; nil if the operator chose it.
    public var serves: [String]?
    /// Whether its agent has restarted and needs a leader to load the current listeners; nil: no.
    public var awaitsLeader: Bool?

    /// States a view.
    public init(node: NodeName, proxyRuns: Bool, listeners: [ListenerView]) {
        self.node = node
        self.proxyRuns = proxyRuns
        self.listeners = listeners
    }
}

/// A listener and how it is.
public struct ListenerView: Hashable, Codable, Sendable {
    /// Its name.
    public var name: String
    /// Where it listens.
    public var binds: [Endpoint]
    /// Unix sockets on which it listens, too; nil: none.
    public var localBinds: [String]?
    /// Whether it is a pool, which has no binds; nil: no.
    public var isPool: Bool?
    /// The other listeners and pools that it can route to; nil: none.
    public var pools: [String]?
    /// How it understands bytes.
    public var mode: ListenerMode
    /// Why it does not listen; nil when it does.
    public var failure: String?
    /// Client connections now.
    public var connections: Int
    /// Client connections since the proxy started.
    public var totalConnections: UInt64
    /// Connections that were closed because they did not begin with a header of the PROXY protocol; nil for none.
    public var unannounced: UInt64?
    /// Connections that were reset because their buffers took more memory than there was; nil for none.
    public var resetForMemory: UInt64?
    /// Access log lines that a target did not get; nil for none.
    public var droppedLogs: UInt64?
    /// Why log targets are losing lines; nil if none is.
    public var logFaults: [String]?
    /// Clients that wait for a place at any of its servers; nil where no server has a limit.
    public var waiting: Int?
    /// Clients that had to wait for a place since the proxy started; nil likewise.
    public var queued: UInt64?
    /// Its servers, in the order of configuration.
    public var servers: [ServerView]
    /// The virtual IPs through which clients reach it, directly or by a route; nil for none.
    public var virtualIPs: [VirtualIPHolder]?
    /// Whether it can respond without a server, as with a redirect; nil: no.
    public var respondsItself: Bool?
    /// Whether all of its backup servers are used together; nil: no.
    public var allBackups: Bool?
    /// Whether no client suffers when its servers are down, by the option `critical` or by design; nil: no.
    public var isOptional: Bool?

    /// Describes a listener.
    public init(name: String, binds: [Endpoint], mode: ListenerMode, servers: [ServerView] = []) {
        self.name = name
        self.binds = binds
        self.mode = mode
        failure = nil
        connections = 0
        totalConnections = 0
        self.servers = servers
    }
}

/// A virtual IP and the node that it is assigned to.
public struct VirtualIPHolder: Hashable, Codable, Sendable {
    /// The address.
    public var address: IPAddress
    /// The node; nil while it runs nowhere.
    public var node: NodeName?

    /// Pairs both.
    public init(address: IPAddress, node: NodeName?) {
        self.address = address
        self.node = node
    }
}

/// A server and how it is.
public struct ServerView: Hashable, Codable, Sendable {
    /// What checks and the cluster say of a server.
    public enum Health: String, Codable, Sendable {
        /// Serves, or could.
        case up
        /// Does not serve.
        case down
        /// Keeps those whom it has and takes no new ones, by its own wish.
        case stopping
        /// Is not checked and trusted.
        case unchecked
    }

    /// Its name.
    public var name: String
    /// Where it listens.
    public var endpoint: Endpoint
    /// The name of its machine, where it has one; `endpoint` has its address then, or 0.0.0.0 while it has none.
    public var host: String?
    /// The path of its socket, where it has that in place of an address.
    public var path: String?
    /// Its share.
    public var weight: Int
    /// Whether it serves only when no other server does.
    public var isBackup = false
    /// Whether it is the single writer: the server that all clients of a `stick on dst` listener go to; nil: no.
    public var isWriter: Bool?
    /// What the operator wants of it.
    public var state: ServerAdminState
    /// What checks and the cluster say.
    public var health: Health
    /// The newest check's result, or what the cluster knows, such as `L4CON connection refused` or `node lost`.
    public var reason: String
    /// For how long it has been so; nil where unknown.
    public var since: Milliseconds?
    /// Connections now.
    public var connections: Int
    /// Connections since the proxy started.
    public var totalConnections: UInt64
    /// The most requests (in TCP mode connections) at once now; nil for no limit.
    public var limit: Int?
    /// How many there are of those; nil without a limit.
    public var places: Int?
    /// Clients that wait for a place at this server alone; nil without a limit.
    public var waiting: Int?
    /// How long its drain still lasts; nil for none that ends by itself.
    public var drainLeft: Milliseconds?
    /// Whether it is out of rotation by design; nil: no.
    ///
    /// Its node is in standby, its resource is stopping or runs elsewhere, or it has the role that its check rejects.
    public var isWithdrawn: Bool?
    /// Whether it is down because its node is lost; nil for no.
    public var isNodeLost: Bool?
    /// Whether it is still up although its latest check has failed; nil for no.
    public var isGoingDown: Bool?

    /// Whether it takes new clients, or would as a backup.
    public var isServing: Bool {
        (health == .up || health == .unchecked) && state == .ready && weight > 0 && isWithdrawn != true
    }

    /// Describes a server.
    public init(
        name: String,
        endpoint: Endpoint,
        weight: Int = 1,
        state: ServerAdminState = .ready,
        health: Health,
        reason: String = ""
    ) {
        self.name = name
        self.endpoint = endpoint
        self.weight = weight
        self.state = state
        self.health = health
        self.reason = reason
        since = nil
        connections = 0
        totalConnections = 0
    }
}
