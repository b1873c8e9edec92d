import ClusterModel
import ConfigurationSchema
import Consensus
import Primitives
import ReplicatedState

/// Nodes that were away while others were added: they know only whom they knew then, and would not understand a leader
/// who came later. Whoever they know tells them.
extension NodeCore {
    /// Whether the applied configuration is not one of former days, that a log which is still coming in starts with: who
    /// went by that would know its own leader no more, if that one came later.
    ///
    /// Nor is it one that does not name the leader: who began this history may have been taken out before, and leads until
    /// it has found another.
    var hasCaughtUp: Bool {
        guard let leader = consensus.leader, state.configuration.node(leader) != nil else { return false }
        return appliedIndex >= contactsThrough && !consensus.isMeeting && isPastStoredLog
    }

    /// Whether all is applied that was decided before this node started, as far as its disk and its leader tell.
    ///
    /// The first entry of a leader's term stands behind all that was committed before; what a leader says of its commits
    /// may be little right after it has started.
    var isPastStoredLog: Bool {
        consensus.leader != nil && appliedTerm == consensus.term && appliedIndex >= storedThrough
    }

    /// How often a node is told again.
    static let contactsInterval = Duration.seconds(1)
    /// How long nobody leads before those who have less of the log are told who came since.
    static let contactsPatience = Duration.seconds(5)

    /// Tells a peer who is part of the cluster, if it may lack somebody.
    mutating func tellContacts(
        to peer: NodeID,
        _ heartbeat: Heartbeat,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        guard mayLackContacts(peer, heartbeat, now: now), !heartbeat.hasLeft, let session = sessions[peer],
            session.level >= PeerMessage.contactsLevel
        else { return }
        if let told = toldContacts[peer], now - told < Self.contactsInterval { return }
        toldContacts = toldContacts.filter { now - $0.value < Self.contactsInterval }
        toldContacts[peer] = now
        // Without a leader nothing is known to be committed after a start, and who is needed may have come since.
        let nodes = consensus.leader == nil ? newestNodes() : state.configuration.nodes
        effects.append(.send(.contacts(ContactList(nodes: nodes, appliedIndex: appliedIndex)), to: peer))
    }

    /// Whether a peer follows nobody, or is in another history, and does not hear whom this node follows: it may not know that
    /// one.
    ///
    /// While nobody leads for long it is so with everybody whom this node hears and who may have come later than the peer's log
    /// says: the one with the longest log may need a vote of a node that does not know it.
    private func mayLackContacts(_ peer: NodeID, _ heartbeat: Heartbeat, now: Instant) -> Bool {
        let isForeign = heartbeat.branch.id != consensus.branch.id
        guard let leader = consensus.leader else {
            guard now - leaderlessSince >= Self.contactsPatience, heartbeat.leader == nil, !isForeign,
                consensus.isAhead(of: heartbeat)
            else { return false }
            return consensus.hears.nodes.contains { $0 != peer && $0 != id && !heartbeat.hears.contains($0) }
        }
        return (heartbeat.leader == nil || isForeign) && leader != peer && leader != id
            && !heartbeat.hears.contains(leader) && state.configuration.node(leader) != nil
    }

    /// Listens to whom a peer names too, until the log says who is part of the cluster.
    ///
    /// Nothing else follows from it: nobody votes and nobody is placed by it.
    mutating func take(_ list: ContactList, from peer: NodeID, now: Instant, into effects: inout [NodeEffect]) {
        guard consensus.leader == nil || consensus.isMeeting, list.nodes.count <= ConfigurationLimits.nodes else {
            return
        }
        let known = NodeSet(state.configuration.nodes.map(\.id)).union(contacts)
        let all = known.union(NodeSet(list.nodes.map(\.id)))
        guard all != known else { return }
        contacts = all
        // The places of another history's log say nothing about this one's: it may never get that far.
        if consensus.sharesHistory(with: peer) { contactsThrough = max(contactsThrough, list.appliedIndex) }
        step(.settings(quorumSettings), now: now, into: &effects)
        effects.append(.contacts(list.nodes))
    }
}
