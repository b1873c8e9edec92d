import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState

/// Reads the BMCs of unheard nodes, to show that no quorum exists and no other node can have this one's resources.
///
/// A new quorum waits out the readings before it starts a virtual IP; see `Absences.possibleClaimant`.
struct PowerEvidence: Sendable {
    private static let pollInterval: Duration = .milliseconds(1500)

    /// Until when the evidence holds.
    private(set) var end: Instant?
    private var offUntil: [NodeID: Instant] = [:]
    private var nextPoll: [NodeID: Instant] = [:]
    private var open: [NodeID: PowerQuery] = [:]

    /// Returns false for the answer to a query of another subsystem.
    mutating func take(_ query: PowerQuery, isOff: Bool?) -> Bool {
        guard open[query.node] == query else { return false }
        (open[query.node], nextPoll[query.node]) = (nil, query.sentAt + Self.pollInterval)
        if isOff == true { offUntil[query.node] = query.sentAt + Claims.readingLifetime }
        return true
    }

    /// Polls the BMCs and updates `end`, for a node without a lease.
    mutating func review(_ core: NodeCore, now: Instant, into effects: inout [NodeEffect]) {
        if end ?? now <= now { end = nil }
        let others: [NodeID] = core.otherLogReaders
        let unheard: [NodeID] = others.filter { !core.isHeard($0) }
        func isMajority(_ nodes: [NodeID]) -> Bool {
            core.consensus.activeVoterSets.allSatisfy { nodes.count(where: $0.nodes.contains) * 2 > $0.count }
        }
        guard end != nil || isMajority(unheard) else { return }
        for node in unheard where nextPoll[node] ?? now <= now {
            let plan: FencingPlan = core.state.fencingPlan(for: node, at: core.wallClock)
            let query: PowerQuery = PowerQuery(node: node, sentAt: now)
            (open[node], nextPoll[node]) = (query, now + Claims.readingLifetime)
            if !plan.isEmpty { effects.append(.readPower(query, plan)) }
        }
        let off: [NodeID: Instant] = offUntil.filter { $0.value > now && unheard.contains($0.key) }
        if end == nil {
            // A quorum may have given the resources away before it died, so every other node must be accounted for.
            let peers: [PeerView] = others.filter { off[$0] == nil }.compactMap(core.consensus.peer)
            guard peers.allSatisfy({ $0.state == .alive(holdsLease: false) && $0.commitIndex <= core.appliedIndex })
            else { return }
        }
        // From then on it is enough that no quorum can form without this node.
        let covered: Instant? = off.values.filter { until in
            isMajority(off.filter { $0.value >= until }.keys + [core.id])
        }.max()
        if let covered { end = max(covered, end ?? covered) }
    }
}
