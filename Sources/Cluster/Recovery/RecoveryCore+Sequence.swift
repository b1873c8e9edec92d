import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// How things stand to the orders between resources in one round; nil in a round where there are none.
struct Standing {
    /// Assigned resources that run, as far as is known, and stay where they are.
    var running: Set<ResourceName> = []
    /// Those of `running` that are not probed yet, or on a lost node: nothing stops for them, and nothing starts after them.
    var unverified: Set<ResourceName> = []

    /// Whether what starts after a resource may start now.
    func isVerified(_ resource: ResourceName) -> Bool { running.contains(resource) && !unverified.contains(resource) }
    /// Assigned resources that stay where they are and do not run now: their start is under way, or the next one is.
    var expected: Set<ResourceName> = []
    /// Resources that must not run now, for what starts before them does not, or is about to stop.
    var paused: Set<ResourceName> = []
    /// Assigned resources that are to stop for any other reason.
    var leaving: Set<ResourceName> = []
    /// Resources that may be active on a node that can be told to stop them, and is to be.
    var active: Set<ResourceName> = []
    /// Resources that are to stop, and wait for others to stop first.
    var heldBack: Set<ResourceName> = []
    /// Resources that may be active under an agent that is gone; only looked for where starts wait for stops.
    var lingering: Set<ResourceName> = []
    /// Resources that count as running though they are to stop, until another one has started; with what they wait for.
    var kept: [ResourceName: BlockReason] = [:]
}

/// Orders between resources (`OrderConstraint`).
///
/// Where both are on one node that node starts and stops them in order, which costs no round trip. Across nodes the leader
/// does: it gives the second to a node while the first is reported to run, and takes the first away once the second is
/// down. A node that is not heard is waited for by nobody: what it ran has ended for those that need it, and whether it
/// may start elsewhere is decided by what it requires.
extension RecoveryCore {
    /// Looks how everything stands to the orders; everything after what starts before it.
    mutating func weighOrders(_ graph: ColocationGraph, _ plan: PlacementPlan, _ round: inout Round) {
        guard let sequence, !faults.ignoreOrders else { return }
        weigh(sequence, graph, plan, kept: [:], &round)
        let kept = keptUntilOthersStart(sequence, graph, plan, round)
        if !kept.isEmpty { weigh(sequence, graph, plan, kept: kept, &round) }
    }

    private func weigh(
        _ sequence: StartSequence,
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        kept: [ResourceName: BlockReason],
        _ round: inout Round
    ) {
        var standing = Standing(kept: kept)
        for resource in sequence.names {
            guard let assignment = round.state.assignments[resource] else { continue }
            if round.adoptable.contains(resource) {
                standing.running.insert(resource)
                if report(of: resource, on: assignment.node) == nil { standing.unverified.insert(resource) }
                continue
            }
            if sequence.steps.delaysStarts, !isAtHome(assignment, assignment.node),
                activity(of: resource, assignment, &round) != nil
            {
                standing.lingering.insert(resource)
            }
            guard isHeard(assignment.node, round.state) else {
                if round.spared.contains(resource) {
                    standing.running.insert(resource)
                    standing.unverified.insert(resource)
                }
                continue
            }
            let isLeftAlone =
                isHandsOff(resource, assignment.node, round.state) || isBlockedAsDouble(resource, round.state)
                || round.undecided.contains(resource)
            if !isLeftAlone, activity(of: resource, assignment, &round) != nil { standing.active.insert(resource) }
            guard present(assignment.node)?.incarnation == assignment.incarnation else { continue }
            let state = runState(of: resource, assignment)
            if isLeftAlone {
                if state == .running { standing.running.insert(resource) }
            } else if isToPause(resource, assignment, state, sequence, graph, standing, round.state) {
                standing.paused.insert(resource)
            } else if kept[resource] == nil, isToLeave(resource, assignment, graph, plan, round) {
                standing.leaving.insert(resource)
            } else if state == .running {
                standing.running.insert(resource)
            } else if state != .unknown {
                standing.expected.insert(resource)
            }
        }
        round.standing = standing
    }

