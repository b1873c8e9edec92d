import ClusterModel

/// Running apart from others.
extension Scheduler {
    /// The mutual colocations whose follower goes first, so that the other one follows it.
    ///
    /// None where others would close a circle with them.
    func turnedColocations() -> Set<Int> {
        let turned = Set(
            input.colocations.indices.filter {
                let constraint = input.colocations[$0]
                return constraint.isMutual && goesFirst(itemOf[constraint.resource], before: itemOf[constraint.with])
            }
        )
        return turned.isEmpty || hasCircle(turned) ? [] : turned
    }

    /// Whether an item may choose its node before another one: what has a higher priority, and then what can stay where it
    /// is, so that nothing is displaced by what merely stands before it in a list.
    private func goesFirst(_ item: Int, before other: Int) -> Bool {
        let priorities = [item, other].map { input.resources[items[$0].resource].priority }
        if priorities[0] != priorities[1] { return priorities[0] > priorities[1] }
        let stays = [item, other].map { one in present(one).map { rows.score(one, $0).value >= 0 } ?? false }
        return stays[0] == stays[1] ? item < other : stays[0]
    }

    private func hasCircle(_ turned: Set<Int>) -> Bool {
        let pairs = input.colocations.enumerated().lazy.map { position, constraint in
            let (follower, primary) = (self.itemOf[constraint.resource], self.itemOf[constraint.with])
            return turned.contains(position) ? (follower, primary) : (primary, follower)
        }
        return Precedence.sorted(pairs.filter { $0.0 != $0.1 }, count: items.count) == nil
    }

    func isOptionalAntiColocation(_ edge: Int) -> Bool {
        edges[edge].score.value < 0 && edges[edge].score != .minusInfinity
    }

    /// Whether a colocation is mere advice to be apart from one other resource, whatever their roles.
    func isAdviceToPart(_ edge: Int) -> Bool {
        let colocation = edges[edge]
        return isOptionalAntiColocation(edge) && colocation.followerRole == nil && colocation.primaryRole == nil
            && items[colocation.primary].kind == .primitive
    }

    /// Adds advice to be apart from others, which have been placed.
    ///
    /// What speaks against all nodes alike is passed over. So resources spread evenly where there are more of them than
    /// nodes, while Pacemaker passes over whichever advice comes last, and has all that are left pile up on one node.
    mutating func part(_ item: Int, by advice: [Int]) {
        let placed = advice.compactMap { edge in items[edges[edge].primary].node.map { (edge: edge, node: $0) } }
        let row = rows.row(item).map { Int($0.value) }
        var sums = row
        for (edge, node) in placed { sums[node] += Int(edges[edge].score.value) }
        guard let best = row.indices.filter({ row[$0] >= 0 }).map({ sums[$0] }).max() else { return }
        var excess = Array(repeating: max(0, -best), count: row.count)
        for (edge, node) in placed {
            let score = Int(edges[edge].score.value)
            rows.add(Score(min(0, score + excess[node])), item, node, .colocation(edges[edge].constraint))
            excess[node] = max(0, excess[node] + score)
        }
    }
}
