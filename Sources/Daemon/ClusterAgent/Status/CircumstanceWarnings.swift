import ClusterModel
import NodeCore
import ReplicatedState

/// Status warnings from what the nodes report about themselves.
enum CircumstanceWarnings {
    static func all(_ core: NodeCore) -> [String] {
        var warnings: [String] = []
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
}
