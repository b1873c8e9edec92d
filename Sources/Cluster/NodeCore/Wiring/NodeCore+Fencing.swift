import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState

/// Connects the fencing types to consensus and recovery.
extension NodeCore {
    /// Begins or continues an attempt to fence the other half of the voters, if one is due.
    mutating func fenceForQuorum(now: Instant, into effects: inout [NodeEffect]) {
        // A majority races no other side, and has had its own grace.
        let isHalf: Bool = coldStart.targets.isEmpty
        let answeredAt: Instant? = isHalf ? consensus.halfAnsweredAt : nil
        for target in quorumFencing.takeDueFences(halfAnsweredAt: answeredAt ?? now)
        where recovery?.isFencing(target.node, target.incarnation) != true {
            let plan: FencingPlan = quorumFencingPlan(for: target.node, now: now).withoutDelay
            fences.executor.withdraw(target.node, into: &effects)
            fences.executor.run(target.node, target.incarnation, plan, forQuorum: true, into: &effects)
        }
        guard quorumFencing.poll(now: now) else { return }
        let targets: [NodeID] = quorumFencing.targets.map(\.node)
        let race: FenceRace = FenceRace(targets: targets, voters: consensus.voters, state: state, wallClock: wallClock)
        let checks: [FenceCheck] = targets.map { node in
            var plan: FencingPlan = quorumFencingPlan(for: node, now: now)
            plan.delay = race.priorityDelay
            return FenceCheck(node: node, plan: plan)
        }
        if isHalf, !faults.recovery.skipFenceGrace {
            let grace: Duration = max(.zero, state.graceTimes.fence - consensus.fenceWaitOverlap)
            let startup: Duration =
                state.supportsGrace ? state.configuration.properties.effectiveStartupFenceGrace.duration : .zero
            let startupEnd: Instant = checks.map { absences.graceEnd(of: $0.node, in: state) }.max() ?? now
            let turn: Duration = race.wait(
                rank: consensus.halfRank,
                canServe: !settings.yields,
                slack: quorumFencing.retrySlack
            )
            let early: Duration = faults.countTurnFromLoss ? turn : .zero
            let waits: Bool = quorumFencing.waits(for: checks, turn: turn - early, now: now, into: &effects) { since in
                since + (since < startupEnd ? max(grace, startup) : grace) + early
            }
            if waits { return }
        }
        quorumFencing.begin(checks, configuration: state.configuration, now: now, into: &effects)
    }

    /// Passes one input to the fence router and acts on the result.
    mutating func routeFences(
        now: Instant,
        into effects: inout [NodeEffect],
        _ input: (inout FenceRouter, FenceContext, inout [NodeEffect]) -> [FenceRouter.Event]
    ) {
        for event in input(&fences, FenceContext(self, now: now), &effects) {
            switch event {
            case .ended(let node, let incarnation, let failure):
                quorumFencing.fenceEnded(of: node, failure: failure, now: now, into: &effects)
                let last: Incarnation = fences.audit.lastFenced(node) ?? incarnation
                if failure == nil {
                    coldStart.fenced(node, plan: quorumFencingPlan(for: node, now: now), state: state, now: now)
                    proveDead(node, last, now: now, into: &effects)
                    reviewColdStart(now: now, into: &effects)
                }
                fenceForQuorum(now: now, into: &effects)
                recover(.fenceResult(node: node, incarnation: incarnation, failure: failure), now: now, into: &effects)
            case .powerRead(let query, let isOff):
                coldStart.powerRead(query, isOff: isOff)
                quorumFencing.powerRead(query, isOff: isOff, now: now)
                fenceForQuorum(now: now, into: &effects)
                recover(.powerRead(query, isOff: isOff), now: now, into: &effects)
            case .propose(let change): if isLeading { proposeOwn(change, now: now, into: &effects) }
            }
        }
    }

    mutating func updateAbsences(now: Instant) {
        absences.update(heard: Set(consensus.hears.nodes + [id]), voters: consensus.voters, at: now)
        recovery?.absences = absences
    }

    /// Fences these voters for quorum, and withdraws the running fences of others.
    mutating func setQuorumTargets(_ needed: [Voter], now: Instant, into effects: inout [NodeEffect]) {
        for target in quorumFencing.targets
        where !needed.contains(target) && !quorumFencing.runningFences(of: target.node).isEmpty {
            guard consensus.isHeard(target.node) || recovery?.isFencing(target.node, target.incarnation) != true else {
                continue
            }
            fences.dispatcher.withdraw(target.node, target.incarnation, into: &effects)
        }
        quorumFencing.setTargets(needed)
        fenceForQuorum(now: now, into: &effects)
    }

    mutating func deviceCheckEnded(_ number: UInt64, failure: String?, now: Instant, into effects: inout [NodeEffect]) {
        let failure: String? = faults.shootWhomItCan ? nil : failure
        quorumFencing.checkEnded(number, failure: failure, now: now, into: &effects)
        fenceForQuorum(now: now, into: &effects)
    }

    /// Passes the verified fences of the log to consensus.
    mutating func proveVerifiedFences(now: Instant, into effects: inout [NodeEffect]) {
        var unproven: [Voter] = []
        for (node, record) in state.fences where record.outcome == .verified {
            if !consensus.isProvenOff(node, record.incarnation) {
                unproven.append(Voter(node: node, incarnation: record.incarnation))
            }
        }
        for voter in unproven.sorted(by: { $0.node < $1.node }) {
            proveDead(voter.node, voter.incarnation, now: now, into: &effects)
        }
    }

    /// Withdraws the fences of a node's earlier incarnations, which a new incarnation proves to be over.
    mutating func withdrawFences(of node: NodeID, before incarnation: Incarnation, into effects: inout [NodeEffect]) {
        fences.executor.withdraw(node, before: incarnation, into: &effects)
        if let target: Incarnation = recovery?.fencing[node], target < incarnation {
            withdrawRecoveryFence(of: node, target, into: &effects)
        }
        for target in quorumFencing.runningFences(of: node) where target.incarnation < incarnation {
            fences.dispatcher.withdraw(node, target.incarnation, into: &effects)
        }
    }

    /// Withdraws a fence that recovery requested, unless this half of the voters needs it for quorum too.
    mutating func withdrawRecoveryFence(of node: NodeID, _ incarnation: Incarnation, into effects: inout [NodeEffect]) {
        guard quorumFencing.runningFences(of: node).isEmpty else { return }
        fences.dispatcher.withdraw(node, incarnation, into: &effects)
    }

    mutating func pollFences(now: Instant, into effects: inout [NodeEffect]) {
        guard !fences.isIdle else { return }
        let lost: [NodeID] = state.configuration.nodes.map(\.id).filter { consensus.isLost($0) }
        routeFences(now: now, into: &effects) { [peers, isLeading] in
            $0.poll($1, peers: peers, isLeading: isLeading, into: &$2, isLost: lost.contains)
        }
    }

    private func quorumFencingPlan(for node: NodeID, now: Instant) -> FencingPlan {
        fences.breakingLoops(state.fencingPlan(for: node, at: wallClock), of: node, state, now: now)
    }

    mutating func proveDead(
        _ node: NodeID,
        _ incarnation: Incarnation,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        if !consensus.isProvenOff(node, incarnation) { step(.provenDead(node, incarnation), now: now, into: &effects) }
    }
}
