import ByteRegex
import ClusterModel
import ConfigurationSchema
import OCF
import Placement
import Primitives
import XML

/// Turns `rsc_location` elements into location constraints, and into rules where they ask for more than node names.
struct LocationImport {
    /// A node that a constraint is about, and how much it is wanted.
    private struct Preference {
        var node: NodeName
        var score: Score
    }

    /// The most patterns that are compared with the names of all resources.
    private static let mostPatterns = 1000

    private let resolver: SubjectResolver
    /// The nodes, resources and properties, which constraints do not change.
    private let cluster: ClusterConfiguration
    /// Names of nodes by their names and by their numbers.
    private let nodeNames: [String: NodeName]
    /// The index of each constraint in the draft, by its resource and node.
    private var indices: [[String]: Int] = [:]
    /// How many patterns of names were met.
    private var patterns: Int = 0

    init(_ resolver: SubjectResolver, cluster: ClusterConfiguration, nodeNames: [String: NodeName]) {
        (self.resolver, self.cluster, self.nodeNames) = (resolver, cluster, nodeNames)
    }

    /// Adds what one `rsc_location` says to the draft.
    mutating func read(_ element: XMLElement, into draft: inout ImportDraft, _ findings: inout ImportFindings) {
        let attributes = element.attributes
        findings.rest(
            of: element,
            attributes: ["rsc", "rsc-pattern", "node", "score", "role", "resource-discovery"],
            children: ["rule", "resource_set"]
        )
        guard !element.children.contains(where: { $0.name == "lifetime" }) else { return }
        guard let subjects = subjects(of: element, &findings) else { return }
        if attributes["id"]?.hasPrefix(DRBD.pacemakerBarPrefix) == true {
            let remedy: String =
                "Haven's handler deletes it when the resync ends; if that has ended already, run "
                + "\(DRBD.packagedHandlers)/drbd-unfence-peer DRBD_RESOURCE"
            findings.warning(element.line, element.label, "it keeps a stale DRBD replica from being promoted", remedy)
        }
        guard SubjectResolver.isPlain(attributes["role"]) else {
            return readRole(element, subjects, &draft, &findings)
        }
        if cluster.properties.symmetricCluster == false, let name: String = attributes["rsc"],
            let group: ResourceGroup = cluster.group(with: name), group.resources.count > 1,
            group.resources[0] == name
        {
            let reason: String =
                "with symmetric-cluster=false it now enables the node for the whole group \(group.name)"
            findings.missing(element.line, element.label, reason, "ban the other members where they must not run")
        }
        let preferences = preferences(of: element, &findings)
        let discovery = discovery(of: element, preferences, &findings)
        let isOne = subjects.count == 1 && preferences.count == 1 && element.child("rule") == nil
        for subject in subjects {
            for preference in preferences {
                let id = attributes["id"] ?? "location"
                var constraint = LocationConstraint(
                    id: isOne ? id : "\(id)-\(subject.first)-\(preference.node)",
                    resource: subject.first,
                    node: preference.node,
                    score: preference.score
                )
                (constraint.discovery, constraint.group) = (discovery, subject.group)
                add(constraint, element, &draft, &findings)
            }
        }
        for rule in element.children("rule") where !Self.isAboutNames(rule) {
            readRule(rule, of: element, subjects, discovery, &draft, &findings)
        }
        if !preferences.isEmpty { tellOfLeftover(element, &findings) }
    }

    /// A preference for where a copy is promoted, which is a rule here.
    private func readRole(
        _ element: XMLElement,
        _ resources: [SubjectResolver.Subject],
        _ draft: inout ImportDraft,
        _ findings: inout ImportFindings
    ) {
        let label = element.label
        guard let role = role(element.attributes["role"], of: resources) else {
            return findings.missing(element.line, label, SubjectResolver.onlyStarted)
        }
        if let discovery = element.attributes["resource-discovery"], discovery != "always" {
            let reason = "every node with an instance is probed for its role"
            findings.missing(element.line, "resource-discovery=\(discovery) of \(label)", reason)
        }
        if let preference = ownPreference(of: element, &findings),
            let rule = try? NodeRule(expression: "#uname eq \(preference.node)")
        {
            let id = element.attributes["id"] ?? "location"
            var wanted = LocationRule(id: id, resource: "", rule: rule, score: preference.score)
            wanted.role = role
            add(wanted, resources, element, &draft, &findings)
            tellOfLeftover(element, &findings)
        }
        for rule in element.children("rule") { readRule(rule, of: element, resources, nil, &draft, &findings) }
    }

