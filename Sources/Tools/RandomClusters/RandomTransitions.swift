public import CIBReplay

/// Compares the transitions of random clusters with Pacemaker's.
public enum RandomTransitions {
    /// Pacemaker's decision about a cluster; nil if it has none.
    public typealias Peer = (RandomCluster) throws -> (outcome: ClusterOutcome, graph: TransitionGraph)?

    /// Compares the recovery of one clone.
    public static func recovery(seed: UInt64, with peer: Peer) throws -> TransitionTally {
        var tally: TransitionTally = TransitionTally()
        let cluster: RandomCluster = RandomCluster(recovery: seed)
        let cib: ReplayedCIB = try ReplayedCIB(Array(cluster.cib.utf8))
        if let outcome: ReplayOutcome = cib.run(), let graph: TransitionGraph = try peer(cluster)?.graph {
            tally.add(graph, outcome, of: cib, title: "recovery \(seed)\n\(cluster.story)")
        } else {
            tally.skipped["refused by one side"] = 1
        }
        return tally
    }

    /// Compares the decisions of a chain in which both schedulers choose the same nodes; `ClusterChain` judges the rest.
    public static func chain(seed: UInt64, with peer: Peer) throws -> TransitionTally {
        var tally: TransitionTally = TransitionTally()
        var chain: ClusterChain = ClusterChain(seed: seed)
        for step in 0..<ClusterChain.length {
            let cluster: RandomCluster = seed.isMultiple(of: 4) ? chain.cluster : chain.cluster.notifying
            let cib: ReplayedCIB = try ReplayedCIB(Array(cluster.cib.utf8))
            guard cib.isLossless, let outcome: ReplayOutcome = cib.run(), let answer = try peer(cluster) else {
                tally.skipped["imported with a loss, or crm_simulate fails"] = 1
                break
            }
            func agrees(_ outcome: ReplayOutcome) -> Bool {
                answer.outcome.isSame(as: ClusterOutcome(outcome, in: cluster), in: cluster)
            }
            // A placement that differs only with notifications means that a transition has stalled.
            if try agrees(outcome) || ReplayedCIB(Array(chain.cluster.cib.utf8)).run().map(agrees) == true {
                tally.add(answer.graph, outcome, of: cib, title: "seed \(seed), decision \(step)\n\(cluster.story)")
            } else {
                tally.skipped["another placement", default: 0] += 1
            }
            chain.goOn(after: answer.outcome)
        }
        return tally
    }
}
