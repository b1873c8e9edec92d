public import Balancing
import ConfigurationSchema
public import LoadBalancerModel
public import Primitives
public import RuleLanguage

/// All that a proxy shall do, sent by the agent whenever any of it changes.
public struct ProxyPlan: Hashable, Codable, Sendable {
    /// Raised by the agent with every change; shown in the status, and never compared by the proxy.
    public var generation: UInt64
    /// What it listens on.
    public var listeners: [PlannedListener]

    /// Describes a plan.
    public init(generation: UInt64, listeners: [PlannedListener]) {
        self.generation = generation
        self.listeners = listeners
    }
}

/// A listener with what only this node or only the cluster knows of it.
public struct PlannedListener: Hashable, Codable, Sendable {
    /// Its configuration.
    public var listener: Listener
    /// Which of its binds are on virtual IPs: those answer only while the node holds its lease.
    public var virtualBinds: Set<Endpoint>
    /// Those of them whose addresses another node has: connections that came by them are over; nil: none.
    public var awayBinds: Set<Endpoint>?
    /// What the cluster knows of servers' nodes, by server name; a server that is missing is available.
    public var nodes: [String: NodeCondition]
    /// Servers whose service is not to run on their nodes; nil for none.
    ///
    /// `nodes` calls them lost, for a proxy that knows no better.
    public var stopped: Set<String>?
    /// Servers whose host names have no address, which `nodes` calls lost too; nil for none.
    private var unresolved: Set<String>?
    /// Servers that are withdrawn before a planned stop; nil for none. Set by `withdraw`.
    public private(set) var withdrawn: Set<String>?
    /// The epoch under which each server's resource runs, by server name; nil for none. A higher epoch means a new start.
    public var starts: [String: Epoch]?
    /// When the silent nodes of servers are lost unless they are heard, by server name, in milliseconds of this machine's
    /// CLOCK_BOOTTIME; nil for none.
    public var lossesDue: [String: Int64]?
    /// Servers whose node is lost but not fenced, with their condition while they pass a check; nil for none.
    ///
    /// `nodes` calls them lost, for an older proxy.
    public var silent: [String: NodeCondition]?
    /// Servers whose node has left the cluster cleanly, or is cut off without being declared lost; nil for none.
    public var departed: Set<String>?
    /// Whether another node holds its virtual IPs, so that `passiveCheckFactor` counts; nil: no.
    public var isPassive: Bool?
    /// What an earlier process knew of its servers, by their names; counts only for servers that the proxy does not know.
    public var memories: [String: HealthMemory]?
    /// What the process before this one counted; counts only in the first plan.
    public var counted: ListenerStatus?
    /// The files of its encryption; nil where it does not encrypt.
    public var tls: PlannedTLS?
    /// The files for binds with TLS settings of their own; nil: none.
    var bindTLS: [ListenerTLS: PlannedTLS]?
    /// Whether its sockets are only held, because the process before this one still decides where all its clients go; nil:
    /// no.
    public var isHeld: Bool?
    /// The newest epoch under which this node has one of its virtual IPs; nil where it has none.
    public var stickEpoch: UInt64?
    /// The files of the encryption to servers, by server name; nil where there are none.
    public var serverTLS: [String: PlannedServerTLS]?
    /// The files that its rules read; nil: none.
    public var ruleFiles: [RuleFile]?
    /// The user lists that its rules name; nil: none.
    public var userLists: [UserList]?
    /// The other listeners and pools that it can route to; nil: none.
    public var pools: [String]?
    /// Whether no client suffers when its servers are down; nil: no.
    public var isOptional: Bool?
    /// In a message only: the paths of the `ruleFiles` whose content an earlier listener carries.
    var repeatedFiles: Set<String>?
    /// The same for the names of `userLists`.
    var repeatedUserLists: Set<String>?

    /// Adds the node's knowledge to a listener.
    public init(_ listener: Listener, virtualBinds: Set<Endpoint> = [], nodes: [String: NodeCondition] = [:]) {
        self.listener = listener
        self.virtualBinds = virtualBinds
        self.nodes = nodes
        for (server, condition) in nodes where condition == .unresolved { markUnresolved(server) }
        let stopped = nodes.filter { $0.value == .stopped }.keys
        guard !stopped.isEmpty else { return }
        self.stopped = Set(stopped)
        for server in stopped { self.nodes[server] = .lost }
    }

    /// What the cluster knows of a server's node.
    public func node(of server: String) -> NodeCondition {
        if stopped?.contains(server) == true { return .stopped }
        if unresolved?.contains(server) == true { return .unresolved }
        return withdrawn?.contains(server) == true ? .draining : nodes[server] ?? .available
    }

    /// Takes a server out of rotation because its host name has no address.
    public mutating func markUnresolved(_ server: String) {
        nodes[server] = .lost
        silent?[server] = nil
        unresolved = (unresolved ?? []).union([server])
    }

