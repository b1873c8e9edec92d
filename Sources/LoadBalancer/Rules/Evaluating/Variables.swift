import RuleLanguage

/// The variables of one request or one connection.
public final class Variables {
    private struct Entry {
        let variable: Variable
        /// The index in `PathReading.all` for which the value holds; -1 for the path as it was sent.
        let reading: Int
        /// A text refers to `bytes`.
        let value: Sample
        let bytes: [UInt8]
    }

    private var entries: [Entry] = []
    private var size: Int = 0
    /// Those that a rule would have left different for another reading of a path.
    var doubtful: Set<Variable> = []

    /// No variables.
    public init() {}

    /// Makes it ready for another request or connection.
    public func removeAll() {
        if !doubtful.isEmpty { doubtful = [] }
        if size == 0 { return }
        entries.removeAll(keepingCapacity: true)
        size = 0
    }

    /// Whether some value was computed from a path that servers may read in different ways.
    var dependsOnReading: Bool { entries.contains { $0.reading >= 0 } }

    func remove(_ variable: Variable) {
        entries.removeAll { $0.variable == variable }
        size = entries.reduce(0) { $0 + Self.cost(of: $1) }
    }

    /// Adds the value for one reading; false if the variables would be too large.
    func add(_ value: Sample, as variable: Variable, reading: Int, from arena: borrowing Arena) -> Bool {
        var bytes: [UInt8] = []
        if case .text(let text) = value { bytes = Array(arena.storage[text]) }
        let entry: Entry = Entry(variable: variable, reading: reading, value: value, bytes: bytes)
        guard size + Self.cost(of: entry) <= RuleLimits.bytesInVariables else { return false }
        entries.append(entry)
        size += Self.cost(of: entry)
        return true
    }

    func value(of variable: Variable, reading: Int, in arena: inout Arena) -> Sample? {
        let own: Entry? = entries.first { $0.reading == reading && $0.variable == variable }
        guard let entry: Entry = own ?? entries.first(where: { $0.variable == variable }) else { return nil }
        if case .text = entry.value { return .text(arena.append(entry.bytes)) }
        return entry.value
    }

    private static func cost(of entry: Entry) -> Int { MemoryLayout<Entry>.stride + entry.bytes.count }
}
