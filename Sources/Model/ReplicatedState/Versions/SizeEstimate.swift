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
        let record: Int = configuration.sync.map { large + texts($0.listeners + $0.ruleFiles + $0.userLists) } ?? 0
        return 2 * large + record + sum(ConfigurationSection.all) { sum($0.objects(configuration), bytes(ofObject:)) }
    }

    private static func bytes(ofObject object: ConfigurationObject) -> Int {
        switch object.value {
        case let node as Node: bytes(of: node)
        case let resource as Resource: bytes(of: resource)
        case let listener as Listener: bytes(of: listener)
        case let device as FenceDevice: large + texts(device.parameters) + texts(device.targets)
        case let file as RuleFile: small + file.content.utf8.count
        case let list as UserList: sum(list.users) { small + texts($0.groups) }
        case let group as ResourceGroup: bytes(of: group)
        case let alert as Alert: sum([alert.settings] + alert.recipients.map(\.settings)) { large + texts($0.options) }
        case let check as NodeCheck: large + texts(check.resources) + texts(check.command ?? [check.http ?? ""])
        case let script as NotifyScript: large + texts(script.resources + script.commands.joined())
        case is LocationRule, is OrderSet, is ColocationSet: large
        default: small
        }
    }

    static func bytes(of node: Node) -> Int { small + texts(node.attributes ?? [:]) }

    static func bytes(of group: ResourceGroup) -> Int {
        small + texts(group.resources) + texts(group.meta ?? [:])
            + sum(group.ownMeta ?? [:]) { texts([$0.key] + $0.value) }
    }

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
