extension RandomCluster {
    mutating func addConstraint() {
        let id = "constraint-\(constraints.count)-\(dice.below(1000))"
        var element: Element
        switch services.count > 1 ? dice.below(10) : 0 {
        case 0..<4: element = makeLocation(id)
        case 4..<8: element = makeColocation(id)
        default: element = makeOrder(id) ?? makeLocation(id)
        }
        element.attributes["id"] = id
        constraints.append(element)
    }

    /// Two services, first the one that is earlier in an order: constraints of one kind form no circles.
    private mutating func pickPair(in order: [Int]) -> (first: Int, then: Int) {
        let places = dice.mix(Array(order.indices)).prefix(2).sorted()
        return (order[places[0]], order[places[1]])
    }

    /// What a constraint on a service names: mostly the service, now and then a member of a group.
    private mutating func pickResource(of position: Int) -> (name: String, isPromotable: Bool) {
        let service = services[position]
        if service.group != nil, service.clone == nil, dice.happens(percent: 15) {
            return (primitives[dice.pick(service.members)].name, false)
        }
        return (name(of: service), service.isPromotable)
    }

    private mutating func makeLocation(_ id: String) -> Element {
        let (name, isPromotable) = pickResource(of: dice.below(services.count))
        let score = dice.pick([
            "INFINITY", "INFINITY", "-INFINITY", "-INFINITY", "1", "5", "10", "100", "100", "-10", "-100",
        ])
        let role = isPromotable && dice.happens(percent: 30) ? ["role": "Promoted"] : [:]
        guard dice.happens(percent: 20) else {
            let node = dice.pick(nodes).name
            return Element("rsc_location", ["rsc": name, "node": node, "score": score].merging(role) { $1 })
        }
        let expression = Element(
            "expression",
            [
                "id": id + "-expression", "attribute": "zone", "operation": dice.pick(["eq", "ne"]),
                "value": dice.pick(["a", "b"]),
            ]
        )
        let rule = Element("rule", ["id": id + "-rule", "score": score].merging(role) { $1 }, [expression])
        return Element("rsc_location", ["rsc": name], [rule])
    }

    private mutating func makeColocation(_ id: String) -> Element {
        let score = dice.pick([
            "INFINITY", "INFINITY", "INFINITY", "-INFINITY", "-INFINITY", "-INFINITY", "1", "10", "100", "1000", "-10",
            "-100", "-1000", "500000",
        ])
        if services.count > 2, dice.happens(percent: 8) {
            return Element("rsc_colocation", ["score": score], [makeSet(id + "-set", colocationOrder)])
        }
        let pair = pickPair(in: colocationOrder)
        let (primary, follower) = (pickResource(of: pair.first), pickResource(of: pair.then))
        var attributes = ["rsc": follower.name, "with-rsc": primary.name, "score": score]
        let roles = ["Promoted", "Promoted", "Unpromoted", "Started"]
        if primary.isPromotable, dice.happens(percent: 50) { attributes["with-rsc-role"] = dice.pick(roles) }
        if follower.isPromotable, dice.happens(percent: 30) { attributes["rsc-role"] = dice.pick(roles) }
        if dice.happens(percent: 8) { attributes["influence"] = "false" }
        return Element("rsc_colocation", attributes)
    }

    /// Makes an order unless there was one between the same two: Pacemaker takes the second one for the first.
    private mutating func makeOrder(_ id: String) -> Element? {
        // With clone-min, Pacemaker takes every order for a mandatory one.
        let kinds = ["Mandatory", "Mandatory", "Mandatory", "Optional", "Serialize"]
        let hasMinimum = services.contains { $0.cloneOptions["clone-min"] != nil }
        let kind = hasMinimum ? kinds[0] : dice.pick(kinds)
        if services.count > 2, orderedPairs.isEmpty, dice.happens(percent: 30) {
            orderedPairs = Set(services.indices.flatMap { one in services.indices.map { [one, $0] } })
            return Element("rsc_order", ["kind": "Mandatory"], [makeSet(id + "-set", startOrder)])
        }
        let pair = pickPair(in: startOrder)
        guard orderedPairs.insert([pair.first, pair.then]).inserted else { return nil }
        let (first, then) = (pickResource(of: pair.first), pickResource(of: pair.then))
        var attributes = ["first": first.name, "then": then.name, "kind": kind]
        if first.isPromotable, dice.happens(percent: 40) {
            attributes["first-action"] = "promote"
            attributes["then-action"] = "start"
        }
        if kind != "Serialize", dice.happens(percent: 15) { attributes["symmetrical"] = "false" }
        if kind == "Mandatory", dice.happens(percent: 5) { attributes["require-all"] = "false" }
        return Element("rsc_order", attributes)
    }

    /// Makes a set of services; none with `clone-min`, which Pacemaker heeds outside of sets only.
    private mutating func makeSet(_ id: String, _ order: [Int]) -> Element {
        let order = order.filter { services[$0].cloneOptions["clone-min"] == nil }
        let places = dice.mix(Array(order.indices)).prefix(2 + dice.below(2)).sorted()
        let names = places.map { name(of: services[order[$0]]) }
        var set = Element("resource_set", ["id": id], names.map { Element("resource_ref", ["id": $0]) })
        if dice.happens(percent: 30) { set.attributes["sequential"] = "false" }
        return set
    }
}
