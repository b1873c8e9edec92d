package import ConfigurationSchema
package import LoadBalancerModel
import Primitives
import RuleLanguage

/// One list of named objects in `ClusterConfiguration`.
///
/// The type of the objects is erased, so that code for all sections is a plain loop and is compiled once.
package struct ConfigurationSection: Sendable {
    package typealias ID = ConfigurationPlace.Section

    /// Every section.
    package static let all: [Self] = [
        Self(.nodes, .node, \.nodes.asOptional, \.name),
        Self(.resources, .resource, \.resources.asOptional, \.name),
        Self(.groups, .group, \.groups, \.name, level: 2),
        Self(.clones, .clone, \.clones, \.name, level: 2),
        Self(.locations, .constraint, \.locations.asOptional, \.id),
        Self(.locationRules, .constraint, \.locationRules, \.id, level: 2),
        Self(.colocations, .constraint, \.colocations.asOptional, \.id),
        Self(.colocationSets, .constraint, \.colocationSets, \.id, level: 2),
        Self(.orders, .constraint, \.orders, \.id, level: 2),
        Self(.orderSets, .constraint, \.orderSets, \.id, level: 2),
        Self(.checks, .nodeCheck, \.checks, \.name, level: 4),
        Self(.notifyScripts, .notifyScript, \.notifyScripts, \.name, level: 4),
        Self(.fenceDevices, .fenceDevice, \.fenceDevices.asOptional, \.name),
        Self(.fencingLevels, .fencingLevel, \.fencingLevels, { "\($0.number) of \($0.node)" }, level: 2),
        Self(.listeners, .listener, \.listeners.asOptional, \.name),
        Self(.ruleFiles, .file, \.ruleFiles, \.path, level: 3),
        Self(.userLists, .userList, \.userLists, \.name, level: 3),
        Self(.alerts, .alert, \.alerts, \.name, level: 3),
    ]

    /// The sections that share the namespace of constraint ids.
    package static let constraints: [Self] = all.filter { $0.noun == .constraint }

    package let id: ID
    package let noun: EditError.Noun
    package let objectType: Any.Type
    package let objects: @Sendable (ClusterConfiguration) -> [ConfigurationObject]
    /// Replaces the list by objects of this section.
    package let store: @Sendable ([ConfigurationObject], inout ClusterConfiguration) -> Void
    /// Cheaper than comparing `objects`.
    package let differs: @Sendable (ClusterConfiguration, ClusterConfiguration) -> Bool
    /// The protocol level that the list needs; an older node would drop even an empty one.
    let level: @Sendable (ClusterConfiguration) -> UInt8

    /// Every section, for output that has those of `last` at its end, in that order.
    package static func ordered(last: [ID]) -> [Self] {
        all.filter { !last.contains($0.id) } + last.flatMap { id in all.filter { $0.id == id } }
    }

    static func holding(_ type: Any.Type) -> Self {
        guard let section: Self = all.first(where: { $0.objectType == type }) else {
            preconditionFailure("\(type) is missing from the table of sections")
        }
        return section
    }

    private init<Value: Equatable & Sendable>(
        _ id: ID,
        _ noun: EditError.Noun,
        _ list: any WritableKeyPath<ClusterConfiguration, [Value]?> & Sendable,
        _ name: @escaping @Sendable (Value) -> String,
        level: UInt8 = ProtocolLevel.first
    ) {
        self.id = id
        self.noun = noun
        self.level = { $0[keyPath: list] == nil ? ProtocolLevel.first : level }
        objectType = Value.self
        objects = { ($0[keyPath: list] ?? []).map { ConfigurationObject(noun, name($0), $0) } }
        store = { $1[keyPath: list].orEmpty = $0.compactMap { $0.value as? Value } }
        differs = { $0[keyPath: list] != $1[keyPath: list] }
    }
}

/// An element of a section, or a named part of one.
package struct ConfigurationObject: Equatable {
    package let noun: EditError.Noun
    /// What identifies it in its list.
    package let name: String
    package let value: any Equatable

    package init(_ noun: EditError.Noun, _ name: String, _ value: any Equatable) {
        (self.noun, self.name, self.value) = (noun, name, value)
    }

    package var label: String { "\(noun.rawValue) \(name)" }

    package static func == (left: Self, right: Self) -> Bool {
        func equals<Value: Equatable>(_ value: Value) -> Bool { value == right.value as? Value }
        return equals(left.value)
    }
}

extension Listener {
    /// Servers are compared and merged one by one, apart from their listener.
    package var withoutServers: Listener {
        var copy: Listener = self
        copy.servers = []
        return copy
    }

    package var serverObjects: [ConfigurationObject] {
        servers.map { ConfigurationObject(.server, "\(name)/\($0.name)", $0) }
    }
}

extension [Listener] {
    /// The order of a cluster file, which an export and its import must keep.
    package var poolsLast: [Listener] { filter { !$0.isPool } + filter(\.isPool) }
}

extension Optional where Wrapped: RangeReplaceableCollection {
    /// An optional list of the configuration, which is stored as nil when empty so that older nodes never see its key.
    package var orEmpty: Wrapped {
        get { self ?? Wrapped() }
        set { self = newValue.isEmpty ? nil : newValue }
    }
}

extension Array {
    /// Gives the lists that are always stored the type of the optional ones.
    fileprivate var asOptional: [Element]? {
        get { self }
        set { self = newValue ?? [] }
    }
}
