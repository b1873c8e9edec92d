public import ClusterModel
public import Primitives

extension ClusterConfiguration {
    /// Whether it is a pair as imported from keepalived: fencing is enabled, but nothing can fence.
    public var isLastNodePair: Bool {
        properties.lastNodeServes == true && properties.stonithEnabled && fenceDevices.isEmpty && voters.count == 2
    }

    /// Whether one of two voters may start a branch without proof that the other is off.
    public var mayContinueAlone: Bool { isPairWithoutFencing || isLastNodePair }
}

extension Resource {
    /// Whether the survivor of a pair from keepalived may start it, given its effective requirement.
    ///
    /// A cut-off peer keeps its lease, so only a probe shows that an address is free, and `lo` cannot be probed.
    public func startsWithoutPeer(requiring requirement: Requirement) -> Bool {
        guard case .virtualIP(let address) = kind, copy == nil else { return requirement == .nothing }
        return !address.isOnLoopback && requirement != .fencing
    }
}

extension ClusterState {
    /// Whether the loss of a node calls for a fence; in a pair from keepalived, only if a resource waits for one.
    public func lossNeedsFence(of node: NodeID) -> Bool {
        guard configuration.isLastNodePair else { return configuration.properties.stonithEnabled }
        return configuration.units.contains { unit in
            assignments[unit.name]?.node == node
                && !unit.startsWithoutPeer(requiring: unit.requires ?? unit.kind.defaultRequirement)
        }
    }
}
