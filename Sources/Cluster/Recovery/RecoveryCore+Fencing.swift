import ClusterModel
public import Primitives
import ReplicatedState

/// Connects `FenceCoordinator` to the leader's view of the nodes.
extension RecoveryCore {
    /// Whether this leader is powering that incarnation off right now.
    public func isFencing(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        fencer.runningFence(of: node).map { $0 >= incarnation } ?? false
    }

    /// What this leader is powering off right now.
    public var fencing: [NodeID: Incarnation] {
        var running: [NodeID: Incarnation] = [:]
        for node in nodes.keys { running[node] = fencer.runningFence(of: node) }
        return running
    }

    /// Whether a fence of the node is wanted, ordered or under way.
    func isBeingFenced(_ node: NodeID, _ state: ClusterState) -> Bool {
        state.fences[node]?.outcome == .ordered || fencer.runningFence(of: node) != nil
            || proposals.isUnderWay(.fenceOrdered(node))
    }

    mutating func decideFences(_ round: inout Round) {
        if !round.state.configuration.properties.stonithEnabled { round.conditions.append(.fencingDisabled) }
        for node in nodes.keys {
            guard let target: FenceTarget = fenceTarget(node, round.state),
                let proposal: FenceCoordinator.Proposal = fencer.review(target, faults, &round)
            else { continue }
            want(proposal.key, proposal.change, &round)
        }
    }

    /// Nil for a node whose liveness this leader has not been told.
    func fenceTarget(_ node: NodeID, _ state: ClusterState) -> FenceTarget? {
        guard let view: NodeView = nodes[node] else { return nil }
        return FenceTarget(
            node: node,
            view: view,
            incarnation: newestIncarnation(of: node, state),
            heardElsewhere: heardElsewhere.contains(node) ? newestReported(of: node) : nil,
            recoverByLeaseAt: recoverByLeaseAt,
            startupGraceEnd: absences.graceEnd(of: node, in: state)
        )
    }

    /// The newest incarnation of a node that others report to hear; 0 for none.
    ///
    /// A node that was away while this leader joined does not know it, so only others can tell that it has rebooted.
    private func newestReported(of node: NodeID) -> Incarnation {
        nodes.values.compactMap { $0.report?.hears?[node] }.max() ?? 0
    }
}
