public import Primitives

/// How one of two voters continues after it has lost the other.
public struct Pair: Hashable, Sendable {
    /// What restores the quorum.
    public enum Kind: Sendable {
        /// Only a fence, even if no device is configured.
        case fenced
        /// With `stonith-enabled=false`, the survivor starts a branch and runs everything.
        case unfenced
        /// With `last-node-serves` and no fence device, as imported from keepalived, it starts a branch for a change.
        case lastNode
    }

    /// What restores the quorum.
    public let kind: Kind
    /// Whether the cluster has further nodes without a vote.
    public let hasSatellites: Bool

    /// Whether a voter may start a branch without proof that the other is off.
    public var continuesAlone: Bool { kind != .fenced }
}

extension ClusterConfiguration {
    /// Nil unless exactly two nodes vote.
    public var pair: Pair? {
        guard nodes.indices.count(where: { nodes[$0].role.votes }) == 2 else { return nil }
        let isLastNode: Bool = properties.lastNodeServes == true && fenceDevices.isEmpty
        let kind: Pair.Kind = !properties.stonithEnabled ? .unfenced : isLastNode ? .lastNode : .fenced
        return Pair(kind: kind, hasSatellites: nodes.count > 2)
    }

    /// Whether a unit with that requirement can start elsewhere only after its lost node is fenced.
    ///
    /// The cut-off voter of a pair keeps its lease, so only a probe shows that an address is free, and `lo` cannot be
    /// probed.
    public func awaitsFence(_ unit: Resource, requiring requirement: Requirement, afterLossOf node: NodeID) -> Bool {
        guard properties.stonithEnabled else { return false }
        guard requirement != .fencing else { return true }
        guard let pair, self.node(node)?.role.votes == true else { return false }
        guard case .virtualIP(let address) = unit.kind, unit.copy == nil else {
            return pair.kind == .fenced || requirement != .nothing
        }
        return address.isOnLoopback || properties.lastNodeServes != true
    }
}
