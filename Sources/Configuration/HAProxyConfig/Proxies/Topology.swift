import LoadBalancerModel

/// How the proxies refer to each other, and the name and mode that each has in Haven.
///
/// Proxies are identified by their position.
struct Topology {
    let proxies: [ProxySection]
    let hasTarpit: Bool
    /// False below protocol level 7, where every node must arrive at the same listeners as an older release.
    private let skipsUselessDefaults: Bool
    private(set) var names: [String] = []
    /// HAProxy's name for each backend that has another one in Haven.
    private(set) var renamed: [String: String] = [:]
    private(set) var modes: [ListenerMode]
    /// The backends that each proxy may send clients to.
    private(set) var targets: [[Int]]
    /// The proxies that may send clients to each.
    private(set) var sources: [[Int]]
    /// Why the routes of a proxy cannot be carried over.
    private(set) var obstacles: [Int: Obstacle] = [:]
    private var backends: [String: Int] = [:]
    /// For each backend that routes name, whether all of them have a condition.
    private(set) var isConditional: [Int: Bool] = [:]
    /// The position of each of `names`.
    private(set) var positions: [String: Int] = [:]

    init(_ proxies: [ProxySection], files: FileCache, protocolLevel: UInt8) {
        self.proxies = proxies
        skipsUselessDefaults = protocolLevel >= 7
        hasTarpit = proxies.contains {
            $0.directives.contains { $0[0].hasSuffix("tarpit") || AccessRestriction.action(of: $0) == "tarpit" }
        }
        modes = proxies.map(\.mode)
        targets = Array(repeating: [], count: proxies.count)
        sources = targets
        assignNames()
        positions = Dictionary(zip(names, names.indices)) { first, _ in first }
        var maps: Set<String> = []
        for index in proxies.indices where proxies[index].isFrontend {
            for route in routes(of: index) {
                follow(route, from: index, files: files)
                if case .map(let path, _) = BackendChoice(route.value) { maps.insert(path) }
            }
            targets[index] = Set(targets[index]).sorted()
            for target in targets[index] { sources[target].append(index) }
            settleMode(of: index)
        }
        for path in maps where !renamed.isEmpty {
            files[path] = files[path].map { BackendChoice.renaming(renamed, inMap: $0) }
        }
    }

    /// The backend with a name of HAProxy's.
    func backend(named name: String) -> Int? { backends[name] }

    /// The `use_backend` lines of a proxy, and the `default_backend` that counts.
    private func routes(of index: Int) -> [Directive] {
        proxies[index]["use_backend"] + (hasUselessDefault(index) ? [] : proxies[index]["default_backend"].suffix(1))
    }

    /// Whether a `default_backend` in another mode, as shared defaults may name, is behind a route for all clients.
    func hasUselessDefault(_ index: Int) -> Bool {
        guard skipsUselessDefaults,
            let fallback: Int = proxies[index]["default_backend"].last.flatMap({ backends[$0.value] })
        else {
            return false
        }
        return proxies[index]["use_backend"].contains { route in
            route.words.count == 2 && backends[route.value].map { proxies[$0].mode != proxies[fallback].mode } == true
        }
    }

    /// Whether requests of a proxy can wait for a server's `maxconn`.
    func hasQueue(behind index: Int) -> Bool {
        ([index] + targets[index]).contains { pool in
            ["server", "server-template", "default-server"].flatMap { proxies[pool][$0] }
                .contains { $0.words.contains("maxconn") || $0.words.contains("minconn") }
        }
    }

    /// Backends come first: a frontend can be renamed without touching any rule or map.
    private mutating func assignNames() {
        var unique: UniqueNames = UniqueNames()
        let order: [Int] =
            proxies.indices.filter { proxies[$0].isBackend } + proxies.indices.filter { !proxies[$0].isBackend }
        let kept: Set<Int> = Set(order.filter { unique.reserve(proxies[$0].name) })
        names = proxies.map(\.name)
        for index in order {
            let proxy: ProxySection = proxies[index]
            if !kept.contains(index) {
                names[index] = unique.derive(from: proxy.name, suffix: proxy.isBackend ? "" : "-front")
            }
            guard proxy.isBackend, backends[proxy.name] == nil else { continue }
            backends[proxy.name] = index
            if names[index] != proxy.name { renamed[proxy.name] = names[index] }
        }
    }

    private mutating func follow(_ route: Directive, from index: Int, files: FileCache) {
        switch BackendChoice(route.value) {
        case .name(let name):
            if let target: Int = backends[name] {
                isConditional[target] = isConditional[target] != false && !route.condition.isEmpty
                return targets[index].append(target)
            }
            block(index, route, "there is no backend \(name)", "import all of HAProxy's files together")
        case .map(let path, let fallback):
            let values: [String] = BackendChoice.values(ofMap: files[path] ?? "") + [fallback].compactMap(\.self)
            targets[index] += values.compactMap { backends[$0] }
        case .format(let prefix, let suffix):
            let matching: [Int] = backends.filter { $0.key.hasPrefix(prefix) && $0.key.hasSuffix(suffix) }
                .map(\.value).filter { $0 != index && proxies[$0].mode == proxies[index].mode }.sorted()
            targets[index] += matching
            guard let lost: Int = matching.first(where: { names[$0] != proxies[$0].name }) else { return }
            let reason: String = "the computed name may be \(proxies[lost].name), which is \(names[lost]) in Haven"
            block(index, route, reason, "rename that backend, or use a map")
        }
    }

    /// HAProxy upgrades a TCP connection that reaches an HTTP backend, and then applies the frontend's HTTP rules too.
    private mutating func settleMode(of index: Int) {
        let proxy: ProxySection = proxies[index]
        guard let other: Int = targets[index].first(where: { proxies[$0].mode != proxy.mode }) else { return }
        let isUniform: Bool = targets[index].allSatisfy { proxies[$0].mode == .http }
        if isUniform, proxy["server"].isEmpty, proxy["server-template"].isEmpty {
            modes[index] = .http
            return
        }
        let reason: String = "it is in \(proxy.mode) mode, but \(proxies[other].name) is in \(proxies[other].mode) mode"
        block(index, proxy.header, reason, "give a frontend and its backends one mode")
    }

    private mutating func block(_ index: Int, _ directive: Directive, _ reason: String, _ remedy: String) {
        if obstacles[index] == nil { obstacles[index] = Obstacle(directive, Explanation(reason, remedy)) }
    }
}

/// A line without which its proxy cannot be kept, and why that line is not carried over.
struct Obstacle {
    let directive: Directive
    let explanation: Explanation

    init(_ directive: Directive, _ explanation: Explanation) {
        self.directive = directive
        self.explanation = explanation
    }
}
