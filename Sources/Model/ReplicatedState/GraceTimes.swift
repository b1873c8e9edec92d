public import ClusterModel
public import Primitives

/// The waits before destructive actions, which all derive from `fence-grace` (docs/internals/safety.md).
public struct GraceTimes: Hashable, Sendable {
    /// The lowest protocol level with a grace: an older leader would not wait for a node that uses it.
    public static let protocolLevel: UInt8 = 4
    /// The times without a grace.
    public static let immediate: GraceTimes = GraceTimes(fence: .zero, isFencing: true)
    private static let shortestNoQuorumTimeout: Duration = .seconds(15)
    /// How long after the grace half of the voters may need to fence the other half.
    private static let quorumFenceTime: Duration = .seconds(10)
    /// How long a clean stop may take without fencing, before the guard kills the resource.
    private static let cleanStopTime: Duration = .seconds(2)

    /// With the time to detect a loss, about Corosync's default token timeout.
    private static let longestBranchGrace: Duration = .seconds(2)

    /// How long a lost node may take to return.
    public let fence: Duration
    /// How long resources with `requires=lease`, except virtual IPs, keep running without a lease.
    public let stopDelay: Duration

    /// Derives the times from `fence-grace` and `stonith-enabled`.
    public init(fence: Duration, isFencing: Bool) {
        self.fence = fence
        stopDelay = isFencing ? .zero : fence
    }

    /// How long after the end of the lease the guard kills those resources.
    public var killDelay: Duration { stopDelay == .zero ? .zero : stopDelay + Self.cleanStopTime }
    /// How long after the end of the lease `no-quorum-policy` applies.
    public var noQuorumTimeout: Duration { max(Self.shortestNoQuorumTimeout, fence + Self.quorumFenceTime) }

    /// The part of the grace that passes before one of two unfenced nodes starts a branch, whose merge restarts services.
    ///
    /// Without `last-node-serves` there is none, because virtual IPs would wait too.
    public func branchGrace(in configuration: ClusterConfiguration) -> Duration {
        configuration.properties.lastNodeServes == true && configuration.pair?.continuesAlone == true
            ? min(fence, Self.longestBranchGrace) : .zero
    }
}

/// Replaced settings under which a node that missed the change keeps resources running for longer without a lease.
public struct FormerPolicy: Hashable, Codable, Sendable {
    /// The first configuration without them.
    public var version: ConfigurationVersion
    /// The longest `fence-grace`.
    public var fenceGrace: Milliseconds
    /// Whether resources that required fencing were unmanaged, so that they never stop.
    public var hadUnmanaged: Bool
}

extension ClusterState {
    /// Whether all nodes know the grace.
    public var supportsGrace: Bool { protocolLevel >= GraceTimes.protocolLevel }

    /// The times in force.
    public var graceTimes: GraceTimes { graceTimes(atLeast: .zero) }

    /// The longest times that any node with resources may be using.
    public var longestGraceTimes: GraceTimes { graceTimes(atLeast: formerPolicy?.fenceGrace.duration ?? .zero) }

    private func graceTimes(atLeast least: Duration) -> GraceTimes {
        guard supportsGrace else { return .immediate }
        let grace: Duration = max(least, configuration.properties.effectiveFenceGrace.duration)
        return GraceTimes(fence: grace, isFencing: configuration.properties.stonithEnabled)
    }

    /// Records the settings of the previous configuration that the leader must allow for until nodes confirm the change.
    mutating func noteFormerPolicy(_ former: ClusterConfiguration, requirementsChanged: Bool) {
        guard supportsGrace, !assignments.isEmpty else { return }
        let unmanaged: UnmanagedScope = UnmanagedScope(former)
        let hadUnmanaged: Bool =
            former.properties.stonithEnabled && !unmanaged.isEmpty
            && (requirementsChanged || unmanaged != UnmanagedScope(configuration))
        let grace: Milliseconds = former.properties.effectiveFenceGrace
        guard hadUnmanaged || grace > configuration.properties.effectiveFenceGrace else { return }
        formerPolicy = FormerPolicy(
            version: version,
            fenceGrace: max(grace, formerPolicy?.fenceGrace ?? 0),
            hadUnmanaged: hadUnmanaged || formerPolicy?.hadUnmanaged == true
        )
    }
}

/// The nodes in maintenance and the unmanaged resources.
private struct UnmanagedScope: Equatable {
    private let nodes: [NodeID]
    private let resources: [ResourceName]

    init(_ configuration: ClusterConfiguration) {
        nodes = configuration.nodes.map(\.id).filter(configuration.isInMaintenance)
        resources = configuration.resources.filter { !$0.managed }.map(\.name)
    }

    var isEmpty: Bool { nodes.isEmpty && resources.isEmpty }
}
