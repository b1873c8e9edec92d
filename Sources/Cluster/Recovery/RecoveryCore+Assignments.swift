import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Giving resources to nodes and taking them back.
extension RecoveryCore {
    /// One round over all resources: withdraw what should be elsewhere, release what is down, assign what can start.
    ///
    /// Release and assignment of a recovery are proposed together, which saves a round trip.
    mutating func decideAssignments(_ round: inout Round) {
        guard let graph, let plan else { return }
        failureTimers.forgetEndedPauses(round.state)
        round.restarts = dueRestarts(plan, round.state)
        round.undecided = awaitingAdoptions(graph, round)
        weighOrders(graph, plan, &round)
        let draining = decideDrains(graph, plan, &round)
        var held = round.state.assignments
        for (resource, assignment) in inStopOrder(round) {
            // Held as it is, whatever the plan says, until the operator gives it back.
            if isHandsOff(resource, assignment.node, round.state) || round.undecided.contains(resource) { continue }
            if round.adoptable.contains(resource) {
                round.conditions.append(.blocked(resource, .waitsForProbe(assignment.node)))
                continue
            }
            if isBlockedAsDouble(resource, round.state), let astray = stray(of: resource, round.state) {
                round.conditions.append(.blocked(resource, .multipleActive(astray)))
                continue
            }
            if staysWithLostNode(resource, assignment, round.state) { continue }
            let target = plan.node(of: resource)
            if let blocked = blockedReport(of: resource, assignment, round.state) {
                guard round.state.hasForgotten(blocked, on: assignment.node) else {
                    round.conditions.append(.blocked(resource, .leftAfterFailure(assignment.node)))
                    continue
                }
                if isAtHome(assignment, target), round.standing?.paused.contains(resource) != true {
                    held[resource] = nil  // With a new epoch, the node monitors it again.
                    continue
                }
            }
            guard let reason = activity(of: resource, assignment, &round) else {
                settle(resource, assignment, target: target, &held, &round)
                continue
            }
            let isPaused = round.standing?.paused.contains(resource) == true || round.restarts.contains(resource)
            let mustStop = mustStop(resource, assignment, round.state)
            guard mustStop || isPaused || !isAtHome(assignment, target) else {
                if withdrawals.revocable.contains(resource) { held[resource] = nil }  // A new epoch calls the move off.
                noteProbeWaits(of: resource, assignment, reason, &round)
                continue
            }
            if let obstacle = stopObstacle(to: resource, assignment, graph, &round) {
                round.conditions.append(.blocked(resource, obstacle))
                continue
            }
            if !mustStop, draining.contains(resource), !withdrawals.contains(resource, assignment) {
                round.standing?.heldBack.insert(resource)
                round.conditions.append(.blocked(resource, .waitsForDrain(assignment.node)))
                continue
            }
            // Who cannot be told to stop keeps it, and need not start it anew if he is heard again before it is released.
            let isReachable = nodes[assignment.node]?.isLost != true
            let isInVain: Bool = target.map { isObstructed(resource, at: $0, graph, round.state) } ?? false
            if isReachable, mustStop || isPaused || !isInVain {
                if !mustStop, let told = untold(of: resource, assignment, graph, round.state, now: round.now) {
                    round.conditions.append(.blocked(resource, .waitsForNotification(told)))
                    continue
                }
                withdraw(resource, assignment, target: target)
            } else if isReachable, let wait: BlockReason = survey.obstacle(to: resource) {
                round.conditions.append(.blocked(resource, wait))
                continue
            }
            round.conditions.append(.blocked(resource, reason))
        }
        withdrawals.noteDeferred(round)
        assign(held, graph, plan, &round)
        yieldToOtherManagers(&round)
    }

    /// Reports what another manager has, and releases it once it is down here, so that the other one can serve it.
    private mutating func yieldToOtherManagers(_ round: inout Round) {
        for unit in survey.isQuiet ? [] : startOrder where survey.isManagedElsewhere(unit) {
            if let reason: BlockReason = survey.obstacle(to: unit) { round.conditions.append(.blocked(unit, reason)) }
            guard let given: Assignment = round.state.assignments[unit], activity(of: unit, given, &round) == nil else {
                continue
            }
            release(unit, given, target: nil, &round)
        }
    }

    /// Reports the probes that keep a resource from starting on its assigned node.
    private func noteProbeWaits(of unit: ResourceName, _ given: Assignment, _ reason: BlockReason, _ round: inout Round)
    {
        if case .probeFailed = reason { round.conditions.append(.blocked(unit, reason)) }
        guard let wait: BlockReason = survey.obstacle(to: unit), runState(of: unit, given) != .running else { return }
        round.conditions.append(.blocked(unit, wait))
    }

    /// Whether an assignment is where the plan wants it, for the node's present incarnation.
    func isAtHome(_ assignment: Assignment, _ target: NodeID?) -> Bool {
        assignment.node == target && present(assignment.node)?.incarnation == assignment.incarnation
    }

