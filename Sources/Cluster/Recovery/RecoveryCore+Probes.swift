import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Timing

/// Decides about what probes have found: it is adopted, waits, or is stopped (docs/internals/safety.md).
extension RecoveryCore {
    private enum Verdict {
        case adopt
        case wait
        case stop
    }

    mutating func surveyProbes(_ round: inout Round) {
        let state: ClusterState = round.state
        guard state.probesDecide else { return }
        let online: [(node: Node, view: NodeView)] = state.configuration.nodes.compactMap { node in
            isHeard(node.id, state) && !isBeingFenced(node.id, state) ? nodes[node.id].map { (node, $0) } : nil
        }
        survey = ProbeSurvey(state, online: online, now: round.now)
        if survey.isQuiet { return }
        for deadline in online.compactMap(\.view.probeDeadline) { round.wake(at: deadline) }
    }

    /// Proposes adoptions, and lists in `round.unwanted` what must stop.
    mutating func judgeFindings(_ round: inout Round) {
        var candidates: [ResourceName: NodeID] = [:]
        // By name, the promoted roles of a clone are in the order of their numbers.
        for unit in survey.found.keys.sorted() {
            for node in survey.found[unit] ?? [] {
                switch verdict(on: unit, at: node, candidates, &round) {
                case .adopt: candidates[unit] = node
                case .wait: break
                case .stop: round.unwanted[node, default: []].append(unit)
                }
            }
        }
        let adoptions: [Adoption] = candidates.sorted { $0.key < $1.key }.compactMap { unit, node in
            guard let incarnation: Incarnation = present(node)?.incarnation else { return nil }
            let new: NewAssignment = NewAssignment(resource: unit, node: node, incarnation: incarnation)
            return Adoption(new, replacing: round.state.assignments[unit]?.epoch)
        }
        guard !adoptions.isEmpty else { return }
        let (version, epoch): (ConfigurationVersion, Epoch) = (round.state.version, round.state.lastEpoch)
        want(.adoptFound(after: epoch, version), .adoptFound(adoptions, version: version), &round)
    }

    private func verdict(
        on unit: ResourceName,
        at node: NodeID,
        _ candidates: [ResourceName: NodeID],
        _ round: inout Round
    ) -> Verdict {
        let state: ClusterState = round.state
        if isTakenOver(unit, on: node, round) || survey.isManagedElsewhere(unit) { return .wait }
        let refusal: Verdict = isHandsOff(unit, node, state) || isAbandoned(unit, on: node, state) ? .wait : .stop
        guard state.configuration.isUnit(unit), let resource: Resource = state.configuration.resource(named: unit)
        else { return refusal }
        if case .waitsForResource? = survey.obstacle(to: unit) { return .wait }
        guard resource.enabled, !hasFormerName(resource, state) else { return refusal }
        let roles: [ResourceName] =
            resource.copy.flatMap { $0.isPromotion ? UnitName.promotions(of: $0.resource, $0.promoted) : nil } ?? []
        // A probe cannot tell promoted roles apart, so a promoted instance is found under all of their names.
        if roles.contains(where: { candidates[$0] == node || isTakenOver($0, on: node, round) }) { return .wait }
        var own: Verdict = claim(of: node, to: resource, candidates, &round)
        if own == .stop {
            for role in roles where role != unit && survey.found[role]?.contains(node) == true {
                guard let other: Resource = state.configuration.resource(named: role) else { continue }
                if claim(of: node, to: other, candidates, &round) != .stop { own = .wait }
            }
        }
        if own == .stop, left(on: node, state).contains(unit) { return .wait }
        // A second address is silent, and only keeps local clients from the first, so it goes in maintenance too.
        return own == .stop && !resource.isAddress ? refusal : own
    }

