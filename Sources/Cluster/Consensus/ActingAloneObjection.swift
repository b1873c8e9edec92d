public import Primitives

/// Why a node cannot go on alone.
public enum ActingAloneObjection: Hashable, Sendable {
    /// A quorum answers.
    case quorate
    /// This node leads, although no quorum answers it.
    case led(NodeID)
    /// A node of another branch is heard: one of the two gives way.
    case meeting
    /// The node has lost its disk, or cannot write to it.
    case unfit
    /// No other voter is listed: the node leads by itself in a moment, and another branch would only begin again what it
    /// has.
    case alone
    /// This voter is silent, and not confirmed dead.
    case unconfirmed(NodeID)
    /// This voter is said to be dead and is heard.
    case heard(NodeID)
    /// This voter is heard and has more of the log.
    case knowsMore(NodeID)

    static func first(for core: ConsensusCore, confirmed: NodeSet) -> ActingAloneObjection? {
        if core.isQuorate { return .quorate }
        // Its leases go on, so it is the one that can continue without a break.
        if let leader: NodeID = core.leader, leader != core.id { return .led(leader) }
        if core.isMeeting { return .meeting }
        if core.isNewcomer || !core.takesPart { return .unfit }
        let others: [NodeID] = core.votingNodes.nodes.filter { $0 != core.id }
        if others.isEmpty { return .alone }
        for node in others {
            guard let peer: PeerRecord = core.records.first(where: { $0.id == node }), case .alive = peer.state else {
                let listed: [Voter] = core.quorum.sets.flatMap(\.voters).filter { $0.node == node }
                if !confirmed.contains(node), !listed.allSatisfy(core.deaths.cover) { return .unconfirmed(node) }
                continue
            }
            if confirmed.contains(node) { return .heard(node) }
            // A learner could not continue instead, and nothing was committed with its help.
            if core.counts(peer), !core.isForeign(peer), peer.lastPosition > core.log.last { return .knowsMore(node) }
        }
        return nil
    }
}
