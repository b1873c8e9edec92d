import XML

extension CIBImport {
    /// The attributes and children that the import reads of the elements of a rule.
    private static let ruleParts: [String: (attributes: Set<String>, children: Set<String>)] = [
        "rule": (["score", "score-attribute", "role", "boolean-op"], ["rule", "expression", "date_expression"]),
        "expression": (["attribute", "operation", "value", "type", "value-source"], []),
        "date_expression": (["operation", "start", "end"], ["date_spec", "duration"]),
    ]

    /// Lists what is ignored below a constraint: in its rules and sets, and what has no meaning beside sets.
    mutating func listIgnoredParts(of constraint: XMLElement) {
        let label: String = constraint.label
        // A reference is reported where the rule is read.
        for rule in constraint.children("rule") where rule.attributes["id-ref"] == nil {
            listIgnoredParts(ofRule: rule)
        }
        let sets: [XMLElement] = constraint.children("resource_set")
        let plain: [String] = ["first", "then", "first-action", "then-action", "with-rsc", "rsc-role", "with-rsc-role"]
        for name in plain + ["require-all"] where !sets.isEmpty && constraint.attributes[name] != nil {
            findings.note(constraint.line, "\(name) of \(label)", "it has no effect beside sets, as in Pacemaker")
        }
        for set in sets {
            for member in set.children("resource_ref") { findings.rest(of: member, attributes: []) }
            if constraint.name == "rsc_colocation", let word: String = set.attributes["ordering"], word != "group" {
                let reason: String = "each member follows the one before it, as with ordering=group"
                findings.missing(set.line, "ordering=\(word) of \(label)", reason, "reverse the members of the set")
            }
            if constraint.name != "rsc_colocation", set.attributes["score"] != nil {
                findings.note(set.line, "score of a set of \(label)", "it applies only to colocations, as in Pacemaker")
            }
        }
    }

    private mutating func listIgnoredParts(ofRule element: XMLElement) {
        guard let known = Self.ruleParts[element.name] else { return }
        var own: XMLElement = element
        // A rule with another kind of condition is reported as a whole.
        if element.name == "rule" { own.children = [] }
        findings.rest(of: own, attributes: known.attributes, children: known.children)
        for child in element.children { listIgnoredParts(ofRule: child) }
    }
}
