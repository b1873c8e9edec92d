import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Timing

/// Waiting for a disturbed node, and leaving the rest of the cluster undisturbed meanwhile.
extension RecoveryCore {
    /// Whether a node with resources is missing just after quorum was regained: links never return at the same moment.
    func awaitsAbsentNodes(_ round: inout Round) -> Bool {
        guard round.state.graceTimes.fence > .zero else { return false }
        for (index, node) in nodes.keys.enumerated() where nodes.values[index].isLost {
            guard let since: Instant = absences.since(node), round.now < since + CoreTimes.regainSettleTime,
                round.state.assignments.values.contains(where: { $0.node == node })
            else { continue }
            round.wake(at: since + CoreTimes.regainSettleTime)
            return true
        }
        return false
    }

    /// Plans as if disturbed nodes kept what cannot be recovered yet, so that nothing else stops or moves for it.
    mutating func spareDisturbedNodes(in input: inout PlacementInput, _ graph: ColocationGraph, _ round: inout Round) {
        sparedNodes = []
        for (node, availability) in input.nodes where isInGrace(node, availability, &round) {
            let state: ClusterState = round.state
            var kept: Set<ResourceName> = []
            for unit in graph.namesInOrder {
                guard let assignment: Assignment = state.assignments[unit], assignment.node == node else { continue }
                let answers: Bool =
                    timeBeyondLease(of: unit, assignment, state) != .zero
                    && activity(of: unit, assignment, &round) != nil
                let stays: Bool =
                    !withdrawals.contains(unit, assignment) && (answers || outlastsLease(unit, graph, state))
                    && graph.mandatoryPrimaries(of: unit, on: node, in: state).allSatisfy(kept.contains)
                if stays { kept.insert(unit) }
                input.current[unit] = stays ? CurrentPlace(node: node, active: true) : nil
            }
            if kept.isEmpty { continue }
            if case .unavailable(let reason) = availability {
                input.spared = (input.spared ?? [:]).merging([node: reason]) { $1 }
            }
            input.nodes[node] = .keepsOnly
            sparedNodes.insert(node)
            round.spared.formUnion(kept)
        }
    }

    /// Finds the dependents of virtual IPs that have failed over.
    ///
    /// Their stickiness must not draw the address back when their node returns, which would be a second outage.
    mutating func noteLeftBehind(_ state: ClusterState) {
        if !leftBehind.isEmpty { leftBehind = leftBehind.filter { state.assignments[$0.key]?.epoch == $0.value } }
        guard let graph, nodes.values.contains(where: { !$0.holdsLease }) else { return }
        for unit in graph.namesInOrder where UnitName.resource(ofCopy: unit) == nil {
            guard let given: Assignment = state.assignments[unit], nodes[given.node]?.holdsLease != true else {
                continue
            }
            let isLeft: Bool = graph.mandatoryPrimaries(of: unit, on: given.node, in: state).contains { primary in
                leftBehind[primary] != nil
                    || state.assignments[primary]?.node ?? given.node != given.node
                        && isAddress(primary, state.configuration)
            }
            if isLeft { leftBehind[unit] = given.epoch }
        }
    }

    private func isInGrace(_ node: NodeID, _ availability: NodeAvailability, _ round: inout Round) -> Bool {
        guard availability == .unavailable(.lost) || availability == .unavailable(.withoutLease),
            let view: NodeView = nodes[node], view.report?.storageFault == nil
        else { return false }
        if round.conditions.contains(.fenceAwaitsReturn(node)) { return true }
        let since: Instant
        if let lost: Instant = view.lostSince {
            // This leader may have been elected long after the loss.
            guard round.state.fences[node]?.outcome ?? .verified == .verified,
                let silent: Instant = view.heard == nil ? absences.lostAt[node] : lost
            else { return false }
            since = silent
        } else if availability == .unavailable(.withoutLease), let leaseless: Instant = view.leaselessSince {
            since = max(leaseless, view.presentSince ?? leaseless)
        } else {
            return false
        }
        return !round.isDue(since + round.state.graceTimes.fence)
    }

    private func outlastsLease(_ unit: ResourceName, _ graph: ColocationGraph, _ state: ClusterState) -> Bool {
        switch state.configuration.requirement(of: unit, in: graph) {
        case .fencing: true
        case .lease: state.graceTimes.stopDelay > .zero && !graph.groups.isIndependentAddress(unit)
        case .nothing: state.configuration.resource(named: unit)?.copy?.node != nil
        }
    }

    /// Drops the former settings once every node with resources has applied the new ones.
    mutating func acknowledgePolicy(_ round: inout Round) {
        guard let version: ConfigurationVersion = round.state.formerPolicy?.version,
            round.state.assignments.values.allSatisfy({ report(of: $0.node)?.version ?? 0 >= version })
        else { return }
        want(.policyAcknowledged(version), .policyAcknowledged(version), &round)
    }
}