    /// As pcs and crm leave them behind.
    private func tellOfLeftover(_ element: XMLElement, _ findings: inout ImportFindings) {
        guard ["cli-prefer-", "cli-ban-"].contains(where: { element.attributes["id"]?.hasPrefix($0) ?? false }) else {
            return
        }
        let reason = "it was left by a manual move or ban, and stays in effect"
        findings.note(element.line, element.label, reason, "remove it from the file unless you still need it")
    }

    /// On which nodes it is not looked for a resource, as far as such a node may not run it anyway.
    private func discovery(
        of element: XMLElement,
        _ preferences: [Preference],
        _ findings: inout ImportFindings
    ) -> ResourceDiscovery? {
        guard let word = element.attributes["resource-discovery"], word != "always" else { return nil }
        let what = "resource-discovery=\(word) of \(element.label)"
        guard let discovery = ResourceDiscovery(rawValue: word) else {
            findings.missing(element.line, what, "it must be always, never or exclusive")
            return nil
        }
        if discovery == .never, element.children("rule").contains(where: { !Self.isAboutNames($0) }) {
            let remedy = "list the nodes: haven constraint location add RESOURCE NODE SCORE resource-discovery=\(word)"
            findings.missing(
                element.line,
                what,
                "the nodes that a rule matches can change, but the probed nodes must be fixed",
                remedy
            )
            return nil
        }
        if discovery == .never, preferences.contains(where: { $0.score != .minusInfinity }) {
            let reason = "a resource is always probed on nodes where it may run"
            findings.missing(element.line, what, reason, "exclude the node with -INFINITY")
            return nil
        }
        return discovery
    }

    private mutating func subjects(
        of element: XMLElement,
        _ findings: inout ImportFindings
    ) -> [SubjectResolver.Subject]? {
        if let name = element.attributes["rsc"] { return resolver.subjects([name], of: element, &findings) }
        guard let text = element.attributes["rsc-pattern"] else {
            return resolver.sets(of: element, &findings)?.subjects
        }
        patterns += 1
        let isInverted = text.hasPrefix("!")
        guard patterns <= Self.mostPatterns,
            let pattern = try? BytePattern(isInverted ? String(text.dropFirst()) : text)
        else {
            let reason =
                patterns > Self.mostPatterns
                ? "the CIB has more than \(Self.mostPatterns) patterns" : "its rsc-pattern is invalid"
            findings.missing(element.line, element.label, reason)
            return nil
        }
        let matching: [String] = resolver.ids(matching: pattern, isInverted: isInverted)
        if matching.isEmpty {
            findings.missing(element.line, element.label, "no resource matches its rsc-pattern")
        } else {
            let reason = "it applies to the resources that match its rsc-pattern now, not to any added later"
            findings.note(element.line, element.label, reason)
        }
        return resolver.subjects(matching, of: element, &findings)
    }

    // MARK: - Nodes

    private func preferences(of element: XMLElement, _ findings: inout ImportFindings) -> [Preference] {
        let label = element.label
        var preferences = ownPreference(of: element, &findings).map { [$0] } ?? []
        for rule in element.children("rule") where Self.isAboutNames(rule) {
            preferences += self.preferences(rule: rule, label, &findings)
        }
        return preferences
    }

    /// The node that a constraint itself names.
    private func ownPreference(of element: XMLElement, _ findings: inout ImportFindings) -> Preference? {
        guard let node = element.attributes["node"] else { return nil }
        let score = Score(pacemaker: element.attributes["score"] ?? "0")
        if let name = nodeNames[node], let score { return Preference(node: name, score: score) }
        let reason = score == nil ? "its score is invalid" : "there is no node \"\(node)\""
        findings.missing(element.line, element.label, reason)
        return nil
    }

    /// What a rule says about each node that asks for nothing but the nodes' names.
    private func preferences(rule: XMLElement, _ label: String, _ findings: inout ImportFindings) -> [Preference] {
        let what = "\(rule.label) of \(label)"
        let score = rule.attributes["score"].flatMap { Score(pacemaker: $0) }
        guard let score, SubjectResolver.isPlain(rule.attributes["role"]) else {
            findings.missing(rule.line, what, score == nil ? "its score is invalid" : SubjectResolver.onlyStarted)
            return []
        }
        let condition = NodeRule(rule)
        let nodes = cluster.nodes.map(\.name).filter { condition.matches(["#uname": $0]) }
        if nodes.isEmpty { findings.note(rule.line, what, "it matches no node") }
        return nodes.map { Preference(node: $0, score: score) }
    }

    /// Whether constraints that name their nodes say the same as a rule.
    private static func isAboutNames(_ rule: XMLElement) -> Bool {
        rule.attributes["score-attribute"] == nil && rule.attributes["id-ref"] == nil
            && SubjectResolver.isPlain(rule.attributes["role"]) && asksForNames(rule)
    }

