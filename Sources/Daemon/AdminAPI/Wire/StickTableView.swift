public import LoadBalancerModel
public import Primitives

/// Which clients of a listener stay with which server.
public struct StickTableView: Hashable, Codable, Sendable {
    /// The node that was asked; all nodes know the same but for a moment.
    public var node: NodeName
    /// The listener.
    public var listener: String
    /// What is remembered, and how long.
    public var settings: Stickiness
    /// How many entries there are.
    public var count: Int
    /// The newest of them.
    public var entries: [StickEntryView]

    /// States all of it.
    public init(node: NodeName, listener: String, settings: Stickiness, count: Int, entries: [StickEntryView]) {
        self.node = node
        self.listener = listener
        self.settings = settings
        self.count = count
        self.entries = entries
    }
}

/// One entry of a stick table.
public struct StickEntryView: Hashable, Codable, Sendable {
    /// The client's address; nil where all clients go to one server, and for a key that is no address.
    public var client: IPAddress?
    /// The server; nil for one that is no longer configured.
    public var server: String?
    /// When it was last used, in milliseconds since 1970; uses within minutes of each other may count as one.
    public var usedAt: Int64

    /// States all of it.
    public init(client: IPAddress?, server: String?, usedAt: Int64) {
        self.client = client
        self.server = server
        self.usedAt = usedAt
    }
}
