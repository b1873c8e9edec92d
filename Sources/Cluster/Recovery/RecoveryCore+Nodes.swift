import ClusterModel
import ConfigurationSchema
import Placement
import Primitives
import ReplicatedState
import Timing

/// Which nodes can be used, and what is written down about them.
extension RecoveryCore {
    /// Writes down incarnations that are new.
    mutating func announce(_ round: inout Round) {
        for node in round.state.configuration.nodes {
            guard let incarnation = present(node.id)?.incarnation,
                incarnation > round.state.incarnations[node.id, default: 0]
            else { continue }
            // What it has left running is outside the lease until then, so nothing may replace it.
            let hasJoined: Bool = nodes[node.id]?.holdsLease == true && report(of: node.id)?.probed == true
            if round.state.probes?.leftRunning[node.id] != nil, !hasJoined { continue }
            want(.announce(node.id), .announce(node: node.id, incarnation: incarnation), &round)
        }
    }

    /// Records the nodes' own addresses, so that every proxy knows which node a server belongs to.
    mutating func noteAddresses(_ round: inout Round) {
        guard round.state.protocolLevel >= 3 else { return }
        for node in round.state.configuration.nodes.map(\.id) {
            guard let own = report(of: node)?.addresses, own.count <= ConfigurationLimits.nodeAddresses,
                own != round.state.addresses?[node]
            else { continue }
            want(.addresses(node), .addresses(node: node, own), &round)
        }
    }

    /// The incarnation and session of a node that are heard now.
    func present(_ node: NodeID) -> (incarnation: Incarnation, session: SessionID)? {
        nodes.index(of: node).flatMap { nodes.values[$0].present }
    }

    /// The newest report of a node.
    func report(of node: NodeID) -> NodeReport? { nodes.index(of: node).flatMap { nodes.values[$0].report } }

    /// What it says of a resource.
    func report(of resource: ResourceName, on node: NodeID) -> ResourceReport? {
        nodes.index(of: node).flatMap { nodes.values[$0].report(of: resource) }
    }

    /// The newest incarnation of a node that anyone has heard of; 0 for a node that never started.
    func newestIncarnation(of node: NodeID, _ state: ClusterState) -> Incarnation {
        max(state.incarnations[node, default: 0], present(node)?.incarnation ?? 0)
    }

    /// Whether a node is heard, and is not just an echo of an incarnation that was verified off.
    func isHeard(_ node: NodeID, _ state: ClusterState) -> Bool {
        guard let incarnation = present(node)?.incarnation else { return false }
        return !fencer.isDead(node, incarnation, state)
    }

    /// What a node can be given.
    func availability(of configured: Node, _ round: inout Round) -> NodeAvailability {
        let node = configured.id
        if isBeingFenced(node, round.state) { return .unavailable(.fencing) }
        if !configured.role.runsResources { return .unavailable(.witness) }
        guard let view = nodes[node], let liveness = view.liveness else { return .unavailable(.unknown) }
        guard case .alive(let incarnation, _, let holdsLease) = liveness else { return .unavailable(.lost) }
        if round.state.departures[node, default: 0] >= incarnation { return .unavailable(.leaving) }
        if !isHeard(node, round.state) { return .unavailable(.lost) }
        // From the log, not from the reports: stop orders need to know at once everything that will stop.
        if round.state.isStopped(node, incarnation) { return .unavailable(.leaving) }
        let hasJoined: Bool =
            holdsLease && view.report?.probed == true && round.state.probesDecide
            && round.state.incarnations[node] == incarnation
        let isAdopting: Bool = round.adoptable.contains { round.state.assignments[$0]?.node == node }
        if isAdopting, !hasJoined { return .keepsOnly }
        guard round.state.incarnations[node] == incarnation else { return .unavailable(.starting) }
        guard let report = view.report else { return .keepsOnly }
        if report.leaving { return .unavailable(.leaving) }
        if !report.probed {
            return round.state.hasAssignments(node, incarnation) ? .keepsOnly : .unavailable(.starting)
        }
        if report.storageFault != nil, !holdsLease { return .unavailable(.withoutLease) }
        if configured.maintenance || round.state.configuration.properties.maintenanceMode { return .keepsOnly }
        if awaitsWatchdog(node, view, &round) {
            return isAdopting || round.state.hasAssignments(node, incarnation) ? .keepsOnly : .unavailable(.starting)
        }
        if holdsLease { return .available }
        let patience = (view.leaselessSince ?? round.now) + CoreTimes.leasePatience
        // Leases begin with the next heartbeat, so orders may already be on their way.
        return round.isDue(patience) ? .unavailable(.withoutLease) : .available
    }

