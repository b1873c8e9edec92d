import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState

/// The facts for `LeaderPreference`.
extension NodeCore {
    private typealias Rank = LeaderPreference.Rank

    var betterLeader: NodeID? {
        let voters: [Voter] = consensus.listedVoters.set.voters
        let isPair: Bool = voters.count == 2
        guard state.protocolLevel >= 5, isPair || !state.acceptsResources(consensus.id) else {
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
    func mayTransfer(to node: NodeID, now: Instant) -> Bool {
        guard let progress: RecoveryProgress = recovery?.progress, consensus.acceptsTransfer(to: node) else {
            return false
        }
        // A successor would not know which nodes flap, and would move resources back to them.
        if state.acceptsResources(id), progress.watchesFlapsUntil ?? now > now { return false }
        guard consensus.isQuorate, consensus.commitIndex == consensus.lastIndex, state.stopped == nil,
            progress.isPlanned, progress.lagging.isEmpty, reports[consensus.id]?.diskDelay == nil,
            state.configuration.nodes.allSatisfy({ state.currentFence(of: $0.id) ?? .verified == .verified }),
            state.assignments.values.allSatisfy({ $0.drain == nil && consensus.isHeard($0.node) })
        else { return false }
        return !reports.values.contains { report in
            consensus.isHeard(report.node)
                && (report.leaving || report.resources.contains { $0.state == .starting || $0.state == .stopping })
        }
    }
}
