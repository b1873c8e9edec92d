/// What an OCF agent's exit code says (OCF resource agent API 1.1, section 3.3).
public struct OCFExitCode: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
    /// The code as the process returned it.
    public let rawValue: Int32

    /// Wraps any code; one outside the API is a failure.
    public init(rawValue: Int32) { self.rawValue = rawValue }

    /// Success.
    public static let success = OCFExitCode(rawValue: 0)
    /// The parameters do not work on this node.
    public static let invalidParameter = OCFExitCode(rawValue: 2)
    /// The agent does not have the action.
    public static let unimplemented: OCFExitCode = OCFExitCode(rawValue: 3)
    /// What the agent needs is not on this node.
    public static let notInstalled = OCFExitCode(rawValue: 5)
    /// The parameters are invalid on every node.
    public static let notConfigured: OCFExitCode = OCFExitCode(rawValue: 6)
    /// Cleanly not running.
    public static let notRunning = OCFExitCode(rawValue: 7)
    /// Running in the promoted role.
    public static let runningPromoted = OCFExitCode(rawValue: 8)
    /// Failed in the promoted role.
    public static let failedPromoted: OCFExitCode = OCFExitCode(rawValue: 9)
    /// Running, but likely to fail soon.
    public static let degraded = OCFExitCode(rawValue: 190)
    /// Promoted, but likely to fail soon.
    public static let degradedPromoted = OCFExitCode(rawValue: 191)

    /// Whether it reports the promoted role, healthy or not.
    public var isPromoted: Bool { self == .runningPromoted || self == .failedPromoted || self == .degradedPromoted }

    /// The text form, in Pacemaker's words where it has some.
    public var description: String {
        switch rawValue {
        case 0: "ok"
        case 1: "error"
        case 2: "invalid parameter"
        case 3: "unimplemented action"
        case 4: "insufficient privileges"
        case 5: "not installed"
        case 6: "not configured"
        case 7: "not running"
        case 8: "promoted"
        case 9: "failed (promoted)"
        case 190: "degraded"
        case 191: "degraded (promoted)"
        default: "exit code \(rawValue), which the OCF API does not define"
        }
    }
}

/// What an operation on a resource does.
public enum OCFAction: String, Sendable {
    /// Brings it up; done when a monitor would agree.
    case start
    /// Takes it down; done when a monitor would agree.
    case stop
    /// Has a copy lead the others.
    case promote
    /// Has it be one of them again.
    case demote
    /// Tells a copy what is done to others.
    case notify
    /// Has it take new parameters while it runs (API 1.1).
    case reloadAgent = "reload-agent"
    /// The same, of agents of API 1.0.
    case reload
    /// Looks at it.
    case monitor
    /// Prints what the agent is.
    case metadata = "meta-data"
    /// Checks the parameters on this node.
    case validate = "validate-all"
}

/// What an agent's answer means for the action that was asked of it.
public enum OCFVerdict: Hashable, Sendable {
    /// As wanted: started, stopped, or running.
    case success
    /// Cleanly not running, said by a monitor.
    case notRunning
    /// Not running according to a probe, but no stop has succeeded since it ran.
    case exited
    /// Anything else, in words for the operator.
    case failed(String)

    /// Judges an exit code alone; `RunEvidence` adds what the node knows.
    ///
    /// - Parameters:
    ///   - action: What was asked.
    ///   - code: What the agent returned.
    ///   - reason: What the agent gave as `ocf-exit-reason`, or nil.
    ///   - isPromotion: Whether a monitor asks for the promoted role: what runs without it does not count.
    ///   - mayLead: Whether what is looked at may be promoted: a database that can be written to beside the one that leads has
    ///     to be restarted.
    public init(
        action: OCFAction,
        code: OCFExitCode,
        reason: String?,
        isPromotion: Bool = false,
        mayLead: Bool = true
    ) {
        switch (action, code) {
        case (.monitor, .runningPromoted) where !mayLead, (.monitor, .degradedPromoted) where !mayLead:
            self = .failed("monitor failed: it is promoted, but the cluster did not promote it")
        case (.monitor, .success) where isPromotion, (.monitor, .degraded) where isPromotion: self = .notRunning
        // Who does not run leads nobody, and what is promoted already need not be promoted again.
        case (.demote, .notRunning): self = .notRunning
        case (.promote, .runningPromoted): self = .success
        case (_, .success): self = .success
        case (.monitor, .notRunning): self = .notRunning
        case (.monitor, .runningPromoted), (.monitor, .degraded), (.monitor, .degradedPromoted): self = .success
        default:
            let words = "\(action.rawValue) failed: \(code)"
            self = .failed(reason.map { "\(words) (\($0))" } ?? words)
        }
    }
}

/// How an agent marks the line that explains its failure.
public enum OCFExitReason {
    /// The prefix that the environment tells agents to use.
    public static let prefix = "ocf-exit-reason:"
}
