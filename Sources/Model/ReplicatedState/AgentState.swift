public import ClusterModel
public import Primitives

/// The attributes that resource agents had recorded under another cluster manager, as a cluster file carries them.
///
/// They are initial values: each is set when its resource is created, and belongs to the agent from then on.
public struct AgentState: Hashable, Codable, Sendable {
    /// Cluster attributes, such as `redis_REPL_INFO`.
    public var cluster: [String: String] = [:]
    /// Node attributes that outlast a reboot.
    public var permanent: [NodeName: [String: String]] = [:]
    /// Node attributes that describe running instances, such as promotion scores.
    public var transient: [NodeName: [String: String]] = [:]

    /// No attributes.
    public init() {}

    /// The number of attributes.
    public var count: Int { [permanent, transient].flatMap(\.values).reduce(cluster.count) { $0 + $1.count } }

    /// The resource that an attribute is named after, as in `master-redis` or `redis_REPL_INFO`; the longest match wins.
    public static func owner(of attribute: String, among resources: [ResourceName]) -> ResourceName? {
        func parts(_ name: String) -> [Substring] { name.split { "-_:.".contains($0) } }
        let all: [Substring] = parts(attribute)
        return resources.filter { resource in
            let own: [Substring] = parts(resource)
            return all.indices.contains { all[$0...].starts(with: own) }
        }.max { $0.count < $1.count }
    }
}

extension ClusterConfiguration {
    /// The resources whose agents can record attributes.
    public var ocfResourceNames: [ResourceName] {
        resources.compactMap { if case .ocf = $0.kind { $0.name } else { nil } }
    }
}

extension ClusterState {
    /// Sets the initial values for those of `resources` that do not exist yet; all of them or none.
    ///
    /// An existing resource gets nothing, because its agent may have deleted an attribute on purpose. An attribute that
    /// names no resource is set only while none of `resources` exists.
    public mutating func seed(_ state: AgentState, for resources: [ResourceName]) -> RequestAnswer {
        var lists: [(owner: AttributeOwner, values: [String: String])] = [(.cluster, state.cluster)]
        for node in configuration.nodes {
            lists.append((.node(node.id, .forever), state.permanent[node.name] ?? [:]))
            lists.append((.node(node.id, .reboot), state.transient[node.name] ?? [:]))
        }
        let existing: Set<ResourceName> = Set(configuration.resources.map(\.name)).intersection(resources)
        let owners: [String: ResourceName] = Set(lists.flatMap(\.values.keys)).reduce(into: [:]) {
            $0[$1] = AgentState.owner(of: $1, among: resources)
        }
        var result: RecordedAttributes = recorded ?? RecordedAttributes()
        for (owner, values) in lists {
            for (name, value) in values.sorted(by: { $0.key < $1.key }) {
                let isImported: Bool = result.imported?.contains { $0.owner == owner && $0.name == name } == true
                guard owners[name].map({ !existing.contains($0) }) ?? existing.isEmpty,
                    result[owner][name] == nil || isImported
                else { continue }
                let change: AttributeChange = AttributeChange(owner, name, value)
                if let reason: String = result.objection(to: change) { return .refused("agent-state: \(reason)") }
                result.make(change)
                result.imported = (result.imported ?? []) + [.init(owner: owner, name: name, resource: owners[name])]
            }
        }
        recorded = result
        return .applied(version)
    }

    /// Drops the imported transient attributes of instances that are started instead of adopted.
    ///
    /// They describe processes that are gone: with its old promotion scores, Galera would be promoted without a bootstrap.
    mutating func dropImportedAttributes(starting units: [ResourceName]) {
        guard let imported: [ImportedAttribute] = recorded?.imported else { return }
        for unit in units where !UnitName.isPromotion(unit) {
            guard let start: Assignment = assignments[unit], start.adopted != true else { continue }
            let resource: ResourceName = UnitName.resource(ofCopy: unit) ?? unit
            let own: [ImportedAttribute] = imported.filter { $0.resource == resource }
            if own.isEmpty { continue }
            let isRunning: Bool = configuration.unitNames(of: resource).contains { assignments[$0]?.adopted == true }
            for attribute in own {
                guard case .node(let node, .reboot) = attribute.owner, node == start.node || !isRunning else {
                    continue
                }
                recorded?.make(AttributeChange(attribute.owner, attribute.name, nil))
            }
        }
    }
}

/// An attribute whose value came from a cluster file, and that no agent has changed since.
struct ImportedAttribute: Hashable, Codable, Sendable {
    let owner: AttributeOwner
    let name: String
    let resource: ResourceName?
}
