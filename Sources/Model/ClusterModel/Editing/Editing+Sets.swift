import Primitives

extension ClusterConfiguration {
    /// Adds an order of sets, in which a group stands for its members.
    mutating func addOrderSet(_ wanted: OrderSet) throws(EditError) {
        var constraint = wanted
        for (index, set) in wanted.sets.enumerated() where set.requireAll == false {
            for name in set.resources where members(of: name).count > 1 {
                // Its last member says that it runs, and its first one would have to wait.
                guard index == 0 else {
                    let expected =
                        "a resource, not a group: create a separate order constraint for what precedes \(name)"
                    throw .badValue(
                        what: "a member of a set with require-all=false that follows another set",
                        value: name,
                        expected: expected
                    )
                }
                constraint.sets[index].resources = set.resources.map { members(of: $0).last ?? $0 }
            }
        }
        constraint.sets = try named(constraint.sets)
        if constraint.id.isEmpty { constraint.id = freeID("order-set-\(Self.ends(of: constraint.sets))") }
        orderSets = (orderSets ?? []) + [constraint]
    }

    /// Adds a colocation of sets; likewise.
    mutating func addColocationSet(_ wanted: ColocationSet) throws(EditError) {
        var constraint = wanted
        // The members of a group run together, so the first one stands for it where it is to be apart from others.
        if wanted.isSpread { constraint.sets[0].resources = wanted.sets[0].resources.map(firstMember) }
        constraint.sets = try named(constraint.sets)
        let kind = wanted.isSpread ? "apart" : "colocation-set"
        if constraint.id.isEmpty { constraint.id = freeID("\(kind)-\(Self.ends(of: constraint.sets))") }
        colocationSets = (colocationSets ?? []) + [constraint]
    }

    private func named(_ sets: [ResourceSet]) throws(EditError) -> [ResourceSet] {
        var result = sets
        for index in sets.indices {
            result[index].resources = sets[index].resources.flatMap { name in
                sets[index].action.ends ? members(of: name).reversed() : members(of: name)
            }
            for name in result[index].resources { _ = try position(of: name, in: resources) }
        }
        return result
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
