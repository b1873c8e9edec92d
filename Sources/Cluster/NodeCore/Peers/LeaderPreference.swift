import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// Decides when a leader hands over to a node that matters more to clients.
///
/// The leader's side wins an even split, so leadership leaves witnesses and standby nodes, and between two voters it
/// follows the resources. Each transfer raises the leader's rank without lowering its reach, so it cannot oscillate.
struct LeaderPreference: Sendable {
    /// How much a node matters to clients, by the replicated state alone.
    struct Rank: Comparable {
        let acceptsResources: Bool
        var priority: Int = 0
        var promoted: Int = 0
        /// Without clone instances, which the other node runs too.
        var resources: Int = 0

        init(of node: NodeID, in state: ClusterState, countsResources: Bool) {
            acceptsResources = state.acceptsResources(node)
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

    private var candidate: (node: NodeID, since: Instant)?
    private var nextReview: Instant?
    /// The last term in which this node led.
    private var term: Term?
    /// The last transfer, until its target has been seen to lead.
    private var attempt: (target: NodeID, at: Instant)?

    /// Whether to compare the nodes now; `ownTerm` is nil unless this node leads.
    mutating func isReviewDue(leader: NodeID?, ownTerm: Term?, now: Instant) -> Bool {
        if leader == attempt?.target { attempt = nil }
        guard let ownTerm else { return false }
        if exchange(&term, with: ownTerm) != ownTerm {
            (candidate, nextReview) = (nil, attempt.map { $0.at + CoreTimes.lostElectionPause })
        }
        guard now >= nextReview ?? now else { return false }
        (nextReview, attempt) = (now + CoreTimes.transferReviewInterval, nil)
        return true
    }

    /// Takes the better leader, and returns it once it has been that for long enough.
    mutating func settled(on best: NodeID?, now: Instant) -> NodeID? {
        if best != candidate?.node { candidate = best.map { ($0, now) } }
        return candidate.flatMap { now >= $0.since + CoreTimes.transferSettleTime ? $0.node : nil }
    }

    mutating func transferBegan(to node: NodeID, now: Instant) {
        (candidate, nextReview, attempt) = (nil, now + CoreTimes.transferRetryPause, (node, now))
    }
}
