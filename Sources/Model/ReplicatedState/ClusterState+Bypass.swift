import ClusterModel
public import Primitives

/// The nodes that a majority has fenced and continued without, although they may have a newer log (RULE 4.2-f).
extension ClusterState {
    /// The lowest protocol level at which a majority does so.
    public static let bypassLevel: UInt8 = 6

    /// Whether a majority can be without a quorum, and could fence the rest.
    public var permitsBypass: Bool {
        protocolLevel >= Self.bypassLevel && configuration.properties.stonithEnabled
            && !configuration.fenceDevices.isEmpty && configuration.voters.count > 2
    }

    /// A bypassed node whose instances of promotable clones may have newer data than any other; nil for none.
    public var nodeWithNewerData: NodeID? {
        bypassed?.first { isDataAwaited(from: $0) && configuration.node($0)?.role.runsResources == true }
    }

    func isDataAwaited(from node: NodeID) -> Bool {
        bypassed?.contains(node) == true && writtenOff?.contains(node) != true
    }

    mutating func beginBypass(of nodes: [NodeID]) {
        endBypass(where: nodes.contains)
        bypassed = Set(nodes).union(bypassed ?? []).sorted()
        endBypass { [configuration] in configuration.node($0) == nil }
    }

    mutating func endBypass(where isOver: (NodeID) -> Bool) {
        bypassed?.removeAll(where: isOver)
        if bypassed?.isEmpty == true { bypassed = nil }
        writtenOff?.removeAll(where: isOver)
        if writtenOff?.isEmpty == true { writtenOff = nil }
    }
}
