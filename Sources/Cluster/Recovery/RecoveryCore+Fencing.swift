import ClusterModel
public import Primitives
import ReplicatedState

/// What this leader has done about fencing one node.
struct FenceAttempt {
    var incarnation: Incarnation
    /// Whether this leader ordered the fence and has not acted on it yet, so that it can still be called off.
    var canBeCalledOff = false
    var isRunning = false
    /// Whether the node returned during this attempt, so that a failure closes the fence instead of being retried.
    var isWithdrawn: Bool = false
    /// How the newest attempt ended, until that is in the replicated state.
    var result: FenceResult?
    /// What proved it, where no device of this leader's did.
    var means: FenceMeans?
    var failures = 0
    var retryAt: Instant?
}

/// How an attempt ended.
enum FenceResult {
    case verifiedOff
    case failed(String)

    var failure: String? {
        if case .failed(let reason) = self { return reason }
        return nil
    }
}

/// Powering nodes off: ordered in the log first, then done; once per incarnation, repeated while it fails.
extension RecoveryCore {
    /// Whether a fence device that is in use can power a node off.
    private func canFence(_ node: NodeID, _ state: ClusterState) -> Bool {
        state.configuration.node(node).map { !state.fencingConfiguration.fencingPlan(for: $0.name).isEmpty } ?? false
    }

    /// Whether a fence of the node is wanted, ordered or under way.
    func isBeingFenced(_ node: NodeID, _ state: ClusterState) -> Bool {
        state.fences[node]?.outcome == .ordered || attempts[node]?.isRunning == true
            || proposals.isUnderWay(.fenceOrdered(node))
    }

    /// Whether this leader knows that incarnation to be off, before the replicated state says so.
    func isVerifiedOff(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        guard let attempt = attempts[node], case .verifiedOff = attempt.result else { return false }
        return attempt.incarnation >= incarnation
    }

    /// Whether this leader is powering that incarnation off right now.
    public func isFencing(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        guard let attempt = attempts[node], attempt.isRunning else { return false }
        return attempt.incarnation >= incarnation
    }

    /// What this leader is powering off right now.
    public var fencing: [NodeID: Incarnation] {
        var running: [NodeID: Incarnation] = [:]
        for (node, attempt) in zip(attempts.keys, attempts.values) where attempt.isRunning {
            running[node] = attempt.incarnation
        }
        return running
    }

    mutating func takeFenceResult(_ node: NodeID, _ incarnation: Incarnation, failure: String?, now: Instant) {
        guard var attempt = attempts[node], attempt.isRunning, attempt.incarnation == incarnation else { return }
        attempt.isRunning = false
        if let failure, !faults.trustFailedFence {
            attempt.result = .failed(String(failure.prefix(RecoveryLimits.longestReason)))
            let pause = RecoveryLimits.pause(
                RecoveryLimits.fencePause,
                longest: RecoveryLimits.longestFencePause,
                repetition: attempt.failures
            )
            attempt.failures += 1
            attempt.retryAt = now + pause
        } else {
            attempt.result = .verifiedOff
        }
        attempts[node] = attempt
    }

    mutating func decideFences(_ round: inout Round) {
        if !round.state.configuration.properties.stonithEnabled { round.conditions.append(.fencingDisabled) }
        resetGraces(&round)
        for node in round.state.configuration.nodes.map(\.id).sorted() {
            if let record = round.state.fences[node], record.outcome == .ordered {
                carryOn(record, of: node, &round)
            } else {
                closeAttempt(of: node, round.state)
                if !closesFailedFence(of: node, &round) { orderIfNeeded(node, &round) }
            }
        }
    }

