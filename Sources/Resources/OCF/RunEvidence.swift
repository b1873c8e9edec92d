package import FaultInjection

/// What a node knows about whether an OCF resource has run there since the boot or its last successful stop.
///
/// An agent that refuses to work (exit code 2, 5 or 6) has not checked its resource. The refusal therefore means "not
/// running" only where the resource cannot have run (docs/internals/safety.md#proof-of-a-stop).
public struct RunEvidence: Sendable {
    private enum State {
        case nothing
        /// The agent is missing, or has refused the probe and any start since.
        case unusable
        /// The agent has refused the start, and any stop since.
        case rejected
        case active
        /// Active according to an earlier `havend`, and not probed yet.
        case inherited
    }

    /// How a call of the agent ended.
    public enum Answer: Hashable, Sendable {
        /// It exited.
        case code(OCFExitCode)
        /// It is not installed or cannot be executed.
        case missingAgent
    }

    /// Planted bugs for the simulator.
    package struct Faults: Sendable {
        /// A probe that the agent refuses always counts as "not running".
        @Planted package var trustRefusedProbe: Bool
        /// The stop of a missing agent always succeeds.
        @Planted package var trustMissingAgent: Bool
        /// A refused start counts as one that may have worked.
        @Planted package var doubtRefusedStart: Bool

        package init() {}
    }

    package var faults: Faults = Faults()
    private var state: State
    /// The state before the running action.
    private var previous: State = .nothing
    /// Whether the last action was a stop that counts as done however it ends, but not before it has ended.
    private var isIgnoredStop: Bool = false

    /// Takes `mayRun` as an earlier `havend` of this boot has stored it.
    public init(mayRun: Bool = false) { state = mayRun ? .inherited : .nothing }

    /// Whether only a successful stop or a fence proves the resource stopped.
    public var mayRun: Bool { state == .active || state == .inherited }

    /// Assumes the worst of an action, which stands if it ends without an answer; store `mayRun` before it runs.
    public mutating func begin(_ call: OCFCall) {
        endIgnoredStop()
        previous = state
        if call.action == .start || call.action == .promote || call.action == .stop && state == .rejected {
            state = .active
        }
        isIgnoredStop = call.action == .stop && call.ignoresFailure
    }

    private mutating func endIgnoredStop() {
        if isIgnoredStop { (state, previous, isIgnoredStop) = (.nothing, .nothing, false) }
    }

    /// Records the answer to the action that has begun, and judges it.
    ///
    /// - Parameters:
    ///   - call: What was asked.
    ///   - answer: How it ended.
    ///   - reason: The agent's `ocf-exit-reason`.
    /// - Returns: What the answer means on this node.
    public mutating func end(_ call: OCFCall, _ answer: Answer, reason: String? = nil) -> OCFVerdict {
        endIgnoredStop()
        let code: OCFExitCode = if case .code(let code) = answer { code } else { .notInstalled }
        let verdict: OCFVerdict = OCFVerdict(
            action: call.action,
            code: code,
            reason: reason,
            isPromotion: call.isPromotion,
            mayLead: call.mayLead
        )
        switch call.action {
        case .monitor: return endMonitor(call, code) ?? verdict
        case .start where code.isRefusal && previous != .active && previous != .inherited && !faults.doubtRefusedStart:
            state = previous == .unusable || answer == .missingAgent ? .unusable : .rejected
        case .stop where code == .success: state = previous == .unusable ? .unusable : .nothing
        case .stop where answer == .missingAgent && faults.trustMissingAgent: return .success
        case .stop, .demote:
            if previous == .rejected, code.isRefusal { state = .rejected }
            if !mayRun, code != .success, call.followsKill || state == .unusable && code.isRefusal {
                return .notRunning
            }
        default: break
        }
        return verdict
    }

    /// Returns nil where the code has its usual meaning.
    private mutating func endMonitor(_ call: OCFCall, _ code: OCFExitCode) -> OCFVerdict? {
        if code.showsActivity { state = .active }
        guard call.isProbe else { return nil }
        switch (code, state) {
        case (.notRunning, _) where call.followsKill || call.isPromotion: return nil
        case (.notRunning, .inherited):
            state = .active
            return .exited
        case (.notRunning, _): state = .nothing
        case (.notInstalled, _), (.invalidParameter, _):
            guard !mayRun || faults.trustRefusedProbe else { return nil }
            state = .unusable
            return .notRunning
        case (.notConfigured, .rejected): return .notRunning
        case (.notConfigured, .unusable) where call.followsKill: return .notRunning
        case (_, .unusable), (_, .rejected): state = .nothing
        default: break
        }
        return nil
    }
}

/// One call of an agent, as far as it decides the meaning of the exit code.
public struct OCFCall: Sendable {
    /// The agent's argument.
    public var action: OCFAction
    /// Whether a monitor checks a resource that is not known to run.
    public var isProbe: Bool = false
    /// Whether it concerns the promoted role.
    public var isPromotion: Bool = false
    /// Whether the instance may be promoted.
    public var mayLead: Bool = true
    /// Whether a probe or stop verifies the kill after a failed stop.
    public var followsKill: Bool = false
    /// Whether a stop has `on-fail=ignore`.
    public var ignoresFailure: Bool = false

    /// Creates an ordinary call.
    public init(_ action: OCFAction) { self.action = action }
}

extension OCFExitCode {
    /// Whether the agent cannot work with this node or these parameters.
    public var isRefusal: Bool { self == .invalidParameter || self == .notInstalled || self == .notConfigured }

    fileprivate var showsActivity: Bool {
        [.success, .runningPromoted, .failedPromoted, .degraded, .degradedPromoted].contains(self)
    }
}
