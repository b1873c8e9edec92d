import ClusterModel
import Primitives

/// The constraints that a batch of assignments could break, by the resources that they are about.
///
/// They are looked up once for a batch, for sets of resources mean very many pairs.
struct AssignmentRules {
    /// The member of its group that a resource starts after.
    private(set) var members: [ResourceName: ResourceName] = [:]
    private var orders: [ResourceName: [OrderConstraint]] = [:]
    private var colocations: [ResourceName: [ColocatedParts]] = [:]

    /// Looks up what a configuration says of some units.
    init(of units: Set<ResourceName>, in configuration: ClusterConfiguration) {
        var grouped: Set<ResourceName> = []
        for group in configuration.groups ?? [] {
            let chain: [ResourceName] = configuration.chain(of: group)
            for (index, member) in chain.enumerated() where grouped.insert(member).inserted && index > 0 {
                members[member] = chain[index - 1]
            }
        }
        let resources = Set(units.map { Self.resource(of: $0) })
        for order in configuration.mandatoryStartOrders {
            let then = Self.resource(of: order.then)
            if resources.contains(then) { orders[then, default: []].append(order) }
        }
        for colocation in configuration.statedColocations
        where colocation.score == .infinity || colocation.score == .minusInfinity {
            let (one, other) = (colocation.resource, colocation.with)
            guard resources.contains(one) || resources.contains(other) else { continue }
            let parts = configuration.parts(of: colocation)
            if resources.contains(one) { colocations[one, default: []] += parts }
            if other != one, resources.contains(other) { colocations[other, default: []] += parts }
        }
    }

    /// The mandatory orders in which a unit, or others of its resource, come second.
    func orders(before unit: ResourceName) -> [OrderConstraint] { orders[Self.resource(of: unit)] ?? [] }

    /// What the mandatory colocations say that a unit's resource is in.
    func colocations(with unit: ResourceName) -> [ColocatedParts] { colocations[Self.resource(of: unit)] ?? [] }

    private static func resource(of unit: ResourceName) -> ResourceName { UnitName.resource(ofCopy: unit) ?? unit }
}
