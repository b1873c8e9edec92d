import ClusterModel
import LoadBalancerModel
import ProxyControl
import RuleLanguage

/// What the rules of each listener refer to.
///
/// It is kept between plans, which also change with every node and resource.
struct RuleIndex: Sendable {
    /// What routing depends on, of one listener.
    private struct Source: Equatable {
        var name: String
        var mode: ListenerMode
        var isPool: Bool
        var takesRoutedRequests: Bool
        var rules: ListenerRules?
    }

    private struct Needs {
        var source: Source
        var files: [String]
        var userLists: [String]
    }

    private var listeners: [Listener] = []
    private var sources: [Source] = []
    private var needs: [String: Needs] = [:]
    private var files: [String: RuleFile] = [:]
    private var userLists: [String: UserList] = [:]
    private var routing: PoolRouting = PoolRouting([], files: [])

    init() {}

    init(_ configuration: ClusterConfiguration) { follow(configuration) }

    /// Brings the index up to date; nothing is parsed unless rules or files have changed.
    mutating func follow(_ configuration: ClusterConfiguration) {
        let stored: [RuleFile] = configuration.ruleFiles ?? []
        let nextFiles: [String: RuleFile] = Dictionary(stored.map { ($0.path, $0) }) { $1 }
        let nextSources: [Source] = configuration.listeners.map { listener in
            Source(
                name: listener.name,
                mode: listener.mode,
                isPool: listener.isPool,
                takesRoutedRequests: listener.takesRoutedRequests,
                rules: listener.rules
            )
        }
        listeners = configuration.listeners
        userLists = Dictionary((configuration.userLists ?? []).map { ($0.name, $0) }) { $1 }
        let isUnchanged: Bool = nextSources == sources && nextFiles == files
        // Taken even if equal: strings that share their storage compare at once.
        (sources, files) = (nextSources, nextFiles)
        if isUnchanged { return }
        routing = PoolRouting(listeners, files: stored)
        let former: [String: Needs] = needs
        needs = [:]
        for (listener, source) in zip(listeners, sources) {
            if let known: Needs = former[source.name], known.source == source {
                needs[source.name] = known
            } else if let references: RuleReferences = listener.parsedRules?.references {
                let lists: [String] = references.userLists.sorted()
                needs[source.name] = Needs(source: source, files: references.files.sorted(), userLists: lists)
            }
        }
    }

    /// Adds the files, user lists and pools that a listener's rules use.
    func complete(_ planned: inout PlannedListener) {
        let pools: [String] = routing.pools(of: planned.listener.name)
        if !pools.isEmpty { planned.pools = pools }
        if isOptional(planned.listener) { planned.isOptional = true }
        guard let needed: Needs = needs[planned.listener.name] else { return }
        if !needed.files.isEmpty { planned.ruleFiles = needed.files.compactMap { files[$0] } }
        if !needed.userLists.isEmpty { planned.userLists = needed.userLists.compactMap { userLists[$0] } }
    }

    /// Whether no client suffers when the servers of a listener or pool are down.
    func isOptional(_ target: Listener) -> Bool { routing.isOptional(target, among: listeners) }

    /// The listeners whose clients can reach the servers of a listener or pool.
    func entrances(to target: Listener) -> [Listener] { routing.entrances(to: target, among: listeners) }
}
