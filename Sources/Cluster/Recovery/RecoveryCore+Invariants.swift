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

    /// Whether everything that the round gives to another node or incarnation is certainly not active where it was.
    func movesOnlyInactiveResources(_ round: Round) -> Bool {
        var proposed: [NewAssignment] = []
        for case .propose(let change) in round.effects {
            if case .assign(let batch) = change { proposed += batch }
            if case .adoptFound(let adoptions, _) = change { proposed += adoptions.map(\.assignment) }
        }
        var scratch: Round = round
        return proposed.allSatisfy { new in
            guard let old: Assignment = round.state.assignments[new.resource] else { return true }
            return old.node == new.node && old.incarnation == new.incarnation
                || activity(of: new.resource, old, &scratch) == nil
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
