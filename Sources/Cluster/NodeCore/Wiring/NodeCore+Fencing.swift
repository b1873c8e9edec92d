import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState

/// Connects the fencing types to consensus and recovery.
extension NodeCore {
    /// Begins an attempt to fence the other half of the voters, if one is due.
    mutating func fenceForQuorum(now: Instant, into effects: inout [NodeEffect]) {
        guard quorumFencing.poll(now: now) else { return }
        let checks: [FenceCheck] = quorumFencing.targets.map {
            FenceCheck(node: $0.node, plan: quorumFencingPlan(for: $0.node, now: now))
        }
        if state.supportsGrace, !faults.recovery.skipFenceGrace {
            let grace: Duration = max(.zero, state.graceTimes.fence - consensus.fenceWaitOverlap)
            let startup: Duration = state.configuration.properties.effectiveStartupFenceGrace.duration
            let startupEnd: Instant = checks.map { absences.graceEnd(of: $0.node, in: state) }.max() ?? now
            let waits: Bool = quorumFencing.waits(for: checks, now: now, into: &effects) { since, delay in
                // Every wait is added to the stagger before `since`, which decides a fence race.
                since + (since < startupEnd ? max(grace, startup) : grace) + delay
            }
            if waits { return }
        }
        quorumFencing.begin(checks, configuration: state.configuration, now: now, into: &effects)
    }

    mutating func powerRead(_ query: PowerQuery, isOff: Bool?, now: Instant, into effects: inout [NodeEffect]) {
        quorumFencing.powerRead(query, isOff: isOff, now: now)
        fenceForQuorum(now: now, into: &effects)
        recover(.powerRead(query, isOff: isOff), now: now, into: &effects)
    }

    mutating func updateAbsences(now: Instant) {
        absences.update(heard: Set(consensus.hears.nodes + [id]), voters: consensus.voters, at: now)
        recovery?.absences = absences
    }

    /// Withdraws the running fences that this half no longer needs for quorum.
    func withdrawQuorumFences(except needed: [Voter], into effects: inout [NodeEffect]) {
        for target in quorumFencing.targets
        where !needed.contains(target) && !quorumFencing.runningFences(of: target.node).isEmpty {
            guard consensus.isHeard(target.node) || recovery?.isFencing(target.node, target.incarnation) != true else {
                continue
            }
            effects.append(.withdrawFence(node: target.node, incarnation: target.incarnation))
        }
    }

    mutating func deviceCheckEnded(_ number: UInt64, failure: String?, now: Instant, into effects: inout [NodeEffect]) {
        let failure: String? = faults.shootWhomItCan ? nil : failure
        switch quorumFencing.checkEnded(number, failure: failure, now: now, into: &effects) {
        case .wait: break
        case .checkAgain: fenceForQuorum(now: now, into: &effects)
        case .fence(let targets):
            for target in targets where recovery?.isFencing(target.node, target.incarnation) != true {
                var plan: FencingPlan = quorumFencingPlan(for: target.node, now: now)
                if state.supportsGrace { plan = plan.withoutDelay }
                effects.append(.fenceForQuorum(node: target.node, incarnation: target.incarnation, plan))
            }
        }
    }

    mutating func fenceEnded(
        _ node: NodeID,
        _ incarnation: Incarnation,
        failure: String?,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        quorumFencing.fenceEnded(of: node, failure: failure, now: now, into: &effects)
        if failure == nil { proveDead(node, deviceAudit.lastFenced(node) ?? incarnation, now: now, into: &effects) }
        fenceForQuorum(now: now, into: &effects)
        recover(.fenceResult(node: node, incarnation: incarnation, failure: failure), now: now, into: &effects)
    }

    /// Accepts an operator's confirmation instead of a fence that this half needs.
    ///
    /// It is logged once there is quorum.
    mutating func confirmOff(_ node: NodeID, _ origin: RequestOrigin, now: Instant, into effects: inout [NodeEffect]) {
        guard quorumFencing.isTarget(node), !isHeard(node) else { return }
        let incarnation: Incarnation = newestIncarnation(of: node)
        quorumFencing.confirm(node, incarnation, by: origin)
        proveDead(node, incarnation, now: now, into: &effects)
    }

    /// Proposes the nodes of a device if they are new.
    ///
    /// The changing text of a lasting failure is not worth an entry.
    mutating func record(_ hosts: FenceHosts, of device: FenceDevice, now: Instant, into effects: inout [NodeEffect]) {
        let known: FenceHosts? = state.fenceHosts?[device.name]
        guard isLeading, state.configuration.fenceDevices.contains(device),
            known?.nodes != hosts.nodes || (known?.failure == nil) != (hosts.failure == nil)
        else { return }
        proposeOwn(.fenceHosts(device: device.name, version: state.version, hosts), now: now, into: &effects)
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
    func withdrawFences(of node: NodeID, before incarnation: Incarnation, into effects: inout [NodeEffect]) {
        if let target: Incarnation = recovery?.fencing[node], target < incarnation {
            withdrawRecoveryFence(of: node, target, into: &effects)
        }
        for target in quorumFencing.runningFences(of: node) where target.incarnation < incarnation {
            effects.append(.withdrawFence(node: node, incarnation: target.incarnation))
        }
    }

    /// Withdraws a fence that recovery requested, unless this half of the voters needs it for quorum too.
    func withdrawRecoveryFence(of node: NodeID, _ incarnation: Incarnation, into effects: inout [NodeEffect]) {
        guard quorumFencing.runningFences(of: node).isEmpty else { return }
        effects.append(.withdrawFence(node: node, incarnation: incarnation))
    }

    /// Notes the end of a fence, before the state records it.
    mutating func willApply(_ change: Change, now: Instant) {
        // The power-on depends on the plan that was in force, so it must not count this fence yet.
        powerOns.willApply(change, fences: state.fences, peers: peers, now: now) { node, record in
            let limit: Int? = state.configuration.properties.fencingLoopLimit
            let plan: FencingPlan = state.fencingPlan(for: node, at: record.orderedAt)
            return fenceLoops.restricting(plan, of: node, limit: limit, now: now)
        }
        fenceLoops.willApply(change, fences: state.fences, now: now)
    }

    mutating func takeOverPowerOns(now: Instant, into effects: inout [NodeEffect]) {
        guard !powerOns.isEmpty else { return }
        powerOns.poll(fences: state.fences, peers: peers, isLeading: isLeading, now: now, into: &effects) {
            consensus.isLost($0)
        }
    }

    func breakingLoops(_ plan: FencingPlan, of node: NodeID, now: Instant) -> FencingPlan {
        fenceLoops.restricting(plan, of: node, limit: state.configuration.properties.fencingLoopLimit, now: now)
    }

    private func quorumFencingPlan(for node: NodeID, now: Instant) -> FencingPlan {
        var plan: FencingPlan = breakingLoops(state.fencingPlan(for: node, at: wallClock), of: node, now: now)
        plan.delay = quorumFencing.priorityDelay(in: state)
        return plan
    }

    private mutating func proveDead(
        _ node: NodeID,
        _ incarnation: Incarnation,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        if !consensus.isProvenOff(node, incarnation) { step(.provenDead(node, incarnation), now: now, into: &effects) }
    }
}