    /// Carries out a fence that is ordered, by this leader or by one before it.
    private mutating func carryOn(_ record: FenceRecord, of node: NodeID, _ round: inout Round) {
        guard let view = nodes[node], view.liveness != nil else { return }
        var attempt = attempts[node] ?? FenceAttempt(incarnation: record.incarnation)
        if attempt.incarnation != record.incarnation && !attempt.isRunning {
            attempt = FenceAttempt(incarnation: record.incarnation)
        }
        defer { attempts[node] = attempt }
        let hasReturned: Bool = hasReturned(node, record, round.state)
        if attempt.isRunning {
            guard hasReturned, !attempt.isWithdrawn else { return }
            attempt.isWithdrawn = true
            return round.effects.append(.withdrawFence(node: node, incarnation: attempt.incarnation))
        }
        if attempt.result == nil {
            if let off = provenOff[node], off >= record.incarnation {
                // One incarnation is powered off once. Only now it counts as off, for assignments that rest on it must
                // stand behind the end of the fence in the log.
                attempt.result = .verifiedOff
            } else if hasReturned || isBack(view, record, attempt, round.state, node) {
                attempt.isWithdrawn = true
                attempt.result = .failed("cancelled: the node came back before fencing began")
                round.effects.append(.notice(.fenceCalledOff(node)))
            } else if watchdogHasReset(node, record.incarnation, &round) {
                attempt.result = .verifiedOff
                attempt.means = FenceMeans(node: leader, devices: [FenceMeans.watchdog])
            } else if round.state.lacksFencing(node, record.incarnation) {
                attempt.result = .failed("no fence device can fence the node")
            } else if node == leader {
                return stepDown(because: nil, &round)
            } else if !canFence(node, round.state) {
                // It gets no lease while this is ordered, and nothing else can be done about it.
                return
            } else {
                attempt.isRunning = true
                attempt.canBeCalledOff = false
                let incarnation = record.incarnation
                var plan = round.state.fencingPlan(for: node, at: record.orderedAt)
                if record.isForLoss, round.state.supportsGrace { plan = plan.withoutDelay }
                round.effects.append(.fence(node: node, incarnation: incarnation, plan))
                return
            }
        }
        let failure = attempt.result?.failure
        if let failure, attempt.isWithdrawn, record.request == nil, round.state.supportsGrace {
            let change: Change = .fenceCancelled(node: node, incarnation: record.incarnation, reason: failure)
            return want(.fenceCancelled(node), change, &round)
        }
        let change = Change.fenceEnded(
            node: node,
            incarnation: record.incarnation,
            failure: failure,
            means: failure == nil ? attempt.means : nil
        )
        want(.fenceEnded(node), change, &round)
    }

    /// Whether a node that is being fenced for its silence is heard again.
    ///
    /// If an "off" is already on its way, the node is lost once more, as by any power failure.
    private func hasReturned(_ node: NodeID, _ record: FenceRecord, _ state: ClusterState) -> Bool {
        state.supportsGrace && record.isForLoss && isHeard(node, state) && culprit(on: node, state) == nil
    }

    /// Proposes to close a failed fence if its node has returned.
    private mutating func closesFailedFence(of node: NodeID, _ round: inout Round) -> Bool {
        guard let record: FenceRecord = round.state.fences[node], case .failed(let reason) = record.outcome,
            hasReturned(node, record, round.state)
        else { return false }
        want(
            .fenceCancelled(node),
            .fenceCancelled(node: node, incarnation: record.incarnation, reason: reason),
            &round
        )
        return true
    }

    /// Whether an ordered fence that this leader has not begun has lost its purpose.
    ///
    /// An order of an earlier leader may have been begun, so it is carried through unless the node has started anew
    /// since.
    private func isBack(
        _ view: NodeView,
        _ record: FenceRecord,
        _ attempt: FenceAttempt,
        _ state: ClusterState,
        _ node: NodeID
    ) -> Bool {
        guard let present = view.present else { return false }
        if present.incarnation > record.incarnation { return view.report?.probed == true }
        // Where only the watchdog can end it, nothing was done to it yet but that it gets no lease.
        let isUntouched = view.holdsLease || !canFence(node, state)
        return attempt.canBeCalledOff && isUntouched && culprit(on: node, state) == nil
    }

    /// Forgets what is in the replicated state now.
    private mutating func closeAttempt(of node: NodeID, _ state: ClusterState) {
        guard let attempt = attempts[node], attempt.result != nil else { return }
        attempts[node]?.result = nil
        attempts[node]?.isWithdrawn = false
        if state.fences[node]?.outcome == .verified { attempts[node] = nil }
    }

