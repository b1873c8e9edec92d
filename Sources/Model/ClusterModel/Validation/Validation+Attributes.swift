import ConfigurationSchema
import Primitives

extension ClusterConfiguration {
    func validateAttributes(_ node: Node, _ place: ConfigurationPlace, _ findings: inout Findings) {
        guard let attributes = node.attributes else { return }
        findings.checkCount(attributes.count, AttributeRule.mostPerOwner, place)
        for (name, value) in attributes.sorted(by: { $0.key < $1.key }) {
            let violation =
                AttributeRule.violation(name: name) ?? AttributeRule.reservation(of: name)
                ?? AttributeRule.violation(name, value: value)
            if let violation { findings.add(place, violation) }
        }
    }

    func validateLocationRules(
        _ resourceNames: Set<ResourceName>,
        _ ids: inout Set<String>,
        _ findings: inout Findings
    ) {
        for (index, rule) in (locationRules ?? []).enumerated() {
            let place = ConfigurationPlace(.locationRules, index: index, label: "location constraint \"\(rule.id)\"")
            findings.checkConstraintID(rule.id, &ids, place.at("id"))
            findings.checkKnown(rule.resource, resourceNames, "resource", place.at("resource"))
            if rule.role == .promoted, clone(of: rule.resource)?.promoted == nil {
                let remedy = "haven resource promotable \(rule.resource)"
                findings.add(place.at("role"), "\(rule.resource) is not promotable", remedy: remedy)
            }
            checkDiscovery(of: rule, place.at("resource-discovery"), &findings)
            if let violation = rule.rule.violation { findings.add(place.at("rule"), violation) }
            if let violation = rule.scoreAttribute.flatMap({ AttributeRule.violation(name: $0) }) {
                findings.add(place.at("score-attribute"), violation)
            }
        }
    }

    private func checkDiscovery(of rule: LocationRule, _ place: ConfigurationPlace, _ findings: inout Findings) {
        guard let discovery = rule.discovery else { return }
        if discovery == .never {
            let remedy = "list the nodes instead: haven constraint location add \(rule.resource) NODE -INFINITY"
            let text = "the nodes that match a rule can change, so \(rule.resource) is probed on all nodes"
            findings.add(place, text, remedy: "\(remedy) resource-discovery=never")
        } else if rule.role != nil || rule.score < Score(0) {
            let text = "with resource-discovery=exclusive the rule selects the nodes that may run \(rule.resource)"
            findings.add(place, text, remedy: "use a score of 0 or more, and no role")
        }
    }
}
