import ClusterModel

extension Scheduler {
    /// Places a primitive on the best node that is not forbidden.
    mutating func placePrimitive(_ item: Int, preferring preferred: Int?) {
        followPrimaries(of: item)
        hearFollowersStably(of: item)
        if !items[item].isManaged {
            settle(item, on: present(item), as: items[item].presentRole, because: .unmanaged)
            return
        }
        if input.resources[items[item].resource].targetRole == .stopped {
            rows.addEverywhere(.minusInfinity, item, .targetRole)
        }
        guard !items[item].isSurplus else { return }
        let roomiest = banFullNodes(for: item)
        if let choice = choose(item, preferring: preferred ?? roomiest) {
            assert(rows.score(item, choice.node).value >= 0, "a resource is placed on a node that it is banned from")
            settle(item, on: choice.node, as: .started, because: choice.reason)
        } else if let node = refuge(of: item) {
            settle(item, on: node, as: .started, because: .staysDespiteFailures)
        }
    }

    private mutating func settle(_ item: Int, on node: Int?, as role: ResourceRole, because reason: ChoiceReason) {
        items[item].node = node
        items[item].role = role
        items[item].reason = reason
        guard let node else { return }
        assert(isUsable[node] || reason == .unmanaged, "a resource is placed on a node that is down or in standby")
        load[node] += 1
        takeRoom(for: item, on: node, times: 1)
    }

    /// The node with the highest score; among equals the present one if it is wanted at all, then the one with the
    /// fewest resources, the present one, the first.
    private func choose(_ item: Int, preferring preferred: Int?) -> (node: Int, reason: ChoiceReason)? {
        let row = rows.row(item)
        let present = present(item)
        var best: Int?
        var reason = ChoiceReason.onlyUsableNode
        for node in input.nodes.indices where row[row.startIndex + node].value >= 0 {
            guard let leader = best else {
                best = node
                continue
            }
            let (isBetter, why) = compare(node, with: leader, for: item, present)
            // The weakest distinction that the winner ever needed is the one worth telling.
            reason = isBetter ? why : max(reason, why)
            if isBetter { best = node }
        }
        guard let best else { return nil }
        let score = row[row.startIndex + best]
        if let node: Int = input.resources[items[item].resource].destination, row[row.startIndex + node] == .infinity {
            return (node, min(reason, .highestScore))
        }
        if let preferred, preferred != best, row[row.startIndex + preferred] >= score {
            return (preferred, .alreadyThere)
        }
        if score.value > 0, let present, present != best, row[row.startIndex + present] == score, !isUnique(item) {
            return (present, .alreadyThere)
        }
        return (best, reason)
    }

    private func isUnique(_ item: Int) -> Bool {
        items[item].parent >= 0 && copying(items[item].parent)?.isUnique ?? false
    }

    /// Whether a node is better for an item than another one, and by what.
    func compare(
        _ node: Int,
        with other: Int,
        for item: Int,
        _ present: Int?
    ) -> (isBetter: Bool, reason: ChoiceReason) {
        let scores = (rows.score(item, node), rows.score(item, other))
        if scores.0 != scores.1 { return (scores.0 > scores.1, .highestScore) }
        if input.strategy == .minimal { return (node < other, .lowestNumber) }
        let difference = input.strategy == .balanced ? roomDifference(node, other) : 0
        if difference != 0 { return (difference > 0, .mostRoom) }
        if load[node] != load[other] { return (load[node] < load[other], .fewestResources) }
        if node == present || other == present { return (node == present, .alreadyThere) }
        return (node < other, .lowestNumber)
    }

    /// The present node of a resource that nobody can take, if nothing but failures speaks against it there.
    ///
    /// A resource that runs, or that its node still restarts with growing pauses, serves better than a stopped one.
    private func refuge(of item: Int) -> Int? {
        guard let place = items[item].places.first, place.role != .stopped, isUsable[place.node] else { return nil }
        var hasFailed = false
        var score = Score(0)
        for term in rows.terms(of: item) where (Int(term.node) == place.node) != term.isElsewhere {
            switch term.cause {
            case .failures: hasFailed = true
            case .obstacle: return nil
            case .ordered, .follower: break
            default: score = score + term.score
            }
        }
        return hasFailed && score.value >= 0 ? place.node : nil
    }
}
