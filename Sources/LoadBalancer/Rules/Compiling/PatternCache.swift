import RuleLanguage

/// A map file, ready for lookups.
final class CompiledMap: Sendable {
    let keys: PatternSet
    let values: [[UInt8]]

    init(_ content: String, method: MatchMethod) throws {
        let entries: [MapEntry] = try MapFile.entries(content, method: method)
        keys = try PatternSet(entries.map(\.pattern), method: method, ignoresCase: false)
        values = entries.map { Array($0.value.utf8) }
    }
}

/// The pattern files and maps that compiled rules use, so that listeners with the same file share one compiled form.
///
/// It keeps nothing alive: an entry lasts as long as some rule refers to it.
public final class PatternCache {
    /// How files are read.
    struct Use: Hashable {
        var paths: [String]
        var method: MatchMethod
        var isMap: Bool = false
        var ignoresCase: Bool = false
        /// The patterns on the rule's own line.
        var patterns: [MatchPattern] = []
        /// Only the patterns with an encoded reserved character, or only those without; nil for all.
        var isEncoded: Bool?
        /// Whether the patterns are the keys of maps, as with `-M`.
        var hasMapKeys: Bool = false
    }

    private struct Entry {
        let contents: [String]
        weak var compiled: AnyObject?
    }

    private var entries: [Use: Entry] = [:]

    /// An empty cache.
    public init() {}

    func compiled<Value: AnyObject>(_ use: Use, contents: [String], _ compile: () throws -> Value) rethrows -> Value {
        if let entry: Entry = entries[use], let known: Value = entry.compiled as? Value, entry.contents == contents {
            return known
        }
        let fresh: Value = try compile()
        entries = entries.filter { $0.value.compiled != nil }
        entries[use] = Entry(contents: contents, compiled: fresh)
        return fresh
    }
}
