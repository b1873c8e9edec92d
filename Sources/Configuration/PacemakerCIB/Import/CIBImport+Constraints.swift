import ClusterModel
import ConfigurationSchema
import Placement
import Primitives
import XML

extension CIBImport {
    /// Reads all constraints; orders last, because others imply some of them.
    mutating func readConstraints() {
        let stated: [XMLElement] = configuration.child("constraints")?.children ?? []
        for element in stated where element.name != "rsc_ticket" { listIgnoredParts(of: element) }
        let elements: [XMLElement] = stated.flatMap { expandingReplicas(in: $0) }
        let resolver: SubjectResolver = SubjectResolver(configuration, fates: fates, replicas: replicas)
        var locations: LocationImport = LocationImport(resolver, cluster: draft.configuration, nodeNames: nodeNames)
        for element in elements {
            switch element.name {
            case "rsc_location": locations.read(element, into: &draft, &findings)
            case "rsc_colocation": readColocation(element, resolver)
            case "rsc_order": break
            case "rsc_ticket":
                findings.missing(element.line, element.label, "tickets and multi-site clusters are not supported")
            default: findings.missing(element.line, element.label, "this constraint type is not supported")
            }
        }
        var orders = StartOrder(draft.configuration)
        for element in elements where element.name == "rsc_order" { readOrder(element, resolver, &orders) }
    }

    // MARK: - Colocation

    private mutating func readColocation(_ element: XMLElement, _ resolver: SubjectResolver) {
        let label = element.label
        let attributes = element.attributes
        findings.rest(
            of: element,
            attributes: ["rsc", "with-rsc", "score", "rsc-role", "with-rsc-role", "influence"],
            children: ["resource_set"]
        )
        guard attributes["node-attribute"] == nil else { return }
        let score = Score(pacemaker: attributes["score"] ?? "0")
        guard let score else { return findings.missing(element.line, label, "its score is invalid") }
        var pairs: [SchedulerColocation]
        let subjects: [SubjectResolver.Subject]
        let parts = element.children("resource_set")
        if parts.isEmpty {
            let ids = [attributes["rsc"] ?? "", attributes["with-rsc"] ?? ""]
            guard let named = resolver.subjects(ids, of: element, &findings) else { return }
            let words = [attributes["rsc-role"], attributes["with-rsc-role"]].compactMap(\.self)
            guard words.allSatisfy({ ResourceRole(pacemaker: $0) != nil }) else {
                return findings.missing(element.line, label, SubjectResolver.onlyStarted)
            }
            subjects = named
            pairs = [
                SchedulerColocation(
                    resource: 0,
                    role: attributes["rsc-role"].flatMap { ResourceRole(pacemaker: $0) },
                    with: 1,
                    withRole: attributes["with-rsc-role"].flatMap { ResourceRole(pacemaker: $0) },
                    score: score
                )
            ]
        } else {
            guard let (sets, named) = resolver.sets(of: element, &findings) else { return }
            let scores = parts.map { $0.attributes["score"].flatMap { Score(pacemaker: $0) } ?? score }
            (subjects, pairs) = (named, SchedulerColocation.pairs(sets, scores: scores, between: score))
        }
        pairs.removeAll { $0.score == Score(0) }
        if pairs.isEmpty { findings.note(element.line, label, "it has no effect: its score is 0") }
        for (number, pair) in pairs.enumerated() {
            let id = pairs.count == 1 ? "" : "-\(number + 1)"
            // A mandatory colocation needs a whole group; any other applies as soon as its first member runs.
            var constraint = ColocationConstraint(
                id: (attributes["id"] ?? "colocation") + id,
                resource: subjects[pair.resource].first,
                with: pair.score == .infinity ? subjects[pair.with].last : subjects[pair.with].first,
                score: pair.score
            )
            (constraint.group, constraint.withGroup) = (subjects[pair.resource].group, subjects[pair.with].group)
            if let problem = addRoles(of: pair, to: &constraint) {
                return findings.missing(element.line, label, problem)
            }
            constraint.influence = attributes["influence"].map(Options.isTrue)
            add(constraint, element)
        }
    }

    /// Adds the roles that a colocation is about.
    ///
    /// - Returns: What cannot be said here.
    private func addRoles(of pair: SchedulerColocation, to constraint: inout ColocationConstraint) -> String? {
        let counts = [constraint.resource, constraint.with].map { draft.configuration.clone(of: $0)?.promoted }
        switch pair.role {
        case .started, nil: break
        case .promoted where counts[0] != nil: constraint.role = .promoted
        default: return "the dependent \(constraint.resource) has no such role"
        }
        switch pair.withRole {
        case .started, nil: break
        case .promoted where counts[1] != nil: constraint.withRole = .promoted
        case .unpromoted where counts[1] != nil: constraint.withRole = .unpromoted
        default: return "the primary \(constraint.with) has no such role"
        }
        return constraint.objectionToRole
    }

    private mutating func add(_ constraint: ColocationConstraint, _ element: XMLElement) {
        let label = element.label
        let (resource, with) = (constraint.resource, constraint.with)
        if resource == with
            || constraint.score == .infinity && groupOf[resource] != nil && groupOf[resource] == groupOf[with]
        {
            return findings.note(element.line, label, "\(resource) and \(with) always run together")
        }
        let pair: [String] = constraint.asWritten.pair
        if let index = colocationPlaces[pair] {
            let scores: [Score] = [draft.configuration.colocations[index].score, constraint.score]
            if scores.contains(.infinity), scores.contains(where: { $0 < Score(0) }) {
                let reason: String =
                    "it contradicts the constraint on line \(draft.line(.colocations, index)), so Pacemaker "
                    + "may run \(resource) nowhere; here the scores are added"
                findings.missing(element.line, label, reason, "remove one of them")
            } else if influence(of: constraint) != influence(of: draft.configuration.colocations[index]) {
                let reason: String = "that of the constraint on line \(draft.line(.colocations, index)) applies"
                findings.missing(element.line, "influence of \(label)", reason, "remove one of them")
            }
            draft.configuration.colocations[index].score =
                draft.configuration.colocations[index].score + constraint.score
            findings.tellOfSum(element, draft.line(.colocations, index))
            return
        }
        guard draft.hasRoom(for: element, &findings) else { return }
        colocationPlaces[pair] = draft.configuration.colocations.count
        draft.configuration.colocations.append(constraint)
        draft.note(.colocations, element.line)
    }

    private func influence(of constraint: ColocationConstraint) -> Bool {
        constraint.influence ?? draft.configuration.resource(named: constraint.resource)?.critical ?? true
    }
}

extension ImportFindings {
    mutating func tellOfSum(_ element: XMLElement, _ line: Int) {
        let reason = "it is merged with the constraint on line \(line) between the same resources; the scores are added"
        note(element.line, element.label, reason)
    }
}

extension ImportDraft {
    /// Whether one more constraint may be; otherwise that is told.
    func hasRoom(for element: XMLElement, _ findings: inout ImportFindings) -> Bool {
        if configuration.constraintCount < ConfigurationLimits.constraints { return true }
        let reason = "a cluster has at most \(ConfigurationLimits.constraints) constraints"
        findings.missing(element.line, element.label, reason)
        return false
    }
}
