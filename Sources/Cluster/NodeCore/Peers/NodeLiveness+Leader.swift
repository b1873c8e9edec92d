import Consensus
import Primitives
import Recovery
import ReplicatedState

extension NodeLiveness {
    /// How a leader sees a node; nil while it is undecided.
    static func of(_ node: NodeID, _ core: NodeCore, now: Instant) -> NodeLiveness? {
        if node == core.id {
            return .alive(
                incarnation: core.incarnation,
                session: core.session,
                holdsLease: core.consensus.holdsLease(at: now)
            )
        }
        switch core.consensus.state(of: node) {
        case .alive(let holdsLease):
            guard let peer: PeerRegistry.Session = core.peers.session(of: node) else { return nil }
            if !holdsLease, countsAsLost(node, core, now: now) {
                return .lost(leaseOverAt: core.consensus.provenLeaseEnd(of: node), heard: peer.incarnation)
            }
            return .alive(incarnation: peer.incarnation, session: peer.id, holdsLease: holdsLease)
        case .lost, .left: return .lost(leaseOverAt: core.consensus.provenLeaseEnd(of: node))
        case .suspect, nil: return nil
        }
    }

    /// Whether a node that is heard but has no lease can never confirm that its resources have stopped.
    ///
    /// An unreachable node without resources is left alone, so that one that boots behind a one-way link is not fenced
    /// again and again. See F5 (i) in docs/internals/quorum-and-leases.md.
    private static func countsAsLost(_ node: NodeID, _ core: NodeCore, now: Instant) -> Bool {
        if core.leadership.isUnreachable(node, now: now), !core.faults.trustHeardNodes,
            core.peers.hasActiveResources(node) || core.state.assignments.values.contains(where: { $0.node == node })
        {
            return true
        }
        return core.peers.cannotProbe(node, version: core.state.version, assignments: core.state.assignments)
    }
}
