public import ClusterModel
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

    /// The protocol level from which an order can have a score.
    public static let scoreLevel: UInt8 = 6

    /// The resource, or from `ResourceGroup.objectLevel` on a group.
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
    /// The score of the preference that a move has left, which ends when the resource leaves the node; else nil.
    public var score: Score?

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
    /// The bans and temporary moves, each with the first member in place of a group.
    public var resolvedOrders: [StandingOrder] {
        (standingOrders ?? []).map { order in
            var result: StandingOrder = order
            result.resource = unit(orderedAs: order.resource)
            return result
        }
    }

    /// Whether an operator keeps a resource from a node for now.
    public func isBanned(_ resource: ResourceName, from node: NodeID) -> Bool {
        resolvedOrders.contains { $0.kind == .ban && $0.resource == resource && $0.node == node }
    }

    mutating func move(
        _ name: ResourceName,
        to node: NodeID,
        for end: OrderEnd?,
        at now: Int64
    ) -> RequestAnswer {
        let resource: ResourceName = unit(orderedAs: name)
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
        // The preference for the present node stays, in case this move fails.
        endOrders(of: resource) { $0.node == node || $0.kind == .prefer && $0.score == nil }
        if let end {
            let order = StandingOrder(resource: name, node: node, kind: .prefer, begun: now)
            add(order, until: end, leaving: left ?? node)
        }
        return .applied(version)
    }

    /// What has not arrived is not to follow later, when nobody thinks of it any more.
    mutating func endMove(of resource: ResourceName, keepingWith score: Score?, at now: Int64) {
        guard let target: NodeID = moves.removeValue(forKey: resource) else { return }
        guard assignments[resource]?.node == target else {
            return endOrders(of: resource) { $0.kind == .prefer && $0.score == nil }
        }
        guard let score else { return }
        let isFirst: Bool = configuration.firstMember(beside: resource) == resource
        let name: ResourceName = (isFirst ? configuration.group(with: resource)?.name : nil) ?? resource
        var order: StandingOrder = StandingOrder(resource: name, node: target, kind: .prefer, begun: now)
        order.score = score
        add(order, until: nil, leaving: target)
    }

    /// After a failover, the preference that a move has left must not draw the resource back.
    mutating func endPreferences(of resource: ResourceName, except node: NodeID) {
        endOrders(of: resource) { $0.score != nil && $0.node != node }
    }

    /// Passes the orders of a dissolved group to its first member, and a group's move to its new first member.
    mutating func followGroups(since former: ClusterConfiguration) {
        guard protocolLevel >= ResourceGroup.objectLevel else { return }
        for (index, order) in (standingOrders ?? []).enumerated()
        where configuration.group(named: order.resource) == nil {
            standingOrders?[index].resource = former.firstMember(of: order.resource)
        }
        for resource in moves.keys.sorted() where former.firstMember(beside: resource) == resource {
            guard let name: ResourceName = former.group(with: resource)?.name, configuration.group(named: name) != nil
            else { continue }
            moves[configuration.firstMember(of: name)] = moves.removeValue(forKey: resource)
        }
    }

    mutating func ban(
        _ name: ResourceName,
        from node: NodeID,
        for end: OrderEnd?,
        at now: Int64
    ) -> RequestAnswer {
        let resource: ResourceName = unit(orderedAs: name)
        guard configuration.resource(named: resource) != nil else {
            return .refused("there is no resource \"\(resource)\"")
        }
        guard configuration.node(node) != nil else { return .refused("\(node) is not a node of this cluster") }
        if moves[resource] == node { moves[resource] = nil }
        // The ban of a member does not replace that of its group.
        endOrders(of: resource) { $0.node == node && ($0.kind == .prefer || [name, resource].contains($0.resource)) }
        add(StandingOrder(resource: name, node: node, kind: .ban, begun: now), until: end, leaving: node)
        return .applied(version)
    }

    /// Ends what was ordered about a resource and one node, or all of it with a move that is under way.
    mutating func clear(_ resource: ResourceName, _ node: NodeID?) -> RequestAnswer {
        if node == nil { moves[unit(orderedAs: resource)] = nil }
        standingOrders.orEmpty.removeAll { $0.resource == resource && (node == nil || $0.node == node) }
        return .applied(version)
    }

    /// Drops orders about what no longer exists; what is cloned is moved nowhere, and may be banned from a node.
    mutating func forgetOrders(except resources: Set<ResourceName>, _ nodes: Set<NodeID>) {
        standingOrders.orEmpty.removeAll { [self] order in
            let resource: ResourceName = unit(orderedAs: order.resource)
            let isBannedClone = order.kind == .ban && configuration.clone(of: resource) != nil
            return !resources.contains(resource) && !isBannedClone || !nodes.contains(order.node)
                || order.awaited.map { !nodes.contains($0.node) } ?? false
        }
    }

    /// Ends what was to hold until a node is back.
    mutating func endOrders(awaiting node: NodeID, with incarnation: Incarnation) {
        standingOrders.orEmpty.removeAll { $0.awaited.map { $0.node == node && $0.incarnation < incarnation } ?? false }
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

    /// Older nodes apply the same entries, and know no order about a group.
    private func unit(orderedAs name: ResourceName) -> ResourceName {
        protocolLevel >= ResourceGroup.objectLevel ? configuration.firstMember(of: name) : name
    }

    private mutating func endOrders(of resource: ResourceName, where isOver: (StandingOrder) -> Bool) {
        guard standingOrders != nil else { return }
        standingOrders.orEmpty.removeAll { [self] in isOver($0) && unit(orderedAs: $0.resource) == resource }
    }
}
