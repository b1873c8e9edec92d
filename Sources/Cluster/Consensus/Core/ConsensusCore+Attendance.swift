public import Primitives

/// What a node without a quorum knows of the nodes around it (RULE 4.2-f).
public struct Attendance: Sendable {
    /// This node, and those that it hears on its branch.
    public var present: NodeSet = NodeSet()
    /// Those of them that are no learners.
    public var withLog: NodeSet = NodeSet()
    /// Whether they are a quorum of this node's voter set.
    public var isQuorum: Bool = false
    /// Whether they are at least half of it, so that proofs of death would make them a quorum.
    public var isHalf: Bool = false
    /// The voter with the longest log among them.
    public var longestLog: NodeID?
    /// Whether that log is longer than this node's.
    public var hasNewerLog: Bool = false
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
        (result.isQuorum, result.isHalf) = (quorum.isReached(by: result.withLog), quorum.isHeld(by: result.withLog))
        let logs: [(end: LogPosition, node: NodeID)] = (peers.map { ($0.lastPosition, $0.id) } + [(log.last, id)])
            .filter { [withLog = result.withLog] in withLog.contains($0.1) && settings.eligible.contains($0.1) }
        let longest: (end: LogPosition, node: NodeID)? = logs.max { ($0.end, $1.node) < ($1.end, $0.node) }
        (result.longestLog, result.hasNewerLog) = (longest?.node, longest.map { $0.end > log.last } ?? false)
        guard takesPart, !isNewcomer, own.leaveBy == nil, settings.eligible.contains(id), !isMeeting,
            currentLeader == nil, holding == nil, lease.end == nil
        else { return result }
        let present: NodeSet = result.present
        result.isCoordinator =
            result.longestLog == id
            && peers.allSatisfy { peer in
                guard let said: Heartbeat = peer.said else { return false }
                return said.leader == nil && !said.isHolder && !said.holdsLease && said.hears.contains(id)
                    && said.hears.union(present) == present
            }
        return result
    }
}
