import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Fences the other half of the voters, so that this half regains quorum.
///
/// Nothing can commit before that, so these fences do not go through the log. All devices are checked first, and no
/// node is fenced unless all answer: fencing only a part of the other half would gain nothing.
struct QuorumFencing: Sendable {
    private enum Phase: Hashable, Sendable {
        case idle
        /// The check with this number is running on the devices of these nodes.
        case checking(UInt64, of: [NodeID])
        /// The devices of these nodes work, and the members of this half have yet to answer again.
        case checked([NodeID], at: Instant)
        /// The fences of these voters have not ended.
        case fencing([Voter])
    }

    /// The voters that consensus needs proven dead.
    private(set) var targets: [Voter] = []
    private var phase: Phase = .idle
    private var failures: Int = 0
    private var lastFailure: String?
    private var retryAt: Instant?
    private var grace: FenceGrace = FenceGrace()
    private var graceDeadline: Instant?
    private var contact: DeviceContact = DeviceContact()
    /// The targets that have a turn to wait for once their devices answer.
    private var beforeTurn: Set<NodeID> = []
    private var checkCount: UInt64 = 0
    private var checkBegan: Instant = .zero
    private var failingSince: Instant?
    /// How long the other half may pause between its attempts, if they have failed for as long as this half's.
    private(set) var retrySlack: Duration = .zero

    /// When to poll; nil while a device check or a fence runs, even if another fence has failed.
    var deadline: Instant? { phase == .idle ? retryAt ?? graceDeadline : nil }

    /// Whether any input may make the fences due.
    var awaitsAnswers: Bool { if case .checked = phase { true } else { false } }

    /// Whether the targets are still in their grace.
    var isWaiting: Bool { graceDeadline != nil }

    /// Why the last attempt failed; nil without targets.
    var failure: String? { targets.isEmpty ? nil : lastFailure }

    func isTarget(_ node: NodeID) -> Bool { targets.contains { $0.node == node } }

    /// The running fences of a node.
    func runningFences(of node: NodeID) -> [Voter] {
        guard case .fencing(let running) = phase else { return [] }
        return running.filter { $0.node == node }
    }

    mutating func setTargets(_ voters: [Voter]) {
        targets = voters
        graceDeadline = nil
        for node in grace.nodes where !isTarget(node) {
            grace.reset(node)
            contact.reset(node)
            beforeTurn.remove(node)
        }
    }

    /// Whether any target may still return, or this half's turn has not come.
    ///
    /// The turn, and the devices' own delay, count from the end of the grace or from when the devices answer, whichever is
    /// later. `graceEnd` gets the beginning of the wait.
    mutating func waits(
        for checks: [FenceCheck],
        turn: Duration,
        now: Instant,
        into effects: inout [NodeEffect],
        graceEnd: (Instant) -> Instant
    ) -> Bool {
        (graceDeadline, beforeTurn) = (nil, [])
        for check in checks {
            let answersSince: Instant? = contact[check.node]
            var lacksTurn: Bool = false
            let verdict: FenceGrace.Verdict = grace.review(check.node, plan: check.plan, now: now) { since, delay in
                guard let answersSince else {
                    lacksTurn = delay + turn > .zero
                    return graceEnd(since)
                }
                return max(graceEnd(since), answersSince) + delay + turn
            }
            if lacksTurn, !grace.readsOff(check.node) { beforeTurn.insert(check.node) }
            guard case .wait(let until, let query) = verdict else { continue }
            if let query { effects.append(.readPower(query, check.plan)) }
            graceDeadline = .earlier(graceDeadline, until)
        }
        return isWaiting
    }

    mutating func powerRead(_ query: PowerQuery, isOff: Bool?, now: Instant) {
        guard grace.answered(query, isOff: isOff, now: now) else { return }
        let hadContact: Bool = contact[query.node] != nil
        contact.powerRead(of: query.node, succeeded: isOff != nil, now: now)
        // A check that is under way must not end the turn.
        if hadContact, contact[query.node] == nil { beforeTurn.insert(query.node) }
    }

