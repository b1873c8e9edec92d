public import Balancing
public import LoadBalancerModel
public import Primitives

/// What a proxy knows of a server's health: the agent hands it to the next process, so that a restart does not send
/// clients to servers that are known to be down.
public struct HealthMemory: Hashable, Codable, Sendable {
    /// The server's address; another one makes it another server, of which nothing is known.
    public var endpoint: Endpoint
    /// Its path where it has one in place of an address; likewise.
    public var path: String?
    /// Whether its checks let it serve.
    public var isUp: Bool
    /// Whether its checks want no new clients for it.
    public var isStopping: Bool
    /// What its agent said.
    public var agent: AgentOpinion
    /// Since when its state is what it is, in milliseconds since 1970.
    public var since: Int64
    /// True if the cluster took it out of rotation and it has not returned yet; nil otherwise.
    public var wasTakenOut: Bool?

    /// Whether it is about this server.
    public func isAbout(_ server: Server) -> Bool { endpoint == server.endpoint && path == server.path }

    /// States it.
    public init(endpoint: Endpoint, isUp: Bool, isStopping: Bool, agent: AgentOpinion, since: Int64) {
        self.endpoint = endpoint
        self.isUp = isUp
        self.isStopping = isStopping
        self.agent = agent
        self.since = since
    }
}

extension ProxyStatus {
    /// What is known of each listener's servers, by their names.
    public var memories: [String: [String: HealthMemory]] {
        var memories: [String: [String: HealthMemory]] = [:]
        for listener in listeners {
            for server in listener.servers { memories[listener.name, default: [:]][server.name] = server.memory }
        }
        return memories
    }
}

extension ProxyPlan {
    /// The plan for the process that takes over from one with this status.
    ///
    /// It does not listen yet where all clients go to one server. For that it needs a plan again once the other one takes no
    /// new clients and has said where they went.
    public func following(_ status: ProxyStatus) -> ProxyPlan {
        var plan = remembering(status.memories)
        let singleWriters: Set<String> = Set(listeners.map(\.listener).filter(\.sticksTogether).map(\.name))
        for index in plan.listeners.indices {
            var counted = status.listeners.first { $0.name == plan.listeners[index].listener.name }
            // Said in the memories already, and the plan has a limit.
            for server in counted?.servers.indices ?? 0..<0 {
                counted?.servers[server].memory = nil
                counted?.servers[server].lastCheck = nil
            }
            plan.listeners[index].counted = counted
            // Two processes that decide for all clients could decide for two servers.
            let reached: [String] = [listeners[index].listener.name] + (listeners[index].pools ?? [])
            if !singleWriters.isDisjoint(with: reached) { plan.listeners[index].isHeld = true }
        }
        return plan
    }

    /// Whether all clients of one of its listeners go to one server.
    public var sticksTogether: Bool { listeners.contains { $0.listener.sticksTogether } }

    /// The plan for a process that knows nothing yet.
    public func remembering(_ memories: [String: [String: HealthMemory]]) -> ProxyPlan {
        var plan = self
        for index in plan.listeners.indices {
            plan.listeners[index].memories = memories[plan.listeners[index].listener.name]
        }
        return plan
    }
}
