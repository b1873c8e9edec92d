import AdminAPI
import ReplicatedState

/// The output of `haven status --check`, in the format of the Monitoring Plugins guidelines.
enum CheckText {
    /// `HAVEN WARNING - node ctl3 is OFFLINE | quorum=1;;;0;1 …`.
    static func line(_ health: ClusterHealth) -> String {
        // The first bar starts the performance data.
        let text: String = "HAVEN " + verdict(health).replacing("|", with: "/")
        return health.counts.map { "\(text) | \(performanceData($0))" } ?? text
    }

    /// The level and the summary.
    static func verdict(_ health: ClusterHealth) -> String {
        "\(health.level.rawValue.uppercased()) - \(TerminalText.escaped(health.summary))"
    }

    private static func performanceData(_ counts: HealthCounts) -> String {
        let values: [(label: String, value: Int, maximum: Int?)] = [
            ("quorum", counts.isQuorate ? 1 : 0, 1),
            ("nodes_online", counts.nodesOnline, counts.nodes),
            ("resources_started", counts.resourcesStarted, counts.resources),
            ("failures", counts.failures, nil),
            ("fence_devices_failing", counts.fenceDevicesFailing, counts.fenceDevices),
            ("servers_up", counts.serversUp, counts.servers),
        ]
        return values.map { "\($0.label)=\($0.value);;;0" + ($0.maximum.map { ";\($0)" } ?? "") }.joined(separator: " ")
    }
}
