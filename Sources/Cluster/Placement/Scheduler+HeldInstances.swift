import ClusterModel

/// A clone instance that has a node, and cannot start there.
struct HeldInstance: Hashable {
    let clone: Int
    let node: Int
}

/// Moves the dependents of a clone away from instances that cannot start.
///
/// Orders are applied only when everything is placed, so a dependent may have chosen such an instance.
extension Scheduler {
    /// Places everything once more without these instances as primaries, and keeps that result if more runs in it.
    mutating func avoidHeldInstances() {
        var held: Set<HeldInstance> = []
        for edge in edges where edge.score == .infinity && items[edge.primary].kind == .clone && !isUp(edge.follower) {
            for instance in items[edge.primary].members where !isUp(instance) {
                guard let node: Int = items[instance].node else { continue }
                held.insert(HeldInstance(clone: edge.primary, node: node))
            }
        }
        if held.isEmpty { return }
        let other: Scheduler = repeated { $0.heldInstances = held }
        if other.runsMore(than: self) { self = other }
    }

    func isHeld(_ instance: Int, of clone: Int) -> Bool {
        items[instance].node.map { heldInstances.contains(HeldInstance(clone: clone, node: $0)) } ?? false
    }
}
