public import RuleLanguage

/// Which listeners can send clients to which pools.
///
/// Routing has one step: the rules of the target never route again.
public struct PoolRouting: Equatable, Sendable {
    /// By listener: the other listeners and pools that it can route to.
    private var targets: [String: [String]] = [:]
    /// By listener or pool: the positions of the other listeners that can route to it.
    private var sources: [String: [Int]] = [:]
    /// The pools with a route for ordinary requests: all but ACME challenges, and fallbacks for a dead pool.
    private var regular: Set<String> = []

    /// Follows `use_backend` and `default_backend`.
    ///
    /// A computed name counts as every name that it can yield.
    public init(_ listeners: [Listener], files: [RuleFile]) {
        var names: ComputedNames = ComputedNames(files: files)
        for (index, listener) in listeners.enumerated() where !listener.isPool {
            let reached: [String] = follow(listener, among: listeners, &names)
            if reached.isEmpty { continue }
            targets[listener.name] = reached
            for name in reached { sources[name, default: []].append(index) }
        }
    }

    /// The other listeners and pools that a listener can route to, in the order of its rules.
    public func pools(of listener: String) -> [String] { targets[listener] ?? [] }

    /// The listeners whose clients can reach the servers of `target`, itself included unless it is a pool.
    ///
    /// `listeners` must be those that the routing was made from.
    public func entrances(to target: Listener, among listeners: [Listener]) -> [Listener] {
        (target.isPool ? [] : [target]) + (sources[target.name] ?? []).map { listeners[$0] }
    }

    /// Whether no client suffers when the servers of `target` are down; see the option `critical`.
    ///
    /// `listeners` must be those that the routing was made from.
    public func isOptional(_ target: Listener, among listeners: [Listener]) -> Bool {
        if let isCritical: Bool = target.isCritical { return !isCritical }
        let frontends: [Listener] = entrances(to: target, among: listeners)
        guard target.isPool, !frontends.isEmpty else { return false }
        let purpose: PoolPurpose? = PoolPurpose(name: target.name)
        if !regular.contains(target.name) || purpose == .challenges { return true }
        if target.servers.isEmpty, target.hasOwnErrorPage(among: listeners) { return true }
        // All clients of a listener end up in its only pool, whatever that is called.
        guard frontends.allSatisfy({ pools(of: $0.name).count > 1 || !$0.servers.isEmpty }) else { return false }
        return purpose == .maintenance
            || target.servers.isEmpty
                && (purpose == .refusal || frontends.allSatisfy { $0.rules?.defaultBackend == target.name })
    }

    private mutating func follow(
        _ listener: Listener,
        among listeners: [Listener],
        _ names: inout ComputedNames
    )
        -> [String]
    {
        guard let rules: ListenerRules = listener.rules else { return [] }
        var reached: [String] = []
        for rule in rules.useBackend == nil ? [] : listener.parsedRules?.routing ?? [] {
            guard case .usePool(let format) = rule.action else { continue }
            let found: [String]
            if let name: String = format.fixedText {
                found = [name]
            } else {
                let candidates: [String] = listeners.filter { $0.mode == listener.mode && $0.takesRoutedRequests }.map(
                    \.name
                )
                found = names.results(of: format, among: candidates)
            }
            reached += found
            if rule.condition?.isExceptional != true { regular.formUnion(names.ordinary(of: format, among: found)) }
        }
        if let name: String = rules.defaultBackend {
            reached.append(name)
            regular.insert(name)
        }
        var seen: Set<String> = [listener.name]
        return reached.filter { seen.insert($0).inserted }
    }
}

extension Listener {
    /// Whether a `use_backend` gets this name from a map file, or from a map's default.
    public func routesByMap(to pool: String, files: [RuleFile]) -> Bool {
        var names: ComputedNames = ComputedNames(files: files)
        return (parsedRules?.routing ?? []).contains { rule in
            guard case .usePool(let format) = rule.action else { return false }
            return !names.results(of: format, among: [pool], onlyByMap: true).isEmpty
        }
    }
}

/// Narrows down what a computed pool name can be, by its literal ends and by the values of a map.
private struct ComputedNames {
    let files: [RuleFile]
    private var valuesByPath: [String: Set<String>] = [:]
    /// The values that a map has only for ACME challenges.
    private var challengesByPath: [String: Set<String>] = [:]

    init(files: [RuleFile]) { self.files = files }

    mutating func results(of format: Format, among candidates: [String], onlyByMap: Bool = false) -> [String] {
        var middle: ArraySlice<Format.Piece> = format.pieces[...]
        var prefix: String = ""
        var suffix: String = ""
        while case .literal(let text) = middle.first { (prefix, middle) = (prefix + text, middle.dropFirst()) }
        while case .literal(let text) = middle.last { (suffix, middle) = (text + suffix, middle.dropLast()) }
        let fitting: [String] = candidates.filter { name in
            name.hasPrefix(prefix) && name.dropFirst(prefix.count).hasSuffix(suffix)
        }
        guard middle.count == 1, case .value(let expression, false, false) = middle.first,
            case .map(let method, let path, let fallback) = expression.converters.last
        else { return onlyByMap ? [] : fitting }
        let values: Set<String> = values(ofMap: path, method)
        return fitting.filter { name in
            let value: String = String(name.dropFirst(prefix.count).dropLast(suffix.count))
            // Without a match the expression is empty.
            return values.contains(value) || value == fallback || value.isEmpty
        }
    }

    /// The results without those that a map yields only for ACME challenges.
    func ordinary(of format: Format, among results: [String]) -> [String] {
        guard format.pieces.count == 1, case .value(let expression, _, _) = format.pieces[0],
            case .map(_, let path, let fallback) = expression.converters.last
        else { return results }
        return results.filter { $0 == fallback || challengesByPath[path]?.contains($0) != true }
    }

    private mutating func values(ofMap path: String, _ method: MatchMethod) -> Set<String> {
        if let known: Set<String> = valuesByPath[path] { return known }
        let content: String = files.first { $0.path == path }?.content ?? ""
        let entries: [MapEntry] = (try? MapFile.entries(content, method: method)) ?? []
        let values: Set<String> = Set(entries.map(\.value))
        valuesByPath[path] = values
        challengesByPath[path] = values.subtracting(entries.lazy.filter { !$0.pattern.isChallenge }.map(\.value))
        return values
    }
}

extension Format {
    /// The text of a format without expressions.
    package var fixedText: String? {
        var text: String = ""
        for piece in pieces {
            guard case .literal(let part) = piece else { return nil }
            text += part
        }
        return text
    }
}
