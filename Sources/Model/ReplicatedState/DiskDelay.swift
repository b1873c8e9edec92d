/// A node's report that writes to its log are slow.
public struct DiskDelay: Hashable, Codable, Sendable {
    /// How long the last write took, or how long the current one has taken so far.
    public var milliseconds: Int64
    /// Whether that write has not completed.
    public var isStalled: Bool

    /// Describes one write.
    public init(milliseconds: Int64, isStalled: Bool) {
        self.milliseconds = milliseconds
        self.isStalled = isStalled
    }
}
