import Primitives

extension ClusterConfiguration {
    /// Of a group its last member comes first, and its first member after others: so all of it does.
    ///
    /// Of its stop it is the other way round.
    mutating func addOrder(
        _ one: (name: ResourceName, action: OrderAction),
        _ next: (name: ResourceName, action: OrderAction),
        _ kind: OrderKind,
        symmetrical: Bool,
        requireAll: Bool?,
        _ id: String?
    ) throws(EditError) {
        let first = one.action.ends ? firstMember(of: one.name) : members(of: one.name).last ?? one.name
        let then = next.action.ends ? members(of: next.name).last ?? next.name : firstMember(of: next.name)
        var order = OrderConstraint(id: id ?? "", first: first, then: then, kind: kind, symmetrical: symmetrical)
        (order.firstAction, order.thenAction) = (one.action, next.action)
        order.requireAll = requireAll == false ? false : nil
        order = order.normalized
        _ = try position(of: order.first, in: resources)
        _ = try position(of: order.then, in: resources)
        let known = orders ?? []
        if let other = known.first(where: { $0.steps == order.steps }) { throw .constraintExists(id: other.id) }
        if order.id.isEmpty { order.id = order.usualID }
        orders = known + [order]
    }
}