    /// Takes a server out of rotation before a planned stop, unless it is gone already. An older proxy sees a standby.
    public mutating func withdraw(_ server: String) {
        guard !node(of: server).isGone else { return }
        nodes[server] = .standby
        withdrawn = (withdrawn ?? []).union([server])
    }
}

/// How much a plan may hold; larger ones are refused as a whole.
public enum PlanLimits {
    /// Listeners in a plan.
    public static let listeners = ConfigurationLimits.listeners
    /// Binds of a listener.
    public static let binds: Int = ConfigurationLimits.bindsPerListener
    /// Servers of a listener.
    public static let servers = 256
    /// Servers in all.
    public static let allServers = ConfigurationLimits.servers
    /// Certificates of a listener.
    public static let certificates = 256
    /// The longest cookie name or value, and the longest path or host of a check, in bytes.
    public static let textBytes = 512
    /// Domains of a cookie, and further attributes of one.
    public static let cookieAttributes = 8
    /// The longest of them, in bytes.
    public static let attributeBytes = 128
    /// The most exchanges that are told at once.
    public static let exchanges = 1000
    /// Event-loop threads.
    public static let threads = 64
}

extension ProxyPlan {
    /// What is wrong with it, in the operator's words; nil for a plan that can be applied.
    public var fault: String? { fault(in: listeners) }

    /// The same, for a plan of which only these listeners are not known to be good.
    public func fault(in fresh: [PlannedListener]) -> String? {
        if listeners.count > PlanLimits.listeners { return "more than \(PlanLimits.listeners) listeners" }
        if Set(listeners.map(\.listener.name)).count != listeners.count { return "two listeners have the same name" }
        let places = listeners.flatMap(\.listener.places)
        if Set(places).count != places.count { return "two listeners have the same address and port" }
        if listeners.reduce(0, { $0 + $1.listener.servers.count }) > PlanLimits.allServers {
            return "more than \(PlanLimits.allServers) servers"
        }
        for planned in fresh {
            if let fault = planned.listener.planFault ?? planned.listener.healthFault {
                return "listener \(planned.listener.name): \(fault)"
            }
        }
        return nil
    }
}

extension Listener {
    fileprivate var planFault: String? {
        if places.count > PlanLimits.binds { return "more than \(PlanLimits.binds) binds" }
        if servers.count > PlanLimits.servers { return "more than \(PlanLimits.servers) servers" }
        if Set(servers.map(\.name)).count != servers.count { return "two servers have the same name" }
        if !(0...100).contains(retries) { return "retries must be 0 to 100" }
        if let size = stick?.size, !ConfigurationLimits.stickTableSize.contains(size) {
            return "invalid stick table size"
        }
        if maxConnections < 1 || (fullConnections ?? 1) < 1 { return "maxconn and fullconn must be 1 or more" }
        if let problem: EncryptionProblem = tlsInUse.lazy.compactMap({ .ofProtocols($0.protocols) }).first {
            return "\(problem.text); \(problem.remedy)"
        }
        if let cookie, !Self.isPlain(cookie.name, forbidden: "=;, \t") { return "invalid cookie name" }
        for list in [cookie?.domains ?? [], cookie?.attributes ?? []] {
            if list.count > PlanLimits.cookieAttributes {
                return "the cookie has more than \(PlanLimits.cookieAttributes) domains or attributes"
            }
            let isFine = list.allSatisfy {
                Self.isPlain($0, forbidden: ";") && $0.utf8.count <= PlanLimits.attributeBytes
            }
            if !isFine { return "invalid cookie domain or attribute" }
        }
        if let check = httpCheck {
            if !Self.isPlain(check.method, forbidden: " ") || !Self.isPlain(check.uri, forbidden: " ")
                || !Self.isPlain(check.host ?? "h", forbidden: " ")
            {
                return "invalid text in the HTTP check"
            }
        }
        for server in servers {
            if !(0...256).contains(server.weight) { return "server \(server.name): weight must be 0 to 256" }
            if (server.maxConnections ?? 1) < 1 || (server.maxQueue ?? 1) < 1 {
                return "server \(server.name): maxconn and maxqueue must be 1 or more"
            }
            if let least = server.minConnections, !(1...max(1, server.maxConnections ?? 0)).contains(least) {
                return "server \(server.name): minconn must be 1 to maxconn"
            }
            for name in [server.tls?.serverName, server.checkTLS?.serverName] {
                if let name, !Self.isPlain(name, forbidden: " ") { return "server \(server.name): invalid sni" }
            }
            if let cookie = server.cookie, !Self.isPlain(cookie, forbidden: "; ,\t\"\\") {
                return "server \(server.name): invalid cookie value"
            }
        }
        return nil
    }

    /// Visible ASCII of a bounded length: these texts are written into HTTP heads.
    private static func isPlain(_ text: String, forbidden: String) -> Bool {
        let bytes = text.utf8
        return !bytes.isEmpty && bytes.count <= PlanLimits.textBytes
            && bytes.allSatisfy { $0 >= 0x20 && $0 < 0x7F && !forbidden.utf8.contains($0) }
    }
}
