import Primitives

extension ClusterConfiguration {
    /// Adds an order of sets, in which a group stands for its members.
    mutating func addOrderSet(_ wanted: OrderSet) throws(EditError) {
        for set in wanted.sets.dropFirst() where set.requireAll == false {
            guard let name: ResourceName = set.resources.first(where: { members(of: $0).count > 1 }) else { continue }
            throw .badValue(
                what: "a member of a set with require-all=false that follows another set",
                value: name,
                expected: "a resource, not a group: create a separate order constraint for what precedes \(name)"
            )
        }
        var constraint: OrderSet = try checked(wanted)
        if constraint.id.isEmpty { constraint.id = freeID("order-set-\(Self.ends(of: constraint.sets))") }
        orderSets = (orderSets ?? []) + [constraint]
    }

    /// Adds a colocation of sets; likewise.
    mutating func addColocationSet(_ wanted: ColocationSet) throws(EditError) {
        var constraint: ColocationSet = try checked(wanted)
        let kind = wanted.isSpread ? "apart" : "colocation-set"
        if constraint.id.isEmpty { constraint.id = freeID("\(kind)-\(Self.ends(of: constraint.sets))") }
        colocationSets = (colocationSets ?? []) + [constraint]
    }

    private static func ends(of sets: [ResourceSet]) -> String {
        let names = sets.flatMap(\.resources)
        return "\(names.first ?? "")-\(names.last ?? "")"
    }

    /// Takes a resource out of all sets; constraints that join nothing any more are gone.
    mutating func forgetInSets(_ name: ResourceName) {
        func rest(_ sets: [ResourceSet]) -> [ResourceSet] {
            sets.map { set in
                var set = set
                set.resources.removeAll { $0 == name }
                return set
            }.filter { !$0.resources.isEmpty }
        }
        orderSets = orderSets?.map { constraint in
            var constraint = constraint
            constraint.sets = rest(constraint.sets)
            return constraint
        }
        colocationSets = colocationSets?.map { constraint in
            var constraint = constraint
            constraint.sets = rest(constraint.sets)
            return constraint
        }
        orderSets.orEmpty.removeAll(where: \.orders.isEmpty)
        colocationSets.orEmpty.removeAll(where: \.colocations.isEmpty)
    }
}