    private mutating func orderIfNeeded(_ node: NodeID, _ round: inout Round) {
        if round.state.configuration.isInMaintenance(node) && !faults.ignoreMaintenance { return }
        guard let need = need(of: node, round.state) else { return }
        let isPostponed: Bool = need.resource == nil && mayBeReachedElsewhere(node, &round)
        let incarnation = newestIncarnation(of: node, round.state)
        let isOff = provenOff[node].map { $0 >= incarnation } ?? false
        if !isOff, round.state.lacksFencing(node) {
            if !isPostponed { round.conditions.append(.noFenceDevice(node)) }
            return
        }
        if need.resource == nil && !isOff && awaitsReturn(of: node, incarnation, &round) || isPostponed { return }
        if node == leader { return stepDown(because: need.resource, &round) }
        if let record = round.state.fences[node], record.incarnation == incarnation,
            case .failed(let reason) = record.outcome
        {
            round.conditions.append(.fenceFailing(node, reason: reason))
            if let retryAt = attempts[node]?.retryAt, round.now < retryAt, !watchdogHasReset(node, incarnation, &round)
            {
                round.wake(at: retryAt)
                return
            }
        }
        if attempts[node]?.incarnation != incarnation { attempts[node] = FenceAttempt(incarnation: incarnation) }
        attempts[node]?.canBeCalledOff = true
        let change = Change.fenceOrdered(node: node, incarnation: incarnation, reason: need.reason)
        want(.fenceOrdered(node), change, &round)
    }

    /// Whether a lost node is still heard by a voter with a lease, and leadership had no time yet to move there.
    ///
    /// Only the fence waits: what needs no more than the end of a lease is recovered meanwhile.
    private func mayBeReachedElsewhere(_ node: NodeID, _ round: inout Round) -> Bool {
        guard heardElsewhere.contains(node), let since = nodes[node]?.lostSince else { return false }
        let end = since + RecoveryLimits.heardElsewherePatience
        guard round.now < end else { return false }
        round.wake(at: end)
        round.conditions.append(.fencePostponed(node))
        return true
    }

    /// Why a node must be powered off; nil when it need not.
    private func need(of node: NodeID, _ state: ClusterState) -> (reason: String, resource: ResourceName?)? {
        // Who goes when all go is not missed.
        guard state.configuration.properties.stonithEnabled, state.stopped == nil,
            let index = nodes.index(of: node)
        else { return nil }
        let incarnation = newestIncarnation(of: node, state)
        // A node that never started runs nothing; one that left or was verified off runs nothing either.
        guard incarnation > 0, !state.isProvenDead(node, incarnation) else { return nil }
        if nodes.values[index].isLost { return (FenceRecord.lossReason, nil) }
        return culprit(on: node, state).map { ($0.reason, $0.resource) }
    }

    /// A resource for which a node that is heard must be powered off, and why.
    private func culprit(on node: NodeID, _ state: ClusterState) -> (resource: ResourceName, reason: String)? {
        if let resource = resourceWithFailedStop(on: node, state) {
            return (resource, "the stop of \(resource) failed")
        }
        let failed = report(of: node)?.resources.filter { entry in
            entry.response == .fence && state.configuration.resource(named: entry.resource) != nil
                && !isForgotten(entry, on: node, state)
        }
        guard let resource = failed?.map(\.resource).min() else { return nil }
        return (resource, "\(resource) failed there and has on-fail=fence")
    }

    /// A resource that was given to a node, or was found there while another node has it, and whose state there is not
    /// known since its stop failed.
    private func resourceWithFailedStop(on node: NodeID, _ state: ClusterState) -> ResourceName? {
        guard let report = report(of: node) else { return nil }
        return report.resources.filter { entry in
            guard entry.state == .unknown, let assignment = state.assignments[entry.resource] else { return false }
            if state.configuration.resource(named: entry.resource)?.blocksAfterFailedStop == true { return false }
            if assignment.node != node { return entry.found == true }
            // It was assigned before its probe failed, and never started. It stays assigned, so it starts nowhere else;
            // a fence would only pass wrong parameters on to the next node.
            let isOnlyProbed: Bool = failedProbe(of: entry.resource, on: node) != nil && assignment.adopted != true
            return isOnlyProbed
                ? assignment.incarnation < report.incarnation : assignment.incarnation <= report.incarnation
        }.map(\.resource).min()
    }

    private mutating func stepDown(because resource: ResourceName?, _ round: inout Round) {
        if let steppedDownAt, round.now < steppedDownAt + RecoveryLimits.stepDownInterval {
            return round.wake(at: steppedDownAt + RecoveryLimits.stepDownInterval)
        }
        steppedDownAt = round.now
        round.wake(at: round.now + RecoveryLimits.stepDownInterval)
        round.effects.append(.stepDown(.mustBeFenced(because: resource)))
    }
}
