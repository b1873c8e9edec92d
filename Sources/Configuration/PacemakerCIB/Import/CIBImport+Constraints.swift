import ClusterModel
import ConfigurationSchema
import Placement
import Primitives
import XML

extension CIBImport {
    /// What a constraint names: a resource, or a group by the first and the last of its members.
    struct Subject {
        var first: ResourceName
        var last: ResourceName
    }

    /// The resources that one constraint is about; a longer list is told and left out, for pairs multiply.
    private static let mostSubjects = 128

    /// Reads all constraints; orders last, because others imply some of them.
    mutating func readConstraints() {
        let stated: [XMLElement] = configuration.child("constraints")?.children ?? []
        for element in stated where element.name != "rsc_ticket" { listIgnoredParts(of: element) }
        let elements: [XMLElement] = stated.flatMap { expandingReplicas(in: $0) }
        for element in elements {
            switch element.name {
            case "rsc_location": readLocation(element)
            case "rsc_colocation": readColocation(element)
            case "rsc_order": break
            case "rsc_ticket":
                findings.missing(element.line, element.label, "tickets and multi-site clusters are not supported")
            default: findings.missing(element.line, element.label, "this constraint type is not supported")
            }
        }
        var orders = StartOrder(draft.configuration)
        for element in elements where element.name == "rsc_order" { readOrder(element, &orders) }
    }

    private func hasDependents(_ id: String) -> Bool {
        configuration.child("constraints")?.children("rsc_colocation").contains { $0.attributes["with-rsc"] == id }
            == true
    }

    /// The things that a constraint names; nil where it means nothing without one that is missing, which is told.
    mutating func subjects(_ ids: [String], of element: XMLElement) -> [Subject]? {
        let label = element.label
        guard ids.count <= Self.mostSubjects else {
            let reason = "it names more than \(Self.mostSubjects) resources"
            findings.missing(element.line, label, reason, "split it into several constraints, and import again")
            return nil
        }
        var subjects: [Subject] = []
        var needless: String?
        for id in ids {
            switch fates[id] {
            case .carried(let first, let last): subjects.append(Subject(first: first, last: last))
            case .fenceDevice: needless = "every node can use the fence device \"\(id)\""
            case .balancer where element.attributes["node"] != nil && hasDependents(id):
                let reason: String =
                    "it also places what is colocated with \"\(id)\", which the built-in load balancer replaces"
                findings.missing(element.line, label, reason, "give those resources this location")
                return nil
            case .balancer: needless = "every node runs the built-in load balancer, which replaces \"\(id)\""
            case .left:
                findings.missing(element.line, label, "\"\(id)\" is not carried over")
                return nil
            case nil:
                findings.missing(element.line, label, "there is no resource \"\(id)\"")
                return nil
            }
        }
        guard let needless else { return subjects }
        if subjects.count > 1 {
            let remedy: String = "it also relates other resources, so take that one out of it and import again"
            findings.missing(element.line, label, needless, remedy)
        } else {
            findings.note(element.line, label, needless)
        }
        return nil
    }

    /// The resources in the sets of a constraint, as positions in one list: `Placement` says which pairs are meant.
    mutating func sets(of element: XMLElement) -> (sets: [SchedulerSet], subjects: [Subject])? {
        let label = element.label
        var ids: [String] = []
        var sets: [SchedulerSet] = []
        for part in element.children("resource_set") {
            findings.rest(
                of: part,
                attributes: ["sequential", "require-all", "ordering", "role", "action", "score"],
                children: ["resource_ref"]
            )
            let members = part.children("resource_ref").compactMap { $0.attributes["id"] }
            var set = SchedulerSet(Array(ids.count..<ids.count + members.count))
            set.isSequential = part.attributes["sequential"].map(Options.isTrue) ?? true
            set.requiresAll = part.attributes["require-all"].map(Options.isTrue) ?? true
            ids += members
            let action = element.name == "rsc_order" ? part.attributes["action"].flatMap(OrderAction.init) : nil
            set.action = action ?? .start
            let role = element.name == "rsc_colocation" ? part.attributes["role"] : nil
            set.role = role.flatMap { ResourceRole(pacemaker: $0) }
            sets.append(set)
            guard role == nil ? Self.isPlain(part.attributes["role"]) : set.role != nil,
                action != nil || Self.isPlain(part.attributes["action"])
            else {
                findings.missing(part.line, label, Self.onlyStarted)
                return nil
            }
        }
        return subjects(ids, of: element).map { (sets, $0) }
    }

    static let onlyStarted = "this role or action is not supported here"

    /// Whether a role or an action is what is meant without one.
    static func isPlain(_ role: String?) -> Bool { ["started", "start", nil].contains(role?.lowercased()) }

    // MARK: - Colocation

    private mutating func readColocation(_ element: XMLElement) {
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
        let subjects: [Subject]
        let parts = element.children("resource_set")
        if parts.isEmpty {
            let ids = [attributes["rsc"] ?? "", attributes["with-rsc"] ?? ""]
            guard let named = self.subjects(ids, of: element) else { return }
            let words = [attributes["rsc-role"], attributes["with-rsc-role"]].compactMap(\.self)
            guard words.allSatisfy({ ResourceRole(pacemaker: $0) != nil }) else {
                return findings.missing(element.line, label, Self.onlyStarted)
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
            guard let (sets, named) = sets(of: element) else { return }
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
        let pair = [constraint.followerText, constraint.primaryText]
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
            tellOfSum(element, draft.line(.colocations, index))
            return
        }
        guard hasRoom(for: element) else { return }
        colocationPlaces[pair] = draft.configuration.colocations.count
        draft.configuration.colocations.append(constraint)
        draft.note(.colocations, element.line)
    }

    private func influence(of constraint: ColocationConstraint) -> Bool {
        constraint.influence ?? draft.configuration.resource(named: constraint.resource)?.critical ?? true
    }

    mutating func tellOfSum(_ element: XMLElement, _ line: Int) {
        let reason = "it is merged with the constraint on line \(line) between the same resources; the scores are added"
        findings.note(element.line, element.label, reason)
    }

    /// Whether one more constraint may be; otherwise that is told.
    mutating func hasRoom(for element: XMLElement) -> Bool {
        if draft.configuration.constraintCount < ConfigurationLimits.constraints { return true }
        let reason = "a cluster has at most \(ConfigurationLimits.constraints) constraints"
        findings.missing(element.line, element.label, reason)
        return false
    }
}
