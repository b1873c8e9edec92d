import ByteRegex
import ClusterModel
import ConfigurationSchema
import Placement
import Primitives
import XML

extension CIBImport {
    /// A node that a constraint is about, and how much it is wanted.
    private struct Preference {
        var node: NodeName
        var score: Score
    }

    /// The most patterns that are compared with the names of all resources.
    private static let mostPatterns = 1000

    mutating func readLocation(_ element: XMLElement) {
        let attributes = element.attributes
        findings.rest(
            of: element,
            attributes: ["rsc", "rsc-pattern", "node", "score", "role", "resource-discovery"],
            children: ["rule", "resource_set"]
        )
        guard !element.children.contains(where: { $0.name == "lifetime" }) else { return }
        guard let subjects = subjects(of: element) else { return }
        guard Self.isPlain(attributes["role"]) else {
            return readRole(element, subjects.map(\.first))
        }
        if draft.configuration.properties.symmetricCluster == false, let name: String = attributes["rsc"],
            let group: ResourceGroup = draft.configuration.group(with: name), group.resources.count > 1,
            group.resources[0] == name
        {
            let reason: String =
                "with symmetric-cluster=false it now enables the node for the whole group \(group.name)"
            findings.missing(element.line, element.label, reason, "ban the other members where they must not run")
        }
        let preferences = preferences(of: element)
        let discovery = discovery(of: element, preferences)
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
                constraint.discovery = discovery
                add(constraint, element)
            }
        }
        for rule in element.children("rule") where !Self.isAboutNames(rule) {
            readRule(rule, of: element, subjects.map(\.first), discovery)
        }
        if !preferences.isEmpty { tellOfLeftover(element) }
    }

    /// A preference for where a copy is promoted, which is a rule here.
    private mutating func readRole(_ element: XMLElement, _ resources: [ResourceName]) {
        let label = element.label
        guard let role = role(element.attributes["role"], of: resources) else {
            return findings.missing(element.line, label, Self.onlyStarted)
        }
        if let discovery = element.attributes["resource-discovery"], discovery != "always" {
            let reason = "every node with an instance is probed for its role"
            findings.missing(element.line, "resource-discovery=\(discovery) of \(label)", reason)
        }
        if let preference = ownPreference(of: element),
            let rule = try? NodeRule(expression: "#uname eq \(preference.node)")
        {
            let id = element.attributes["id"] ?? "location"
            var wanted = LocationRule(id: id, resource: "", rule: rule, score: preference.score)
            wanted.role = role
            add(wanted, resources, element)
            tellOfLeftover(element)
        }
        for rule in element.children("rule") { readRule(rule, of: element, resources) }
    }

    /// As pcs and crm leave them behind.
    private mutating func tellOfLeftover(_ element: XMLElement) {
        guard ["cli-prefer-", "cli-ban-"].contains(where: { element.attributes["id"]?.hasPrefix($0) ?? false }) else {
            return
        }
        let reason = "it was left by a manual move or ban, and stays in effect"
        findings.note(element.line, element.label, reason, "remove it from the file unless you still need it")
    }

    /// On which nodes it is not looked for a resource, as far as such a node may not run it anyway.
    private mutating func discovery(of element: XMLElement, _ preferences: [Preference]) -> ResourceDiscovery? {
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

    private mutating func subjects(of element: XMLElement) -> [Subject]? {
        if let name = element.attributes["rsc"] { return subjects([name], of: element) }
        guard let text = element.attributes["rsc-pattern"] else { return sets(of: element)?.subjects }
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
        // Pacemaker compares the ids of groups, clones and bundles, and never those of their members.
        let topLevel: [String] = (configuration.child("resources")?.children ?? []).compactMap { $0.attributes["id"] }
        let matching: [String] = topLevel.filter { pattern.matches(Array($0.utf8)) != isInverted }
            .flatMap { replicas[$0] ?? [$0] }
            .filter { if case .carried? = fates[$0] { true } else { false } }
        if matching.isEmpty {
            findings.missing(element.line, element.label, "no resource matches its rsc-pattern")
        } else {
            let reason = "it applies to the resources that match its rsc-pattern now, not to any added later"
            findings.note(element.line, element.label, reason)
        }
        return subjects(matching, of: element)
    }

    // MARK: - Nodes

    private mutating func preferences(of element: XMLElement) -> [Preference] {
        let label = element.label
        var preferences = ownPreference(of: element).map { [$0] } ?? []
        for rule in element.children("rule") where Self.isAboutNames(rule) {
            preferences += self.preferences(rule: rule, label)
        }
        return preferences
    }

    /// The node that a constraint itself names.
    private mutating func ownPreference(of element: XMLElement) -> Preference? {
        guard let node = element.attributes["node"] else { return nil }
        let score = Score(pacemaker: element.attributes["score"] ?? "0")
        if let name = nodeNames[node], let score { return Preference(node: name, score: score) }
        let reason = score == nil ? "its score is invalid" : "there is no node \"\(node)\""
        findings.missing(element.line, element.label, reason)
        return nil
    }

    /// What a rule says about each node that asks for nothing but the nodes' names.
    private mutating func preferences(rule: XMLElement, _ label: String) -> [Preference] {
        let what = "\(rule.label) of \(label)"
        let score = rule.attributes["score"].flatMap { Score(pacemaker: $0) }
        guard let score, Self.isPlain(rule.attributes["role"]) else {
            findings.missing(rule.line, what, score == nil ? "its score is invalid" : Self.onlyStarted)
            return []
        }
        let condition = NodeRule(rule)
        let nodes = draft.configuration.nodes.map(\.name).filter { condition.matches(["#uname": $0]) }
        if nodes.isEmpty { findings.note(rule.line, what, "it matches no node") }
        return nodes.map { Preference(node: $0, score: score) }
    }

    /// Whether constraints that name their nodes say the same as a rule.
    private static func isAboutNames(_ rule: XMLElement) -> Bool {
        rule.attributes["score-attribute"] == nil && rule.attributes["id-ref"] == nil
            && isPlain(rule.attributes["role"]) && asksForNames(rule)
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

    private mutating func add(_ constraint: LocationConstraint, _ element: XMLElement) {
        if constraint.score == Score(0), constraint.discovery == nil,
            draft.configuration.properties.symmetricCluster ?? true
        {
            return findings.note(element.line, element.label, "it has no effect: its score is 0")
        }
        let pair = [constraint.resource, constraint.node]
        if let index = locationPlaces[pair] {
            draft.configuration.locations[index].score = draft.configuration.locations[index].score + constraint.score
            if let discovery = constraint.discovery { draft.configuration.locations[index].discovery = discovery }
            tellOfSum(element, draft.line(.locations, index))
            return
        }
        guard hasRoom(for: element) else { return }
        locationPlaces[pair] = draft.configuration.locations.count
        draft.configuration.locations.append(constraint)
        draft.note(.locations, element.line)
    }
}
