public import ClusterModel
public import Primitives

/// How one run of a node check ended.
public enum CheckRunResult: Hashable, Sendable {
    /// The command or request succeeded.
    case passed
    /// It failed, or a request timed out.
    case failed(String)
    /// It could not be started, or a command gave no result, which is a failure with `reverse` too.
    case notRun(String)
    /// The script tried to stop keepalived, which counts at once.
    case resigned
}

/// Turns the runs of one node check into its state.
///
/// Nodes run a check at different moments. A change therefore stays `uncertain` until every other node has had a run,
/// so that neither the start nor the end of a shared fault makes one node look better than another.
public struct CheckTracker: Sendable {
    /// Allows for the reports of the other nodes to reach the leader.
    private static let reportMargin: Duration = .milliseconds(500)

    private let check: NodeCheck
    private var settled: NodeCheckState = .uncertain
    /// The consecutive runs that will replace `settled`.
    private var change: (state: NodeCheckState, missingRuns: Int, earliest: Instant)?

    /// Begins without a result.
    public init(_ check: NodeCheck) { self.check = check }

    /// The current state.
    public var state: NodeCheckState { change == nil ? settled : .uncertain }

    /// When `advance` changes the state.
    public var nextDeadline: Instant? { change.flatMap { $0.missingRuns <= 0 ? $0.earliest : nil } }

    /// Counts a run.
    public mutating func record(_ result: CheckRunResult, now: Instant) {
        let seen: NodeCheckState =
            switch (result, check.reverse == true) {
            case (.passed, false), (.failed, true): .passing
            case (.passed, true): .failed("succeeded, with reverse set")
            case (.failed(let reason), false), (.notRun(let reason), _): .failed(reason)
            case (.resigned, _): .failed("the script tried to stop keepalived", hasResigned: true)
            }
        let hasFailed: Bool = if case .failed = settled { true } else { false }
        let isPass: Bool = seen == .passing
        guard isPass ? hasFailed || change != nil : !hasFailed, result != .resigned else {
            (settled, change) = (seen, nil)
            return
        }
        // A fault that ends one run short of `fall` here may have reached it on another node.
        if isPass != (change?.state == .passing) { change = nil }
        let runs: Int = (hasFailed ? check.rise : isPass ? 1 : check.fall) ?? NodeCheck.defaultRuns
        // When a fault ends, another node's run may still hang until its timeout.
        let period: Milliseconds = max(check.effectiveInterval, isPass ? check.effectiveTimeout : 0)
        change = (
            seen, (change?.missingRuns ?? runs) - 1, change?.earliest ?? now + period.duration + Self.reportMargin
        )
        advance(now: now)
    }

    /// Completes a change whose time has come.
    public mutating func advance(now: Instant) {
        guard let state: NodeCheckState = change?.state, let nextDeadline, now >= nextDeadline else { return }
        (settled, change) = (state, nil)
    }
}
