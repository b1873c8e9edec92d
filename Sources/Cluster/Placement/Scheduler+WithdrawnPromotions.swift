import ClusterModel

/// Withdraws promotions that would stop their own instance.
///
/// A promotion can evict a resource that the instance starts after. The instance then stops and loses its promotion
/// score, so the next plan would start both again, and promote another instance with the same effect.
extension Scheduler {
    /// Each round withdraws at least one promotion of a clone, so there are at most as many rounds as nodes.
    mutating func withdrawSelfDefeatingPromotions() {
        for _ in input.nodes.indices {
            let held: [HeldInstance: ScheduleObstacle] = heldPromotions
            if held.isEmpty { return }
            let unpromoted: Scheduler = repeated { trial in
                for (instance, obstacle) in held {
                    for node in input.nodes.indices {
                        trial.withdrawnPromotions[HeldInstance(clone: instance.clone, node: node)] = obstacle
                    }
                }
            }
            // An instance that waits for another reason may have the newest data, and so keeps its claim.
            let freed: [HeldInstance: ScheduleObstacle] = held.filter { unpromoted.isUp($0.key) }
            if freed.isEmpty { return }
            self = repeated { $0.withdrawnPromotions.merge(freed) { old, _ in old } }
        }
    }

    /// What would stop an instance of this primitive on the first node where its promotion was withdrawn.
    func withdrawalCause(of resource: Int) -> ScheduleObstacle? {
        let clone: Int = itemOf[resource]
        return input.nodes.indices.lazy.compactMap { withdrawnPromotions[HeldInstance(clone: clone, node: $0)] }.first
    }

    /// The instances that were chosen for promotion and that a constraint keeps from running.
    private var heldPromotions: [HeldInstance: ScheduleObstacle] {
        var result: [HeldInstance: ScheduleObstacle] = [:]
        for clone in tops where items[clone].kind == .clone {
            for instance in items[clone].members where items[instance].role == .promoted {
                guard let node: Int = items[instance].node else { continue }
                result[HeldInstance(clone: clone, node: node)] = primitives(of: instance)
                    .filter { !outcomes[$0].isUp }.compactMap { outcomes[$0].obstacle }.first { $0 != .group }
            }
        }
        return result
    }

    private func isUp(_ instance: HeldInstance) -> Bool {
        items[instance.clone].members.contains { items[$0].node == instance.node && isUp($0) }
    }
}
