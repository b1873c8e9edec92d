/// One set of a constraint about several resources: what each pair of them means, whatever stands for a resource.
public struct SetPairs<Member> {
    /// The resources, in the order in which an operator wrote them.
    public var members: [Member]
    /// Whether they are in order among each other too.
    public var isSequential: Bool
    /// Whether what comes after needs all of them, and not just one.
    public var requiresAll: Bool

    /// States all three.
    public init(_ members: [Member], isSequential: Bool = true, requiresAll: Bool = true) {
        self.members = members
        self.isSequential = isSequential
        self.requiresAll = requiresAll
    }

    /// Two resources, each with the number of its set.
    public typealias Pair = (one: (set: Int, member: Member), other: (set: Int, member: Member))

    /// Who runs with whom: each resource with the one before it in its set, and the first of a set with the last of the next
    /// one.
    ///
    /// - Parameters:
    ///   - sets: The sets.
    ///   - isApart: Whether the members of a set, by its number, must or should be apart.
    /// - Returns: Pairs, those inside of sets first; the first one of each follows the other.
    public static func colocated(_ sets: [Self], isApart: (Int) -> Bool) -> [Pair] {
        var result: [Pair] = []
        for (number, set) in sets.enumerated() where set.isSequential {
            for (index, member) in set.members.enumerated().dropFirst() {
                // Who must be apart must be apart from all, not just from the neighbour.
                let others = isApart(number) ? set.members[..<index] : set.members[index - 1..<index]
                for other in others { result.append(((number, member), (number, other))) }
            }
        }
        for (number, (set, next)) in zip(sets, sets.dropFirst()).enumerated() {
            for one in set.isSequential ? set.members.prefix(1) : set.members[...] {
                for other in next.isSequential ? next.members.suffix(1) : next.members[...] {
                    result.append(((number, one), (number + 1, other)))
                }
            }
        }
        return result
    }

    /// Who starts after whom: each resource after the one before it in its set, and a set after the one before it.
    ///
    /// - Returns: For each order the number of the first set and those of its resources that are waited for, and who waits
    ///   for them, with the number of its set.
    public static func ordered(_ sets: [Self]) -> [(set: Int, first: [Member], then: (set: Int, member: Member))] {
        var result: [(set: Int, first: [Member], then: (set: Int, member: Member))] = []
        for (number, set) in sets.enumerated() where set.isSequential && set.requiresAll {
            for (one, next) in zip(set.members, set.members.dropFirst()) {
                result.append((number, [one], (number, next)))
            }
        }
        for (number, (set, next)) in zip(sets, sets.dropFirst()).enumerated() {
            let first = set.requiresAll && set.isSequential ? Array(set.members.suffix(1)) : set.members
            let isChain = next.isSequential && next.requiresAll
            for then in isChain ? next.members.prefix(1) : next.members[...] {
                result.append((number, first, (number + 1, then)))
            }
        }
        return result
    }
}
