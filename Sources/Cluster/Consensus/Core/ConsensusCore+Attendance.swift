import Primitives

/// What a node without a quorum knows of the nodes around it (RULE 4.2-f).
public struct Attendance: Sendable {
    /// This node, and those that it hears on its branch.
    public var present: NodeSet = NodeSet()
    /// Those of them that are no learners.
    public var withLog: NodeSet = NodeSet()
    /// Whether they are a quorum of this node's voter set.
    public var isQuorum: Bool = false
    /// Whether this node acts for them: it has the longest log of their voters, and none of them has a leader or a lease
    /// or hears a further node.
    public var isCoordinator: Bool = false
}

extension ConsensusCore {
    /// The nodes around this one.
    public var attendance: Attendance {
        // While this node writes a new branch, no peer is on it.
        let peers: [PeerRecord] = own.branchLeft == nil ? records.filter { $0.isHeard && $0.said != nil } : []
        var result: Attendance = Attendance()
        result.present = NodeSet(peers.map(\.id) + [id])
        result.withLog = NodeSet(peers.filter(counts).map(\.id) + (isNewcomer ? [] : [id]))
        result.isQuorum = quorum.isReached(by: result.withLog)
        guard takesPart, !isNewcomer, own.leaveBy == nil, settings.eligible.contains(id), !isMeeting,
            currentLeader == nil, holding == nil, lease.end == nil
        else { return result }
        let present: NodeSet = result.present
        result.isCoordinator = peers.allSatisfy { peer in
            guard let said: Heartbeat = peer.said, said.leader == nil, !said.isHolder, !said.holdsLease,
                said.hears.contains(id), said.hears.union(present) == present
            else { return false }
            return !counts(peer) || !settings.eligible.contains(peer.id)
                || (peer.lastPosition, id) < (log.last, peer.id)
        }
        return result
    }
}
