import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// What differs between two configurations, in words that anyone who sees the dashboard may read.
///
/// Values appear only where they cannot hold a secret. Parameters, rules and most options of listeners are only named.
struct ConfigurationChanges {
    /// The most differences that the text spells out.
    private static let mostListed: Int = 12
    private static let mostNames: Int = 64

    private var differences: [String] = []
    /// The names of the things that differ.
    private(set) var names: [String] = []

    init(from old: ClusterConfiguration, to new: ClusterConfiguration) {
        compare("node", old.nodes, new.nodes, name: \.name, details: Self.details)
        for (before, after) in zip(old.properties.listed, new.properties.listed) where before.value != after.value {
            differences.append("property \(before.name): \(before.value) -> \(after.value)")
        }
        compare("resource", old.resources, new.resources, name: \.name, details: Self.details)
        compare("group", old.groups, new.groups, name: \.name) { ["members \($1.resources.joined(separator: ", "))"] }
        compare("clone", old.clones, new.clones, name: \.name) { Self.options(ResourceClone.options, $0, $1) }
        compare("constraint", old.locations, new.locations, name: \.id) { Self.value("score", $0.score, $1.score) }
        compare("constraint", old.locationRules, new.locationRules, name: \.id)
        compare("constraint", old.colocations, new.colocations, name: \.id) { Self.value("score", $0.score, $1.score) }
        compare("constraint", old.colocationSets, new.colocationSets, name: \.id)
        compare("constraint", old.orders, new.orders, name: \.id)
        compare("constraint", old.orderSets, new.orderSets, name: \.id)
        compare("node check", old.checks, new.checks, name: \.name)
        compare("notify script", old.notifyScripts, new.notifyScripts, name: \.name)
        compare("fence device", old.fenceDevices, new.fenceDevices, name: \.name, details: Self.details)
        compare("fencing level", old.fencingLevels, new.fencingLevels, name: { "\($0.number) of \($0.node)" })
        compareListeners(old.listeners, new.listeners)
        compare("file", old.ruleFiles, new.ruleFiles, name: \.path)
        compare("user list", old.userLists, new.userLists, name: \.name)
        compare("alert", old.alerts, new.alerts, name: \.name)
        if differences.isEmpty, old != new { differences = ["other settings"] }
    }

    /// The differences in one line; empty if there are none.
    var text: String {
        let rest: Int = differences.count - Self.mostListed
        return (differences.prefix(Self.mostListed) + (rest > 0 ? ["and \(rest) more"] : [])).joined(separator: "; ")
    }

    private mutating func compareListeners(_ old: [Listener], _ new: [Listener]) {
        let earlier: [String: [Server]] = Dictionary(old.map { ($0.name, $0.servers) }) { first, _ in first }
        func withoutServers(_ listener: Listener) -> Listener {
            var listener: Listener = listener
            listener.servers = []
            return listener
        }
        for (noun, isPool) in [("listener", false), ("pool", true)] {
            let before: [Listener] = old.filter { $0.isPool == isPool }.map(withoutServers)
            let after: [Listener] = new.filter { $0.isPool == isPool }.map(withoutServers)
            compare(noun, before, after, name: \.name, details: Self.details)
        }
        for listener in new {
            guard let servers: [Server] = earlier[listener.name] else { continue }
            compare("server", servers, listener.servers, name: { "\(listener.name)/\($0.name)" }, details: Self.details)
        }
    }

    private mutating func compare<Element: Equatable>(
        _ noun: String,
        _ old: [Element]?,
        _ new: [Element]?,
        name: (Element) -> String,
        details: (Element, Element) -> [String] = { _, _ in [] }
    ) {
        guard old != new else { return }
        var remaining: [String: Element] = Dictionary((old ?? []).map { (name($0), $0) }) { first, _ in first }
        for element in new ?? [] {
            let label: String = "\(noun) \(name(element))"
            if let before: Element = remaining.removeValue(forKey: name(element)) {
                guard before != element else { continue }
                let parts: [String] = details(before, element)
                note(parts.isEmpty ? "\(label) changed" : "\(label): \(parts.joined(separator: ", "))", name(element))
            } else {
                note("\(label) added", name(element))
            }
        }
        for gone in remaining.keys.sorted() { note("\(noun) \(gone) removed", gone) }
    }

