import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// Powers nodes off: ordered in the log first, then done; once per incarnation, repeated while it fails.
struct FenceCoordinator: Sendable {
    /// A change that the log needs next.
    typealias Proposal = (key: Proposals.Key, change: Change)

    /// What this leader has done about fencing one node.
    private struct Attempt {
        var incarnation: Incarnation
        /// Whether this leader ordered the fence and has not acted on it yet, so that it can still be called off.
        var canBeCalledOff: Bool = false
        var isRunning: Bool = false
        /// Whether the node returned during this attempt, so that a failure closes the fence instead of being retried.
        var isWithdrawn: Bool = false
        /// How the newest attempt ended, until that is in the replicated state.
        var result: Outcome?
        /// What proved it, where no device of this leader's did.
        var means: FenceMeans?
        var failures: Int = 0
        /// Why the attempt before this one failed; the record no longer has it during a retry.
        var earlierFailure: String?
        var retryAt: Instant?
    }

    /// How an attempt ended.
    private enum Outcome {
        case verifiedOff
        case failed(String)

        var failure: String? {
            if case .failed(let reason) = self { return reason }
            return nil
        }
    }

    private let leader: NodeID
    private var attempts: NodeMap<Attempt> = NodeMap()
    private var grace: FenceGrace = FenceGrace()
    /// What is known to be off, fenced for quorum or by an earlier leader, whether the state says so or not.
    private var provenOff: NodeMap<Incarnation> = NodeMap()
    private var steppedDownAt: Instant?

    init(leader: NodeID) { self.leader = leader }

    /// The incarnation that this leader is powering off right now.
    func runningFence(of node: NodeID) -> Incarnation? {
        attempts[node].flatMap { $0.isRunning ? $0.incarnation : nil }
    }

    /// Whether this leader knows that incarnation to be off, before the replicated state says so.
    func isVerifiedOff(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        guard let attempt: Attempt = attempts[node], case .verifiedOff = attempt.result else { return false }
        return attempt.incarnation >= incarnation
    }

    /// Whether that incarnation can run nothing any more, according to the log or to this leader.
    func isDead(_ node: NodeID, _ incarnation: Incarnation, _ state: ClusterState) -> Bool {
        state.isProvenDead(node, incarnation) || isVerifiedOff(node, incarnation)
    }

    /// Takes the end of a running fence; nil means verified off.
    mutating func takeResult(_ node: NodeID, _ incarnation: Incarnation, failure: String?, now: Instant) {
        guard var attempt: Attempt = attempts[node], attempt.isRunning, attempt.incarnation == incarnation else {
            return
        }
        attempt.isRunning = false
        if let failure {
            attempt.result = .failed(String(failure.prefix(RecoveryLimits.longestReason)))
            let pause: Duration = RecoveryLimits.pause(
                CoreTimes.retryPause,
                longest: CoreTimes.longestRetryPause,
                repetition: attempt.failures
            )
            attempt.failures += 1
            attempt.retryAt = now + pause
        } else {
            attempt.result = .verifiedOff
        }
        attempts[node] = attempt
        assertInvariants(of: node)
    }

    mutating func takePowerReading(_ query: PowerQuery, isOff: Bool?, now: Instant) {
        grace.answered(query, isOff: isOff, now: now)
    }

    mutating func noteProvenOff(_ node: NodeID, _ incarnation: Incarnation) {
        provenOff[node] = max(provenOff[node] ?? 0, incarnation)
    }

    /// Gives every node a new grace.
    mutating func resetGraces() { grace = FenceGrace() }

    /// Takes the next step for one node.
    mutating func review(_ target: FenceTarget, _ faults: RecoveryFaults, _ round: inout Round) -> Proposal? {
        defer { assertInvariants(of: target.node) }
        resetGraceIfReturned(target, &round)
        guard round.state.configuration.node(target.node) != nil else { return nil }
        if let record: FenceRecord = round.state.fences[target.node], record.outcome == .ordered {
            if let attempt: Attempt = attempts[target.node], attempt.incarnation == record.incarnation,
                let reason: String = attempt.earlierFailure
            {
                round.conditions.append(.fenceFailing(target.node, reason: reason))
            }
            return carryOn(record, target, &round)
        }
        closeAttempt(of: target.node, round.state)
        return closeFailedFence(target, round.state) ?? orderIfNeeded(target, faults, &round)
    }

    private func assertInvariants(of node: NodeID) {
        assert(runningFence(of: leader) == nil, "the leader fences itself")
        assert(runningFence(of: node) == nil || attempts[node]?.result == nil, "a running fence has a result")
        assert(
            attempts[node].map { !$0.isWithdrawn || $0.isRunning || $0.result != nil } ?? true,
            "the withdrawal of a closed attempt would cancel the next one"
        )
    }

