import ClusterModel
import ConfigurationSchema
import Consensus
import Primitives
import Timing

/// Exchanges member lists with nodes that were down while members were added.
///
/// Such a node would ignore a leader that it does not know, so any peer that it knows sends it the list. A contact is
/// only listened to: it gets no vote and no resources until the log names it.
struct ContactDiscovery: Sendable {
    /// A peer as its latest heartbeat shows it.
    struct Peer {
        let id: NodeID
        let hasLeader: Bool
        let isOnOtherBranch: Bool
        /// Whether its log lacks entries that this node's log has.
        let isBehind: Bool
        let hears: NodeSet
    }

    /// Members known from outside the applied configuration, which may be outdated until the log has arrived.
    private(set) var nodes: NodeSet
    /// The log must be applied up to here before it names all of `nodes`.
    private(set) var requiredIndex: LogIndex = 0
    private let own: NodeID
    private var leaderlessSince: Instant
    private var lastSent: [NodeID: Instant] = [:]

    init(own: NodeID, contacts: [NodeID], now: Instant) {
        self.own = own
        nodes = NodeSet(contacts)
        leaderlessSince = now
    }

    mutating func leaderLost(now: Instant) { leaderlessSince = now }

    /// Whether a peer may not know the leader that this node follows.
    func mayNotKnow(_ leader: NodeID, _ peer: Peer) -> Bool {
        (!peer.hasLeader || peer.isOnOtherBranch) && leader != peer.id && leader != own && !peer.hears.contains(leader)
    }

    /// Whether a peer may not know one of the nodes that this node hears, while elections keep failing.
    ///
    /// The node with the longest log may need the vote of a peer that does not know it.
    func mayNotKnow(anyOf heard: NodeSet, _ peer: Peer, now: Instant) -> Bool {
        guard now - leaderlessSince >= CoreTimes.leaderlessTimeout, !peer.hasLeader, !peer.isOnOtherBranch,
            peer.isBehind
        else { return false }
        return heard.nodes.contains { $0 != peer.id && $0 != own && !peer.hears.contains($0) }
    }

    /// Whether the rate limit allows a list to this peer now; if so, it counts as sent.
    mutating func admitSend(to peer: NodeID, now: Instant) -> Bool {
        if let sent: Instant = lastSent[peer], now - sent < CoreTimes.contactsInterval { return false }
        lastSent = lastSent.filter { now - $0.value < CoreTimes.contactsInterval }
        lastSent[peer] = now
        return true
    }

    /// Takes a peer's list, and returns whether it named a node that was unknown.
    mutating func learn(_ list: ContactList, configured: NodeSet, isSameBranch: Bool) -> Bool {
        guard list.nodes.count <= ConfigurationLimits.nodes else { return false }
        let known: NodeSet = configured.union(nodes)
        let all: NodeSet = known.union(NodeSet(list.nodes.map(\.id)))
        guard all != known else { return false }
        nodes = all
        // This node's log may never reach an index of another branch.
        if isSameBranch { requiredIndex = max(requiredIndex, list.appliedIndex) }
        return true
    }

    /// Drops all contacts, once the applied configuration is current.
    mutating func clear() { nodes = NodeSet() }
}
