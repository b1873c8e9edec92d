public import LoadBalancerModel

/// Recent access log lines of a proxy.
public struct LogLineReport: Codable, Sendable {
    /// The oldest first.
    public var lines: [AccessLogLine] = []
    /// An opaque position for the next query.
    public var cursor: [UInt64] = []
    /// Lines that were overwritten since the query's cursor.
    public var skipped: UInt64 = 0
    /// Whether the report was cut short.
    public var hasMore: Bool = false

    /// No lines.
    public init() {}
}

/// A log file that the agent has opened; its descriptor comes with the frame, unless opening failed.
public struct LogFileOffer: Hashable, Codable, Sendable {
    /// The path in the plan.
    public var path: String
    /// Why it could not be opened.
    public var failure: String?
}