    /// Places everything anew when anything that placement looks at has changed.
    mutating func replan(_ round: inout Round) {
        var available = [NodeID: NodeAvailability](minimumCapacity: round.state.configuration.nodes.count)
        for node in round.state.configuration.nodes { available[node.id] = availability(of: node, &round) }
        noteLeftBehind(round.state)
        withdrawals.review(nodes, round.state)
        var input = PlacementInput(
            of: round.state,
            nodes: available,
            current: currentPlaces(available, round),
            leader: leader,
            at: wallTime
        )
        input.moves = round.state.moves
        input.failures = banRetries.heeded(of: input.failures)
        for (node, view) in zip(nodes.keys, nodes.values) where view.present != nil && round.state.protocolLevel >= 3 {
            for (resource, reason) in view.report?.obstacles ?? [:] { input.bar(resource, from: node, reason) }
        }
        preferNewerReplicas(in: &input, &round)
        input.readiness = nodes.readiness(round.state, faults)
        if let change = round.state.configuration.nextDateChange(after: wallTime) {
            round.wake(at: round.now + min(Duration.seconds(change - wallTime.seconds), CoreTimes.dateInterval))
        }
        guard let graph else { return }
        for node in round.state.moves.values { flaps.trust(node) }
        holds = obstacleDamper.holds(input, graph, leader: leader, &nodes, now: round.now).merging(
            flaps.holds(now: round.now)
        ) {
            $1
        }
        for case let end? in holds.values { round.wake(at: end) }
        input.holds = holds.isEmpty ? nil : Set(holds.keys)
        spareDisturbedNodes(in: &input, graph, &round)
        if situation != input {
            situation = input
            Self.springPlantedTrap(in: input)
            let next: PlacementPlan = PlacementPlan(for: input, graph, sequence)
            if plan.map(next.reverses) != true {
                (plan, plansMade) = (next, plansMade + 1)
                reportUnreadyHolders(in: next, &round)
            }
        }
        round.conditions += (plan?.avoided ?? []).map(RecoveryNotice.flapping)
        if let plan { banRetries.review(plan, graph, &round) }
    }

    private func reportUnreadyHolders(in plan: PlacementPlan, _ round: inout Round) {
        let leaving: [ResourceName: Assignment] = round.state.assignments.filter {
            plan.input.current[$0]?.node == $1.node && plan.node(of: $0) ?? $1.node != $1.node
        }
        guard !leaving.isEmpty, let ranking: ReadinessRanking = ReadinessRanking(plan.input) else { return }
        for (unit, given) in leaving.sorted(by: { $0.key < $1.key }) {
            let reason: String? = plan.node(of: unit).flatMap {
                ranking.fault(thatMoves: unit, from: given.node, to: $0)
            }
            if let reason { round.effects.append(.unready(unit, given, reason: reason)) }
        }
    }

    /// Passes a node's health to the flap damper.
    ///
    /// A clean leave is no fault.
    mutating func observeHealth(of node: NodeID, now: Instant) {
        guard let state, state.supportsGrace, let view: NodeView = nodes[node] else { return }
        if view.isLost {
            if state.mayRun(node) { flaps.observe(node, faults: .max, now: now) }
        } else if let report: NodeReport = view.report {
            flaps.observe(node, faults: report.obstacles?.count ?? 0, now: now)
        }
    }

    private func currentPlaces(_ available: [NodeID: NodeAvailability], _ round: Round) -> [ResourceName: CurrentPlace]
    {
        let state = round.state
        var places = [ResourceName: CurrentPlace](minimumCapacity: state.assignments.count)
        for (resource, assignment) in state.assignments {
            // What leaves must not be drawn back by where it was: the reason why it leaves may be what left with it.
            if withdrawals.hasLeft(resource, assignment) { continue }
            if leftBehind[resource] == assignment.epoch, !isHandsOff(resource, assignment.node, state) { continue }
            guard let present = present(assignment.node), present.incarnation >= assignment.incarnation else {
                continue
            }
            let isCurrent = present.incarnation == assignment.incarnation
            let known = isCurrent ? report(of: resource, on: assignment.node) : nil
            let active =
                switch known.map({ $0.epoch < assignment.epoch ? .starting : $0.state }) ?? .starting {
                case .starting, .running: isCurrent || round.adoptable.contains(resource)
                case .stopped, .stopping, .failed, .unknown: false
                }
            places[resource] = CurrentPlace(node: assignment.node, active: active)
        }
        // A restart that waits for an order has no assignment, but keeps its stickiness while every plan keeps it there.
        for (unit, place) in plan?.input.current ?? [:] where state.assignments[unit] == nil {
            guard plan?.node(of: unit) == place.node, available[place.node] == .available,
                !isHandsOff(unit, place.node, state)
            else { continue }
            places[unit] = CurrentPlace(node: place.node, active: false)
        }
        // What is about to be adopted draws its dependents and primaries as if it were.
        for (unit, found) in survey.found where places[unit]?.active != true && found.count == 1 {
            if round.unwanted[found[0]]?.contains(unit) != true, !isOneOfSeveral(unit, state) {
                places[unit] = CurrentPlace(node: found[0], active: true)
            }
        }
        return places
    }

