import ClusterModel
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
        if case .fenceOrdered(let node, let incarnation, Self.silence) = change,
            let target = hosts.first(where: { $0.id == node })
        {
            // The entry only records a power-off from before the node's last start; `checkNeed` sees each real one too.
            let isRecord: Bool =
                target.disk.incarnation > incarnation
                && leader.agent?.core.consensus.isProvenOff(node, incarnation) == true
            if !isRecord { checkNeed(toFence: target, by: leader, at: time) }
        }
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

    /// S11: a node that has had power throughout is not fenced in maintenance, or within the grace after it was healthy.
    mutating func checkNeed(toFence target: SimulatedHost, by host: SimulatedHost, at time: TrueTime) {
        guard let agent: SimulatedHost.Agent = host.agent, let before: ClusterConfiguration = host.known else { return }
        let state: ClusterState = agent.core.state
        if state.configuration.isInMaintenance(target.id), before.isInMaintenance(target.id) {
            return fail("S11: \(host.id) fences \(target.id) in maintenance")
        }
        guard let healthy: TrueTime = agent.heardHealthy[Int(target.id.rawValue)], target.isPowered,
            target.poweredOnAt < healthy, target.falselyDead == 0,
            agent.grace.time == state.graceTimes.fence, agent.grace.since < healthy
        else { return }
        // The fencing node's clock may be fast.
        if time - healthy < state.graceTimes.fence.nanoseconds * 9 / 10 {
            fail("S11: \(host.id) fences \(target.id), which was healthy \((time - healthy) / 1_000_000) ms ago")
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

    /// S5: only a majority of the configured voters without a quorum fences the rest.
    mutating func bypasses(_ target: NodeID, by host: SimulatedHost, at time: TrueTime) {
        guard let agent: SimulatedHost.Agent = host.agent else { return }
        let voters: [NodeID] = agent.core.state.configuration.voters.map(\.id)
        // Relative to its newest message, because the agent may have been paused.
        let oldest: TrueTime = (agent.heard.max() ?? time) - Duration.seconds(15).nanoseconds
        let heard: Int = voters.count {
            $0 == host.id || $0 != target && agent.heard[Int($0.rawValue)] > max(0, oldest)
        }
        if heard * 2 <= voters.count { fail("S5: \(host.id) fences \(target) without a majority") }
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
