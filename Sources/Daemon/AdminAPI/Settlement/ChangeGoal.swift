public import ClusterModel
public import Primitives

/// What a command asks for outright; the cluster can come to rest without it, as when a resource is unmanaged.
public enum ChangeGoal: Hashable, Sendable {
    /// The resource runs; one instance of a clone is enough.
    case started(ResourceName)
    /// The resource runs nowhere.
    case stopped(ResourceName)
    /// The resource, or only its promoted role, has left a node; nil for the node where it ran.
    case banned(ResourceName, from: NodeName?, isPromotion: Bool)
    /// Nothing runs on the node.
    case vacated(NodeName)

    /// The goals of some requests, with one for each member of a group.
    public static func of(_ requests: [AdminRequest], in configuration: ClusterConfiguration) -> [ChangeGoal] {
        requests.flatMap { request -> [ChangeGoal] in
            switch request.withoutChecks {
            case .edit(.setEnabled(let names, let isEnabled), _):
                let members: [ResourceName] = names.flatMap { configuration.members(of: $0) }
                return members.map { isEnabled ? ChangeGoal.started($0) : ChangeGoal.stopped($0) }
            case .edit(.setStandby(let nodes, true), _): return nodes.map { ChangeGoal.vacated($0) }
            case .ban(let name, let node, _):
                return configuration.members(of: UnitName.configured(name))
                    .map { ChangeGoal.banned($0, from: node, isPromotion: UnitName.isPromotion(name)) }
            default: return []
            }
        }
    }

    /// The same goal, with the node of a ban taken from the units before the change.
    func resolved(among earlier: [SettlementView.Unit]) -> ChangeGoal {
        guard case .banned(let name, .none, let isPromotion) = self else { return self }
        let unit: SettlementView.Unit? = earlier.first { $0.resource == name && $0.isPromotion == isPromotion }
        return .banned(name, from: unit?.node, isPromotion: isPromotion)
    }

    /// Whether the unit has still to stop on its node.
    func evicts(_ unit: SettlementView.Unit) -> Bool {
        guard let node: NodeName = unit.node else { return false }
        switch self {
        case .started: return false
        case .stopped(let name): return unit.resource == name
        case .banned(let name, let banned, let isPromotion):
            return unit.resource == name && node == banned && (unit.isPromotion || !isPromotion)
        case .vacated(let vacated): return node == vacated
        }
    }

    func bans(_ resource: ResourceName) -> Bool {
        if case .banned(let name, _, _) = self { name == resource } else { false }
    }
}
