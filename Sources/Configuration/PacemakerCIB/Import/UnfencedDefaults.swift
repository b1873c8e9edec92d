import ClusterModel
import Primitives

/// The settings that keep Pacemaker's behaviour with `stonith-enabled=false`.
enum UnfencedDefaults {
    /// Corosync's default token timeout, after which Pacemaker recovers a lost node's resources.
    private static let graceSeconds: Int64 = 3

    /// Returns the settings that it has made, for the report.
    static func write(into configuration: inout ClusterConfiguration) -> [String] {
        let services: [Int] = configuration.resources.indices.filter { !configuration.resources[$0].isAddress }
        guard !configuration.properties.stonithEnabled, !services.isEmpty else { return [] }
        configuration.properties.fenceGrace = Milliseconds(graceSeconds * 1000)
        let unset: [Int] = services.filter { configuration.resources[$0].onStopFailure == nil }
        for index in unset { configuration.resources[index].operations.setFailurePolicy(.block, of: "stop") }
        return ["fence-grace=\(graceSeconds)s"] + (unset.isEmpty ? [] : ["stop on-fail=block"])
    }
}
