import ClusterConfig
import ClusterModel
import Primitives

extension RandomConfiguration {
    /// Two groups, which each kind of constraint names.
    mutating func addGroupConstraints() {
        for name in ["a1", "a2", "b1", "b2"] {
            attempt { _ in .createResource(try ResourceWords.parse(name: name, agent: "Dummy", words: [])) }
            attempt { _ in .addToGroup(group: String(name.prefix(1)), resources: [name], place: .end) }
        }
        attempt { state in
            var wanted = state.configuration
            if let last = wanted.groups?.indices.last, state.chance() { wanted.groups?[last].ordered = false }
            return .replaceAll(wanted)
        }
        if chance(3) { attempt { .setEnabled(resources: [$0.pick(["b1", "b2"])], enabled: false) } }
        for (name, value) in [("target-role", "Stopped"), ("resource-stickiness", "70"), ("critical", "false")]
        where chance(3) {
            attempt { state in
                var wanted = state.configuration
                wanted.setMeta(name, to: value, ofGroup: "a")
                if state.chance() { wanted.claimMeta(name, for: "a2") }
                return .replaceAll(wanted)
            }
        }
        let (one, other) = pick([("a", "b"), ("b", "a")])
        attempt { _ in .addLocation(resource: one, node: "n1", score: Score(5), id: nil) }
        attempt { _ in
            let rule = try NodeRule(expression: "defined ssd")
            return .addLocationRule(LocationRule(id: "", resource: other, rule: rule, score: Score(5)))
        }
        attempt { .addColocation(resource: other, with: one, score: $0.pick([.infinity, Score(-5)]), id: nil) }
        attempt { _ in .addOrder(first: one, then: other, .mandatory, symmetrical: true, id: nil) }
        attempt { _ in .addOrderSet(OrderSet(id: "", sets: try SetWords.parse([other, "Z"], ofOrder: true).sets)) }
    }
}
