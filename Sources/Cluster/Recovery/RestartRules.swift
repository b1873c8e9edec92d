import ClusterModel
import Primitives

/// The rules for restarts that the executor, the leader and `Transition` share.
extension ClusterConfiguration {
    /// The units that a node stops before it stops this one, topmost first: later group members and promoted roles.
    ///
    /// This also applies to a restart, because a file system cannot be unmounted under a running database. A resource
    /// that is only colocated keeps running.
    func unitsStopped(before unit: Resource, on node: NodeID, promotedRoles: [ResourceName]) -> [ResourceName] {
        if unit.copy?.isPromotion == true { return [] }
        let resource: ResourceName = unit.copy?.resource ?? unit.name
        let later: [ResourceName] = stack(with: resource).drop { $0 != resource }.dropFirst().reversed()
        if later.isEmpty { return promotedRoles }
        // For a while after a group was cloned or uncloned, its members run under either name.
        guard unit.copy != nil || clones != nil, let name: NodeName = self.node(node)?.name else { return later }
        return later.flatMap { [$0, UnitName.copy(of: $0, on: name)] } + promotedRoles
    }

    /// Whether the leader restarts a redefined unit, after a drain and one clone instance at a time.
    ///
    /// Otherwise its node restarts it at once.
    func leaderRestarts(_ unit: Resource) -> Bool {
        let name: ResourceName = unit.copy?.resource ?? unit.name
        return !unit.isAddress && (clone(of: name)?.ordered == true || servingResources.contains(name))
    }
}

extension UnitOrder {
    /// Whether this order stops its second resource because too few of the first ones are running.
    func stopsDependent(unless isRunning: (ResourceName) -> Bool) -> Bool {
        symmetrical && blocksStart(unless: isRunning)
    }

    /// Whether too few of the first resources are running for the second one to start.
    func blocksStart(unless isRunning: (ResourceName) -> Bool) -> Bool {
        kind == .mandatory && firsts.count(where: isRunning) < minimum
    }
}