    /// Returns whether to begin an attempt now.
    ///
    /// Without targets, it resets the back-off and aborts a device check.
    mutating func poll(now: Instant) -> Bool {
        guard !targets.isEmpty else {
            // Fences that have begun still report their end.
            if case .checking = phase { phase = .idle }
            lastFailure = nil
            (failures, failingSince, retrySlack) = (0, nil, .zero)
            retryAt = nil
            return false
        }
        guard case .idle = phase else { return false }
        if let retryAt, now < retryAt { return false }
        retryAt = nil
        return true
    }

    /// Begins an attempt with a check of the devices of all targets, or fails it if a target cannot be fenced.
    mutating func begin(
        _ checks: [FenceCheck],
        configuration: ClusterConfiguration,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        let refusals: [(FenceRefusal, NodeID)] = checks.compactMap { check in
            FenceRefusal(check.node, plan: check.plan, configuration).map { ($0, check.node) }
        }
        if let (refusal, node): (FenceRefusal, NodeID) = refusals.min(by: { $0.0 < $1.0 }) {
            let name: String = configuration.node(node)?.name ?? node.description
            let reason: String =
                switch refusal {
                case .disabled: "stonith-enabled=false"
                case .maintenance: "\(name) is in maintenance; if it is off, run: haven stonith confirm \(name) --yes"
                case .noDevice: "no fence device for \(name)"
                }
            // Status shows the reason, but no fence has failed, so there is no event.
            if refusal == .maintenance { lastFailure = reason }
            return fail(reason, now: now, into: &effects)
        }
        (checkCount, checkBegan) = (checkCount + 1, now)
        phase = .checking(checkCount, of: checks.map(\.node))
        effects.append(.checkFenceDevices(number: checkCount, checks))
    }

    mutating func checkEnded(_ number: UInt64, failure: String?, now: Instant, into effects: inout [NodeEffect]) {
        guard case .checking(number, let checked) = phase else { return }
        if let failure { return fail(failure, now: now, into: &effects) }
        for node in checked where isTarget(node) {
            contact.answered(node, now: now)
            grace.resumePolling(of: node, now: now)
        }
        phase = beforeTurn.isEmpty ? .checked(checked, at: now) : .idle
    }

    /// Returns the voters to fence now: all targets, once this whole half has answered since the device check.
    ///
    /// A half that the other one has begun to fence cannot regain quorum, and would only take the winner down too.
    /// The wait ends within an election timeout, because a half that does not answer has no targets.
    mutating func takeDueFences(halfAnsweredAt answered: Instant) -> [Voter] {
        guard case .checked(let checked, let since) = phase else { return [] }
        guard !targets.isEmpty, targets.allSatisfy({ checked.contains($0.node) }) else {
            phase = .idle
            return []
        }
        guard answered >= since else { return [] }
        phase = .fencing(targets)
        return targets
    }

    /// Takes the result of any fence, and ignores one that is no part of the attempt.
    mutating func fenceEnded(of node: NodeID, failure: String?, now: Instant, into effects: inout [NodeEffect]) {
        guard case .fencing(let running) = phase, running.contains(where: { $0.node == node }) else { return }
        let remaining: [Voter] = running.filter { $0.node != node }
        phase = remaining.isEmpty ? .idle : .fencing(remaining)
        if let failure, isTarget(node) { fail(failure, now: now, into: &effects) }
    }

    private mutating func fail(_ reason: String, now: Instant, into effects: inout [NodeEffect]) {
        var isSilent: Bool = false
        if case .checking = phase { (phase, isSilent) = (.idle, now - checkBegan >= CoreTimes.powerQueryTimeout) }
        if reason != lastFailure { effects.append(.event(.quorumFencingFails(reason))) }
        lastFailure = reason
        for target in targets { contact.reset(target.node) }
        // BMCs lock accounts after rejected logins, but a silent one has seen none.
        let pause: Duration = RecoveryLimits.pause(
            CoreTimes.retryPause,
            longest: CoreTimes.longestRetryPause,
            repetition: failures
        )
        let next: Instant = isSilent ? checkBegan + CoreTimes.retryPause : now + pause
        let since: Instant = failingSince ?? now
        (retryAt, failingSince) = (next, since)
        if !isSilent { failures += 1 }
        // A doubling pause is never much longer than the time since the first failure.
        retrySlack = min(CoreTimes.longestRetryPause, max(.zero, next - since) + CoreTimes.retryPause)
    }
}