    /// Whether a copy is on a node that is lost or to be powered off: nobody waits for it, and it may go on if the node is
    /// heard again before that.
    private func staysWithLostNode(_ unit: ResourceName, _ assignment: Assignment, _ state: ClusterState) -> Bool {
        guard state.configuration.clones != nil,
            nodes[assignment.node]?.isLost == true || isBeingFenced(assignment.node, state),
            let known = state.configuration.resource(named: unit)
        else { return false }
        return known.copy?.node == assignment.node && known.enabled
    }

    /// Whether an assigned resource is left to the operator; a node that leaves is ordered to give everything up.
    func isHandsOff(_ resource: ResourceName, _ node: NodeID, _ state: ClusterState) -> Bool {
        (!state.configuration.isManaged(resource, on: node) || survey.isManagedElsewhere(resource))
            && report(of: node)?.leaving != true
    }

    /// Deals with an assigned resource that certainly is not active: it is given to the same node anew, or released.
    private mutating func settle(
        _ resource: ResourceName,
        _ assignment: Assignment,
        target: NodeID?,
        _ held: inout [ResourceName: Assignment],
        _ round: inout Round
    ) {
        if isAtHome(assignment, target), !round.state.mustStayStopped(resource) {
            if mustPause(resource, assignment, &round) {
                round.conditions.append(.blocked(resource, .pausesAfterFailure(assignment.node)))
            } else {
                // A fresh epoch for the same node needs no release in between.
                held[resource] = nil
            }
            return
        }
        held[resource] = nil
        release(resource, assignment, target: target, &round)
    }

    /// Ends the assignment of a resource that certainly is not active.
    private mutating func release(
        _ resource: ResourceName,
        _ assignment: Assignment,
        target: NodeID?,
        _ round: inout Round
    ) {
        // The end of a fence or a leave releases by itself.
        if fencer.isVerifiedOff(assignment.node, assignment.incarnation) { return }
        // Once that is proposed it may be applied at any moment: should the node be back before, it must not be ordered to
        // run what others may start.
        withdraw(resource, assignment, target: target)
        want(
            .release(resource, assignment.epoch),
            .release(resource: resource, epoch: assignment.epoch),
            &round
        )
    }

    private mutating func withdraw(_ resource: ResourceName, _ assignment: Assignment, target: NodeID?) {
        let isForGood = target != assignment.node && present(assignment.node)?.incarnation == assignment.incarnation
        let isUrgent: Bool = plan?.leavingUnready.contains(resource) == true
        withdrawals.insert(resource, assignment, isForGood: isForGood, isUrgent: isUrgent)
    }

    /// Whether a start at the target could not follow the stop: what the resource must run with is held elsewhere by a
    /// node that does not answer, or something of it runs astray.
    func isObstructed(
        _ resource: ResourceName,
        at target: NodeID,
        _ graph: ColocationGraph,
        _ state: ClusterState
    ) -> Bool {
        if let astray = stray(of: resource, state), astray != target { return true }
        if survey.obstacle(to: resource) != nil, state.assignments[resource]?.node != target { return true }
        func primaries(of unit: ResourceName) -> [ResourceName] {
            graph.mandatoryPrimaries(of: unit, on: target) { plan?.node(of: $0) == target }
        }
        return Precedence.reached(from: primaries(of: resource), by: primaries).contains { primary in
            state.assignments[primary].map {
                $0.node != target && (!isHeard($0.node, state) || survey.obstacle(to: primary) != nil)
            } ?? false
        }
    }

    private mutating func assign(
        _ held: [ResourceName: Assignment],
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        _ round: inout Round
    ) {
        keepAssignmentsUnderWay(held, round.now)
        var places: [ResourceName: NodeID] = held.mapValues(\.node).merging(underWay) { $1 }
        var former: [ResourceName: ResourceName]?
        var batch: [NewAssignment] = []
        for resource in startOrder where places[resource] == nil {
            guard let target = plan.node(of: resource) else { continue }
            guard round.state.configuration.isManaged(resource, on: target), !survey.isManagedElsewhere(resource)
            else { continue }
            let known = former ?? formerNames(places, round.state)
            former = known
            let rest = known[UnitName.resource(ofCopy: resource) ?? resource].map(BlockReason.waitsForResource)
            let obstacle = rest ?? hindrance(to: resource, at: target, places, graph, plan, round)
            if let obstacle = obstacle ?? notifier.silence(before: resource, at: target, round.state, now: round.now) {
                round.conditions.append(.blocked(resource, obstacle))
                // It may wait for long, and is in the way of others where it was. After on-fail=block it may still run.
                if round.standing != nil, let idle = round.state.assignments[resource],
                    activity(of: resource, idle, &round) == nil
                {
                    release(resource, idle, target: target, &round)
                }
                continue
            }
            guard let present = present(target), round.state.incarnations[target] == present.incarnation,
                takes(resource, target, plan)
            else { continue }
            places[resource] = target
            underWay[resource] = target
            guard proposals.want(.assign(resource), now: round.now) else { continue }
            batch.append(NewAssignment(resource: resource, node: target, incarnation: present.incarnation))
        }
        if !batch.isEmpty { round.effects.append(.propose(.assign(batch))) }
    }

