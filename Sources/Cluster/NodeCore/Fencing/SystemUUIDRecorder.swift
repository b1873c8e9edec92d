import ClusterModel
import Primitives
import ReplicatedState

/// Copies the nodes' DMI UUIDs from their reports to the log, so that they are still known when a node is dead.
struct SystemUUIDRecorder: Sendable {
    /// Whether a report has a UUID that may be missing from the log.
    private(set) var isDue: Bool = false

    mutating func take(_ report: NodeReport, state: ClusterState) {
        guard let uuid: String = report.devices?.systemUUID, state.protocolLevel >= 5 else { return }
        if uuid != state.systemUUIDs?[report.node] { isDue = true }
    }

    /// The entry that brings the log up to date; nil if it is, or if no node ever had a UUID.
    mutating func takeChange(reports: [NodeID: NodeReport], state: ClusterState) -> Change? {
        isDue = false
        var uuids: [NodeID: String] = [:]
        for node in state.configuration.nodes {
            uuids[node.id] = reports[node.id]?.devices?.systemUUID ?? state.systemUUIDs?[node.id]
        }
        if state.systemUUIDs == nil, uuids.values.allSatisfy(\.isEmpty) { return nil }
        return uuids == state.systemUUIDs ? nil : .systemUUIDs(uuids)
    }
}
