import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Timing

/// The leader's side of `AddressRule`.
extension RecoveryCore {
    /// Records the fence rule at once, and drops it, or a former address, once the holder has acknowledged the change.
    mutating func recordAddresses(_ round: inout Round) {
        let state: ClusterState = round.state
        func isAcknowledged(_ assignment: Assignment) -> Bool {
            faults.changeRuleAtOnce || report(of: assignment.node)?.version ?? 0 >= state.version
        }
        for (node, view) in zip(nodes.keys, nodes.values) where !view.isLost {
            for name in view.report?.takenAddresses ?? [] where state.assignments[name]?.node == node {
                round.conditions.append(.blocked(name, .stillAnswers))
            }
        }
        let recorded: [ResourceName] = state.fencedAddresses ?? []
        let former: [ResourceName] = recorded.filter {
            addressRules[$0] != .fence && state.assignments[$0].map(isAcknowledged) == false
        }
        let vacated: [ResourceName] = state.assignments.compactMap { name, assignment in
            assignment.formerAddresses != nil && isAcknowledged(assignment) && hasVacated(name, assignment, state)
                ? name : nil
        }
        let fenced: [ResourceName] = (addressRules.names(with: .fence) + former).sorted()
        guard fenced != recorded || !vacated.isEmpty else { return }
        let records: AddressRecords = AddressRecords(version: state.version, fenced: fenced, vacated: vacated.sorted())
        want(.addressRecords(records), .addressRecords(records), &round)
    }

    /// Whether a node that knows the configuration has stopped a resource, or restarted it with its new address.
    private func hasVacated(_ name: ResourceName, _ assignment: Assignment, _ state: ClusterState) -> Bool {
        guard isAtHome(assignment, assignment.node), let known: ResourceReport = report(of: name, on: assignment.node)
        else { return false }
        return known.state.isDown
            || known.state == .running && known.needsRestart != true && nodes[assignment.node]?.holdsLease == true
                && state.configuration.isUnit(name) && !isHandsOff(name, assignment.node, state)
                && !withdrawals.contains(name, assignment)
    }

    /// Whether a node's probes show that a virtual IP is served by a host without an instruction from this leader.
    func isTaken(_ name: ResourceName) -> Bool {
        nodes.values.contains { !$0.isLost && $0.report?.takenAddresses?.contains(name) == true }
    }

    /// How long after its lease a lost node may answer for a virtual IP; nil if only a fence ends that.
    func timeBeyondLease(of name: ResourceName, _ assignment: Assignment, _ state: ClusterState) -> Duration? {
        if state.fencedAddresses?.contains(name) == true {
            // After an operator has dropped the need for a fence, `no-quorum-policy` is the proof, as for any resource.
            let isFormer: Bool = addressRules[name] != .fence && assignment.epoch <= state.requirementsEpoch
            return isFormer && !state.mayBeFrozen(assignment) ? state.longestGraceTimes.noQuorumTimeout : nil
        }
        guard addressRules[name] == .silence else { return .zero }
        let isSilent: Bool = nodes.values.contains {
            !$0.isLost && $0.report?.silentAddresses?[name] == assignment.epoch
        }
        return isSilent && !isTaken(name) ? .zero : CoreTimes.toleratedPause
    }
}
