import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Keeps a demoted instance and its virtual IP up while the only candidate for promotion is being probed or recovered.
///
/// `demote db then stop ip` says that standbys replicate through the address. PostgreSQL Automatic Failover starts a
/// crashed standby before it stops it, which is that standby's last chance to fetch what the primary wrote alone. The
/// timeouts of the standby's probe, permit and stop bound the wait.
extension RecoveryCore {
    /// What the stop of a unit waits for; nil unless it is such an instance or address.
    func catchUpObstacle(to unit: ResourceName, on node: NodeID, _ round: Round) -> BlockReason? {
        guard round.standing?.leaving.contains(unit) == true else { return nil }
        guard let resource: ResourceName = UnitName.resource(ofCopy: unit) else {
            return clones(replicatingThrough: unit, round).lazy.compactMap { recovery(of: $0, besides: node, round) }
                .first
        }
        guard !UnitName.isPromotion(unit), round.state.configuration.clone(of: resource)?.promoted != nil,
            round.state.assignments.contains(where: {
                $1.node == node && clones(replicatingThrough: $0, round).contains(resource)
            })
        else { return nil }
        return recovery(of: resource, besides: node, round)
    }

    /// The clones whose demotion comes before the stop of a virtual IP.
    private func clones(replicatingThrough unit: ResourceName, _ round: Round) -> [ResourceName] {
        let orders: [StepOrder] = sequence?.steps.before(stopping: unit).filter(\.awaitsStop) ?? []
        guard !orders.isEmpty, isAddress(unit, round.state.configuration) else { return [] }
        return orders.flatMap(\.firsts).filter(UnitName.isPromotion).map(UnitName.configured)
    }

    /// The probe or stop of an instance on another node, unless a standby runs.
    private func recovery(of resource: ResourceName, besides node: NodeID, _ round: Round) -> BlockReason? {
        let configuration: ClusterConfiguration = round.state.configuration
        var result: BlockReason?
        for other in configuration.nodes.map(\.id) where other != node {
            let instance: ResourceName = configuration.unit(of: resource, on: other)
            if round.standing?.running.contains(instance) == true { return nil }
            guard isUsable(other), !isHandsOff(instance, other, round.state) else { continue }
            if survey.obstacle(to: instance) == .waitsForProbe(other) { result = .waitsForProbe(other) }
            if report(of: instance, on: other)?.state == .stopping { result = .waitsForResource(instance) }
        }
        return result
    }

    private func isUsable(_ node: NodeID) -> Bool {
        [.available, .keepsOnly, .unavailable(.starting)].contains(plan?.input.nodes[node])
    }
}
