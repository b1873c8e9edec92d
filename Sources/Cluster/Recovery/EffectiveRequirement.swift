public import ClusterModel
public import Placement
public import Primitives

extension ClusterConfiguration {
    /// What must be true of a lost node before its resource may start elsewhere: the strictest of the resource's own
    /// and of all that it must run with; where fencing is switched off, the end of the lease stands in for it.
    public func requirement(of resource: ResourceName, in graph: ColocationGraph) -> Requirement {
        // What a deleted resource required is not known any more, and its name may be used again.
        let strictest = graph.effectiveRequirement(of: resource) ?? .fencing
        return properties.stonithEnabled ? strictest : min(strictest, .lease)
    }

    /// What must be true of a lost node before each resource may start elsewhere; of virtual IPs nothing is said.
    ///
    /// By the names that processes know them by: of a cloned resource what its copies require.
    public func requirements() -> [ResourceName: Requirement] {
        let graph = ColocationGraph(self)
        var requirements: [ResourceName: Requirement] = [:]
        for unit in units {
            if case .virtualIP = unit.kind { continue }
            let known = requirements[unit.instance] ?? .nothing
            requirements[unit.instance] = max(known, requirement(of: unit.name, in: graph))
        }
        return requirements
    }
}

extension ClusterProperties {
    /// How long after the end of a lease a watchdog has certainly reset the node, by a clock that may be off by 10% from
    /// the node's.
    var watchdogWait: Duration {
        guard selfFence == .watchdog else { return .zero }
        return (watchdogTimeout ?? Self.defaultWatchdogTimeout).duration * 5 / 4
    }
}
