/// Which recent access log lines an operator wants.
public struct LogLineQuery: Hashable, Codable, Sendable {
    /// The listener or pool; nil for all.
    public var listener: String?
    /// The status codes; empty for all lines.
    public var statuses: [StatusRange] = []
    /// How many of the newest lines are wanted if there is no cursor.
    public var last: Int
    /// Whether listeners without a target produce lines for the next few seconds.
    public var follows: Bool = false
    /// The cursor of the previous report.
    public var cursor: [UInt64]?

    /// A first query.
    public init(listener: String?, last: Int) {
        self.listener = listener
        self.last = last
    }
}

/// One recent access log line.
public struct AccessLogLine: Hashable, Codable, Sendable {
    /// When it was written, in microseconds since 1970.
    public var time: Int64
    /// The line without a syslog header.
    public var text: String

    /// Describes a line.
    public init(time: Int64, text: String) {
        self.time = time
        self.text = text
    }
}
