/// How badly a resource fails on one node; its readers choose a threshold.
public struct ResourceCondition: Sendable {
    /// Whether it is down after a failure under its present assignment.
    public let isFailing: Bool
    /// One failure is usually cured by the restart.
    public var keepsFailing: Bool { count >= 2 }
    /// The default threshold would have banned it, so it is retried without end.
    public var failsEndlessly: Bool { count >= 4 }
    private let count: Int

    /// `failCount` omits the ignored failures; without its node's report, it counts as not running.
    public init(failCount: Int, _ report: ResourceReport? = nil) {
        (isFailing, count) = report?.state == .running ? (false, 0) : (report?.failures ?? 0 > 0, failCount)
    }
}
