import ClusterModel
import LoadBalancerModel
import Placement
import Primitives
import ReplicatedState

/// Planned stops (protocol level 3): restarts, and the drain of load-balanced servers that precedes a stop.
extension RecoveryCore {
    /// The units to restart now.
    ///
    /// The instances of a clone take turns, node by node.
    func dueRestarts(_ plan: PlacementPlan, _ state: ClusterState) -> Set<ResourceName> {
        var pending: [ResourceName] = state.assignments.compactMap { $0.value.restart == true ? $0.key : nil }
        for index in nodes.indices {
            for known in nodes.values[index].report?.resources ?? [] where known.needsRestart == true {
                if state.assignments[known.resource]?.epoch == known.epoch { pending.append(known.resource) }
            }
        }
        if pending.isEmpty { return [] }
        var due: Set<ResourceName> = []
        var byClone: [ResourceClone: [ResourceName: Assignment]] = [:]
        for unit in pending {
            guard let assignment = state.assignments[unit], isAtHome(assignment, assignment.node),
                !isHandsOff(unit, assignment.node, state)
            else { continue }
            if let clone = UnitName.resource(ofCopy: unit).flatMap(state.configuration.clone) {
                byClone[clone, default: [:]][unit] = assignment
            } else {
                due.insert(unit)
            }
        }
        for (clone, units) in byClone {
            let begun: [NodeID] = units.compactMap { unit, assignment in
                let isUntouched: Bool =
                    assignment.drain == nil && !withdrawals.contains(unit, assignment)
                    && runState(of: unit, assignment) == .running
                return isUntouched ? nil : assignment.node
            }
            let last: NodeID? = units.values.map(\.node).max()
            let next: NodeID? = begun.isEmpty && isAtRest(clone, next: last, plan, state) ? last : nil
            due.formUnion(units.filter { $0.value.node == next || begun.contains($0.value.node) }.keys)
        }
        // The leader announces the demotion that precedes the stop.
        for (role, given) in state.assignments where UnitName.isPromotion(role) {
            let name: ResourceName = UnitName.configured(role)
            let clone: ResourceClone? = state.configuration.clone(of: name)
            guard ClonePhases.apply(to: clone, level: state.protocolLevel) else { continue }
            if due.contains(state.configuration.unit(of: name, on: given.node)) { due.insert(role) }
        }
        return due
    }

    /// Whether no instance of a clone is about to start.
    ///
    /// One that has failed is not waited for, nor the promoted role of the node that is next: its restart begins with
    /// the demotion.
    private func isAtRest(_ clone: ResourceClone, next: NodeID?, _ plan: PlacementPlan, _ state: ClusterState) -> Bool {
        state.configuration.copiedResources(of: clone).flatMap(state.configuration.unitNames).allSatisfy { unit in
            guard let target = plan.node(of: unit), state.failures[unit]?[target] == nil else { return true }
            if UnitName.isPromotion(unit), target == next { return true }
            guard let assignment = state.assignments[unit] else { return false }
            return !isHeard(assignment.node, state) || runState(of: unit, assignment) == .running
        }
    }

    /// Begins and cancels drains.
    ///
    /// - Returns: The units whose stop waits for a drain: their own, or that of a unit which they run with.
    mutating func decideDrains(
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        _ round: inout Round
    ) -> Set<ResourceName> {
        let state: ClusterState = round.state
        guard state.protocolLevel >= 3,
            !state.configuration.listeners.isEmpty || !drains.isIdle || state.lastDrain != nil
        else { return [] }
        let leaving: [ResourceName] = state.assignments.filter { isLeaving($0, $1, graph, plan, round) }.keys.sorted()
        drains.update(leaving: leaving, state, now: round.now)
        let staying: [ResourceName] = state.assignments.filter { $1.drain != nil && !leaving.contains($0) }.keys
            .sorted()
        for unit in staying {
            guard let assignment = state.assignments[unit], isHeard(assignment.node, state),
                runState(of: unit, assignment) == .running
            else { continue }
            want(.drain(assignment.epoch, nil), .drain(resource: unit, epoch: assignment.epoch, scope: nil), &round)
        }
        var waiting: Set<ResourceName> = []
        for unit in leaving {
            guard let assignment = state.assignments[unit], awaitsDrain(unit, assignment, graph, &round) else {
                continue
            }
            waiting.formUnion(
                Precedence.reached(from: [unit]) { member in
                    let neighbours: [ResourceName] =
                        graph.mandatoryPrimaries(of: member, on: assignment.node, in: state)
                        + graph.mandatoryFollowers(of: member, on: assignment.node)
                    return neighbours.filter { state.assignments[$0]?.node == assignment.node }
                }
            )
        }
        return waiting
    }

