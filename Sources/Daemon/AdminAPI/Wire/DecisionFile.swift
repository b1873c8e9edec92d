public import Placement
public import Primitives

/// A decision with all that the leader looked at, as nodes keep it and operators store it.
///
/// Two lines of JSON. The first says which format it is and what was decided, so that a history is read without the second,
/// which holds the situation.
public struct DecisionFile: Hashable, Codable, Sendable {
    /// What was decided.
    public var entry: HistoryEntry
    /// Where everything was to run, by resource.
    public var places: [ResourceName: NodeName]
    /// What was looked at, without what decides nothing.
    public var input: PlacementInput

    /// States all three.
    public init(_ entry: HistoryEntry, places: [ResourceName: NodeName], input: PlacementInput) {
        (self.entry, self.places, self.input) = (entry, places, input)
    }

    /// Keeps a plan.
    public init(_ entry: HistoryEntry, _ plan: PlacementPlan) {
        self.init(entry, places: Self.places(plan), input: plan.input.essence)
    }

    /// Where a plan has each resource run.
    static func places(_ plan: PlacementPlan) -> [ResourceName: NodeName] {
        var places: [ResourceName: NodeName] = [:]
        for decision in plan.decisions { places[decision.resource] = decision.node.map(plan.name) }
        return places
    }

    /// Decides again.
    ///
    /// - Returns: The plan that this version makes, and the resources that it has elsewhere than the leader had, in order.
    public func replayed() -> (plan: PlacementPlan, differences: [Difference]) {
        let plan = PlacementPlan(for: input)
        let now = Self.places(plan)
        let names = Set(places.keys).union(now.keys).sorted()
        return (
            plan,
            names.filter { places[$0] != now[$0] }.map { Difference(resource: $0, then: places[$0], now: now[$0]) }
        )
    }

    /// A resource that this version places otherwise.
    public struct Difference: Hashable, Sendable {
        /// The resource.
        public var resource: ResourceName
        /// Where the leader had it; nil for nowhere.
        public var then: NodeName?
        /// Where this version has it; nil for nowhere.
        public var now: NodeName?
    }
}
