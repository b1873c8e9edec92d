public import ClusterModel
public import Primitives

/// A time after which the leader takes a node out of standby, unless the command that set it renews it.
public struct StandbyLimit: Hashable, Codable, Sendable {
    /// How long a limit lasts; longer than an election, so that a change of leader does not end it.
    public static let duration: Milliseconds = 10_000

    /// The node.
    public let node: NodeID
    /// When it was last renewed, in milliseconds since 1970 by the leader's clock.
    public let renewedAt: Int64
}

extension ClusterState {
    /// Whether a node runs no resources, by an operator's command or after a failure.
    public func isInStandby(_ node: Node) -> Bool { node.standby || failures.standbyCause(of: node.id) != nil }

    mutating func limitStandby(of node: NodeID, _ isLimited: Bool, at now: Int64) {
        standbyLimits.orEmpty.removeAll { $0.node == node }
        if isLimited { standbyLimits = (standbyLimits ?? []) + [StandbyLimit(node: node, renewedAt: now)] }
    }

    /// Below protocol level 6, an older node's snapshot would drop the times.
    mutating func noteInactiveNodes(at time: Int64) {
        guard protocolLevel >= 6 else { return }
        var since: [NodeID: Int64] = [:]
        for node in configuration.nodes where node.standby || node.maintenance {
            since[node.id] = inactiveSince?[node.id] ?? time
        }
        inactiveSince = since.isEmpty ? nil : since
    }

    /// A limit ends with its standby, so that it cannot end a later one.
    mutating func endStandbyLimits(since former: ClusterConfiguration) {
        standbyLimits.orEmpty.removeAll { [configuration] in
            former.node($0.node)?.standby == true && configuration.node($0.node)?.standby != true
        }
    }

    /// The change that ends an expired limit, and the standby if it has begun.
    public func change(ending limit: StandbyLimit) -> Change {
        guard let index: Int = configuration.nodes.firstIndex(where: { $0.id == limit.node && $0.standby }) else {
            return .limitStandby(node: limit.node, isLimited: false)
        }
        var wanted: ClusterConfiguration = configuration
        wanted.nodes[index].standby = false
        return .configure(expected: version, wanted)
    }
}
