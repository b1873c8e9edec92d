/// `show table` or `clear table`, as the agent passes it to its proxy.
public struct TableQuery: Hashable, Codable, Sendable {
    /// `data.NAME OPERATOR VALUE`.
    public struct Filter: Hashable, Codable, Sendable {
        /// How a counter is compared with the value.
        public enum Comparison: String, Hashable, Codable, Sendable {
            case eq, ne, le, ge, lt, gt
        }

        /// The counter's name in HAProxy.
        public var counter: String
        /// The operator.
        public var comparison: Comparison
        /// The right side.
        public var value: Int64

        /// Describes a filter.
        public init(counter: String, comparison: Comparison, value: Int64) {
            self.counter = counter
            self.comparison = comparison
            self.value = value
        }

        /// Whether an entry with this count is selected.
        public func selects(_ count: Int64) -> Bool {
            switch comparison {
            case .eq: count == value
            case .ne: count != value
            case .le: count <= value
            case .ge: count >= value
            case .lt: count < value
            case .gt: count > value
            }
        }
    }

    /// The listener or pool; nil lists all tables without their entries.
    public var table: String?
    /// Selects one entry.
    public var key: String?
    /// Selects the entries that pass all of them.
    public var filters: [Filter] = []
    /// Whether the selected entries are cleared instead of listed.
    public var clears: Bool = false
    /// Where to continue: `TablePage.next` of the previous page.
    public var position: Int = 0

    /// Selects all entries of a table.
    public init(table: String?) { self.table = table }
}

/// The result of a `TableQuery` for a part of a table, so that a large one holds up no other work.
public struct TablePage: Hashable, Codable, Sendable {
    /// The tables that the query concerns; empty if there is no such table of counters.
    public var tables: [TableUsage] = []
    /// The selected entries as lines of `show table`.
    public var lines: [String] = []
    /// Where the next page starts; nil after the last.
    public var next: Int?
    /// Why the query does not fit the table.
    public var problem: String?

    /// An empty page.
    public init() {}
}

/// How full a stick table is.
public struct TableUsage: Hashable, Codable, Sendable {
    /// Its listener or pool.
    public var name: String
    /// Its `type`.
    public var type: String
    /// The most entries.
    public var size: Int
    /// The current entries.
    public var used: Int

    /// Describes a table.
    public init(name: String, type: String, size: Int, used: Int) {
        self.name = name
        self.type = type
        self.size = size
        self.used = used
    }
}
