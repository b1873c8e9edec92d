public import LoadBalancerModel
public import Primitives

/// Recent access log lines of one node's proxy.
public struct AccessLogView: Hashable, Codable, Sendable {
    /// The node.
    public var node: NodeName
    /// The oldest first.
    public var lines: [AccessLogLine]
    /// An opaque position for the next request.
    public var cursor: [UInt64]
    /// Lines that were overwritten before they could be read, whether they match or not.
    public var skipped: UInt64 = 0
    /// Whether more lines are waiting.
    public var hasMore: Bool = false

    /// Describes an answer.
    public init(node: NodeName, lines: [AccessLogLine], cursor: [UInt64]) {
        self.node = node
        self.lines = lines
        self.cursor = cursor
    }
}
