/// What a listener's rules name outside of themselves, in order of first use.
///
/// Unused ACLs count too.
public struct RuleReferences: Hashable, Sendable {
    /// The literal names in `use_backend`, `nbsrv` and `srv_is_up`, and those in `tables`.
    public internal(set) var pools: [String] = []
    /// The listeners and pools whose stick tables the rules name.
    public internal(set) var tables: [String] = []
    /// A rule uses the stick table of its own listener or pool without naming it.
    public internal(set) var usesOwnTable: Bool = false
    /// A rule has syntax that nodes below protocol level 4 do not know.
    public internal(set) var needsLevel4: Bool = false
    /// The same for protocol level 5.
    public internal(set) var needsLevel5: Bool = false
    /// The same for protocol level 6.
    public internal(set) var needsLevel6: Bool = false
    /// The same for protocol level 7.
    public internal(set) var needsLevel7: Bool = false
    /// The names in `http_auth` and `http_auth_group`.
    public internal(set) var userLists: [String] = []
    /// The paths of pattern files, maps, error pages and bodies.
    public internal(set) var files: [String] = []
    /// Each way in which a file is read.
    public internal(set) var fileUses: [FileUse] = []

    /// The first line for each of `fileUses`.
    var fileLocations: [RuleLocation] = []
    /// The patterns in the rules themselves.
    ///
    /// Those in files count towards the same limits.
    var patternCount: PatternCount = PatternCount()
}

/// A file and how it is read.
public struct FileUse: Hashable, Sendable {
    /// The format of a file.
    public enum Kind: Hashable, Sendable {
        /// `-f`.
        case patterns(MatchMethod)
        /// `map` and its relatives.
        case map(MatchMethod)
        /// `errorfile`.
        case errorPage
        /// `return file`.
        case body
    }

    /// The path as the rule has it.
    public var path: String
    /// The format.
    public var kind: Kind
}

/// A line of a listener option.
struct RuleLocation: Hashable, Sendable {
    var option: String
    var index: Int?

    func problem(_ error: RuleError) -> RuleProblem {
        RuleProblem(option: option, index: index, text: error.text, remedy: error.remedy)
    }
}

/// Counts a listener's patterns against the limits.
struct PatternCount: Hashable, Sendable {
    private var patterns: Int = 0
    private var regexes: Int = 0

    mutating func add(_ count: Int, method: MatchMethod) throws(RuleError) {
        guard patterns + count <= RuleLimits.patternsPerListener else { throw Self.exceeded(by: .exact) }
        guard method != .regex || regexes + count <= RuleLimits.regexesPerListener else {
            throw Self.exceeded(by: .regex)
        }
        patterns += count
        if method == .regex { regexes += count }
    }

    private static func exceeded(by method: MatchMethod) -> RuleError {
        guard method == .regex else {
            return .tooMany("patterns in one listener", limit: RuleLimits.patternsPerListener, remedy: "use fewer")
        }
        return .tooMany(
            "regular expressions in one listener",
            limit: RuleLimits.regexesPerListener,
            remedy: "match with str, beg, end, sub, dir or dom where possible"
        )
    }
}

/// Collects references while rules are parsed, and checks their regular expressions.
struct ReferenceCollector {
    /// The line that is being parsed.
    var location: RuleLocation = RuleLocation(option: "")
    private(set) var references: RuleReferences = RuleReferences()
    private var pools: Set<String> = []
    private var tables: Set<String> = []
    private var userLists: Set<String> = []
    private var paths: Set<String> = []
    private var fileUses: Set<FileUse> = []

    mutating func add(pool: String) { if pools.insert(pool).inserted { references.pools.append(pool) } }

    /// Nil stands for the table of the rule's owner.
    mutating func add(table: String?) {
        guard let table else {
            references.usesOwnTable = true
            return
        }
        add(pool: table)
        if tables.insert(table).inserted { references.tables.append(table) }
    }

    mutating func requireLevel4() { references.needsLevel4 = true }

    mutating func requireLevel5() { references.needsLevel5 = true }

    mutating func requireLevel6() { references.needsLevel6 = true }

    mutating func add(file path: String, as kind: FileUse.Kind) throws(RuleError) {
        guard path.utf8.count <= RuleLimits.bytesPerPath else {
            throw .tooMany("bytes in a path", limit: RuleLimits.bytesPerPath, remedy: "use a shorter path")
        }
        try HTTPText.checkValue(path, of: "the path")
        if !paths.contains(path) {
            guard paths.count < RuleLimits.files else {
                throw .tooMany("files", limit: RuleLimits.files, remedy: "merge some of them")
            }
            paths.insert(path)
            references.files.append(path)
        }
        let use: FileUse = FileUse(path: path, kind: kind)
        guard fileUses.insert(use).inserted else { return }
        references.fileUses.append(use)
        references.fileLocations.append(location)
    }

    /// Checks and counts a regular expression outside of an ACL.
    mutating func add(regex: String) throws(RuleError) {
        try references.patternCount.add(1, method: .regex)
        _ = try MatchPattern.regex(regex)
    }

    mutating func add(_ criterion: Criterion) throws(RuleError) {
        try add(criterion.expression)
        try references.patternCount.add(criterion.patterns.count, method: criterion.method)
        if criterion.method == .regex {
            for case .text(let regex) in criterion.patterns { _ = try MatchPattern.regex(regex) }
        }
        if criterion.readsMaps { references.needsLevel7 = true }
        let kind: FileUse.Kind = criterion.readsMaps ? .map(criterion.method) : .patterns(criterion.method)
        for path: String in criterion.files { try add(file: path, as: kind) }
    }

    mutating func add(_ expression: Expression) throws(RuleError) {
        if expression.needsLevel4 { requireLevel4() }
        switch expression.fetch {
        case .responseCookie: references.needsLevel7 = true
        case .usableServers(let pool?), .isServerUp(let pool?, _): add(pool: pool)
        case .counter(_, let tracker, let table): if tracker == nil || table != nil { add(table: table) }
        case .isAuthenticated(let list), .groups(let list):
            if userLists.insert(list).inserted { references.userLists.append(list) }
        default: break
        }
        for converter: Converter in expression.converters {
            switch converter {
            case .map(let method, let path, _): try add(file: path, as: .map(method))
            case .substitute(let regex, _, _, _): try add(regex: regex)
            case .value(.counter(_, let table)): add(table: table)
            default: break
            }
        }
    }
}

extension Expression {
    /// Whether nodes below protocol level 4 do not know its fetch or one of its converters.
    public var needsLevel4: Bool {
        switch fetch {
        case .counter, .variable, .tls, .headerBlock, .baseAndSource, .isServerUp, .hasWaited, .payloadLength: true
        default: converters.contains { if case .value = $0 { true } else { false } }
        }
    }
}
