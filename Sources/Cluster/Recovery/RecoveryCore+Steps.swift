import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Orders with a stop or a demotion in them (`StepOrder`).
///
/// The leader keeps them, also between resources of one node. So they are about what it decides: a node that restarts what has
/// failed waits for nothing, and one without quorum keeps only the orders between its own stops.
extension RecoveryCore {
    /// What has to stop before a unit may be given to a node.
    func step(beforeStarting unit: ResourceName, _ round: Round) -> BlockReason? {
        sequence?.steps.before(starting: unit).first { order in
            order.firsts.contains { first in
                isStopAwaited(first, by: order, round)
                    || order.isMandatory && round.standing?.lingering.contains(first) == true
            }
        }.map { .waitsForOrder($0.first, order: $0.id) }
    }

    /// What has to stop before a unit may be taken from its node.
    func step(beforeStopping unit: ResourceName, _ round: Round) -> BlockReason? {
        sequence?.steps.before(stopping: unit).first { order in
            order.awaitsStop && order.firsts.contains { isStopAwaited($0, by: order, round) }
        }.map { .waitsForOrder($0.first, order: $0.id) }
    }

    /// Whether a unit is to stop on a node that is heard, and has not yet.
    private func isStopAwaited(_ unit: ResourceName, by order: StepOrder, _ round: Round) -> Bool {
        guard let standing = round.standing, standing.active.contains(unit),
            standing.leaving.contains(unit) || standing.paused.contains(unit),
            let node = round.state.assignments[unit]?.node
        else { return false }
        return order.isMandatory || report(of: unit, on: node)?.state != .unknown
    }

    // MARK: Stops that wait for starts

    /// What is to stop and stays for now, since something else has to run first.
    ///
    /// That may never come, so nothing is stopped meanwhile that only would be for its sake. Of two that wait for each other one
    /// stays, which lets the other go.
    func keptUntilOthersStart(
        _ sequence: StartSequence,
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        _ round: Round
    ) -> [ResourceName: BlockReason] {
        guard let standing = round.standing, !standing.leaving.isEmpty else { return [:] }
        var kept: [ResourceName: BlockReason] = [:]
        for unit in sequence.names where standing.leaving.contains(unit) {
            for order in sequence.steps.before(stopping: unit) where !order.awaitsStop && kept[unit] == nil {
                guard !order.firsts.contains(where: { standing.running.contains($0) || kept[$0] != nil }),
                    let company = company(of: unit, graph, plan, round)
                else { continue }
                let isAwaited = order.firsts.contains { first in
                    (order.isMandatory || isAboutToStart(first, graph, plan, round))
                        && !waits(first, forOneOf: company.union(kept.keys), graph, plan, round)
                }
                guard isAwaited else { continue }
                for other in company where kept[other] == nil { kept[other] = .waitsForResource(unit) }
                kept[unit] = .waitsForOrder(order.first, order: order.id)
            }
        }
        return kept
    }

    /// What would leave a node and stays if a unit does: itself, what it must run with, and what would move with those.
    ///
    /// - Returns: Nil where the unit, or what it must run with, cannot go on.
    private func company(
        of unit: ResourceName,
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        _ round: Round
    ) -> Set<ResourceName>? {
        guard let standing = round.standing, let node = round.state.assignments[unit]?.node,
            report(of: node)?.leaving != true
        else { return nil }
        func canGoOn(_ unit: ResourceName) -> Bool {
            guard let assignment = round.state.assignments[unit], assignment.node == node else { return false }
            return runState(of: unit, assignment) == .running && !standing.paused.contains(unit)
                && !withdrawals.contains(unit, assignment) && !mustStop(unit, assignment, round.state)
        }
        func needs(_ unit: ResourceName) -> Set<ResourceName> {
            Precedence.reached(from: [unit]) { graph.mandatoryPrimaries(of: $0, on: node, in: round.state) }
        }
        guard needs(unit).allSatisfy(canGoOn) else { return nil }
        return Precedence.reached(from: [unit]) { member in
            let followers = graph.mandatoryFollowers(of: member)
                .filter { plan.node(of: $0) != nil && needs($0).allSatisfy(canGoOn) }
            return (followers + needs(member)).filter(standing.leaving.contains)
        }
    }

    /// Whether a unit cannot start before one of some others has stopped: then the order that closes this circle gives way.
    private func waits(
        _ unit: ResourceName,
        forOneOf others: Set<ResourceName>,
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        _ round: Round
    ) -> Bool {
        guard let sequence, let standing = round.standing else { return false }
        let places = round.state.assignments.mapValues(\.node)
        let awaited = Precedence.reached(from: [unit]) { next in
            guard let target = plan.node(of: next), !standing.running.contains(next) else { return [] }
            var result = graph.mandatoryPrimaries(of: next, on: target) { plan.node(of: $0) == target }
            result += graph.mandatoryFollowers(of: next)
            result += graph.mandatoryOpponents(of: next, on: target).filter { places[$0] == target }
            result += sequence.orders(before: next).filter { $0.kind == .mandatory }.flatMap(\.firsts)
            if case .waitsForResource(let other) = roomObstacle(to: next, at: target, places, plan) {
                result.append(other)
            }
            return result
        }
        return !awaited.isDisjoint(with: others)
    }

    /// Whether a unit is on its way to a node, and nothing is in that way.
    private func isAboutToStart(
        _ unit: ResourceName,
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        _ round: Round
    ) -> Bool {
        guard let standing = round.standing, let target = plan.node(of: unit),
            round.state.failures[unit]?[target] == nil, round.state.configuration.isManaged(unit, on: target)
        else { return false }
        if isInMotion(unit, besides: nil, round) { return true }
        if let assignment = round.state.assignments[unit] {
            if standing.leaving.contains(unit), runState(of: unit, assignment) == .running { return true }
            guard isHeard(assignment.node, round.state), !standing.active.contains(unit) else { return false }
        }
        return hindrance(to: unit, at: target, round.state.assignments.mapValues(\.node), graph, plan, round) == nil
    }
}
