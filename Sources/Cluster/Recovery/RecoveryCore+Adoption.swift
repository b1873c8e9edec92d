import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Timing

/// Letting a restarted agent keep what its predecessor ran (protocol level 3).
///
/// An adopted resource stays assigned to the same node throughout, so it is never free to start elsewhere.
extension RecoveryCore {
    /// The resources that a restarted agent may still adopt.
    func adoptionCandidates(_ round: inout Round) -> Set<ResourceName> {
        guard round.state.protocolLevel >= 3, let graph else { return [] }
        var candidates: Set<ResourceName> = []
        for index in nodes.indices {
            guard let since = nodes.values[index].presentSince, let present = nodes.values[index].present else {
                continue
            }
            // With a lease, only the timeouts of its probes limit the wait.
            let hasJoined: Bool = round.state.probesDecide && nodes.values[index].holdsLease
            guard hasJoined || round.now < since + CoreTimes.adoptionTimeout else { continue }
            let node: NodeID = nodes.keys[index]
            var own: Set<ResourceName> = []
            for (unit, assignment) in round.state.assignments
            where assignment.node == node && assignment.incarnation < present.incarnation {
                if isAdoptable(unit, assignment, round.state) { own.insert(unit) }
            }
            if own.isEmpty { continue }
            round.wake(at: since + CoreTimes.adoptionTimeout)
            func primaries(of unit: ResourceName) -> [ResourceName] {
                graph.mandatoryPrimaries(of: unit, on: node, in: round.state)
            }
            func isAvailable(_ unit: ResourceName) -> Bool {
                own.contains(unit)
                    || round.state.assignments[unit].map {
                        $0.node == node && $0.adopted == true
                            && $0.incarnation == present.incarnation
                    } == true
            }
            candidates.formUnion(own.filter { Precedence.reached(from: [$0], by: primaries).allSatisfy(isAvailable) })
        }
        return candidates
    }

    private func isAdoptable(_ unit: ResourceName, _ assignment: Assignment, _ state: ClusterState) -> Bool {
        guard assignment.redefined != true, assignment.restart != true, !withdrawals.contains(unit, assignment),
            !mustStop(unit, assignment, state), isHeard(assignment.node, state), !isBeingFenced(assignment.node, state),
            !fencer.isVerifiedOff(assignment.node, assignment.incarnation), state.configuration.isUnit(unit),
            state.probesDecide || state.configuration.resource(named: unit)?.isAdoptableAtLevel3 == true,
            state.failures[unit]?[assignment.node]?.stopFailed != true
        else { return false }
        guard let report = report(of: assignment.node) else { return true }
        if report.leaving || report.storageFault != nil { return false }
        guard let known = self.report(of: unit, on: assignment.node) else {
            return !report.probed || report.version < state.version || nodes[assignment.node]?.isProbing(unit) == true
        }
        return known.isFoundRunning
    }

    /// Proposes the adoption of candidates that have been found running.
    mutating func proposeAdoptions(_ round: inout Round) {
        guard !round.adoptable.isEmpty, let graph else { return }
        for node in nodes.keys {
            guard let report = report(of: node), round.state.incarnations[node] == report.incarnation,
                let view = nodes[node]
            else { continue }
            // If the node died before its new watchdog is on record, nothing could prove that an adopted resource has ended.
            let isFenceable: Bool = !awaitsWatchdog(node, view, &round)
            // Other resources wait until the node is known to have applied what they require; an address needs only a lease.
            let isComplete: Bool = isFenceable && report.probed && report.version >= round.state.version
            let units: [RunOrder] = round.adoptable.sorted().compactMap { unit in
                guard let assignment = round.state.assignments[unit], assignment.node == node,
                    Precedence.reached(
                        from: [unit],
                        by: { graph.mandatoryPrimaries(of: $0, on: node, in: round.state) }
                    )
                    .allSatisfy({ self.report(of: $0, on: node) != nil })
                else { return nil }
                let standsAlone: Bool =
                    round.state.configuration.resource(named: unit)?.isAddress == true
                    && graph.mandatoryPrimaries(of: unit, on: node, in: round.state).isEmpty
                return isComplete || standsAlone ? RunOrder(resource: unit, epoch: assignment.epoch) : nil
            }
            guard let first = units.first else { continue }
            let change: Change = .adopt(
                node: node,
                incarnation: report.incarnation,
                version: round.state.version,
                units
            )
            want(.adopt(first.epoch, count: units.count, round.state.version), change, &round)
        }
    }
}
