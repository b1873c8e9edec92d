import ClusterConfig
import ClusterModel
import LoadBalancerModel
import Primitives
import RuleLanguage

/// What one node's haproxy.cfg and keepalived.conf say now; an undo does not lose that.
///
/// A part is nil if its files cannot be read, or if the release that took the site over left that unit idle.
struct FormerFiles: Codable {
    /// The configuration of the request after a sync of this node's files.
    var synced: ClusterConfiguration?
    /// Its `applied` files are those on the disk.
    var keepalived: KeepalivedRecord?

    /// The configuration of the takeover with the part of the present load balancer that syncs have made.
    ///
    /// A sync of one node's files keeps the other nodes' binds.
    static func base(loaded: ClusterConfiguration, current: ClusterConfiguration) -> ClusterConfiguration {
        guard let record: SyncRecord = current.sync else { return loaded }
        var base: ClusterConfiguration = loaded
        base.sync = record
        base.listeners = current.listeners.filter { record.listeners.contains($0.name) }
        base.ruleFiles = current.ruleFiles?.filter { record.ruleFiles.contains($0.path) }
        base.userLists = current.userLists?.filter { record.userLists.contains($0.name) }
        base.properties.statsSockets = current.properties.statsSockets?.filter(record.statsSockets.contains)
        return base
    }

    /// The changes since the takeover that the former programs would not find in their files.
    static func losses(
        _ nodes: [NodeName: FormerFiles],
        loaded: ClusterConfiguration,
        current: ClusterConfiguration
    ) -> [Obstacle] {
        let plain: ClusterConfiguration = StoppedNodes(current).plain
        if Obstacle.changes(from: loaded, to: plain).isEmpty { return [] }
        let sorted: [FormerFiles] = nodes.sorted { $0.key < $1.key }.map(\.value)
        let changes: [KeepalivedChange] = sorted.compactMap(\.keepalived).compactMap {
            try? $0.change(from: $0.original, to: $0.applied)
        }
        let synced: [ClusterConfiguration] = sorted.compactMap(\.synced)
        var seen: Set<Obstacle> = []
        return (synced.isEmpty ? [loaded] : synced).flatMap { start in
            let expected: ClusterConfiguration = changes.reduce(start) { (try? $1.applied(to: $0).0) ?? $0 }
            return Obstacle.changes(from: expected, to: plain)
        }.filter { seen.insert($0).inserted }
    }
}

extension FormerFiles {
    /// Reads this node's files.
    init(on node: NodeName, base: ClusterConfiguration, _ host: HostAccess) throws {
        self.init()
        if var record: KeepalivedRecord = try KeepalivedStandIn.record(host)?.value,
            let files: KeepalivedFiles = try? record.applied.read(on: host, node: node)
        {
            record.applied = files
            keepalived = record
        }
        guard let script: SyncScript = try RetiredUnit.installedSync(host),
            let files: SyncFiles = RetiredUnit.files(of: script, host, target: ImportTarget(base)),
            let source: SyncSource = try? files.source(on: node, host, current: base)
        else { return }
        synced = try? SyncPlan(source, author: node, current: base, version: 0).configuration
    }
}