    /// Whether the instance on a node is the one to keep.
    private func claim(
        of node: NodeID,
        to resource: Resource,
        _ candidates: [ResourceName: NodeID],
        _ round: inout Round
    ) -> Verdict {
        let (unit, state): (ResourceName, ClusterState) = (resource.name, round.state)
        if candidates[unit] != nil || underWay[unit] != nil && state.assignments[unit] == nil { return .wait }
        if let given: Assignment = state.assignments[unit] {
            if given.node == node {
                // `adoptionCandidates` has refused what an earlier incarnation started, or placement has withdrawn it.
                if !isAtHome(given, node) || withdrawals.contains(unit, given) { return .stop }
            } else if activity(of: unit, given, &round) != nil {
                // A claimed address serves clients until its former node is known to.
                // Without a lease, its report may predate a hang.
                let isServed: Bool =
                    nodes[given.node]?.holdsLease == true && report(of: unit, on: given.node)?.isServing == true
                if resource.isAddress, state.configuration.properties.lastNodeServes == true, !isServed { return .wait }
                // An address that was removed by hand is still stopped on its former node.
                let isReleasing: Bool = resource.isAddress && report(of: unit, on: given.node)?.state == .stopping
                return isHeard(given.node, state) && (isReleasing || isProbing(unit, on: given.node, state))
                    ? .wait : .stop
            } else if !isHeard(given.node, state) {
                return .wait
            }
        }
        let keepsOne: Bool =
            resource.isAddress || isOneOfSeveral(unit, state) || policy(of: unit, state) == .stopUnexpected
        if !keepsOne {
            let wasDouble: Bool = state.strays?[unit]?.double != nil && policy(of: unit, state) != .block
            if wasDouble || survey.found[unit]?.count != 1 { return .stop }
        }
        let readiness: Verdict = readiness(of: node, for: resource, &round)
        guard readiness == .adopt else { return readiness }
        if survey.obstacle(to: unit) != nil, !resource.isAddress { return .wait }
        return resource.copy?.isPromotion == true ? claimOfInstance(under: resource, on: node, round) : .adopt
    }

    /// A promoted role is adopted after the instance that has it.
    private func claimOfInstance(under role: Resource, on node: NodeID, _ round: Round) -> Verdict {
        let instance: ResourceName = round.state.configuration.unit(of: UnitName.configured(role.name), on: node)
        if round.state.assignments[instance].map({ isAtHome($0, node) }) == true { return .adopt }
        return report(of: instance, on: node)?.isFoundRunning == true ? .wait : .stop
    }

    /// Whether a node can take charge of a resource.
    private func readiness(of node: NodeID, for resource: Resource, _ round: inout Round) -> Verdict {
        guard let view: NodeView = nodes[node], let report: NodeReport = view.report, !report.leaving,
            report.storageFault == nil, round.state.configuration.node(node)?.role.runsResources == true
        else { return .stop }
        if let since: Instant = view.leaselessSince {
            let end: Instant = since + (resource.isAddress ? CoreTimes.returnTime : CoreTimes.adoptionTimeout)
            return !round.isDue(end) || !report.probed ? .wait : .stop
        }
        guard round.state.incarnations[node] == report.incarnation else { return .wait }
        if resource.isAddress { return .adopt }
        return report.version < round.state.version || awaitsWatchdog(node, view, &round) ? .wait : .adopt
    }

    /// Whether a node is about to adopt a unit that it found.
    private func isTakenOver(_ unit: ResourceName, on node: NodeID, _ round: Round) -> Bool {
        guard let given: Assignment = round.state.assignments[unit], given.node == node else { return false }
        return round.adoptable.contains(unit)
            || given.adopted == true && isAtHome(given, node) && !withdrawals.contains(unit, given)
                && report(of: unit, on: node).map { $0.epoch < given.epoch || $0.found != true && !$0.state.isDown }
                    == true
    }

    private func isProbing(_ unit: ResourceName, on node: NodeID, _ state: ClusterState) -> Bool {
        guard let progress: ProbeProgress = report(of: node)?.probes else { return report(of: node)?.probed != true }
        return nodes[node]?.isProbing(unit) == true
            || progress.request < state.probes?.request(for: unit) ?? 0 && report(of: node)?.storageFault == nil
    }