    /// Nodes that get no lease: those with a fence under way, and those that are known not to have looked yet for what
    /// already runs there.
    mutating func decideLeases(_ round: inout Round) {
        var wanted: Set<NodeID> = []
        for (index, node) in nodes.keys.enumerated() {
            let starts =
                nodes.values[index].report?.probed == false && present(node) != nil && !faults.ignoreMissingProbes
            let isToBeFenced = isBeingFenced(node, round.state)
            if starts || isToBeFenced { wanted.insert(node) }
            if isToBeFenced != (nodes.values[index].deniedSince != nil) {
                nodes[node]?.deniedSince = isToBeFenced ? round.now : nil
            }
        }
        guard wanted != denied else { return }
        denied = wanted
        round.effects.append(.denyLease(wanted))
    }

    /// Ends moves that cannot arrive, and those that have arrived with all that must run beside the resource.
    ///
    /// Until then a dependent may still fail and draw it back, and its stickiness does not count.
    mutating func endMoves(_ round: inout Round) {
        for (resource, target) in round.state.moves.sorted(by: { $0.key < $1.key }) {
            guard let plan, let graph, plan.node(of: resource) == target else {
                if !proposals.isUnderWay(.moveEnded(resource)) {
                    round.effects.append(.notice(.moveAbandoned(resource, to: target)))
                }
                want(.moveEnded(resource), .moveEnded(resource: resource), &round)
                continue
            }
            let hasArrived: Bool = plan.decisions.allSatisfy { decision in
                let unit: ResourceName = decision.resource
                guard decision.node == target, graph.groups.areColocated(unit, resource) else { return true }
                if unit != resource, isLeftAlone(unit, on: target, round.state) { return true }
                guard let assignment: Assignment = round.state.assignments[unit], assignment.node == target,
                    let report: ResourceReport = report(of: unit, on: target)
                else { return false }
                return report.epoch == assignment.epoch && report.state == .running
            }
            guard hasArrived else { continue }
            let needsScore: Bool =
                round.state.protocolLevel >= StandingOrder.scoreLevel
                && !proposals.isUnderWay(.moveEnded(resource), now: round.now)
            let score: Score? = needsScore ? situation?.score(keeping: resource, on: target, graph, sequence) : nil
            want(.moveEnded(resource), .moveEnded(resource: resource, score: score), &round)
        }
    }

    private func isLeftAlone(_ unit: ResourceName, on node: NodeID, _ state: ClusterState) -> Bool {
        isHandsOff(unit, node, state) || state.failures[unit]?[node]?.response == .blocked
            || state.mustStayStopped(unit)
    }

    /// Whether `cluster stop --all` still has resources to stop.
    ///
    /// Nodes that left meanwhile would take the quorum along, and the rest would stop everything at once, out of order. A failed
    /// stop may never end, so it holds no other node back.
    private func isStoppingAll(_ state: ClusterState) -> Bool {
        guard state.stopped != nil else { return false }
        let stopping: [NodeID] = nodes.keys.filter { node in
            isHeard(node, state) && nodes[node]?.holdsLease == true
                && present(node).map { state.isStopped(node, $0.incarnation) } == true
        }
        if stopping.contains(where: { report(of: $0)?.resources.contains { $0.state == .unknown } == true }) {
            return false
        }
        return state.assignments.values.contains { stopping.contains($0.node) }
    }

    /// Lets nodes go that asked for it and have nothing left.
    ///
    /// Not before they have looked: what an earlier start of the agent left running is in no report yet, and a departure on
    /// record says that it does not run.
    mutating func endLeaves(_ round: inout Round) {
        if isStoppingAll(round.state) { return }
        for node in round.state.configuration.nodes {
            guard let report = report(of: node.id), report.leaving, report.hasProbedAll, let present = present(node.id),
                round.state.departures[node.id, default: 0] < present.incarnation,
                report.resources.allSatisfy({ $0.state.isDown }),
                !round.state.assignments.values.contains(where: { $0.node == node.id }),
                !underWay.values.contains(node.id)
            else { continue }
            want(.left(node.id), .left(node: node.id, incarnation: present.incarnation), &round)
        }
    }
}

extension ClusterState {
    /// Whether anything is assigned to that incarnation of a node.
    fileprivate func hasAssignments(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        assignments.values.contains { $0.node == node && $0.incarnation == incarnation }
    }
}

extension NodeMap<NodeView> {
    fileprivate func readiness(_ state: ClusterState, _ faults: RecoveryFaults) -> [NodeID: NodeReadiness]? {
        guard state.protocolLevel >= 4 else { return nil }
        let hasChecks: Bool = state.configuration.checks?.isEmpty == false
        var result: [NodeID: NodeReadiness] = [:]
        for index in indices where values[index].present != nil {
            result[keys[index]] = values[index].readiness(hasChecks: hasChecks)
            if faults.trustPendingChecks { result[keys[index]]?.checks.uncertain = [] }
        }
        return result.forPlacement
    }
}
