public import Primitives
import ReplicatedState

/// What becomes of resources while one node leads: where they were given to, and by which plan.
///
/// A plan is a wish, and often a short one: while an agent starts anew, its node can take nothing for a moment. So what counts
/// is where a resource was given to. That shows only after the plan that decided it, when the next one is made.
public struct PlacementJournal: Sendable {
    /// A plan that changed something.
    public struct Entry: Sendable {
        /// The plan, with all that it looked at.
        public let plan: PlacementPlan
        /// What it changed, by resource.
        public fileprivate(set) var changes: [PlacementChange] = []
    }

    private var places: [ResourceName: NodeID]
    private var former: PlacementPlan

    /// Begins with a leader's first plan.
    ///
    /// - Parameters:
    ///   - plan: The plan.
    ///   - places: Where resources were given to before, by whoever led then.
    public init(_ plan: PlacementPlan, places: [ResourceName: NodeID]) {
        self.places = places
        former = plan
    }

    /// Takes a later plan; some in between may have been left out.
    ///
    /// - Parameters:
    ///   - plan: The plan.
    ///   - assigned: Where resources are given to now.
    /// - Returns: What has changed, the earlier plan first; none without a change.
    public mutating func take(_ plan: PlacementPlan, assigned: [ResourceName: NodeID]) -> [Entry] {
        var entries = [Entry(plan: former), Entry(plan: plan)]
        var changed = assigned.filter { places[$0.key] != $0.value }.map(\.key)
        // What is to run elsewhere is on its way until it was given to that node.
        changed += places.keys.filter { assigned[$0] == nil && plan.node(of: $0) == nil }
        for resource in changed.sorted() {
            let (from, to) = (places[resource], assigned[resource])
            let decided = former.node(of: resource) == to ? 0 : 1
            entries[decided].changes.append(entries[decided].plan.change(of: resource, from: from, to: to))
            places[resource] = to
        }
        for (resource, records) in plan.input.failures.sorted(by: { $0.key < $1.key }) {
            guard let node = places[resource], let record = records[node], !changed.contains(resource),
                record.count > former.input.failures[resource]?[node]?.count ?? 0
            else { continue }
            let name = plan.name(of: node)
            let change = PlacementChange(resource: resource, .failed, from: name, to: name, cause: record.reason)
            entries[1].changes.append(change)
        }
        former = plan
        return entries.filter { !$0.changes.isEmpty }
    }
}