    private func isLeaving(
        _ unit: ResourceName,
        _ assignment: Assignment,
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        _ round: Round
    ) -> Bool {
        guard isAtHome(assignment, assignment.node), round.standing?.kept[unit] == nil,
            round.standing?.paused.contains(unit) == true || isToLeave(unit, assignment, graph, plan, round)
        else { return false }
        return !isHandsOff(unit, assignment.node, round.state)
    }

    private mutating func awaitsDrain(
        _ unit: ResourceName,
        _ assignment: Assignment,
        _ graph: ColocationGraph,
        _ round: inout Round
    ) -> Bool {
        let timeout: Duration = round.state.configuration.properties.effectiveDrainTimeout.duration
        guard timeout > .zero, !withdrawals.contains(unit, assignment), isPlanned(unit, assignment, graph, round),
            let scope = drainScope(of: unit, on: assignment.node, round.state)
        else { return false }
        guard let drain = assignment.drain, drain.scope == scope else {
            want(.drain(assignment.epoch, scope), .drain(resource: unit, epoch: assignment.epoch, scope: scope), &round)
            return !drains.isSkipped(unit, assignment)
        }
        let deadline: Instant = drains.deadline(of: drain, timeout: timeout, now: round.now)
        guard !drains.isSkipped(unit, assignment) else { return false }
        let isBusy: Bool = nodes.values.contains { $0.holdsLease && $0.report?.drainedThrough ?? 0 < drain.id }
        return isBusy && !round.isDue(deadline)
    }

    /// Whether a unit works and only has to make way.
    ///
    /// A drain must not delay the recovery from a fault.
    private func isPlanned(
        _ unit: ResourceName,
        _ assignment: Assignment,
        _ graph: ColocationGraph,
        _ round: Round
    ) -> Bool {
        let state: ClusterState = round.state
        guard nodes[assignment.node]?.holdsLease == true, !mustStop(unit, assignment, state) else { return false }
        func works(_ other: ResourceName) -> Bool {
            guard let given = state.assignments[other], isHeard(given.node, state) else { return false }
            return runState(of: other, given) == .running && report(of: given.node)?.obstacles?[other] == nil
                && plan?.leavingUnready.contains(other) != true
        }
        let needed: Set<ResourceName> = Precedence.reached(from: [unit]) {
            graph.mandatoryPrimaries(of: $0, on: assignment.node, in: state)
        }
        return needed.allSatisfy { member in
            guard works(member) else { return false }
            return (sequence?.orders(before: member) ?? []).allSatisfy { order in
                order.kind != .mandatory || !order.symmetrical || order.firsts.count(where: works) >= order.minimum
            }
        }
    }

    /// Which servers a stop affects; nil for none.
    ///
    /// A virtual IP is drained by its own node, as the first part of its stop.
    private func drainScope(of unit: ResourceName, on node: NodeID, _ state: ClusterState) -> AssignmentDrain.Scope? {
        guard state.configuration.listeners.contains(where: { !$0.servers.isEmpty }),
            state.configuration.resource(named: unit)?.isAddress != true
        else { return nil }
        let isEvacuated: Bool =
            state.configuration.node(node)?.standby == true || plan?.input.nodes[node] == .unavailable(.leaving)
        if isEvacuated { return .node }
        return servingResources.contains(UnitName.resource(ofCopy: unit) ?? unit) ? .resource : nil
    }
}