    private mutating func note(_ difference: String, _ name: String) {
        differences.append(difference)
        if names.count < Self.mostNames { names.append(name) }
    }

    private static func details(_ old: Node, _ new: Node) -> [String] {
        let states: [String] =
            value("standby", old.standby, new.standby) + value("maintenance", old.maintenance, new.maintenance)
        return states + value("role", old.role.rawValue, new.role.rawValue)
            + named("addresses", old.addresses, new.addresses) + keys("attribute", old.attributes, new.attributes)
            + keys("utilization", old.utilization, new.utilization)
    }

    private static func details(_ old: Resource, _ new: Resource) -> [String] {
        let parameters: [String] =
            switch (old.kind, new.kind) {
            case (.ocf(let before), .ocf(let after)): keys("parameter", before.parameters, after.parameters)
            default: named("parameters", old.kind, new.kind)
            }
        return value("agent", old.kind.agentName, new.kind.agentName) + parameters
            + options(Resource.metaAttributes, old, new)
            + options(OperationSettings.options, old.operations, new.operations)
            + keys("utilization", old.utilization, new.utilization)
    }

    private static func details(_ old: FenceDevice, _ new: FenceDevice) -> [String] {
        value("agent", old.agent, new.agent) + value("disabled", old.disabled != nil, new.disabled != nil)
            + keys("parameter", old.parameters, new.parameters) + keys("parameter", old.secrets, new.secrets)
            + named("nodes", old.targets, new.targets) + named("pcmk_host_check", old.hostCheck, new.hostCheck)
    }

    private static func details(_ old: Listener, _ new: Listener) -> [String] {
        let settings: [String] = options(Listener.options, old, new, showsValues: false)
        let rules: [String] = RuleList.allCases.flatMap { named($0.rawValue, old[$0], new[$0]) }
        return settings + (named("bind", old.binds, new.binds) + rules).filter { !settings.contains($0) }
    }

    private static func details(_ old: Server, _ new: Server) -> [String] {
        let own: [String] =
            value("state", old.state.rawValue, new.state.rawValue) + value("weight", old.weight, new.weight)
        let others: [String] = options(Server.options, old, new, showsValues: false).filter { difference in
            difference != "state changed" && difference != "weight changed"
        }
        return own + named("address", old.endpoint, new.endpoint) + others
    }

    private static func options<Model>(
        _ table: OptionTable<Model>,
        _ old: Model,
        _ new: Model,
        showsValues: Bool = true
    ) -> [String] {
        func values(_ model: Model) -> [String: String] {
            Dictionary(table.settings(of: model).map { ($0.name, $0.value) }) { first, _ in first }
        }
        let (before, after): ([String: String], [String: String]) = (values(old), values(new))
        return table.names.flatMap { name -> [String] in
            guard showsValues else { return named(name, before[name], after[name]) }
            return value(name, before[name] ?? "(default)", after[name] ?? "(default)")
        }
    }

    private static func value<Value: Equatable>(_ name: String, _ old: Value, _ new: Value) -> [String] {
        old == new ? [] : ["\(name) \(old) -> \(new)"]
    }

    private static func named<Value: Equatable>(_ name: String, _ old: Value, _ new: Value) -> [String] {
        old == new ? [] : ["\(name) changed"]
    }

    private static func keys<Value: Equatable>(
        _ noun: String,
        _ old: [String: Value]?,
        _ new: [String: Value]?
    ) -> [String] {
        let (before, after): ([String: Value], [String: Value]) = (old ?? [:], new ?? [:])
        return Set(before.keys).union(after.keys).sorted().filter { before[$0] != after[$0] }.map { key in
            "\(noun) \(key) \(before[key] == nil ? "added" : after[key] == nil ? "removed" : "changed")"
        }
    }
}
