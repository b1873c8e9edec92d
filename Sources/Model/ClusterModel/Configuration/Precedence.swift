public import Primitives

/// What comes before what.
public enum Precedence {
    /// Puts positions in an order.
    ///
    /// - Parameters:
    ///   - pairs: Of each two the first has to come before the second.
    ///   - count: How many positions there are, from 0.
    /// - Returns: All positions, each after what comes before it; nil where there is a circle.
    public static func sorted(_ pairs: some Sequence<(Int, Int)>, count: Int) -> [Int]? {
        var followers = Array(repeating: [Int](), count: count)
        var waits = Array(repeating: 0, count: count)
        for (first, then) in pairs {
            followers[first].append(then)
            waits[then] += 1
        }
        var order = waits.indices.filter { waits[$0] == 0 }
        order.reserveCapacity(count)
        var next = 0
        while next < order.count {
            for follower in followers[order[next]] {
                waits[follower] -= 1
                if waits[follower] == 0 { order.append(follower) }
            }
            next += 1
        }
        return order.count == count ? order : nil
    }

    /// Some units, and all that they lead to.
    public static func reached(
        from units: [ResourceName],
        by next: (ResourceName) -> [ResourceName]
    ) -> Set<ResourceName> {
        var (seen, pending) = (Set(units), units)
        while let current = pending.popLast() { pending += next(current).filter { seen.insert($0).inserted } }
        return seen
    }
}
