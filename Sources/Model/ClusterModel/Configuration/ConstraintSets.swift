import ConfigurationSchema
public import Primitives

/// Resources that stand together in a constraint: pcs's `set`.
public struct ResourceSet: Hashable, Codable, Sendable {
    /// The resources, in the order in which an operator wrote them.
    public var resources: [ResourceName]
    /// The same list with groups in place of their members; nil if the constraint names no group here.
    public var named: [ResourceName]?
    /// Whether they are in order among each other too.
    public var sequential = true
    /// The role in which they follow and are followed in a colocation, or that an order is about (see `action`);
    /// nil for any.
    public var role: ConstraintRole?
    /// Pacemaker's require-all, of orders: false has what comes after the set wait for one of them alone; nil for all.
    ///
    /// They are in no order among each other then, whatever `sequential` says.
    public var requireAll: Bool?
    /// True where an order is about the end of the role, or of the resources; nil otherwise.
    private var ends: Bool?

    /// What an order is about.
    public var action: OrderAction {
        get { OrderAction(role, ends: ends == true) }
        set { (role, ends) = (newValue.role, newValue.ends ? true : nil) }
    }

    /// Resources in order.
    public init(_ resources: [ResourceName]) { self.resources = resources }

    fileprivate var members: SetPairs<ResourceName> {
        SetPairs(resources, isSequential: sequential, requiresAll: requireAll != false)
    }
}

extension [ResourceSet] {
    /// The resources of all sets; none where there are more than a constraint may have, for each may mean a pair with each.
    fileprivate var bounded: [ResourceSet] {
        reduce(0) { $0 + $1.resources.count } <= ConfigurationLimits.resourcesInSets ? self : []
    }
}

/// In which order more than two resources start, and stop in reverse.
public struct OrderSet: Hashable, Codable, Sendable {
    /// Its unique name.
    public var id: String
    /// The sets: each starts once all of the one before it run, or one of them (`ResourceSet.requireAll`).
    public var sets: [ResourceSet]
    /// How binding it is.
    public var kind = OrderKind.mandatory
    /// See `OrderConstraint.symmetrical`.
    public var symmetrical = true

    /// States a mandatory order.
    public init(id: String, sets: [ResourceSet]) {
        self.id = id
        self.sets = sets
    }

    /// Orders of two each that mean the same.
    ///
    /// What may not start or stop at the same time is no matter of neighbours: it holds for all.
    public var orders: [OrderConstraint] {
        func order(_ first: ResourceName, in set: Int, _ then: ResourceName, in next: Int) -> OrderConstraint {
            var order = OrderConstraint(id: id, first: first, then: then, kind: kind, symmetrical: symmetrical)
            (order.firstAction, order.thenAction) = (sets[set].action, sets[next].action)
            return order
        }
        if kind == .serialize {
            let all = sets.bounded.enumerated().flatMap { set in set.element.resources.map { ($0, set.offset) } }
            return all.indices.flatMap { index in
                all[..<index].map { order($0.0, in: $0.1, all[index].0, in: all[index].1) }
            }
        }
        return SetPairs.ordered(sets.bounded.map(\.members)).flatMap { pair in
            let orders = pair.first.map { order($0, in: pair.set, pair.then.member, in: pair.then.set) }
            guard sets[pair.set].requireAll == false, var choice = orders.first else { return orders }
            choice.alternatives = Array(pair.first.dropFirst())
            choice.requireAll = false
            return [choice]
        }
    }
}

/// How much more than two resources want to be together (`score` > 0) or apart (`score` < 0).
public struct ColocationSet: Hashable, Codable, Sendable {
    /// Its unique name.
    public var id: String
    /// The sets: each follows the next one, and each resource the one before it in its set.
    public var sets: [ResourceSet]
    /// The preference; ±INFINITY is mandatory.
    public var score: Score

    /// States a preference.
    public init(id: String, sets: [ResourceSet], score: Score = .infinity) {
        self.id = id
        self.sets = sets
        self.score = score
    }

    /// Has every two of some resources apart, in whatever order they stand.
    ///
    /// - Parameters:
    ///   - id: Its unique name.
    ///   - resources: The resources.
    ///   - weight: How much; INFINITY is mandatory, and lets none of them run beside another one.
    public init(id: String, apart resources: [ResourceName], weight: Score = .infinity) {
        self.init(id: id, sets: [ResourceSet(resources)], score: .minusInfinity)
        self.weight = weight
    }

    /// Whether it has every two of its resources apart, and so does not mind in which order they stand.
    public var isSpread: Bool { sets.count == 1 && sets[0].sequential && sets[0].role == nil && score < Score(0) }

    /// How much what is to be apart is to be so.
    public var weight: Score {
        get { Score(-Int(score.value)) }
        set { score = Score(-Int(newValue.value)) }
    }

    /// Colocations of two each that mean the same.
    public var colocations: [ColocationConstraint] {
        SetPairs.colocated(sets.bounded.map(\.members), isApart: { _ in score < Score(0) }).map { one, other in
            var result = ColocationConstraint(id: id, resource: one.member, with: other.member, score: score)
            result.role = sets[one.set].role
            result.withRole = sets[other.set].role.map { _ in .promoted }
            return result
        }
    }
}

extension ClusterConfiguration {
    /// What is done before what: what operators stated of two, and what sets mean, under the id of their constraint.
    public var allOrders: [OrderConstraint] {
        if orders == nil, orderSets == nil { return [] }
        let ofSets = (orderSets ?? []).prefix(ConfigurationLimits.setConstraints).flatMap(\.orders)
        return ((orders ?? []) + ofSets).map(\.normalized)
    }

    /// Those of them by which something starts only when something else runs.
    public var mandatoryStartOrders: [OrderConstraint] {
        allOrders.filter { $0.kind == .mandatory && $0.isAboutStarts }
    }

    /// What operators stated to run together or apart: of two, and what sets mean, under the id of their constraint.
    public var statedColocations: [ColocationConstraint] {
        guard let colocationSets else { return colocations }
        return colocations + colocationSets.prefix(ConfigurationLimits.setConstraints).flatMap(\.colocations)
    }
}