    /// Whether a resource is still assigned as it was before it was cloned or uncloned.
    private func hasFormerName(_ unit: Resource, _ state: ClusterState) -> Bool {
        if let copy: ResourceCopy = unit.copy { return state.assignments[copy.resource] != nil }
        return state.assignments.keys.contains { UnitName.isCopy($0, of: unit.name) }
    }

    private func isAbandoned(_ unit: ResourceName, on node: NodeID, _ state: ClusterState) -> Bool {
        state.probes?.abandoned.contains(UnitName.configured(unit)) == true
            || present(node).map { state.leavesRunning(node, $0.incarnation) } == true
    }

    /// The running units that stay as they are, because something that they need may be about to be adopted.
    func awaitingAdoptions(_ graph: ColocationGraph, _ round: Round) -> Set<ResourceName> {
        if survey.isQuiet { return [] }
        let state: ClusterState = round.state
        func isUndecided(_ unit: ResourceName) -> Bool {
            if let given: Assignment = state.assignments[unit] {
                guard isAtHome(given, given.node), runState(of: unit, given) == .stopped else { return false }
            }
            return survey.obstacle(to: unit) != nil
                || survey.found[unit]?.contains { round.unwanted[$0]?.contains(unit) != true } == true
        }
        var result: Set<ResourceName> = []
        for unit in startOrder {
            guard let given: Assignment = state.assignments[unit], isAtHome(given, given.node),
                runState(of: unit, given) == .running, !withdrawals.contains(unit, given),
                plan?.input.nodes[given.node] == .available, report(of: given.node)?.obstacles?[unit] == nil
            else { continue }
            let needs: [ResourceName] =
                graph.mandatoryPrimaries(of: unit, on: given.node, in: state)
                + (sequence?.orders(before: unit).filter { $0.kind == .mandatory }.flatMap(\.firsts) ?? [])
            if needs.contains(where: { result.contains($0) || isUndecided($0) }) { result.insert(unit) }
        }
        return result
    }

    /// Why a unit must not be assigned yet.
    func probeObstacle(to unit: ResourceName, _ round: Round) -> BlockReason? {
        if survey.isQuiet { return nil }
        if let reason: BlockReason = survey.obstacle(to: unit), !faults.startBeforeProbes { return reason }
        // Any instance of a clone counts, because it may use up `clone-max` or `promoted-max`.
        for other in round.state.configuration.unitNames(of: UnitName.configured(unit)) {
            for node in survey.found[other] ?? [] where round.unwanted[node]?.contains(other) != true {
                if left(on: node, round.state).contains(other) || isHandsOff(other, node, round.state) { continue }
                if other == unit || !isTakenOver(other, on: node, round) { return .waitsForAdoption(node) }
            }
        }
        return nil
    }

    /// The part of a node's sheet that follows from probes.
    func probeDecisions(for node: NodeID, _ run: [RunOrder], _ round: Round) -> ProbeDecisions? {
        let state: ClusterState = round.state
        guard state.probesDecide else { return nil }
        var decisions: ProbeDecisions = ProbeDecisions(request: state.probes?.last ?? 0)
        decisions.stop = round.unwanted[node] ?? []
        if let report: NodeReport = report(of: node), report.storageFault != nil {
            // The stop after a failed probe may wait there for the end of a maintenance that it cannot learn of.
            decisions.stop += report.resources.filter { $0.state == .stopping && !isHandsOff($0.resource, node, state) }
                .map(\.resource)
        }
        if state.probes.map({ !$0.abandoned.isEmpty || !$0.leftRunning.isEmpty }) == true {
            let active: [ResourceName] = report(of: node)?.resources.filter { !$0.state.isDown }.map(\.resource) ?? []
            decisions.abandon = active.filter { isAbandoned($0, on: node, state) }
        }
        if faults.startBeforeProbes { return decisions }
        decisions.hold = run.map(\.resource).filter {
            survey.obstacle(to: $0) != nil || survey.isFound($0, besides: node)
        }
        return decisions
    }
}