    /// Whether a rule compares nothing but the names of nodes with texts.
    private static func asksForNames(_ rule: XMLElement) -> Bool {
        !rule.children.isEmpty
            && rule.children.allSatisfy { child in
                switch child.name {
                case "rule": asksForNames(child)
                case "expression":
                    child.attributes["attribute"] == "#uname" && ["eq", "ne"].contains(child.attributes["operation"])
                        && ["string", nil].contains(child.attributes["type"])
                        && ["literal", nil].contains(child.attributes["value-source"])
                default: false
                }
            }
    }

    private mutating func add(
        _ constraint: LocationConstraint,
        _ element: XMLElement,
        _ draft: inout ImportDraft,
        _ findings: inout ImportFindings
    ) {
        if constraint.score == Score(0), constraint.discovery == nil,
            cluster.properties.symmetricCluster ?? true
        {
            return findings.note(element.line, element.label, "it has no effect: its score is 0")
        }
        let pair = [constraint.group ?? constraint.resource, constraint.node]
        if let index = indices[pair] {
            draft.configuration.locations[index].score = draft.configuration.locations[index].score + constraint.score
            if let discovery = constraint.discovery { draft.configuration.locations[index].discovery = discovery }
            findings.tellOfSum(element, draft.line(.locations, index))
            return
        }
        guard draft.hasRoom(for: element, &findings) else { return }
        indices[pair] = draft.configuration.locations.count
        draft.configuration.locations.append(constraint)
        draft.note(.locations, element.line)
    }

    // MARK: - Rules

    /// Makes a rule of each resource out of one of a constraint, or tells why that cannot be.
    private func readRule(
        _ element: XMLElement,
        of constraint: XMLElement,
        _ resources: [SubjectResolver.Subject],
        _ discovery: ResourceDiscovery?,
        _ draft: inout ImportDraft,
        _ findings: inout ImportFindings
    ) {
        let what = "\(element.label) of \(constraint.label)"
        guard element.attributes["id-ref"] == nil else {
            return findings.missing(element.line, what, ImportFindings.reference, ImportFindings.referenceRemedy)
        }
        let word = element.attributes["role"] ?? constraint.attributes["role"]
        let role = role(word, of: resources)
        guard SubjectResolver.isPlain(word) || role != nil else {
            return findings.missing(element.line, what, SubjectResolver.onlyStarted)
        }
        let attribute = element.attributes["score-attribute"]
        let score = attribute == nil ? element.attributes["score"].flatMap { Score(pacemaker: $0) } : Score(0)
        guard let score else { return findings.missing(element.line, what, "its score is invalid") }
        guard Self.asksForAttributes(element) else {
            let reason = "rules can only test dates and compare node attributes with fixed values"
            let remedy = "write an equivalent rule: haven constraint location RESOURCE rule score=SCORE EXPRESSION"
            return findings.missing(element.line, what, reason, remedy)
        }
        let rule = NodeRule(withNodeNames(element, &findings)).simplified
        if let violation = rule.violation { return findings.missing(element.line, what, violation) }
        let id = constraint.attributes["id"] ?? "location"
        let isOne = constraint.children("rule").count == 1
        let name = element.attributes["id"] ?? "rule"
        var wanted = LocationRule(id: isOne ? id : "\(id)-\(name)", resource: "", rule: rule, score: score)
        (wanted.scoreAttribute, wanted.role) = (attribute, role)
        // Nothing runs where it is forbidden.
        wanted.discovery = role == nil && score >= Score(0) ? discovery : nil
        add(wanted, resources, element, &draft, &findings)
    }

    /// Rewrites tests for a node's `#id` into tests for its name, because Haven numbers the nodes itself.
    private func withNodeNames(_ element: XMLElement, _ findings: inout ImportFindings) -> XMLElement {
        var result: XMLElement = element
        result.children = element.children.map { withNodeNames($0, &findings) }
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
    private func add(
        _ wanted: LocationRule,
        _ resources: [SubjectResolver.Subject],
        _ element: XMLElement,
        _ draft: inout ImportDraft,
        _ findings: inout ImportFindings
    ) {
        for resource in resources where draft.hasRoom(for: element, &findings) {
            var constraint = wanted
            (constraint.resource, constraint.group) = (resource.first, resource.group)
            if resources.count > 1 { constraint.id = "\(wanted.id)-\(resource.first)" }
            draft.configuration.locationRules = (draft.configuration.locationRules ?? []) + [constraint]
            draft.note(.locationRules, element.line)
        }
    }

    /// The promoted role, where all of the resources have copies that can be promoted.
    private func role(_ word: String?, of resources: [SubjectResolver.Subject]) -> ConstraintRole? {
        guard let role = word.flatMap({ ConstraintRole(word: $0) }) else { return nil }
        return resources.allSatisfy { cluster.clone(of: $0.first)?.promoted != nil } ? role : nil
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
