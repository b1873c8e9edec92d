/// What an agent tells its proxy of stick tables; each batch is the `text` of a `StickBatch`.
public struct StickUpdate: Codable, Sendable {
    /// Entries that other nodes or an earlier process know of; they may come before the plan with their listeners.
    public var batches: [String]
    /// Whether the agent has just started, and wants to know everything.
    public var wantsAll: Bool

    /// States both.
    public init(batches: [String], wantsAll: Bool) {
        self.batches = batches
        self.wantsAll = wantsAll
    }
}

/// What is new in a proxy's stick tables.
public struct StickNews: Codable, Sendable {
    /// At most one batch for each listener; there may be more to tell.
    public var batches: [String]

    /// States them.
    public init(batches: [String]) { self.batches = batches }
}
