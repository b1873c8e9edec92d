import ClusterModel
import Primitives

/// Finds constraints by the resources that they name, and by the ids that pcs would have given them.
///
/// The generated id of a constraint on a group or a clone names a member.
struct ConstraintIndex {
    enum Kind {
        case location
        case colocation
        case order
    }

    struct Entry {
        var id: String
        var kind: Kind
        /// The resources and groups, as the operator named them.
        var resources: [ResourceName]
        /// Whether it relates sets of resources.
        var hasSets: Bool = false
        /// What follows the resources in the id that pcs generates.
        var pcsSuffix: String = ""
    }

    let entries: [Entry]
    private let configuration: ClusterConfiguration
    /// The resources that each constraint applies to, by its id.
    private let resolved: [String: [ResourceName]]

    init(_ stored: ClusterConfiguration) {
        configuration = stored.asWritten
        resolved = Dictionary(stored.constraints.map { ($0.id, $0.onMembers.subjects) }) { first, _ in first }
        var all: [Entry] = configuration.locations.map {
            Entry(id: $0.id, kind: .location, resources: [$0.resource], pcsSuffix: "-\($0.node)-\($0.score)")
        }
        all += (configuration.locationRules ?? []).map { Entry(id: $0.id, kind: .location, resources: [$0.resource]) }
        all += configuration.colocations.map {
            Entry(id: $0.id, kind: .colocation, resources: [$0.resource, $0.with], pcsSuffix: "-\($0.score)")
        }
        all += (configuration.colocationSets ?? []).map {
            Entry(id: $0.id, kind: .colocation, resources: $0.sets.flatMap(\.resources), hasSets: true)
        }
        all += (configuration.orders ?? []).map {
            Entry(id: $0.id, kind: .order, resources: [$0.first, $0.then], pcsSuffix: "-\($0.kind.rawValue)")
        }
        all += (configuration.orderSets ?? []).map {
            Entry(id: $0.id, kind: .order, resources: $0.sets.flatMap(\.resources), hasSets: true)
        }
        entries = all
    }

    /// The constraints that apply to a resource, or to a member of a group or clone.
    func entries(naming name: ResourceName) -> [Entry] {
        let members: [ResourceName] = configuration.members(of: name)
        return entries.filter { (resolved[$0.id] ?? []).contains(where: members.contains) }
    }

    /// Those of some constraints that name exactly these resources or groups, as pcs selects them; if none does, all.
    func narrowing(_ found: [Entry], to names: [ResourceName]) -> [Entry] {
        let subjects: [ResourceName] = names.map { configuration.clone(addressedBy: $0)?.resource ?? $0 }
        let exact: [Entry] = found.filter { subjects.allSatisfy($0.resources.contains) }
        return exact.isEmpty ? found : exact
    }

    /// The id of the constraint that has this id, or would have it in pcs; nil if there is none.
    func resolve(_ id: String) -> String? {
        if entries.contains(where: { $0.id == id }) { return id }
        let matches: [Entry] = entries.filter { pcsIDs(of: $0).contains(id.lowercased()) }
        // A member answers to its group's name only if the group has no such constraint.
        let ofGroup: Entry? = matches.first { $0.resources != resolved[$0.id] }
        if let first: Entry = ofGroup ?? matches.first { return first.id }
        // A member's constraint that was added again for its group has become the group's.
        let ofMember: Entry? = entries.first { entry in
            var former: Entry = entry
            former.resources = resolved[entry.id] ?? []
            return pcsIDs(of: former).contains(id.lowercased())
        }
        if let ofMember { return ofMember.id }
        // pcs numbers the further constraints that would get the same id.
        guard let dash: String.Index = id.lastIndex(of: "-"), let number: Int = Int(id[id.index(after: dash)...])
        else { return nil }
        let repeats: [Entry] = entries.filter { pcsIDs(of: $0).contains(id[..<dash].lowercased()) }
        return number > 0 && repeats.indices.contains(number) ? repeats[number].id : nil
    }

    private func pcsIDs(of entry: Entry) -> [String] {
        if entry.hasSets { return [] }
        var ids: [String] = ["\(entry.kind)"]
        for resource in entry.resources {
            ids = ids.flatMap { id in configuration.aliases(of: resource).map { "\(id)-\($0)" } }
        }
        return ids.map { ($0 + entry.pcsSuffix).lowercased() }
    }
}
