import ClusterModel
public import Primitives

/// Keeps a resource from being promoted on a node whose replica has missed writes.
///
/// It is not part of the configuration, so no cluster file and no reboot removes it.
public struct PromotionBar: Hashable, Codable, Sendable {
    /// The protocol level from which the log can have bars.
    public static let protocolLevel: UInt8 = 6

    /// The promotable resource.
    public let resource: ResourceName
    /// The node with the stale replica.
    public let node: NodeID
    /// Differs for each interruption of the replication, so that a late request cannot lift a newer bar.
    public let token: UInt32

    /// Describes a bar.
    public init(resource: ResourceName, node: NodeID, token: UInt32) {
        (self.resource, self.node, self.token) = (resource, node, token)
    }

    /// A change of the bars.
    public enum Update: Hashable, Codable, Sendable {
        /// The node `source` is about to write without the barred node.
        case set(PromotionBar, source: NodeID)
        /// The replicas are in sync again.
        case lift([PromotionBar])
    }
}

extension ClusterState {
    /// Whether the node's replica is known to be stale.
    public func barsPromotion(of resource: ResourceName, on node: NodeID) -> Bool {
        promotionBars?.contains { $0.resource == resource && $0.node == node } == true
    }

    /// One warning for each bar.
    public var promotionBarFindings: [Finding] {
        (promotionBars ?? []).compactMap { bar in
            guard let name: NodeName = configuration.node(bar.node)?.name else { return nil }
            let text: String = "\(bar.resource) cannot be promoted on \(name)"
            return Finding(.replicaStale, subject: bar.resource, node: name, text, cause: "its replica missed writes")
        }
    }

    mutating func update(_ update: PromotionBar.Update) -> RequestAnswer {
        switch update {
        case .lift(let bars): promotionBars.orEmpty.removeAll(where: bars.contains)
        case .set(let bar, let source):
            if let reason: String = objection(to: bar, from: source) { return .refused(reason) }
            promotionBars.orEmpty.removeAll { $0.resource == bar.resource && $0.node == bar.node }
            promotionBars = (promotionBars ?? []) + [bar]
        }
        return .applied(version)
    }

    /// Drops the bars of resources and nodes that the configuration no longer has.
    mutating func prunePromotionBars() {
        promotionBars.orEmpty.removeAll { [configuration] in
            configuration.resource(named: $0.resource) == nil || configuration.node($0.node) == nil
        }
    }

    private func objection(to bar: PromotionBar, from source: NodeID) -> String? {
        guard configuration.clone(of: bar.resource)?.promoted != nil else {
            return "there is no promotable resource \"\(bar.resource)\""
        }
        guard let own: Node = configuration.node(source), let peer: Node = configuration.node(bar.node), own != peer
        else { return "the peer is not another node of this cluster" }
        if barsPromotion(of: bar.resource, on: source) { return "the replica on \(own.name) has missed writes itself" }
        let promoted: [NodeID] = promotedNodes(of: bar.resource)
        return promoted.contains(peer.id) && !promoted.contains(own.id)
            ? "\(bar.resource) is promoted on \(peer.name)" : nil
    }
}
