import Primitives

extension ClusterConfiguration {
    mutating func setAttributes(of name: NodeName, _ values: [String: String]) throws(EditError) {
        let at = try position(of: name, in: nodes)
        let present = nodes[at].attributes ?? [:]
        let changed = present.merging(values) { _, new in new }.filter { !$0.value.isEmpty }
        nodes[at].attributes = changed.isEmpty ? nil : changed
    }

    /// Adds a rule, under a name of its own where it has none; a group goes where its first member goes.
    mutating func addLocationRule(_ wanted: LocationRule) throws(EditError) {
        var rule = wanted
        rule.resource = firstMember(of: rule.resource)
        _ = try position(of: rule.resource, in: resources)
        if rule.id.isEmpty { rule.id = freeID("location-\(rule.resource)-rule") }
        locationRules = (locationRules ?? []) + [rule]
    }
}
