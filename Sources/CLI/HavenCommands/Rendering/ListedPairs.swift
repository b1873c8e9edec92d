import ClusterModel
import Primitives

/// What starts before what, as JSON: two resources, or sets.
struct ListedOrder: Encodable {
    var id: String
    var first: ResourceName?
    var firstGroup: ResourceName?
    var firstRole: ConstraintRole?
    var firstAction: OrderAction?
    var then: ResourceName?
    var thenGroup: ResourceName?
    var thenRole: ConstraintRole?
    var thenAction: OrderAction?
    var sets: [ResourceSet]?
    var kind: OrderKind
    var symmetrical: Bool
    var requireAll: Bool?

    static func all(of configuration: ClusterConfiguration) -> [ListedOrder] {
        let pairs = (configuration.orders ?? []).map { order in
            ListedOrder(
                id: order.id,
                first: order.first,
                firstGroup: order.firstGroup,
                firstRole: order.firstRole,
                firstAction: order.firstAction,
                then: order.then,
                thenGroup: order.thenGroup,
                thenRole: order.thenRole,
                thenAction: order.thenAction,
                kind: order.kind,
                symmetrical: order.symmetrical,
                requireAll: order.requireAll
            )
        }
        let sets = (configuration.orderSets ?? []).map { order in
            ListedOrder(id: order.id, sets: order.sets, kind: order.kind, symmetrical: order.symmetrical)
        }
        return pairs + sets
    }
}

/// What runs together or apart, as JSON: two resources, or sets.
struct ListedColocation: Encodable {
    var id: String
    var resource: ResourceName?
    var group: ResourceName?
    var role: ConstraintRole?
    var with: ResourceName?
    var withGroup: ResourceName?
    var withRole: FollowedRole?
    var influence: Bool?
    var sets: [ResourceSet]?
    var score: Score

    static func all(of configuration: ClusterConfiguration) -> [ListedColocation] {
        let pairs = configuration.colocations.map { constraint in
            ListedColocation(
                id: constraint.id,
                resource: constraint.resource,
                group: constraint.group,
                role: constraint.role,
                with: constraint.with,
                withGroup: constraint.withGroup,
                withRole: constraint.withRole,
                influence: constraint.influence,
                score: constraint.score
            )
        }
        let sets = (configuration.colocationSets ?? []).map { constraint in
            ListedColocation(id: constraint.id, sets: constraint.sets, score: constraint.score)
        }
        return pairs + sets
    }
}
