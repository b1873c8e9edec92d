import Consensus
import Primitives

/// What the simulation asks after every event; mutating only so that the core is not copied.
extension ConsensusCore {
    /// One of these nodes whose lease this leader would take for ended now.
    ///
    /// A leader without a quorum may believe what it likes.
    mutating func takesForEnded(leaseOfOneOf nodes: NodeSet, at now: Instant) -> NodeID? {
        var rest = nodes
        while let node = rest.lowest {
            if let end: Instant = provenLeaseEnd(of: node), now >= end { return decides(at: now) ? node : nil }
            rest.remove(node)
        }
        return nil
    }

    /// What tells the states of a node apart.
    mutating func observeRole() -> ObservedRole {
        ObservedRole(
            role: role,
            isQuorate: isQuorate,
            isHolder: isHolder,
            hasLeader: leader != nil,
            voterSets: activeVoterSets
        )
    }
}

/// See `observeRole`.
struct ObservedRole {
    /// What the node is to the others.
    let role: Role
    /// Whether it is part of a quorum.
    let isQuorate: Bool
    /// Whether it renews the leases of half of the voters.
    let isHolder: Bool
    /// Whether it follows a leader, or leads.
    let hasLeader: Bool
    /// What has to be counted now.
    let voterSets: [VoterSet]
}
