import ClusterModel
import ConfigurationSchema
import Placement
import Primitives
import XML

/// Rules of location constraints that ask for more than the names of nodes.
extension CIBImport {
    /// Makes a rule of each resource out of one of a constraint, or tells why that cannot be.
    mutating func readRule(
        _ element: XMLElement,
        of constraint: XMLElement,
        _ resources: [ResourceName],
        _ discovery: ResourceDiscovery? = nil
    ) {
        let what = "\(element.label) of \(constraint.label)"
        guard element.attributes["id-ref"] == nil else {
            return findings.missing(element.line, what, ImportFindings.reference, ImportFindings.referenceRemedy)
        }
        let word = element.attributes["role"] ?? constraint.attributes["role"]
        let role = role(word, of: resources)
        guard Self.isPlain(word) || role != nil else {
            return findings.missing(element.line, what, Self.onlyStarted)
        }
        let attribute = element.attributes["score-attribute"]
        let score = attribute == nil ? element.attributes["score"].flatMap { Score(pacemaker: $0) } : Score(0)
        guard let score else { return findings.missing(element.line, what, "its score is invalid") }
        guard Self.asksForAttributes(element) else {
            let reason = "rules can only test dates and compare node attributes with fixed values"
            let remedy = "write an equivalent rule: haven constraint location RESOURCE rule score=SCORE EXPRESSION"
            return findings.missing(element.line, what, reason, remedy)
        }
        let rule = NodeRule(withNodeNames(element)).simplified
        if let violation = rule.violation { return findings.missing(element.line, what, violation) }
        let id = constraint.attributes["id"] ?? "location"
        let isOne = constraint.children("rule").count == 1
        let name = element.attributes["id"] ?? "rule"
        var wanted = LocationRule(id: isOne ? id : "\(id)-\(name)", resource: "", rule: rule, score: score)
        (wanted.scoreAttribute, wanted.role) = (attribute, role)
        // Nothing runs where it is forbidden.
        wanted.discovery = role == nil && score >= Score(0) ? discovery : nil
        add(wanted, resources, element)
    }

    /// Rewrites tests for a node's `#id` into tests for its name, because Haven numbers the nodes itself.
    private mutating func withNodeNames(_ element: XMLElement) -> XMLElement {
        var result: XMLElement = element
        result.children = element.children.map { withNodeNames($0) }
        guard element.attributes["attribute"] == "#id", let id: String = element.attributes["value"] else {
            return result
        }
        if ["eq", "ne"].contains(element.attributes["operation"]) {
            result.attributes["attribute"] = "#uname"
            result.attributes["value"] = nodeNames[id] ?? id
            result.attributes["type"] = nil
        } else {
            let reason: String = "Haven numbers the nodes from 1, so #id may have other values"
            findings.missing(element.line, element.label, reason, "compare #uname instead")
        }
        return result
    }

    /// Adds a rule for each resource.
    mutating func add(_ wanted: LocationRule, _ resources: [ResourceName], _ element: XMLElement) {
        for resource in resources where hasRoom(for: element) {
            var constraint = wanted
            constraint.resource = resource
            if resources.count > 1 { constraint.id = "\(wanted.id)-\(resource)" }
            draft.configuration.locationRules = (draft.configuration.locationRules ?? []) + [constraint]
            draft.note(.locationRules, element.line)
        }
    }

    /// The promoted role, where all of the resources have copies that can be promoted.
    func role(_ word: String?, of resources: [ResourceName]) -> ConstraintRole? {
        guard let role = word.flatMap({ ConstraintRole(word: $0) }) else { return nil }
        return resources.allSatisfy { draft.configuration.clone(of: $0)?.promoted != nil } ? role : nil
    }

    /// Whether a rule asks for nothing but dates and attributes of nodes, compared with fixed values.
    private static func asksForAttributes(_ rule: XMLElement) -> Bool {
        !rule.children.isEmpty
            && rule.children.allSatisfy { child in
                switch child.name {
                case "rule": asksForAttributes(child)
                case "expression": ["literal", nil].contains(child.attributes["value-source"])
                case "date_expression": NodeRule(date: child) != nil
                default: false
                }
            }
    }
}

extension NodeRule {
    /// The same without a group around a single condition.
    fileprivate var simplified: NodeRule {
        switch self {
        case .all(let rules): rules.count == 1 ? rules[0].simplified : .all(rules.map(\.simplified))
        case .any(let rules): rules.count == 1 ? rules[0].simplified : .any(rules.map(\.simplified))
        default: self
        }
    }
}
