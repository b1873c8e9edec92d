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
    private var checkCount: UInt64 = 0
    /// Operators' confirmations that replaced a fence, kept until they can be logged.
    private var confirmations: [NodeID: (incarnation: Incarnation, origin: RequestOrigin?)] = [:]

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
        for node in grace.nodes where !isTarget(node) { grace.reset(node) }
    }

    /// Whether any target may still return; see `FenceGrace.review` for `deadline`.
    mutating func waits(
        for checks: [FenceCheck],
        now: Instant,
        into effects: inout [NodeEffect],
        deadline: (Instant, Duration) -> Instant
    ) -> Bool {
        graceDeadline = nil
        for check in checks {
            guard
                case .wait(let until, let query) = grace.review(
                    check.node,
                    plan: check.plan,
                    now: now,
                    deadline: deadline
                )
            else { continue }
            if let query { effects.append(.readPower(query, check.plan)) }
            graceDeadline = .earlier(graceDeadline, until)
        }
        return isWaiting
    }

    mutating func powerRead(_ query: PowerQuery, isOff: Bool?, now: Instant) {
        grace.answered(query, isOff: isOff, now: now)
    }

    /// Returns whether to begin an attempt now.
    ///
    /// Without targets, it resets the back-off and aborts a device check.
    mutating func poll(now: Instant) -> Bool {
        guard !targets.isEmpty else {
            // Fences that have begun still report their end.
            if case .checking = phase { phase = .idle }
            lastFailure = nil
            failures = 0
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
                case .maintenance: "\(name) is in maintenance; if it is off, run: haven stonith confirm \(name)"
                case .noDevice: "no fence device for \(name)"
                }
            // Status shows the reason, but no fence has failed, so there is no event.
            if refusal == .maintenance { lastFailure = reason }
            return fail(reason, now: now, into: &effects)
        }
        checkCount += 1
        phase = .checking(checkCount, of: checks.map(\.node))
        effects.append(.checkFenceDevices(number: checkCount, checks))
    }

    mutating func checkEnded(_ number: UInt64, failure: String?, now: Instant, into effects: inout [NodeEffect]) {
        guard case .checking(number, let checked) = phase else { return }
        if let failure { return fail(failure, now: now, into: &effects) }
        phase = .checked(checked, at: now)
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

    /// Records an operator's confirmation that a target is off.
    mutating func confirm(_ node: NodeID, _ incarnation: Incarnation, by origin: RequestOrigin) {
        confirmations[node] = (incarnation, origin)
    }

    /// Restores the confirmations of `haven quorum unblock`, which restarts the agent before they can be logged.
    mutating func restoreConfirmations(from durable: DurableState) {
        guard durable.entriesOnBranch == 0 else { return }
        for fact in durable.deaths.list where fact.proof == .poweredOff {
            confirmations[fact.node] = (fact.incarnation, nil)
        }
    }

    /// Turns the request for a fence into the operator's confirmation that has made it unnecessary, if there is one.
    func substitutingConfirmation(in command: Command) -> Command {
        guard case .fenceOrdered(let node, let incarnation, _) = command.change,
            let confirmed: (incarnation: Incarnation, origin: RequestOrigin?) = confirmations[node],
            confirmed.incarnation >= incarnation
        else { return command }
        let change: Change = .fenceConfirmed(node: node, incarnation: incarnation)
        return Command(change: change, request: confirmed.origin, proposedAt: command.proposedAt)
    }

    private mutating func fail(_ reason: String, now: Instant, into effects: inout [NodeEffect]) {
        if case .checking = phase { phase = .idle }
        if reason != lastFailure { effects.append(.event(.quorumFencingFails(reason))) }
        lastFailure = reason
        retryAt =
            now + RecoveryLimits.pause(CoreTimes.retryPause, longest: CoreTimes.longestRetryPause, repetition: failures)
        failures += 1
    }
}
