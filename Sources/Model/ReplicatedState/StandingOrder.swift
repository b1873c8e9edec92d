import ClusterModel
public import Primitives

/// What an operator ordered about a resource and a node for a while: `haven resource ban`, `haven resource move --for`.
///
/// It is no part of the configuration, so nothing is left in there that nobody remembers; the status shows it while it holds.
public struct StandingOrder: Hashable, Codable, Sendable {
    /// What was ordered.
    public enum Kind: String, Codable, Sendable {
        /// It runs elsewhere.
        case ban
        /// It runs there, as long as the node can take it.
        case prefer
    }

    /// The resource.
    public var resource: ResourceName
    /// The node.
    public var node: NodeID
    /// What was ordered.
    public var kind: Kind
    /// When, in milliseconds since 1970 by the clock of the leader of that time: it tells one order from the next.
    public var begun: Int64
    /// For how long; nil: until `awaited` is back, or `haven resource clear`.
    public var lasts: Milliseconds?
    /// The start of a node's agent that a later one ends it with; nil for none.
    public var awaited: AwaitedNode?

    /// A node that was left, or is to be.
    public struct AwaitedNode: Hashable, Codable, Sendable {
        /// The node.
        public var node: NodeID
        /// The start of its agent that was the last when the order was given.
        public var incarnation: Incarnation
    }

    /// States an order.
    public init(resource: ResourceName, node: NodeID, kind: Kind, begun: Int64, lasts: Milliseconds? = nil) {
        self.resource = resource
        self.node = node
        self.kind = kind
        self.begun = begun
        self.lasts = lasts
    }
}

/// When an order about a resource's place ends by itself.
public enum OrderEnd: Hashable, Codable, Sendable {
    /// After that time.
    case time(Milliseconds)
    /// Once the node that the resource has to leave was away and its agent has started again.
    case nodeIsBack
}

/// Orders of operators about places of resources: the newest one wins.
extension ClusterState {
    /// Whether an operator keeps a resource from a node for now.
    public func isBanned(_ resource: ResourceName, from node: NodeID) -> Bool {
        standingOrders?.contains { $0.kind == .ban && $0.resource == resource && $0.node == node } ?? false
    }

    mutating func move(
        _ resource: ResourceName,
        to node: NodeID,
        for end: OrderEnd?,
        at now: Int64
    ) -> RequestAnswer {
        guard let known = configuration.resource(named: resource) else {
            return .refused("there is no resource \"\(resource)\"")
        }
        guard configuration.node(node) != nil else { return .refused("\(node) is not a node of this cluster") }
        guard known.enabled else { return .refused("resource \"\(resource)\" is disabled") }
        guard configuration.isUnit(resource), known.copy?.isPromotion != false else {
            return .refused("\"\(resource)\" is a clone and cannot be moved to a single node")
        }
        let left = assignments[resource]?.node
        if end == .nodeIsBack, left == nil || left == node {
            return .refused("resource \"\(resource)\" has no previous node to wait for")
        }
        moves[resource] = node
        endOrders { $0.resource == resource && ($0.node == node || $0.kind == .prefer) }
        if let end {
            let order = StandingOrder(resource: resource, node: node, kind: .prefer, begun: now)
            add(order, until: end, leaving: left ?? node)
        }
        return .applied(version)
    }

    /// What has not arrived is not to follow later, when nobody thinks of it any more.
    mutating func endMove(of resource: ResourceName) {
        guard let target = moves.removeValue(forKey: resource), assignments[resource]?.node != target else { return }
        endOrders { $0.resource == resource && $0.kind == .prefer }
    }

    mutating func ban(
        _ resource: ResourceName,
        from node: NodeID,
        for end: OrderEnd?,
        at now: Int64
    ) -> RequestAnswer {
        guard configuration.resource(named: resource) != nil else {
            return .refused("there is no resource \"\(resource)\"")
        }
        guard configuration.node(node) != nil else { return .refused("\(node) is not a node of this cluster") }
        if moves[resource] == node { moves[resource] = nil }
        endOrders { $0.resource == resource && $0.node == node }
        add(StandingOrder(resource: resource, node: node, kind: .ban, begun: now), until: end, leaving: node)
        return .applied(version)
    }

    /// Ends what was ordered about a resource and one node, or all of it with a move that is under way.
    mutating func clear(_ resource: ResourceName, _ node: NodeID?) -> RequestAnswer {
        if node == nil { moves[resource] = nil }
        endOrders { $0.resource == resource && (node == nil || $0.node == node) }
        return .applied(version)
    }

    /// Drops orders about what no longer exists; what is cloned is moved nowhere, and may be banned from a node.
    mutating func forgetOrders(except resources: Set<ResourceName>, _ nodes: Set<NodeID>) {
        let configuration = configuration
        endOrders { order in
            let isBannedClone = order.kind == .ban && configuration.clone(of: order.resource) != nil
            return !resources.contains(order.resource) && !isBannedClone || !nodes.contains(order.node)
                || order.awaited.map { !nodes.contains($0.node) } ?? false
        }
    }

    /// Ends what was to hold until a node is back.
    mutating func endOrders(awaiting node: NodeID, with incarnation: Incarnation) {
        endOrders { $0.awaited.map { $0.node == node && $0.incarnation < incarnation } ?? false }
    }

    private mutating func add(_ order: StandingOrder, until end: OrderEnd?, leaving node: NodeID) {
        var order = order
        switch end {
        case .time(let time): order.lasts = time
        case .nodeIsBack: order.awaited = .init(node: node, incarnation: incarnations[node, default: 0])
        case nil: break
        }
        standingOrders = (standingOrders ?? []) + [order]
    }

    private mutating func endOrders(where isOver: (StandingOrder) -> Bool) {
        guard let orders = standingOrders else { return }
        let left = orders.filter { !isOver($0) }
        standingOrders = left.isEmpty ? nil : left
    }
}
