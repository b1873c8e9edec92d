import ClusterModel
import LoadBalancerModel

/// Estimates the work of replaying the log since the last snapshot.
///
/// A configuration change is a few bytes in the log, but applying it takes time in proportion to the configuration.
struct ReplayCost: Sendable {
    /// The cost at which a snapshot is due, in resources, listeners and servers times changes.
    private static let limit: UInt64 = 16_384
    /// The fewest changes between two snapshots, which are costly too.
    private static let fewestChanges: UInt64 = 16

    private var total: UInt64 = 0

    /// Returns whether a snapshot is due, and then starts again from zero.
    mutating func add(changes: UInt64, to configuration: ClusterConfiguration) -> Bool {
        guard changes > 0 else { return false }
        let size: Int = configuration.listeners.reduce(configuration.resources.count) { $0 + 1 + $1.servers.count }
        total += changes * min(UInt64(size), Self.limit / Self.fewestChanges)
        guard total >= Self.limit else { return false }
        total = 0
        return true
    }
}