    /// What is known of a resource under its present assignment; nil while its node has not begun with it.
    ///
    /// Of a node that has not reported to this leader nothing is known but what the last one wanted.
    func runState(of resource: ResourceName, _ assignment: Assignment) -> ResourceRunState? {
        guard report(of: assignment.node) != nil else { return assignment.epoch > inheritedEpoch ? nil : .running }
        guard let known = report(of: resource, on: assignment.node) else { return nil }
        if known.epoch >= assignment.epoch { return known.state }
        return assignment.adopted == true && known.found == true && known.state == .running ? .running : nil
    }

    private func isToPause(
        _ resource: ResourceName,
        _ assignment: Assignment,
        _ runState: ResourceRunState?,
        _ sequence: StartSequence,
        _ graph: ColocationGraph,
        _ standing: Standing,
        _ state: ClusterState
    ) -> Bool {
        let primaries: [ResourceName] = graph.mandatoryPrimaries(of: resource, on: assignment.node, in: state)
        if primaries.contains(where: standing.paused.contains) || withdrawals.isDeferred(assignment) { return true }
        let hasBegun = runState.map { !$0.isDown } ?? false
        // An asymmetrical order stops nothing, but still holds back a start that the node has not begun.
        let awaitsStart: Bool = runState == nil && assignment.adopted != true
        return sequence.orders(before: resource).contains { order in
            let runs: (ResourceName) -> Bool = { hasBegun ? standing.running.contains($0) : standing.isVerified($0) }
            guard awaitsStart ? order.blocksStart(unless: runs) : order.stopsDependent(unless: runs) else {
                return false
            }
            // Given to one node together: it starts them one after the other.
            guard !hasBegun, let first = order.single, state.assignments[first]?.node == assignment.node else {
                return true
            }
            return !standing.expected.contains(first)
        }
    }

    func isToLeave(
        _ resource: ResourceName,
        _ assignment: Assignment,
        _ graph: ColocationGraph,
        _ plan: PlacementPlan,
        _ round: Round
    ) -> Bool {
        let state = round.state
        if withdrawals.contains(resource, assignment) || mustStop(resource, assignment, state) { return true }
        if round.restarts.contains(resource) { return true }
        let target = plan.node(of: resource)
        if isAtHome(assignment, target) { return false }
        return target.map { !isObstructed(resource, at: $0, graph, state) } ?? true
    }

    /// Everything that is assigned, each before what it was started after.
    func inStopOrder(_ round: Round) -> [(key: ResourceName, value: Assignment)] {
        guard let sequence, round.standing != nil else { return round.state.assignments.sorted { $0.key < $1.key } }
        let ranked = round.state.assignments.map { (rank: sequence.rank(of: $0.key), entry: $0) }
        return ranked.sorted { ($1.rank, $0.entry.key) < ($0.rank, $1.entry.key) }.map(\.entry)
    }

