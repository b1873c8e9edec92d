import ClusterModel

/// How a resource goes where what it follows has gone.
extension Scheduler {
    /// Places an item's primaries, and adds the scores of its colocations with them.
    ///
    /// An optional anti-colocation that would leave the item no node is ignored.
    mutating func followPrimaries(of item: Int) {
        let all: [Int] = primaries[item]
        let optional: [Int] = all.filter { isOptionalAntiColocation($0) && !isAdviceToPart($0) }
        let memory = optional.isEmpty ? nil : rows.memory(of: item)
        for edge in all {
            if isAdviceToPart(edge) { place(edges[edge].primary) } else { apply(edge, to: item) }
        }
        // A later mandatory colocation may have left only the nodes that an optional one had ruled out.
        if let memory, !rows.isUsable(item) {
            rows.restore(item, memory)
            for edge in all.filter({ !isOptionalAntiColocation($0) }) + optional { apply(edge, to: item) }
        }
        let apart: [Int] = all.filter(isAdviceToPart)
        if !apart.isEmpty { part(item, by: apart) }
    }

    private mutating func apply(_ edge: Int, to item: Int) {
        let mayYield: Bool = isOptionalAntiColocation(edge) || edges[edge].followerRole == .promoted
        let memory = mayYield ? rows.memory(of: item) : nil
        place(edges[edge].primary)
        follow(edge, edges[edge].primary, item)
        if let memory, !rows.isUsable(item) { rows.restore(item, memory) }
    }

    private mutating func follow(_ edge: Int, _ primary: Int, _ item: Int) {
        guard items[primary].progress == .done else { return }
        switch items[primary].kind {
        case .primitive: followPrimitive(edge, primary, item)
        case .group:
            let members = items[primary].members
            // All of a group must run for what must run with it; for advice it is enough that it has begun.
            if let member = edges[edge].score == .infinity ? members.last : members.first { follow(edge, member, item) }
        case .clone: followClone(edge, primary, item)
        }
    }

    /// Whether the roles that a colocation is about are those that the two have (or, for what runs apart, have not).
    private func concerns(_ edge: Edge, _ primary: Int, _ item: Int) -> Bool {
        let roles = [(edge.followerRole, nextRole(item)), (edge.primaryRole, nextRole(primary))]
        return roles.allSatisfy { wanted, next in wanted.map { ($0 == next) == (edge.score.value > 0) } ?? true }
    }

    /// The role that an item was given, or may have at most.
    private func nextRole(_ item: Int) -> ResourceRole {
        items[item].progress == .done ? items[item].role : input.resources[items[item].resource].targetRole ?? .started
    }

    private mutating func followPrimitive(_ edge: Int, _ primary: Int, _ item: Int) {
        let colocation = edges[edge]
        guard concerns(colocation, primary, item) else { return }
        let cause = ScheduleCause.colocation(colocation.constraint)
        guard let target = items[primary].node else {
            if colocation.score == .infinity {
                rows.addEverywhere(.minusInfinity, item, cause)
            } else if colocation.score.value > 0 {
                addUnlessItStops(Score(-Int(colocation.score.value)), item, on: nil, cause)
            }
            return
        }
        switch colocation.score {
        case .infinity: rows.add(.minusInfinity, item, exceptOn: target, cause)
        case .minusInfinity: rows.add(.minusInfinity, item, target, cause)
        default: addUnlessItStops(colocation.score, item, on: target, cause)
        }
    }

    /// Adds advice about a node, or all, unless nothing would be left.
    private mutating func addUnlessItStops(_ score: Score, _ item: Int, on node: Int?, _ cause: ScheduleCause) {
        let memory = rows.memory(of: item)
        if let node { rows.add(score, item, node, cause) } else { rows.addEverywhere(score, item, cause) }
        if !rows.isUsable(item) { rows.restore(item, memory) }
    }

    private mutating func followClone(_ edge: Int, _ clone: Int, _ item: Int) {
        let colocation = edges[edge]
        if let role = colocation.primaryRole, copying(clone)?.promoted != nil {
            return followRole(role, colocation, clone, item)
        }
        let cause = ScheduleCause.colocation(colocation.constraint)
        var copies = items[clone].members.filter { items[$0].node != nil }
        if colocation.score == .infinity { copies.removeAll { !isWhole($0) } }
        if colocation.score != .minusInfinity, isPaired(colocation.follower, with: clone) {
            if let copy = partner(of: item, among: copies) {
                follow(edge, copy, item)
            } else if colocation.score == .infinity {
                rows.addEverywhere(.minusInfinity, item, cause)
            }
            return
        }
        guard colocation.score == .infinity else {
            // A copy that found no node speaks against all of them.
            for copy in items[clone].members { follow(edge, copy, item) }
            return
        }
        let nodes = Set(copies.compactMap { isStuck($0) || isHeld($0, of: clone) ? nil : items[$0].node })
        for node in input.nodes.indices where !nodes.contains(node) { rows.add(.minusInfinity, item, node, cause) }
    }

    /// Follows those copies of a clone that have a role.
    ///
    /// What must be there prefers the nodes that the copies prefer, too.
    private mutating func followRole(_ role: ResourceRole, _ colocation: Edge, _ clone: Int, _ item: Int) {
        let cause = ScheduleCause.colocation(colocation.constraint)
        let copies = items[clone].members.filter { items[$0].node != nil && items[$0].role == role }
        guard colocation.score == .infinity else {
            for copy in copies { if let node = items[copy].node { rows.add(colocation.score, item, node, cause) } }
            return
        }
        // Which of the follower's copies is promoted is decided later.
        if colocation.followerRole == .promoted, role == .promoted { return }
        for node in input.nodes.indices {
            let copy = copies.last { items[$0].node == node }
            rows.add(copy.map { rows.score(primitives(of: $0)[0], node) } ?? .minusInfinity, item, node, cause)
        }
    }

    /// Whether something in an item waits for an operator.
    func isStuck(_ item: Int) -> Bool { primitives(of: item).contains { items[$0].isBlocked } }

    /// Whether everything in an item got a node: the last members of a group may be left out.
    private func isWhole(_ item: Int) -> Bool { primitives(of: item).allSatisfy { items[$0].node != nil } }

    /// Whether copies of a clone look only at the copy of another one on their own node.
    func isPaired(_ follower: Int, with clone: Int) -> Bool {
        guard let one = copying(follower), let other = copying(clone) else { return false }
        return one.isInterleaved && one.maximumPerNode == other.maximumPerNode
    }

    /// Of the copies of another clone, the one on the node that is best for an item.
    private func partner(of item: Int, among copies: [Int]) -> Int? {
        let copies = copies.filter { !isStuck($0) }
        if let node = items[item].node { return copies.first { items[$0].node == node } }
        return copies.min { left, right in
            guard let one = items[left].node, let other = items[right].node, one != other else { return false }
            return compare(one, with: other, for: item, nil).isBetter
        }
    }
}
