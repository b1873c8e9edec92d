import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState

/// The facts for `StorageHandover`.
extension NodeCore {
    /// Whether this is one of two voters, and the other could take over.
    public var isPeerFit: Bool {
        let voters: [NodeID] = consensus.voters
        return voters.count == 2 && voters.contains(id) && UnfencedUnits.on(id, in: state).isEmpty
            && voters.contains {
                consensus.peer($0)?.wantsLease == true && isHeard($0) && ServingAbility.acceptsResources($0, in: state)
            }
    }

    /// What keeps one of two voters from serving its resources.
    public var servingFaults: Set<StorageHandover.Fault> {
        guard consensus.voters.count == 2, let report: NodeReport = reports[id] else { return [] }
        let readiness: NodeReadiness = report.health?.readiness ?? NodeReadiness()
        var faults: Set<StorageHandover.Fault> = []
        for entry in report.resources where state.assignments[entry.resource]?.node == report.node {
            let name: ResourceName = entry.resource
            guard state.configuration.isManaged(name, on: report.node) else { continue }
            if entry.state != .running, entry.failures > 0 { faults.insert(.resource(name)) }
            if report.obstacles?[name] != nil || readiness.networks?.failed.contains(name) == true {
                faults.insert(.network(name))
            }
            faults.formUnion((readiness.listeners[name]?.failed ?? []).map(StorageHandover.Fault.listener))
            let checks: [String] = state.configuration.nodeChecks(of: UnitName.configured(name)).map(\.name)
            faults.formUnion(readiness.checks.failed.intersection(checks).map(StorageHandover.Fault.check))
        }
        return faults
    }
}