    /// What has to stop before a resource may be taken from its node; asked in the order of `inStopOrder`.
    func stopObstacle(
        to resource: ResourceName,
        _ assignment: Assignment,
        _ graph: ColocationGraph,
        _ round: inout Round
    ) -> BlockReason? {
        let isDouble: Bool = mustStop(resource, assignment, round.state)
        if !isDouble, let reason = round.standing?.kept[resource] { return reason }
        if !withdrawals.contains(resource, assignment), isDouble || sequence?.rank(of: resource) ?? 0 < 0,
            let other: ResourceName = siblingInMotion(of: resource, on: assignment.node, round)
        {
            return .waitsForResource(other)
        }
        guard !isDouble, let sequence, let standing = round.standing, !withdrawals.contains(resource, assignment),
            standing.paused.contains(resource) || standing.leaving.contains(resource),
            mayHaveBegun(resource, assignment),
            nodes[assignment.node]?.awaitsPrerequisite(resource, sequence, round.state) != true
        else { return nil }
        var reason = step(beforeStopping: resource, round)
        if reason == nil { reason = catchUpObstacle(to: resource, on: assignment.node, round) }
        for order in sequence.orders(after: resource) where order.symmetrical {
            guard standing.active.contains(order.then), let other = round.state.assignments[order.then] else {
                continue
            }
            // Others run on, which is enough.
            if order.kind == .mandatory, order.firsts.count(where: standing.running.contains) >= order.minimum {
                continue
            }
            let isHeldBack = standing.heldBack.contains(order.then)
            let isElsewhere = other.node != assignment.node
            // An optional order is about two that stop at the same time.
            let isStopping = order.kind == .mandatory || withdrawals.contains(order.then, other)
            if isHeldBack || isElsewhere && isStopping { reason = .waitsForOrder(order.then, order: order.id) }
        }
        for follower in graph.earlierStops(than: resource, on: assignment.node, sequence)
        where standing.heldBack.contains(follower) && round.state.assignments[follower]?.node == assignment.node {
            reason = .waitsForResource(follower)
        }
        for other in sequence.serialized(with: resource) where isInMotion(other, besides: assignment.node, round) {
            reason = .waitsForResource(other)
        }
        if reason != nil { round.standing?.heldBack.insert(resource) }
        return reason
    }

    /// An instance of an ordered clone waits for its turn even if it was active twice, or its node has become a witness.
    private func siblingInMotion(of unit: ResourceName, on node: NodeID, _ round: Round) -> ResourceName? {
        let member: ResourceName = UnitName.configured(unit)
        guard member != unit, round.state.configuration.clone(of: member)?.ordered == true else { return nil }
        return round.state.configuration.unitNames(of: member).first { isInMotion($0, besides: node, round) }
    }

    /// Whether a node has had both the request and the lease to start a unit; otherwise its stop waits for nothing.
    private func mayHaveBegun(_ unit: ResourceName, _ given: Assignment) -> Bool {
        guard nodes[given.node]?.declinesActions != true || runState(of: unit, given) != nil else { return false }
        return given.epoch <= inheritedEpoch || nodes[given.node]?.wasSent(given.epoch) == true
    }

    /// What has to start, or to come to rest, before a resource may be given to a node.
    func startObstacle(
        to resource: ResourceName,
        at target: NodeID,
        _ places: [ResourceName: NodeID],
        _ plan: PlacementPlan,
        _ round: Round
    ) -> BlockReason? {
        guard let sequence, let standing = round.standing else { return nil }
        if let step = step(beforeStarting: resource, round) { return step }
        // It would be paused and assigned again in every round, until its primary has stopped.
        let primaries: [ResourceName] = graph?.mandatoryPrimaries(of: resource, on: target, in: round.state) ?? []
        if let paused = primaries.first(where: standing.paused.contains) { return .waitsForResource(paused) }
        for order in sequence.orders(before: resource) {
            let isReady =
                order.kind == .mandatory
                ? order.firsts.count {
                    self.isReady($0, for: target, isOne: order.single == nil, places, standing, round.state)
                } >= order.minimum
                : order.firsts.allSatisfy { plan.node(of: $0) == nil || !isInMotion($0, besides: target, round) }
            if !isReady { return .waitsForOrder(order.first, order: order.id) }
        }
        // A dependent that kept its assignment starts right after this resource, without another decision.
        let starting: Set<ResourceName> = Precedence.reached(from: [resource]) { next in
            let ordered: [ResourceName] = sequence.orders(after: next).filter { $0.kind == .mandatory }.map(\.then)
            return (ordered + (graph?.mandatoryFollowers(of: next, on: target) ?? [])).filter { places[$0] == target }
        }
        return starting.sorted().flatMap(sequence.serialized).first { isInMotion($0, besides: target, round) }
            .map { .waitsForResource($0) }
    }

