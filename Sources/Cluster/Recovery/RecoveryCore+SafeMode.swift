import FaultInjection
import Placement
import Primitives
import ReplicatedState

/// What a leader decides about assignments while it must not plan.
extension RecoveryCore {
    /// Lets nodes stop their resources and leave, so that they can be rebooted or upgraded; all else stays as it is.
    mutating func decideInSafeMode(_ round: inout Round) {
        withdrawals.review(nodes, round.state)
        for (unit, assignment) in round.state.assignments.sorted(by: { $0.key < $1.key })
        where report(of: assignment.node)?.leaving == true && isHeard(assignment.node, round.state) {
            withdrawals.insert(unit, assignment, isForGood: true, isUrgent: false)
            guard activity(of: unit, assignment, &round) == nil else { continue }
            want(.release(unit, assignment.epoch), .release(resource: unit, epoch: assignment.epoch), &round)
        }
        for (unit, nodes) in survey.found.sorted(by: { $0.key < $1.key }) {
            for node in nodes where report(of: node)?.leaving == true {
                round.unwanted[node, default: []].append(unit)
            }
        }
        endLeaves(&round)
    }

    /// Crashes a build with planted bugs if a rule reads the node attribute `planted-trap=armed`.
    static func springPlantedTrap(in input: PlacementInput) {
        guard Planted.isCompiledIn else { return }
        precondition(!input.attributes.values.contains { $0["planted-trap"] == "armed" }, "planted trap")
    }
}
