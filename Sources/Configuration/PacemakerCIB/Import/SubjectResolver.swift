import ByteRegex
import ClusterModel
import Placement
import Primitives
import XML

/// Finds the imported resources that a constraint names, and reports the names that lead to none.
struct SubjectResolver {
    /// What a constraint names: a resource, or a group by the first and the last of its members.
    struct Subject: Equatable {
        var first: ResourceName
        var last: ResourceName
        var group: ResourceName?
    }

    /// The resources that one constraint is about; a longer list is told and left out, for pairs multiply.
    private static let mostSubjects = 128

    private let configuration: XMLElement
    private let fates: [String: CIBImport.Fate]
    private let replicas: [String: [ResourceName]]

    /// Takes what became of the resources, once all are read.
    init(_ configuration: XMLElement, fates: [String: CIBImport.Fate], replicas: [String: [ResourceName]]) {
        (self.configuration, self.fates, self.replicas) = (configuration, fates, replicas)
    }

    /// The imported resources whose ids match an `rsc-pattern`.
    func ids(matching pattern: BytePattern, isInverted: Bool) -> [String] {
        // Pacemaker compares the ids of groups, clones and bundles, and never those of their members.
        let topLevel: [String] = (configuration.child("resources")?.children ?? []).compactMap { $0.attributes["id"] }
        return topLevel.filter { pattern.matches(Array($0.utf8)) != isInverted }
            .flatMap { replicas[$0] ?? [$0] }
            .filter { if case .carried? = fates[$0] { true } else { false } }
    }

    private func hasDependents(_ id: String) -> Bool {
        configuration.child("constraints")?.children("rsc_colocation").contains { $0.attributes["with-rsc"] == id }
            == true
    }

    /// The things that a constraint names; nil where it means nothing without one that is missing, which is told.
    func subjects(_ ids: [String], of element: XMLElement, _ findings: inout ImportFindings) -> [Subject]? {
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
            case .carried(let subject): subjects.append(subject)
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
    func sets(of element: XMLElement, _ findings: inout ImportFindings) -> (sets: [SchedulerSet], subjects: [Subject])?
    {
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
        return subjects(ids, of: element, &findings).map { (sets, $0) }
    }

    static let onlyStarted = "this role or action is not supported here"

    /// Whether a role or an action is what is meant without one.
    static func isPlain(_ role: String?) -> Bool { ["started", "start", nil].contains(role?.lowercased()) }
}
