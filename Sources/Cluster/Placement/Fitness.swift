public import ClusterModel
public import Primitives
public import ReplicatedState

/// Whether one node could serve one resource; its readers choose a threshold, but no evidence of their own.
public struct Fitness {
    /// Among a node's uncertain checks, it stands for all: the node has not read the configuration yet.
    ///
    /// It is no valid name, so a leader of an older release ignores it.
    public static let everyCheck: String = "*"

    /// The listeners and pools behind a virtual IP.
    public let listeners: NodeReadiness.Faults
    /// The node checks of the resource, with or without a weight.
    public let checks: NodeReadiness.Faults
    /// Whether clients could not reach the address there, by its carrier or by probes.
    public let isCutOff: Bool
    let network: NodeReadiness.Faults
    /// The checks without a weight.
    let vetoes: NodeReadiness.Faults
    /// The configuration that the proxy serves; nil while it is starting.
    let served: ConfigurationVersion?
    private let isStalled: Bool
    private let needsProxy: Bool

    /// Without `readiness`, neither the proxy nor a check is known to work.
    public init(
        for unit: ResourceName,
        _ readiness: NodeReadiness?,
        obstacle: String? = nil,
        _ configuration: ClusterConfiguration
    ) {
        let node: NodeReadiness = readiness ?? NodeReadiness()
        let resource: ResourceName = UnitName.configured(unit)
        let configured: [NodeCheck] = configuration.nodeChecks(of: resource)
        var checks: NodeReadiness.Faults = node.checks.limited(to: configured.map(\.name))
        if readiness?.checks.uncertain.contains(Self.everyCheck) != false {
            checks.uncertain = Set(configured.map(\.name))
        }
        (self.checks, vetoes) = (checks, checks.limited(to: configured.filter { $0.weight == nil }.map(\.name)))
        listeners = node.listeners[resource] ?? .init()
        network = node.networks?.limited(to: [unit]) ?? .init()
        isCutOff = obstacle != nil || !network.failed.isEmpty
        (served, isStalled, needsProxy) = (node.version, node.isStalled == true, !configuration.listeners.isEmpty)
    }

    var isProxyStarting: Bool { served == nil }
    var isProxyDown: Bool { served == NodeReadiness.proxyDown }

    /// Whether anything has failed, or the proxy is still starting.
    public var isImpaired: Bool {
        isCutOff || !listeners.failed.isEmpty || !checks.failed.isEmpty || needsProxy && isProxyStarting
    }

    /// As in keepalived, a check without a weight must pass; one without a result only keeps a resource from coming.
    public func veto(isHolder: Bool) -> String? {
        vetoes.failed.min() ?? (isHolder ? nil : vetoes.uncertain.subtracting(vetoes.recovering).min())
    }

    /// The listeners and pools that clients would lose in a move from the holder.
    public func unserved(after holder: Fitness) -> Set<String> { listeners.failed.subtracting(holder.listeners.all) }

    /// What counts against the node, for `haven why`; nil for nothing.
    public var shortfall: String? {
        var parts: [String] = isStalled ? ["a thread of its agent is blocked"] : []
        if isCutOff { parts.append("is cut off from the address's network") }
        if !checks.failed.isEmpty { parts.append("node check \(checks.failed.sorted().listed()) fails") }
        if !listeners.failed.isEmpty {
            parts.append(
                "cannot serve \(listeners.failed.sorted().listed())" + (listeners.reason.map { " (\($0))" } ?? "")
            )
        }
        // A recent failure decides between nodes that otherwise lack the same.
        if let recentFault { parts.append(recentFault) }
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }

    private var recentFault: String? {
        if !network.recovering.isEmpty { return "was cut off from the network recently" }
        let recent: Set<String> = checks.recovering.union(listeners.recovering)
        return recent.isEmpty ? nil : "\(recent.sorted().listed()) failed there recently"
    }
}

extension PlacementInput {
    /// By readiness alone; the scheduler heeds the obstacles.
    public func fitness(of node: NodeID, for unit: ResourceName) -> Fitness {
        Fitness(for: unit, readiness?[node] ?? NodeReadiness(), configuration)
    }
}
