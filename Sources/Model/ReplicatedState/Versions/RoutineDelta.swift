import ClusterModel
import LoadBalancerModel

/// The delta of a change that scripts make often: settings of existing servers, standby, maintenance, and enabling or
/// disabling a resource.
///
/// Such a change moves no element, so two deltas can be merged by index, without the configuration.
struct RoutineDelta: Hashable, Codable, Sendable {
    private var maintenanceMode: Bool?
    private var nodes: [Int: Node] = [:]
    private var resources: [Int: Resource] = [:]
    /// The groups whose meta attributes have changed; nil for none, as always below protocol level 7.
    private var groups: [Int: ResourceGroup]?
    /// By the index of the listener, then by that of the server.
    private var servers: [Int: [Int: Server]] = [:]

    /// Nil if the configurations differ in anything else.
    init?(from later: ClusterConfiguration, to earlier: ClusterConfiguration) {
        guard later.nodes.count == earlier.nodes.count, later.resources.count == earlier.resources.count,
            later.listeners.count == earlier.listeners.count, later.groups?.count == earlier.groups?.count
        else { return nil }
        var undone: ClusterConfiguration = later
        if later.properties.maintenanceMode != earlier.properties.maintenanceMode {
            maintenanceMode = earlier.properties.maintenanceMode
            undone.properties.maintenanceMode = earlier.properties.maintenanceMode
        }
        for index in Self.differences(later.nodes, earlier.nodes) {
            undone.nodes[index].standby = earlier.nodes[index].standby
            undone.nodes[index].maintenance = earlier.nodes[index].maintenance
            nodes[index] = earlier.nodes[index]
        }
        for index in Self.differences(later.resources, earlier.resources) {
            undone.resources[index].enabled = earlier.resources[index].enabled
            undone.resources[index].managed = earlier.resources[index].managed
            resources[index] = earlier.resources[index]
        }
        for (index, group) in (earlier.groups ?? []).enumerated() where group != later.groups?[index] {
            var meta: [String: String] = undone.groups?[index].meta ?? [:]
            for name in [GroupMeta.targetRole, GroupMeta.isManaged] { meta[name] = group.meta?[name] }
            undone.groups?[index].meta = meta.isEmpty ? nil : meta
            undone.groups?[index].ownMeta = group.ownMeta
            groups = (groups ?? [:]).merging([index: group]) { $1 }
        }
        for index in Self.differences(later.listeners, earlier.listeners) {
            guard let changed: [Int: Server] = Self.servers(from: later.listeners[index], to: earlier.listeners[index])
            else { return nil }
            servers[index] = changed
        }
        undone.listeners = earlier.listeners
        guard undone == earlier else { return nil }
    }

    private static func differences<Element: Equatable>(_ first: [Element], _ second: [Element]) -> [Int] {
        first.indices.filter { first[$0] != second[$0] }
    }

    /// The earlier servers that differ; nil if the listeners differ in anything else.
    private static func servers(from later: Listener, to earlier: Listener) -> [Int: Server]? {
        var undone: Listener = later
        undone.servers = earlier.servers
        guard undone == earlier, later.servers.elementsEqual(earlier.servers, by: { $0.name == $1.name })
        else { return nil }
        let changed: [Int] = differences(later.servers, earlier.servers)
        return Dictionary(uniqueKeysWithValues: changed.map { ($0, earlier.servers[$0]) })
    }

    /// The delta that undoes this change and the one before it.
    func followed(by older: RoutineDelta) -> RoutineDelta {
        var merged: RoutineDelta = older
        merged.maintenanceMode = older.maintenanceMode ?? maintenanceMode
        merged.nodes.merge(nodes) { first, _ in first }
        merged.resources.merge(resources) { first, _ in first }
        if let groups { merged.groups = groups.merging(older.groups ?? [:]) { $1 } }
        merged.servers.merge(servers) { first, second in first.merging(second) { server, _ in server } }
        return merged
    }

    func applied(to later: ClusterConfiguration) -> ClusterConfiguration? {
        var earlier: ClusterConfiguration = later
        if let maintenanceMode { earlier.properties.maintenanceMode = maintenanceMode }
        guard Self.replace(nodes, in: &earlier.nodes), Self.replace(resources, in: &earlier.resources) else {
            return nil
        }
        guard Self.replace(groups ?? [:], in: &earlier.groups.orEmpty) else { return nil }
        for (index, changed) in servers {
            guard earlier.listeners.indices.contains(index),
                Self.replace(changed, in: &earlier.listeners[index].servers)
            else { return nil }
        }
        return earlier
    }

    private static func replace<Element>(_ changed: [Int: Element], in list: inout [Element]) -> Bool {
        for (index, element) in changed {
            guard list.indices.contains(index) else { return false }
            list[index] = element
        }
        return true
    }

    var estimatedBytes: Int {
        let serverCount: Int = servers.values.reduce(0) { $0 + $1.count }
        return SizeEstimate.sum(nodes.values, SizeEstimate.bytes)
            + SizeEstimate.sum(resources.values, SizeEstimate.bytes)
            + SizeEstimate.sum((groups ?? [:]).values, SizeEstimate.bytes)
            + serverCount * SizeEstimate.server + SizeEstimate.small
    }
}
