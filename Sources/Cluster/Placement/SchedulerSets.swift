public import ClusterModel

/// Several resources that one constraint is about, in the order in which an operator wrote them.
public struct SchedulerSet: Hashable, Sendable {
    /// The resources.
    public var resources: [Int]
    /// Whether they are in order among each other too.
    public var isSequential = true
    /// Whether all of them are needed by what comes after; otherwise one is enough.
    public var requiresAll = true
    /// The role that a colocation is about; nil for any.
    public var role: ResourceRole?
    /// What an order is about.
    public var action = OrderAction.start

    /// Resources in order.
    public init(_ resources: [Int]) { self.resources = resources }

    fileprivate var members: SetPairs<Int> {
        SetPairs(resources, isSequential: isSequential, requiresAll: requiresAll)
    }
}

extension SchedulerColocation {
    /// What sets mean: each resource runs with the one before it in its set, and the first of a set with the last of
    /// the next one.
    ///
    /// - Parameters:
    ///   - sets: The sets.
    ///   - scores: The preference inside each set.
    ///   - score: The preference between sets.
    /// - Returns: Pairs that mean the same.
    public static func pairs(_ sets: [SchedulerSet], scores: [Score], between score: Score) -> [SchedulerColocation] {
        SetPairs.colocated(sets.map(\.members), isApart: { scores[$0].value < 0 }).map { one, other in
            SchedulerColocation(
                resource: one.member,
                role: sets[one.set].role,
                with: other.member,
                withRole: sets[other.set].role,
                score: one.set == other.set ? scores[one.set] : score
            )
        }
    }
}

extension SchedulerOrder {
    /// What sets mean: each resource comes after the one before it in its set, and a set after the one before it.
    ///
    /// - Parameters:
    ///   - sets: The sets.
    ///   - isSymmetrical: Whether the reverse happens in reverse order.
    /// - Returns: Orders that mean the same.
    public static func pairs(_ sets: [SchedulerSet], isSymmetrical: Bool) -> [SchedulerOrder] {
        SetPairs.ordered(sets.map(\.members)).map { set, first, then in
            SchedulerOrder(
                first: first,
                minimum: set == then.set || sets[set].requiresAll ? nil : 1,
                sets[set].action,
                then: then.member,
                sets[then.set].action,
                isSymmetrical: isSymmetrical
            )
        }
    }
}
