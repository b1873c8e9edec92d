import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState

/// Decides when a leader hands over to a node that matters more to clients.
///
/// The leader's side wins an even split, so leadership leaves witnesses and standby nodes, and between two voters it
/// follows the resources. Each transfer raises the leader's rank without lowering its reach, so it cannot oscillate.
struct LeaderPreference: Sendable {
    /// How much a node matters to clients, by the replicated state alone.
    private struct Rank: Comparable {
        let acceptsResources: Bool
        var priority: Int = 0
        var promoted: Int = 0
        /// Without clone instances, which the other node runs too.
        var resources: Int = 0

        init(of node: NodeID, in state: ClusterState, countsResources: Bool) {
            acceptsResources = ServingAbility.acceptsResources(node, in: state)
            guard countsResources else { return }
            let configuration: ClusterConfiguration = state.configuration
            for resource in configuration.resources where state.assignments[resource.name]?.node == node {
                priority += Int(resource.priority?.value ?? 0)
                resources += 1
            }
            for (unit, assignment) in state.assignments where assignment.node == node && UnitName.isPromotion(unit) {
                priority += Int(configuration.resource(named: unit)?.priority?.value ?? 0)
                promoted += 1
            }
        }

        private var key: (Int, Int, Int, Int) { (acceptsResources ? 1 : 0, priority, promoted, resources) }

        static func < (left: Rank, right: Rank) -> Bool { left.key < right.key }
    }

    /// How long one node must have been the better leader.
    static let settleTime: Duration = .seconds(1)
    /// The pause after a transfer that did not happen.
    static let retryPause: Duration = .seconds(10)
    /// The pause after a transfer that cost an election without making its target the leader, as with a slow disk there.
    static let lostElectionPause: Duration = .seconds(600)
    private static let reviewInterval: Duration = .milliseconds(250)

    private var candidate: (node: NodeID, since: Instant)?
    private var nextReview: Instant?
    /// The last term in which this node led.
    private var term: Term?
    /// The last transfer, until its target has been seen to lead.
    private var attempt: (target: NodeID, at: Instant)?

    /// Returns the node to transfer leadership to now, if any.
    mutating func successor(
        _ state: ClusterState,
        _ consensus: ConsensusCore,
        _ recovery: RecoveryCore?,
        _ reports: [NodeID: NodeReport],
        now: Instant
    ) -> NodeID? {
        if consensus.leader == attempt?.target { attempt = nil }
        guard let recovery else { return nil }
        if exchange(&term, with: consensus.term) != consensus.term {
            (candidate, nextReview) = (nil, attempt.map { $0.at + Self.lostElectionPause })
        }
        guard now >= nextReview ?? now else { return nil }
        (nextReview, attempt) = (now + Self.reviewInterval, nil)
        let best: NodeID? = Self.betterLeader(state, consensus, reports)
        if best != candidate?.node { candidate = best.map { ($0, now) } }
        guard let candidate, now >= candidate.since + Self.settleTime, consensus.acceptsTransfer(to: candidate.node),
            Self.isCalm(state, consensus, recovery, reports)
        else { return nil }
        // A successor would not know which nodes flap, and would move resources back to them.
        if ServingAbility.acceptsResources(consensus.id, in: state), recovery.progress.watchesFlapsUntil ?? now > now {
            return nil
        }
        (self.candidate, nextReview, attempt) = (nil, now + Self.retryPause, (candidate.node, now))
        return candidate.node
    }

    private static func betterLeader(
        _ state: ClusterState,
        _ consensus: ConsensusCore,
        _ reports: [NodeID: NodeReport]
    ) -> NodeID? {
        let voters: [Voter] = consensus.listedVoters.set.voters
        let isPair: Bool = voters.count == 2
        guard state.protocolLevel >= 5, isPair || !ServingAbility.acceptsResources(consensus.id, in: state) else {
            return nil
        }
        var best: NodeID?
        var highest: Rank = Rank(of: consensus.id, in: state, countsResources: isPair)
        for voter in voters where state.configuration.node(voter.node)?.role.votes == true {
            guard let peer: PeerView = consensus.peer(voter.node), peer.state == .alive(holdsLease: true),
                peer.incarnation == voter.incarnation, consensus.hears.nodes.allSatisfy(peer.reaches.contains),
                let report: NodeReport = reports[voter.node], report.storageFault == nil, report.diskDelay == nil
            else { continue }
            let rank: Rank = Rank(of: voter.node, in: state, countsResources: true)
            if rank.acceptsResources, rank > highest { (best, highest) = (voter.node, rank) }
        }
        return best
    }

    /// Whether a transfer would delay no recovery, and end within a lease.
    private static func isCalm(
        _ state: ClusterState,
        _ consensus: ConsensusCore,
        _ recovery: RecoveryCore,
        _ reports: [NodeID: NodeReport]
    ) -> Bool {
        let progress: RecoveryProgress = recovery.progress
        guard consensus.isQuorate, consensus.commitIndex == consensus.lastIndex, state.stopped == nil,
            progress.isPlanned, progress.lagging.isEmpty, reports[consensus.id]?.diskDelay == nil,
            state.nodesBeingFenced.isEmpty,
            state.assignments.values.allSatisfy({ $0.drain == nil && consensus.isHeard($0.node) })
        else { return false }
        return !reports.values.contains { report in
            consensus.isHeard(report.node)
                && (report.leaving || report.resources.contains { $0.state == .starting || $0.state == .stopping })
        }
    }
}
