import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Connects `CloneNotifier` to the leader's view of nodes and assignments.
extension RecoveryCore {
    /// The resource whose copies do not know yet that one of them ends with a unit that is taken from its node; nil for none.
    ///
    /// What must run with the unit there ends before it does, so all of that has to be told first.
    mutating func untold(
        of unit: ResourceName,
        _ assignment: Assignment,
        _ graph: ColocationGraph,
        _ state: ClusterState,
        now: Instant
    ) -> ResourceName? {
        let own = UnitName.resource(ofCopy: unit) ?? unit
        if !mayEnd(unit, assignment, state, now: now) { return own }
        guard !notifier.isIdle else { return nil }
        var result: ResourceName?
        var pending = graph.earlierStops(than: unit, on: assignment.node, sequence)
        var seen = Set(pending)
        while let follower = pending.popLast() {
            let resource = UnitName.resource(ofCopy: follower) ?? follower
            guard let other = state.assignments[follower], other.node == assignment.node, resource != own else {
                continue
            }
            if !mayEnd(follower, other, state, now: now) { result = resource }
            for next in graph.earlierStops(than: follower, on: assignment.node, sequence)
            where seen.insert(next).inserted {
                pending.append(next)
            }
        }
        return result
    }

    private mutating func mayEnd(_ unit: ResourceName, _ given: Assignment, _ state: ClusterState, now: Instant) -> Bool
    {
        if withdrawals.contains(unit, given) || !isHeard(given.node, state) { return true }
        return notifier.mayEnd(unit, given, now: now)
    }
}
