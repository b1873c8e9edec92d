import Consensus
import Primitives
import Recovery
import ReplicatedState

extension NodeCore {
    /// How a leader sees a node; nil while it is undecided.
    func liveness(of node: NodeID, now: Instant) -> NodeLiveness? {
        if node == id {
            return .alive(
                incarnation: incarnation,
                session: session,
                holdsLease: consensus.holdsLease(at: now)
            )
        }
        switch consensus.state(of: node) {
        case .alive(let holdsLease):
            guard let peer: PeerRegistry.Session = peers.session(of: node) else { return nil }
            if !holdsLease, countsAsLost(node, now: now) {
                return .lost(leaseOverAt: consensus.provenLeaseEnd(of: node), heard: peer.incarnation)
            }
            return .alive(incarnation: peer.incarnation, session: peer.id, holdsLease: holdsLease)
        case .lost, .left: return .lost(leaseOverAt: consensus.provenLeaseEnd(of: node))
        case .suspect, nil: return nil
        }
    }

    /// Whether a node that is heard but has no lease can never confirm that its resources have stopped.
    ///
    /// An unreachable node without resources is left alone, so that one that boots behind a one-way link is not fenced
    /// again and again. See F5 (i) in docs/internals/quorum-and-leases.md.
    private func countsAsLost(_ node: NodeID, now: Instant) -> Bool {
        if leadership.isUnreachable(node, now: now), !faults.trustHeardNodes,
            peers.hasActiveResources(node) || state.assignments.values.contains(where: { $0.node == node })
        {
            return true
        }
        return peers.cannotProbe(node, version: state.version, assignments: state.assignments)
    }
}
