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
        for section in ConfigurationSection.all {
            if section.id == .resources { compareProperties(old.properties, new.properties) }
            guard section.differs(old, new) else { continue }
            if section.id == .listeners {
                compareListeners(old.listeners, new.listeners)
            } else {
                compare(section.objects(old), section.objects(new))
            }
        }
        if differences.isEmpty, old != new { differences = ["other settings"] }
    }

    /// The differences in one line; empty if there are none.
    var text: String {
        let rest: Int = differences.count - Self.mostListed
        return (differences.prefix(Self.mostListed) + (rest > 0 ? ["and \(rest) more"] : [])).joined(separator: "; ")
    }

    private mutating func compareProperties(_ old: ClusterProperties, _ new: ClusterProperties) {
        for (before, after) in zip(old.listed, new.listed) where before.value != after.value {
            differences.append("property \(before.name): \(before.value) -> \(after.value)")
        }
    }

    private mutating func compareListeners(_ allOld: [Listener], _ allNew: [Listener]) {
        // Listeners are costly to copy, and most changes touch one of many.
        var (oldRest, newRest): (ArraySlice<Listener>, ArraySlice<Listener>) = (allOld[...], allNew[...])
        while let first: Listener = oldRest.first, first == newRest.first {
            (oldRest, newRest) = (oldRest.dropFirst(), newRest.dropFirst())
        }
        while let last: Listener = oldRest.last, last == newRest.last {
            (oldRest, newRest) = (oldRest.dropLast(), newRest.dropLast())
        }
        let (old, new): ([Listener], [Listener]) = (Array(oldRest), Array(newRest))
        for noun in [EditError.Noun.listener, .pool] {
            func objects(_ all: [Listener]) -> [ConfigurationObject] {
                all.filter { $0.isPool == (noun == .pool) }.map {
                    ConfigurationObject(noun, $0.name, $0.withoutServers)
                }
            }
            compare(objects(old), objects(new))
        }
        for case (let before?, let after) in ListComparison(from: old, to: new, name: \.name).pairs
        where before.servers != after.servers {
            compare(before.serverObjects, after.serverObjects)
        }
    }

    private mutating func compare(_ old: [ConfigurationObject], _ new: [ConfigurationObject]) {
        let comparison: ListComparison<ConfigurationObject> = ListComparison(from: old, to: new, name: \.name)
        for (before, after) in comparison.pairs where before != after {
            guard let before else {
                note(after, " added")
                continue
            }
            let parts: [String] = Self.allowedDetails(before.value, after.value)
            note(after, parts.isEmpty ? " changed" : ": \(parts.joined(separator: ", "))")
        }
        for gone in comparison.removed.sorted(by: { $0.name < $1.name }) { note(gone, " removed") }
    }

    private mutating func note(_ object: ConfigurationObject, _ change: String) {
        differences.append(object.label + change)
        if names.count < Self.mostNames { names.append(object.name) }
    }

    private static func details(_ old: ResourceGroup, _ new: ResourceGroup) -> [String] {
        let names: [String] = Set((old.meta ?? [:]).keys).union((new.meta ?? [:]).keys).sorted()
        let meta: [String] = names.flatMap { value($0, old.meta?[$0] ?? "(default)", new.meta?[$0] ?? "(default)") }
        let isOnlyMeta: Bool = old.resources == new.resources && old.ordered == new.ordered
        return isOnlyMeta ? meta : ["members \(new.resources.joined(separator: ", "))"] + meta
    }

    /// The allow-list: an object of any other type is only named.
    private static func allowedDetails(_ old: Any, _ new: Any) -> [String] {
        switch (old, new) {
        case (let old as Node, let new as Node): details(old, new)
        case (let old as Resource, let new as Resource): details(old, new)
        case (let old as ResourceGroup, let new as ResourceGroup): details(old, new)
        case (let old as ResourceClone, let new as ResourceClone): options(ResourceClone.options, old, new)
        case (let old as LocationConstraint, let new as LocationConstraint): value("score", old.score, new.score)
        case (let old as ColocationConstraint, let new as ColocationConstraint): value("score", old.score, new.score)
        case (let old as FenceDevice, let new as FenceDevice): details(old, new)
        case (let old as Listener, let new as Listener): details(old, new)
        case (let old as Server, let new as Server): details(old, new)
        default: []
        }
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