    /// Carries out a fence that is ordered, by this leader or by one before it.
    private mutating func carryOn(_ record: FenceRecord, _ target: FenceTarget, _ round: inout Round) -> Proposal? {
        let (node, incarnation): (NodeID, Incarnation) = (target.node, record.incarnation)
        var attempt: Attempt = attempts[node] ?? Attempt(incarnation: incarnation)
        if attempt.incarnation != incarnation && !attempt.isRunning { attempt = Attempt(incarnation: incarnation) }
        defer { attempts[node] = attempt }
        let hasReturned: Bool = record.isForLoss && isHealthy(target, round.state)
        if attempt.isRunning {
            guard hasReturned, !attempt.isWithdrawn else { return nil }
            attempt.isWithdrawn = true
            round.effects.append(.withdrawFence(node: node, incarnation: attempt.incarnation))
            return nil
        }
        if attempt.result == nil {
            if let off: Incarnation = provenOff[node], off >= incarnation {
                // One incarnation is powered off once. Only now it counts as off, for assignments that rest on it must
                // stand behind the end of the fence in the log.
                attempt.result = .verifiedOff
            } else if hasReturned || isBack(target, record, attempt, round.state) {
                attempt.isWithdrawn = true
                attempt.result = .failed("cancelled: the node came back before fencing began")
                round.effects.append(.notice(.fenceCalledOff(node)))
            } else if target.watchdogHasReset(incarnation, &round) {
                attempt.result = .verifiedOff
                attempt.means = FenceMeans(node: leader, devices: [FenceMeans.watchdog])
            } else if round.state.lacksFencing(node, incarnation) {
                attempt.result = .failed("no fence device can fence the node")
            } else if node == leader, record.request != nil, round.state.isLastVoter(node) {
                attempt.result = .failed("cancelled: no other node is left to fence it")
            } else if node == leader {
                stepDown(because: nil, &round)
                return nil
            } else if !target.hasFenceDevice(round.state) {
                // It gets no lease while this is ordered, and nothing else can be done about it.
                return nil
            } else {
                attempt.isRunning = true
                attempt.canBeCalledOff = false
                var plan: FencingPlan = round.state.fencingPlan(for: node, at: record.orderedAt)
                // The grace has covered a lost node's delay. A node that is heard is in no fence race, and its
                // resources are down from the order on.
                let skipsDelay: Bool = record.isForLoss || record.request == nil && target.view.present != nil
                if skipsDelay, round.state.supportsGrace { plan = plan.withoutDelay }
                round.effects.append(.fence(node: node, incarnation: incarnation, plan))
                return nil
            }
        }
        let failure: String? = attempt.result?.failure
        if let failure, attempt.isWithdrawn, record.request == nil, round.state.supportsGrace {
            return (.fenceCancelled(node), .fenceCancelled(node: node, incarnation: incarnation, reason: failure))
        }
        let means: FenceMeans? = failure == nil ? attempt.means : nil
        return (.fenceEnded(node), .fenceEnded(node: node, incarnation: incarnation, failure: failure, means: means))
    }

    /// Whether a node is heard, and no resource requires its fence.
    ///
    /// If an "off" is already on its way, the node is lost once more, as by any power failure.
    private func isHealthy(_ target: FenceTarget, _ state: ClusterState) -> Bool {
        guard state.supportsGrace, let heard: Incarnation = target.view.present?.incarnation else { return false }
        return !isDead(target.node, heard, state) && target.culprit(state) == nil
    }

    /// Closes a failed fence that will not be repeated; only a report shows that no resource requires it.
    private func closeFailedFence(_ target: FenceTarget, _ state: ClusterState) -> Proposal? {
        let node: NodeID = target.node
        guard let record: FenceRecord = state.fences[node], case .failed(let reason) = record.outcome,
            state.mayCancel(record), record.isForLoss || target.view.report?.hasProbedAll == true,
            isHealthy(target, state)
        else { return nil }
        return (.fenceCancelled(node), .fenceCancelled(node: node, incarnation: record.incarnation, reason: reason))
    }

    /// Whether an ordered fence that this leader has not begun has lost its purpose.
    ///
    /// An order of an earlier leader may have been begun, so it is carried through unless the node has started anew
    /// since.
    private func isBack(_ target: FenceTarget, _ record: FenceRecord, _ attempt: Attempt, _ state: ClusterState) -> Bool
    {
        guard let heard: Incarnation = target.view.present?.incarnation else { return false }
        if heard > record.incarnation { return target.view.report?.probed == true }
        // Where only the watchdog can end it, nothing was done to it yet but that it gets no lease.
        let isUntouched: Bool = target.view.holdsLease || !target.hasFenceDevice(state)
        return attempt.canBeCalledOff && isUntouched && target.culprit(state) == nil
    }

