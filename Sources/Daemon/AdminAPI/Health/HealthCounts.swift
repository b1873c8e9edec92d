/// The figures behind a verdict, which `haven status --check` prints as performance data.
public struct HealthCounts: Hashable, Codable, Sendable {
    /// Whether the answering node has quorum.
    public let isQuorate: Bool
    /// Configured nodes.
    public let nodes: Int
    /// Nodes that are online, including those in standby or maintenance.
    public let nodesOnline: Int
    /// Configured resources; each clone instance and promoted role counts.
    public let resources: Int
    /// Those that are started.
    public let resourcesStarted: Int
    /// The sum of all fail counts.
    public let failures: Int
    /// Configured fence devices.
    public let fenceDevices: Int
    /// Those that failed their last check.
    public let fenceDevicesFailing: Int
    /// The servers of all listeners and pools.
    public let servers: Int
    /// Those that take new clients, or would as backups.
    public let serversUp: Int

    init(_ status: StatusView) {
        isQuorate = status.quorum.isQuorate
        nodes = status.nodes.count
        nodesOnline = status.nodes.count { $0.state == .online }
        resources = status.resources.count
        resourcesStarted = status.resources.count { $0.state == .started }
        failures = status.resources.flatMap(\.failures).reduce(0) { $0 + $1.count }
        fenceDevices = status.fenceDevices.count
        fenceDevicesFailing = status.fenceDevices.count(where: \.isFailing)
        servers = status.listeners.reduce(0) { $0 + $1.servers.count }
        serversUp = status.listeners.reduce(0) { $0 + $1.servers.count(where: \.isServing) }
    }

    /// The figures in one line.
    public var summary: String {
        var parts: [String] = ["\(nodesOnline) of \(nodes) nodes online"]
        if resources > 0 { parts.append("\(resourcesStarted) of \(resources) resources started") }
        if servers > 0 { parts.append("\(serversUp) of \(servers) servers up") }
        return parts.joined(separator: ", ")
    }
}
