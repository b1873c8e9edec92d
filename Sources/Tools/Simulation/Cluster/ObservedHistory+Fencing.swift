import Consensus
import NodeCore
import Primitives
import ReplicatedState

/// S5: who is powered off, by whom and why.
extension ObservedHistory {
    /// S5: nobody is powered off for silence who was heard a moment ago and may run things.
    ///
    /// - Parameters:
    ///   - change: What a leader decides.
    ///   - leader: Where.
    ///   - hosts: All machines.
    ///   - time: When.
    mutating func decides(_ change: Change, _ leader: SimulatedHost, _ hosts: [SimulatedHost], at time: TrueTime) {
        guard case .fenceOrdered(let node, let incarnation, Self.silence) = change, let agent = leader.agent,
            let host = hosts.first(where: { $0.id == node }), host.disk.incarnation <= incarnation,
            // What an earlier agent left of a lease does not make one that does not hear the leader less lost.
            let lease = host.agent?.core.consensus.leaseEnd, lease > host.clock.local(time)
        else { return }
        // Who has left says so, and no more than that.
        if case .left = agent.core.consensus.state(of: node) { return }
        let lostAfter = agent.core.consensus.timing.lostAfter.nanoseconds
        // One that had no lease until now may not have been heard with it.
        guard time - host.leaseSince > 2 * lostAfter else { return }
        let silence = time - agent.heard[Int(node.rawValue)]
        if silence < lostAfter / 2 {
            fail("S5: \(leader.id) powers \(node) off, which it heard \(silence / 1_000_000) ms ago")
        }
    }

    private static let silence = "the node is lost"

    /// S5: nothing is powered off before that is committed.
    mutating func fences(_ target: NodeID, _ incarnation: Incarnation, by node: NodeID) {
        guard let record = state.fences[target], record.incarnation >= incarnation else {
            return fail("S5: \(node) powers \(target) off without a committed order")
        }
        if record.outcome == .verified {
            fail("S5: \(node) powers incarnation \(incarnation) of \(target) off a second time")
        }
    }

    /// S5: half of the voters may power the other half off without a committed order, if it has nobody else to ask.
    mutating func fencesForQuorum(_ target: NodeID, _ incarnation: Incarnation, by host: SimulatedHost) {
        guard let core = host.agent?.core.consensus else { return }
        if core.isQuorate && core.role == .leader {
            fail("S5: \(host.id) powers \(target) off for a quorum that it has")
        }
        if core.activeVoterSets.contains(where: { $0.incarnation(of: host.id) != core.incarnation }) {
            fail("S5: \(host.id) powers \(target) off, and its own start is not listed")
        }
        // Somebody on the other side of a cut may have done so before, and nobody here can know it.
        let known = host.agent?.core.state.fences[target]
        if known.map({ $0.outcome == .verified && $0.incarnation >= incarnation }) == true {
            fail("S5: \(host.id) powers incarnation \(incarnation) of \(target) off a second time")
        }
    }
}