    /// Forgets what is in the replicated state now.
    private mutating func closeAttempt(of node: NodeID, _ state: ClusterState) {
        guard attempts[node]?.result != nil else { return }
        attempts[node]?.result = nil
        attempts[node]?.isWithdrawn = false
        if state.fences[node]?.outcome == .verified { attempts[node] = nil }
    }

    private mutating func orderIfNeeded(
        _ target: FenceTarget,
        _ faults: RecoveryFaults,
        _ round: inout Round
    ) -> Proposal? {
        let (node, incarnation): (NodeID, Incarnation) = (target.node, target.incarnation)
        if round.state.configuration.isInMaintenance(node) && !faults.ignoreMaintenance { return nil }
        guard let need: (reason: String, resource: ResourceName?) = target.need(round.state) else { return nil }
        let isPostponed: Bool = need.resource == nil && target.mayBeReachedElsewhere(&round)
        let isOff: Bool = provenOff[node].map { $0 >= incarnation } ?? false
        if !isOff, round.state.lacksFencing(node) {
            let isNeeded: Bool = need.resource != nil || round.state.lossNeedsFence(of: node)
            if isNeeded, !isPostponed { round.conditions.append(.noFenceDevice(node)) }
            return nil
        }
        let hasGrace: Bool = need.resource == nil && !isOff && !faults.skipFenceGrace
        if hasGrace && awaitsReturn(target, &round) || isPostponed { return nil }
        if node == leader {
            stepDown(because: need.resource, &round)
            return nil
        }
        var earlierFailure: String?
        if let record: FenceRecord = round.state.fences[node], record.incarnation == incarnation,
            case .failed(let reason) = record.outcome
        {
            round.conditions.append(.fenceFailing(node, reason: reason))
            earlierFailure = reason
            if let retryAt: Instant = attempts[node]?.retryAt, round.now < retryAt,
                !target.watchdogHasReset(incarnation, &round)
            {
                round.wake(at: retryAt)
                return nil
            }
        }
        if attempts[node]?.incarnation != incarnation { attempts[node] = Attempt(incarnation: incarnation) }
        attempts[node]?.canBeCalledOff = true
        attempts[node]?.earlierFailure = earlierFailure
        return (.fenceOrdered(node), .fenceOrdered(node: node, incarnation: incarnation, reason: need.reason))
    }

    /// Whether the fence of a lost node still waits for its return.
    private mutating func awaitsReturn(_ target: FenceTarget, _ round: inout Round) -> Bool {
        let node: NodeID = target.node
        guard round.state.supportsGrace, !target.watchdogHasReset(target.incarnation, &round) else { return false }
        // A retry after an earlier leader's grace. If this leader has heard the node, its own wait decides: the node may
        // have returned and been lost again before the record was closed.
        if let record: FenceRecord = round.state.fences[node], record.incarnation == target.incarnation,
            record.isForLoss, !target.view.wasPresent
        {
            return false
        }
        let plan: FencingPlan = round.state.fencingPlan(for: node, at: 0)
        let time: Duration = round.state.graceTimes.fence
        let verdict: FenceGrace.Verdict = grace.review(node, plan: plan, now: round.now) { since, delay in
            max(since + max(time, delay), target.startupGraceEnd)
        }
        guard case .wait(let until, let query) = verdict else { return false }
        if let query { round.effects.append(.readPower(query, plan)) }
        round.wake(at: until)
        round.conditions.append(.fenceAwaitsReturn(node))
        return true
    }

    /// Gives a new grace to a node that has returned.
    ///
    /// Being heard for a moment is not enough, or an agent that crashes at every start would block recovery for ever.
    private mutating func resetGraceIfReturned(_ target: FenceTarget, _ round: inout Round) {
        guard grace.nodes.contains(target.node) else { return }
        var isOver: Bool =
            target.view.holdsLease || round.state.configuration.isInMaintenance(target.node)
            || round.state.isProvenDead(target.node, target.incarnation)
        if !isOver, let since: Instant = target.view.presentSince {
            isOver = round.isDue(since + CoreTimes.returnTime)
        }
        if isOver { grace.reset(target.node) }
    }

    private mutating func stepDown(because resource: ResourceName?, _ round: inout Round) {
        if let steppedDownAt, !round.isDue(steppedDownAt + CoreTimes.relocationPause) { return }
        steppedDownAt = round.now
        round.wake(at: round.now + CoreTimes.relocationPause)
        round.effects.append(.stepDown(.mustBeFenced(because: resource)))
    }
}
