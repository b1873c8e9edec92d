public import ClusterModel
public import Primitives

/// The nodes that a majority has fenced and continued without, although they may have a newer log (RULE 4.2-f).
extension ClusterState {
    /// The lowest protocol level at which a majority does so.
    public static let bypassLevel: UInt8 = 6
    /// The lowest protocol level at which the log itself holds promotions, and counts a forced branch as a change.
    public static let dataAwareLevel: UInt8 = 7

    /// Whether a node that has booted can ask BMCs if others have continued without it.
    public var holdsBackAfterBoot: Bool {
        protocolLevel >= Self.bypassLevel && configuration.properties.stonithEnabled
            && !configuration.fenceDevices.isEmpty && configuration.voters.count > 1
    }

    /// The bypassed node that a unit of a promotable clone waits for, because it may have newer data; nil for none.
    ///
    /// An instance waits for its attributes, from which the agent computes a score. A promotion waits for its instance.
    /// Neither waits to restart on the `host` whose agent has run it.
    public func nodeWithNewerData(for unit: ResourceName, on host: NodeID? = nil) -> NodeID? {
        guard let bypassed else { return nil }
        if let last: Assignment = assignments[unit], last.node == host, last.incarnation == incarnations[last.node] {
            return nil
        }
        if UnitName.isPromotion(unit) { return bypassed.first(where: holdsPromotions) }
        return configuration.resource(named: unit)?.isPromotableInstance == true
            ? bypassed.first(where: awaitsAttributes) : nil
    }

    /// Whether a promotion may wait for a node's data, and no operator has accepted its loss.
    public func isDataAwaited(from node: NodeID) -> Bool {
        isBypassOpen(for: node) || hasNewerReplica(on: node) || !mayRun(node) && isAwaitedByAgents(node)
    }

    /// Whether a clone has no primary, while an agent's cluster attribute names a node that is off or in standby.
    ///
    /// `redis` keeps its last primary there, and with `wait_last_known_master` offers no other instance.
    public func isAwaitedByAgents(_ node: NodeID) -> Bool {
        guard protocolLevel >= Self.dataAwareLevel, let known: Node = configuration.node(node),
            known.standby || !mayRun(node), recorded?.cluster.values.contains(known.name) == true
        else { return false }
        return (configuration.clones ?? []).contains { $0.promoted != nil && promotedNodes(of: $0.resource).isEmpty }
    }

    /// Deletes the agents' cluster attributes that name a node whose data is written off.
    mutating func dropAttributes(naming node: NodeID) {
        guard protocolLevel >= Self.dataAwareLevel else { return }
        for (name, value) in recorded?.cluster ?? [:] where value == configuration.node(node)?.name {
            recorded?.make(AttributeChange(.cluster, name, nil))
        }
    }

    func holdsPromotions(for node: NodeID) -> Bool {
        isBypassOpen(for: node) && configuration.node(node)?.role.runsResources == true
    }

    private func isBypassOpen(for node: NodeID) -> Bool {
        bypassed?.contains(node) == true && writtenOff?.contains(node) != true
    }

    mutating func beginBypass(of nodes: [NodeID]) {
        writtenOff?.removeAll(where: nodes.contains)
        bypassed = Set(nodes).union(bypassed ?? []).sorted()
        beginAttributeHandover(from: nodes)
        endBypass { [configuration] in configuration.node($0) == nil }
    }

    /// An operator accepts the loss of a node's data, but it may still boot on its own branch.
    mutating func writeOff(_ node: NodeID) {
        writeOffReplicas(on: node)
        dropAttributes(naming: node)
        guard isBypassOpen(for: node) else { return }
        writtenOff = (writtenOff ?? []) + [node]
        closeAttributeHandover(hasWriteOff: true)
    }

    mutating func endBypass(where isOver: (NodeID) -> Bool) {
        let hasWriteOff: Bool = writtenOff?.isEmpty == false
        bypassed.orEmpty.removeAll(where: isOver)
        writtenOff.orEmpty.removeAll(where: isOver)
        closeAttributeHandover(hasWriteOff: hasWriteOff)
    }
}

extension Resource {
    /// Whether it is an instance of a promotable clone, and not the promoted role.
    public var isPromotableInstance: Bool { copy.map { $0.promoted != nil && !$0.isPromotion } ?? false }
}

extension ClusterConfiguration {
    /// Whether the instances of some clone can be promoted.
    public var hasPromotableClone: Bool { clones?.contains { $0.promoted != nil } == true }
}
