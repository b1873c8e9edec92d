import ClusterModel
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Estimates how many bytes parts of a configuration take in a snapshot: a fixed amount for each element, plus its long
/// texts.
///
/// Encoding them to find out would stall the core thread.
enum SizeEstimate {
    /// A constraint, a node, a user, a bind and the like.
    static let small: Int = 200
    static let server: Int = 400
    /// A listener, a resource, a fence device, a rule constraint or the properties.
    private static let large: Int = 800
    /// The punctuation around a text.
    private static let quotes: Int = 4

    static func bytes(of configuration: ClusterConfiguration) -> Int {
        var total: Int = 2 * large
        total += sum(configuration.nodes, bytes) + sum(configuration.resources, bytes)
        total += sum(configuration.listeners, bytes)
        total += sum(configuration.fenceDevices) { large + texts($0.parameters) + texts($0.targets) }
        total += sum(configuration.ruleFiles ?? []) { small + $0.content.utf8.count }
        total += sum(configuration.userLists ?? []) { list in sum(list.users) { small + texts($0.groups) } }
        total += configuration.sync.map { large + texts($0.listeners + $0.ruleFiles + $0.userLists) } ?? 0
        total += sum(configuration.groups ?? []) { small + texts($0.resources) }
        total += sum(configuration.alerts ?? []) { alert in
            sum([alert.settings] + alert.recipients.map(\.settings)) { large + texts($0.options) }
        }
        total += sum(configuration.checks ?? []) { large + texts($0.resources) + texts($0.command ?? [$0.http ?? ""]) }
        total += sum(configuration.notifyScripts ?? []) { large + texts($0.resources + $0.commands.joined()) }
        let smallCounts: [Int?] = [
            configuration.clones?.count, configuration.locations.count, configuration.colocations.count,
            configuration.orders?.count, configuration.fencingLevels?.count,
        ]
        let largeCounts: [Int?] = [
            configuration.locationRules?.count, configuration.orderSets?.count, configuration.colocationSets?.count,
        ]
        return total + sum(smallCounts) { ($0 ?? 0) * small } + sum(largeCounts) { ($0 ?? 0) * large }
    }

    static func bytes(of node: Node) -> Int { small + texts(node.attributes ?? [:]) }

    static func bytes(of resource: Resource) -> Int {
        switch resource.kind {
        case .ocf(let agent): large + texts(agent.parameters)
        case .process(let process): large + texts(process.command) + texts(process.environment)
        case .virtualIP, .systemd: large
        }
    }

    private static func bytes(of listener: Listener) -> Int {
        let rules: Int = sum(RuleList.allCases) { texts(listener[$0]) }
        return large + listener.binds.count * small + listener.servers.count * server + rules
    }

    static func sum<Element>(_ elements: some Sequence<Element>, _ size: (Element) -> Int) -> Int {
        elements.reduce(0) { $0 + size($1) }
    }

    private static func texts(_ texts: some Sequence<String>) -> Int { sum(texts) { $0.utf8.count + quotes } }

    private static func texts(_ pairs: [String: String]) -> Int { texts(pairs.keys) + texts(pairs.values) }
}