    /// Whether what must run after a resource may be given to a node: the resource runs, or goes to the same node.
    ///
    /// One of several has to run: nodes do not wait for it.
    private func isReady(
        _ resource: ResourceName,
        for target: NodeID,
        isOne: Bool,
        _ places: [ResourceName: NodeID],
        _ standing: Standing,
        _ state: ClusterState
    ) -> Bool {
        if let place = underWay[resource] { return place == target && !isOne }
        guard let node = state.assignments[resource]?.node, places[resource] == node else { return false }
        if standing.isVerified(resource) { return node == target || report(of: node) != nil }
        return node == target && standing.expected.contains(resource) && !isOne
    }

    /// Whether a resource is being started or stopped, other than by that node.
    ///
    /// One that fails again and again is not waited for, nor one whose node does not answer.
    func isInMotion(_ resource: ResourceName, besides node: NodeID?, _ round: Round) -> Bool {
        guard let sequence, let graph, let standing = round.standing else { return false }
        let place = underWay[resource] ?? round.state.assignments[resource]?.node
        if place == node { return false }
        var pending = [resource]
        var seen = Set(pending)
        while let next = pending.popLast() {
            if underWay[next] != nil { return true }
            guard standing.active.contains(next), let assignment = round.state.assignments[next] else { continue }
            let known = report(of: next, on: assignment.node)
            if known?.state == .unknown { continue }
            if withdrawals.contains(next, assignment) { return true }
            let primaries: [ResourceName] = graph.mandatoryPrimaries(of: next, on: assignment.node, in: round.state)
            if let known, known.epoch >= assignment.epoch {
                // A restart that waits for a released primary would hold up that primary's next start for ever.
                let isDue: Bool = primaries.allSatisfy { underWay[$0] ?? round.state.assignments[$0]?.node != nil }
                if known.state == .stopping || known.state == .starting && known.failures == 0 && isDue { return true }
                continue
            }
            let order = RunOrder(resource: next, epoch: assignment.epoch)
            guard let sent = nodes[assignment.node]?.sent, sent.answered, sent.sheet.run.contains(order) else {
                return true
            }
            // Its node starts it once something else runs there.
            let firsts: [ResourceName] = sequence.orders(before: next).flatMap(\.firsts)
            let before = primaries + firsts.filter { round.state.assignments[$0]?.node == assignment.node }
            // With all of that running, only its probe or a configuration that is on its way delays the start.
            let isNext = before.allSatisfy { other in
                round.state.assignments[other].map { runState(of: other, $0) == .running } ?? false
            }
            if isNext, report(of: assignment.node)?.obstacles?[next] == nil, !faults.overlookPendingStarts {
                return true
            }
            for other in before where seen.insert(other).inserted { pending.append(other) }
        }
        return false
    }
}

extension ColocationGraph {
    /// The dependents on a node that stop before a unit: all but those for which an order constraint says otherwise.
    func earlierStops(than unit: ResourceName, on node: NodeID, _ sequence: StartSequence?) -> [ResourceName] {
        mandatoryFollowers(of: unit, on: node).filter { sequence?.lateStops.contains($0, primary: unit) != true }
    }

    /// What a unit must run with on a node, as things are assigned.
    func mandatoryPrimaries(
        of unit: ResourceName,
        on node: NodeID,
        in state: ClusterState
    ) -> [ResourceName] {
        mandatoryPrimaries(of: unit, on: node) { state.assignments[$0]?.node == node }
    }
}

extension NodeView {
    /// Whether the node has not begun a start, and waits for a local resource that an asymmetrical order puts first.
    ///
    /// Such a dependent must not stay in the node's instructions after that resource has left them, or it would start.
    fileprivate func awaitsPrerequisite(_ unit: ResourceName, _ sequence: StartSequence, _ state: ClusterState) -> Bool
    {
        guard let node: NodeID = report?.node, report(of: unit)?.state.isDown ?? true else { return false }
        return sequence.orders(before: unit).contains { order in
            guard order.kind == .mandatory, !order.symmetrical, let first: ResourceName = order.single else {
                return false
            }
            return state.assignments[first]?.node == node && report(of: first)?.state != .running
        }
    }
}
