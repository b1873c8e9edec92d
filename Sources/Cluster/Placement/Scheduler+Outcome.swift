import ClusterModel

/// What becomes of a schedule when it is carried out: what cannot start, and what then cannot run either.
extension Scheduler {
    /// Something that has to be done before something else can be.
    struct Need {
        /// What says so.
        let cause: ScheduleObstacle
        let first: [Int]
        let then: Int
        /// How many of the first it takes; nil for all.
        var minimum: Int?
        var firstAction = OrderAction.start
        var thenAction = OrderAction.start
        /// Whether it holds for what runs already, too.
        var isSymmetrical = true

        init(cause: ScheduleObstacle, first: [Int], then: Int) {
            self.cause = cause
            self.first = first
            self.then = then
        }
    }

    /// Finds out what runs in the end.
    mutating func carryOut() {
        outcomes = items.map { Outcome(isUp: $0.kind == .primitive && $0.node != nil, role: $0.role) }
        connectOrders()
        var open: [Int] = []
        var check = Array(needs.indices)
        while !check.isEmpty || !open.isEmpty {
            while let item = open.popLast() { check += waiting[item] }
            guard let need = check.popLast() else { continue }
            for item in primitives(of: needs[need].then) where !isSatisfied(needs[need], for: item) {
                if hold(item, back: need) { open.append(item) }
            }
        }
    }

    private mutating func connectOrders() {
        for group in items where group.kind == .group {
            for (one, next) in zip(group.members, group.members.dropFirst()) {
                connect(Need(cause: .group, first: [one], then: next))
            }
        }
        for (position, order) in input.orders.enumerated() {
            var need = Need(cause: .order(position), first: order.first.map { itemOf[$0] }, then: itemOf[order.then])
            need.minimum = order.minimum
            need.firstAction = order.firstAction
            need.thenAction = order.thenAction
            need.isSymmetrical = order.isSymmetrical
            connect(need)
        }
        // What must run with something that cannot start cannot start either; a group leaves that to its last member.
        for edge in edges where edge.score == .infinity && items[edge.primary].kind != .group {
            guard let position = edge.constraint, items[edge.primary].parent < 0 else { continue }
            var need = Need(cause: .colocation(position), first: [edge.primary], then: edge.follower)
            need.firstAction = edge.primaryRole == .promoted ? .promote : .start
            need.thenAction = edge.followerRole == .promoted ? .promote : .start
            needs.append(need)
        }
        waiting = Array(repeating: [], count: items.count)
        for (position, need) in needs.enumerated() {
            for item in need.first.flatMap({ primitives(of: $0) }) { waiting[item].append(position) }
        }
    }

    /// Adds an order, and its reverse: what started later stops first.
    private mutating func connect(_ need: Need) {
        needs.append(need)
        guard need.isSymmetrical, need.firstAction == .start, need.thenAction == .start, need.minimum == nil else {
            return
        }
        for first in need.first {
            var reverse = Need(cause: need.cause, first: [need.then], then: first)
            (reverse.firstAction, reverse.thenAction, reverse.isSymmetrical) = (.stop, .stop, false)
            needs.append(reverse)
        }
    }

    private func isSatisfied(_ need: Need, for item: Int) -> Bool {
        if case .colocation = need.cause {
            return need.first.allSatisfy { canReach(need.firstAction, $0, beside: items[item].node) }
        }
        let minimum = need.minimum ?? need.first.count
        return need.first.count { isDone(need.firstAction, $0, need, for: item) } >= minimum
    }

    /// Whether a primary reaches what was planned for it; of a clone, the instance on the dependent's node counts.
    ///
    /// A primary without a node has already been taken into account by the scores.
    private func canReach(_ action: OrderAction, _ item: Int, beside node: Int?) -> Bool {
        let placed: [Int] = (items[item].kind == .clone ? items[item].members : [item]).filter { items[$0].node != nil }
        let local: [Int] = placed.filter { items[$0].node == node }
        return placed.isEmpty
            || (local.isEmpty ? placed : local).contains { instance in
                if action == .start { return isUp(instance) }
                return primitives(of: instance).contains { outcomes[$0].isUp && outcomes[$0].role == .promoted }
            }
    }

    /// Whether all parts of an item that were given a node run there.
    func isUp(_ item: Int) -> Bool { primitives(of: item).allSatisfy { items[$0].node == nil || outcomes[$0].isUp } }

    private func isDone(_ action: OrderAction, _ first: Int, _ need: Need, for item: Int) -> Bool {
        switch items[first].kind {
        case .group: return items[first].members.allSatisfy { isDone(action, $0, need, for: item) }
        case .clone:
            let copies = items[first].members
            if action == .stop || action == .demote {
                return copies.allSatisfy { isDone(action, $0, need, for: item) }
            }
            if need.minimum == nil, copying(first)?.minimum == 0, isPaired(need.then, with: first) {
                guard let copy = copies.first(where: { items[$0].node == items[item].node }) else {
                    return !need.isSymmetrical
                }
                return isDone(action, copy, need, for: item)
            }
            let minimum = max(1, copying(first)?.minimum ?? 1)
            return copies.count { items[$0].node != nil && isDone(action, $0, need, for: item) } >= minimum
        case .primitive:
            switch action {
            case .start: return outcomes[first].isUp && !items[first].isBlocked && !outcomes[first].isBehind
            case .promote: return outcomes[first].isUp && outcomes[first].role == .promoted
            case .stop, .demote: return items[first].places.isEmpty || canStop(first, need.cause)
            }
        }
    }

    /// Whether something can stop before something else does: only the members of a group wait for one that is merely
    /// not managed.
    private func canStop(_ item: Int, _ cause: ScheduleObstacle) -> Bool {
        !items[item].isBlocked && (items[item].isManaged || cause != .group) && !outcomes[item].staysPut
    }

    /// Applies an order that is not satisfied.
    ///
    /// - Returns: Whether that changed anything.
    private mutating func hold(_ item: Int, back need: Int) -> Bool {
        let order = needs[need]
        guard items[item].isManaged else {
            guard order.thenAction == .start, order.isSymmetrical, !outcomes[item].isBehind else { return false }
            outcomes[item].isBehind = true
            return true
        }
        if order.thenAction == .stop {
            guard !items[item].places.isEmpty, !outcomes[item].staysPut else { return false }
            outcomes[item].staysPut = true
            if !items[item].places.contains(where: { $0.node == items[item].node }) { outcomes[item].isUp = false }
            return true
        }
        guard outcomes[item].isUp else { return false }
        let isThere = items[item].places.contains { $0.node == items[item].node && !$0.isBlocked }
        switch order.thenAction {
        case .start:
            if isThere, !order.isSymmetrical { return false }
            outcomes[item].isUp = false
        case .promote:
            guard outcomes[item].role == .promoted else { return false }
            if !order.isSymmetrical, items[item].presentRole == .promoted { return false }
            outcomes[item].role = .unpromoted
        case .stop, .demote: return false
        }
        outcomes[item].obstacle = order.cause
        return true
    }
}
