package import Primitives

/// What the simulation asks of a core after every event.
///
/// What is asked from outside of the node's core is mutating although nothing is changed: so this one is looked at where it
/// stands. It is large, and a copy for each question would cost more than all that it does.
extension ConsensusCore {
    /// One of these nodes whose lease this leader would take for ended now.
    ///
    /// A leader without a quorum may believe what it likes.
    package func takesForEnded(leaseOfOneOf nodes: NodeSet, at now: Instant) -> NodeID? {
        var rest = nodes
        while let node = rest.lowest {
            if let end: Instant = provenLeaseEnd(of: node), now >= end { return decides(at: now) ? node : nil }
            rest.remove(node)
        }
        return nil
    }

    /// An entry in the log; nil when it is compacted away or not there.
    package mutating func entryInLog(at index: LogIndex) -> LogEntry? { index <= log.base.index ? nil : log[index] }

    /// What tells the states of a node apart.
    package mutating func observeRole() -> ObservedRole {
        ObservedRole(
            role: currentRole,
            isQuorate: isQuorate,
            isHolder: holding != nil,
            hasLeader: currentLeader != nil,
            voterSets: quorum.sets
        )
    }
}

/// See `observeRole`.
package struct ObservedRole {
    /// What the node is to the others.
    package let role: Role
    /// Whether it is part of a quorum.
    package let isQuorate: Bool
    /// Whether it renews the leases of half of the voters.
    package let isHolder: Bool
    /// Whether it follows a leader, or leads.
    package let hasLeader: Bool
    /// What has to be counted now.
    package let voterSets: [VoterSet]
}
