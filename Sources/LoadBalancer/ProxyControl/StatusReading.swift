/// Which part of its status a proxy shall tell.
public struct StatusQuery: Codable, Sendable {
    /// The first listener, by its place in the plan; nil: the first of all.
    public var from: Int?
    /// The part ends with the listener that has the last of so many servers; nil: all.
    public var servers: Int?
    /// Whether whoever asks remembers what he is told, part after part; nil: no.
    public var memory: StatusMemory?

    /// All of it, at once.
    public init() {}
}

/// How much of a status has to be told to somebody who remembers it.
public enum StatusMemory: String, Codable, Sendable {
    /// All: he knows nothing yet.
    case begins
    /// Of listeners that are as they were told last, the name is enough (`ProxyStatus.names`).
    case goesOn
}

/// A status that comes in parts.
///
/// Another plan may come in between: then a listener can be missing, or told twice, until the next reading.
public struct StatusReading: Sendable {
    /// Servers of one part: about as many as are told in some milliseconds.
    static let servers = 512

    private var listeners: [ListenerStatus] = []
    private var from: Int?
    private let remembers: Bool
    /// The last whole reading, by names.
    private var known: [String: ListenerStatus]?

    /// Begins with the first part.
    ///
    /// - Parameter remembers: Whether there will be one reading after the other, on the same connection: then only what is new
    ///   has to be told.
    public init(remembers: Bool = false) { self.remembers = remembers }

    /// Whether further parts are to come.
    public var isOpen: Bool { from != nil }

    /// What to ask for.
    var next: StatusQuery {
        var query = StatusQuery()
        query.from = from
        query.servers = Self.servers
        if remembers { query.memory = known == nil ? .begins : .goesOn }
        return query
    }

    /// Takes a part.
    ///
    /// - Returns: The whole, if that was the last one; then the reading begins anew.
    mutating func take(_ part: ProxyStatus) -> ProxyStatus? {
        if let names = part.names {
            let told = Dictionary(part.listeners.map { ($0.name, $0) }, uniquingKeysWith: { _, last in last })
            listeners += names.compactMap { told[$0] ?? known?[$0] }
        } else {
            listeners += part.listeners
        }
        from = part.next
        if from != nil { return nil }
        var status = part
        status.listeners = listeners
        if remembers { known = Dictionary(listeners.map { ($0.name, $0) }, uniquingKeysWith: { _, last in last }) }
        listeners = []
        return status
    }
}
