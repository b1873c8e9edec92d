import Primitives
import ReplicatedState

/// The three safety rules of `RecoveryCore`, which debug builds assert after every round.
///
/// They are stated in terms of what the core was told, so they hold for any input, and a planted bug that misleads the core
/// is left for the simulator to find.
extension RecoveryCore {
    /// Whether every sheet of the round orders only what the applied state assigns to its receiver.
    func ordersOnlyAppliedAssignments(_ round: Round) -> Bool {
        everyOrder(in: round) { order, node in
            guard let given: Assignment = round.state.assignments[order.resource] else { return false }
            return given.epoch == order.epoch && given.node == node && given.incarnation == present(node)?.incarnation
        }
    }

    /// Whether everything that the round releases, or gives to another node or incarnation, is certainly not active.
    func movesOnlyInactiveResources(_ round: Round) -> Bool {
        var scratch: Round = round
        return round.effects.flatMap(\.reassignments).allSatisfy { unit, new in
            guard let old: Assignment = round.state.assignments[unit] else { return true }
            return old.node == new?.node && old.incarnation == new?.incarnation
                || activity(of: unit, old, &scratch) == nil
        }
    }

    /// Whether all that was withdrawn before the round still is while its epoch lasts, and no sheet orders it.
    func keepsWithdrawals(_ before: Withdrawals, _ round: Round) -> Bool {
        let assignments: [ResourceName: Assignment] = round.state.assignments
        return assignments.allSatisfy { !before.contains($0.key, $0.value) || withdrawals.contains($0.key, $0.value) }
            && everyOrder(in: round) { order, _ in
                assignments[order.resource].map { !withdrawals.contains(order.resource, $0) } ?? true
            }
    }

    private func everyOrder(in round: Round, satisfies test: (RunOrder, NodeID) -> Bool) -> Bool {
        round.effects.allSatisfy { effect in
            guard case .send(let sheet, let node) = effect else { return true }
            return sheet.run.allSatisfy { test($0, node) }
        }
    }
}

extension RecoveryEffect {
    /// The assignments that this effect proposes; nil for a release.
    fileprivate var reassignments: [(ResourceName, NewAssignment?)] {
        switch self {
        case .propose(.assign(let batch)): batch.map { ($0.resource, $0) }
        case .propose(.adoptFound(let found, _)): found.map { ($0.assignment.resource, $0.assignment) }
        case .propose(.release(let unit, _)): [(unit, nil)]
        default: []
        }
    }
}
