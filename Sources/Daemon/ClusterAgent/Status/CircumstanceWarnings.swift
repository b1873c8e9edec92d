import ClusterModel
import NodeCore
import ReplicatedState

/// Status warnings from what the nodes report about themselves.
enum CircumstanceWarnings {
    static func all(_ core: NodeCore) -> [String] {
        var warnings: [String] = disks(core, stalled: true)
        for node in core.state.configuration.nodes where core.isHeard(node.id) {
            guard let report = core.reports[node.id] else { continue }
            if let fault = report.storageFault { warnings.append("\(node.name) is not participating: \(fault)") }
            guard node.role.runsResources else { continue }
            for (resource, reason) in (report.obstacles ?? [:]).sorted(by: { $0.key < $1.key })
            where core.state.configuration.resource(named: resource)?.enabled == true {
                warnings.append("\(node.name) cannot run \(resource): \(reason)")
            }
        }
        return warnings
    }

    /// The nodes whose disks are stalled, which is a fault, or those whose disks are only slow.
    static func disks(_ core: NodeCore, stalled: Bool) -> [String] {
        core.state.configuration.nodes.compactMap { node in
            guard core.isHeard(node.id), let delay: DiskDelay = core.reports[node.id]?.diskDelay,
                delay.isStalled == stalled
            else { return nil }
            return stalled
                ? "the disk of \(node.name) has not completed a write for \(delay.milliseconds / 1000) s: "
                    + "changes and failovers may have to wait"
                : "the disk of \(node.name) is slow: a sync took \(delay.milliseconds) ms, "
                    + "which delays changes and failovers"
        }
    }
}