    /// Whether a node can be given now what the plan has for it.
    ///
    /// The plan promotes the best copy also on a node that only keeps what it has: a worse one may lack data. The role waits
    /// until that node is fit for it, or lost; given before, it would be stuck on one that nothing can prove off.
    private func takes(_ resource: ResourceName, _ node: NodeID, _ plan: PlacementPlan) -> Bool {
        plan.input.nodes[node] != .keepsOnly || plan.input.current[resource]?.node == node
    }

    /// Resources that may still run under the name that they had before they were cloned, or while they were, with that
    /// name: until that is over nothing of them starts.
    private func formerNames(
        _ places: [ResourceName: NodeID],
        _ state: ClusterState
    ) -> [ResourceName: ResourceName] {
        var result: [ResourceName: ResourceName] = [:]
        func look(at name: ResourceName) {
            let copied = UnitName.resource(ofCopy: name)
            guard copied != nil || state.configuration.clones != nil else { return }
            let isCloned = state.configuration.clone(of: copied ?? name) != nil
            if isCloned != (copied != nil) { result[copied ?? name] = name }
        }
        for name in places.keys { look(at: name) }
        for node in nodes.keys where isHeard(node, state) {
            for known in report(of: node)?.resources ?? [] where !known.state.isDown { look(at: known.resource) }
        }
        return result
    }

    /// Counts assignments that were proposed and not applied yet as made, even if the plan has changed meanwhile: they
    /// will be applied, and what is decided now must fit them.
    mutating func keepAssignmentsUnderWay(_ held: [ResourceName: Assignment], _ now: Instant) {
        underWay = underWay.filter { resource, _ in
            held[resource] == nil && proposals.isUnderWay(.assign(resource), now: now)
        }
        for resource in underWay.keys { _ = proposals.want(.assign(resource), now: now) }
    }

    /// What keeps a resource from being given to a node now: colocations, room and orders.
    func hindrance(
        to resource: ResourceName,
        at target: NodeID,
        _ places: [ResourceName: NodeID],
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        _ round: Round
    ) -> BlockReason? {
        if let node: NodeID = round.state.nodeWithNewerData(for: resource, on: target)
            ?? absentReplica(newerThan: target, for: resource, plan, round.state)
        {
            return .mayBeStale(node)
        }
        return probeObstacle(to: resource, round) ?? obstacle(to: resource, at: target, places, graph, round.state)
            ?? roomObstacle(to: resource, at: target, places, plan)
            ?? startObstacle(to: resource, at: target, places, plan, round)
            ?? lostPeerObstacle(to: resource, at: target, graph, round.state)
    }

    /// The lost node of a pair from keepalived may run anything on another branch, whatever this log has assigned.
    private func lostPeerObstacle(
        to unit: ResourceName,
        at target: NodeID,
        _ graph: ColocationGraph,
        _ state: ClusterState
    ) -> BlockReason? {
        let configuration: ClusterConfiguration = state.configuration
        guard configuration.pair?.kind == .lastNode, state.assignments[unit].map({ isAtHome($0, target) }) != true,
            let peer: Node = configuration.voters.first(where: { !isHeard($0.id, state) && state.mayRun($0.id) }),
            let resource: Resource = configuration.resource(named: unit),
            configuration.awaitsFence(
                resource,
                requiring: configuration.requirement(of: unit, in: graph),
                afterLossOf: peer.id
            )
        else { return nil }
        return .needsFenceDevice(peer.id)
    }

    /// What is on the wrong node for a resource to be given to this one.
    ///
    /// Colocations hold at every step (S6), so what it must run with is there first, what must run with it has left
    /// elsewhere, and what must be apart from it is gone.
    private func obstacle(
        to resource: ResourceName,
        at target: NodeID,
        _ places: [ResourceName: NodeID],
        _ graph: ColocationGraph,
        _ state: ClusterState
    ) -> BlockReason? {
        if let former: ResourceName = addressesInUse[resource] { return .waitsForResource(former) }
        if let astray = stray(of: resource, state) { return failedProbe(of: resource, on: astray) ?? .strays(astray) }
        if state.mustStayStopped(resource), let double = state.strays?[resource]?.double {
            return .multipleActive(double.node)
        }
        if let other = state.configuration.copiesInTheWay(of: resource, where: { places[$0] == target }).first {
            return .waitsForResource(other)
        }
        // An instance that moves stops first, so that `clone-max` holds.
        for (other, node) in withdrawals.limitedSiblings(of: resource, state) where places[other] == node {
            if isHeard(node, state), report(of: other, on: node)?.state != .unknown { return .waitsForResource(other) }
        }
        let primaries = graph.mandatoryPrimaries(of: resource, on: target) { places[$0] == target }
        for primary in primaries where places[primary] != target { return .waitsForResource(primary) }
        for opponent in graph.mandatoryOpponents(of: resource, on: target) where places[opponent] == target {
            return .waitsForResource(opponent)
        }
        for follower in graph.mandatoryFollowers(of: resource) {
            // One on a lost node is not waited for: its own requirement decides when it follows.
            guard let node = places[follower], node != target, isHeard(node, state) else { continue }
            return .waitsForResource(follower)
        }
        return nil
    }
}
