public import ClusterModel
import Consensus
public import NodeCore
public import Primitives
import ReplicatedState

extension ClusterConfiguration {
    /// The name of a node, or its number if it is not configured.
    public func name(of id: NodeID) -> NodeName { node(id)?.name ?? id.description }
}

extension NodeCore {
    /// All other configured nodes, in the order of the configuration.
    public var otherNodes: [NodeID] { state.configuration.nodes.map(\.id).filter { $0 != id } }

    /// The name of a node, or its number if it is not configured.
    public func nodeName(_ node: NodeID) -> NodeName { state.configuration.name(of: node) }

    /// The node of that name; nil if there is none, or if it is this node.
    public func otherNode(named name: NodeName) -> NodeID? {
        state.configuration.node(named: name).flatMap { $0.id == id ? nil : $0.id }
    }

    /// The reachable peers whose session has at least this protocol level.
    public func reachablePeers(atLevel lowest: UInt8) -> [NodeID] {
        otherNodes.filter { (level(with: $0) ?? 0) >= lowest && isHeard($0) }
    }

    /// Whether a peer has announced its departure.
    public func hasDeparted(_ node: NodeID) -> Bool { consensus.peer(node)?.state == .left }

    /// The other nodes that have not applied what this one has; unreachable nodes only with `absentCount`.
    public func nodesBehind(absentCount: Bool) -> [NodeName] {
        state.configuration.nodes.filter { node in
            guard node.id != id else { return false }
            guard let peer = consensus.peer(node.id), case .alive = peer.state else { return absentCount }
            return peer.configurationDigest != consensus.configurationDigest
        }.map(\.name)
    }

    /// Whether this node decides, or holds a lease from a quorum.
    public func isQuorate(at now: Instant) -> Bool {
        consensus.role == .leader ? consensus.decides(at: now) : consensus.isQuorate && consensus.holdsLease(at: now)
    }

    func isOnline(_ node: NodeID) -> Bool {
        if case .alive = consensus.peer(node)?.state { true } else { node == id }
    }

    /// Whether a node is online, or suspect after it was heard.
    func mayBeRunning(_ id: NodeID) -> Bool { isOnline(id) || isHeard(id) && consensus.peer(id)?.lastHeard != nil }
}
