import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import RequestCore

/// The state of a node, from heartbeats and from what the log records of its latest incarnation.
struct NodeStanding {
    let state: NodeView.State
    /// Whether its agent was stopped cleanly.
    let isStopped: Bool
    /// Whether it may still run resources, so that only a fence lets them be recovered.
    let isUnclean: Bool

    init(_ node: Node, core: NodeCore) {
        let newest: Incarnation = core.newestIncarnation(of: node.id)
        let hasEnded: Bool = core.hasEnded(node.id, newest)
        state = Self.state(of: node.id, newest: newest, hasEnded: hasEnded, core: core)
        isStopped = state == .lost && hasEnded
        let needsFence: Bool = core.state.lossNeedsFence(of: node.id) && node.role.runsResources
        isUnclean = state == .fencing || (state == .lost && !hasEnded && newest > 0 && needsFence)
    }

    private static func state(of id: NodeID, newest: Incarnation, hasEnded: Bool, core: NodeCore) -> NodeView.State {
        if id == core.id { return .online }
        let peer: PeerView? = core.consensus.peer(id)
        if ProxyView.isFenced(id, heardAs: peer?.incarnation ?? 0, core.state), let fence = core.state.fences[id] {
            switch (fence.outcome, peer?.state) {
            case (.verified, _): return .fenced
            // A failed fence is not retried while its target is heard.
            case (.failed, .alive): return .online
            case (.ordered, _), (.failed, _): return .fencing
            }
        }
        if case .alive? = peer?.state { return .online }
        // Half of the voters fences before it can write to the log.
        if core.consensus.isProvenOff(id, newest) { return .fenced }
        if core.awaitedFences.contains(where: { $0.node == id }), !hasEnded, core.quorumFencingFailure == nil,
            !core.awaitsOtherHalf
        {
            return .fencing
        }
        if peer?.state == .suspect, peer?.lastHeard != nil { return .suspect }
        if hasEnded { return .lost }
        let hasJoined: Bool = newest > 0 || core.consensus.voters.contains(id)
        return hasJoined && peer?.state != .suspect ? .lost : .pending
    }
}

extension NodeCore {
    /// The part of `wantedDead` that concerns an operator; a pair from keepalived does without a quorum.
    var awaitedFences: [Voter] {
        wantedDead.filter { state.configuration.pair?.kind != .lastNode || state.lossNeedsFence(of: $0.node) }
    }

    /// Whether an incarnation of a node is known to run nothing any more: it was stopped or fenced.
    func hasEnded(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        if hasDeparted(node) || state.isProvenDead(node, incarnation) { return true }
        if let dead: Incarnation = consensus.deathFacts.newest(of: node), dead >= incarnation { return true }
        return state.isStopped(node, incarnation) && !isHeard(node)
    }
}
