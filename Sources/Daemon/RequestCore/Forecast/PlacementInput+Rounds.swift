import ClusterModel
import Placement
import Primitives

extension PlacementInput {
    /// An instance is promoted once it runs, and its dependents are placed after that.
    private static let mostRounds: Int = 4

    /// The leader's successive plans until nothing moves any more; never empty.
    var rounds: [PlacementPlan] {
        let (graph, sequence): (ColocationGraph, StartSequence?) = (
            ColocationGraph(configuration), StartSequence(configuration)
        )
        var rounds: [PlacementPlan] = [PlacementPlan(for: self, graph, sequence)]
        while !promotableClones.isEmpty, rounds.count < Self.mostRounds, let last: PlacementPlan = rounds.last {
            var later: PlacementInput = self
            later.current = last.places.mapValues { CurrentPlace(node: $0, active: true) }
            let next: PlacementPlan = PlacementPlan(for: later, graph, sequence)
            if next.decisions.map(\.node) == last.decisions.map(\.node) { break }
            rounds.append(next)
        }
        return rounds
    }

    /// Where everything would run in the end.
    var finalPlaces: [ResourceName: NodeID] { rounds.last?.places ?? [:] }
}

extension PlacementPlan {
    fileprivate var places: [ResourceName: NodeID] { decisions.reduce(into: [:]) { $0[$1.resource] = $1.node } }
}
