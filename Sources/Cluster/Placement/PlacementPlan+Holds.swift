public import ClusterModel
import Primitives
import ReplicatedState

extension PlacementPlan {
    /// How many further plans the flapping nodes may cost.
    private static let mostAttempts: Int = 2

    /// Places every resource, given the colocations and the orders of that configuration.
    public init(for input: PlacementInput, _ graph: ColocationGraph, _ sequence: StartSequence?) {
        var heeded: PlacementInput = input
        for hold in input.holds ?? [] {
            guard let unit: ResourceName = hold.subject else { continue }
            if hold.cause == .carrierReturned { heeded.bar(unit, from: hold.node, hold.reason) }
            if hold.cause == .unconfirmed { heeded.obstacles?[unit]?[hold.node] = nil }
        }
        self.init(strictlyFor: heeded, graph, sequence)
        // A resource stays on an obstructed node if no other can take it. A stop would gain nothing, and would end its
        // connections and its dependents while a switch reboots.
        for unit in (input.obstacles ?? [:]).keys where node(of: unit) == nil {
            if let current: CurrentPlace = input.current[unit], current.active {
                heeded.obstacles?[unit]?[current.node] = nil
            }
        }
        if heeded.obstacles != self.input.obstacles { self = PlacementPlan(strictlyFor: heeded, graph, sequence) }
        waiveOptionalColocations(graph, sequence)
        if let holds: Set<Hold> = input.holds { avoid(holds.filter { $0.cause == .flapping }, graph, sequence) }
        self.input = input
    }

    /// Drops the optional anti-colocations that keep a failed resource's group from the nodes where it could run.
    private mutating func waiveOptionalColocations(_ graph: ColocationGraph, _ sequence: StartSequence?) {
        let stranded: [ResourceName] = input.failures.keys.filter { node(of: $0) == nil }
        if stranded.isEmpty { return }
        var relaxed: PlacementInput = input
        let groups: EffectiveGroups = graph.groups
        relaxed.configuration.colocations.removeAll { constraint in
            constraint.score < Score(0) && constraint.score != .minusInfinity
                && stranded.contains { groups.areColocated($0, constraint.resource) }
        }
        if relaxed.configuration.colocations.count == input.configuration.colocations.count { return }
        let other: PlacementPlan = PlacementPlan(strictlyFor: relaxed, ColocationGraph(relaxed.configuration), sequence)
        if stranded.contains(where: { other.node(of: $0) != nil }),
            decisions.allSatisfy({ $0.node == nil || other.node(of: $0.resource) != nil })
        {
            self = other
        }
    }

    /// Brings to flapping nodes only what no other node would serve as well.
    private mutating func avoid(_ holds: Set<Hold>, _ graph: ColocationGraph, _ sequence: StartSequence?) {
        let (flapping, ranking): ([NodeID], ReadinessRanking?) = (holds.map(\.node).sorted(), ReadinessRanking(input))
        func arrives(_ unit: ResourceName) -> Bool {
            node(of: unit).map { flapping.contains($0) && input.current[unit]?.node != $0 } ?? false
        }
        // Clone instances have no other node, and resource agents choose the promoted one.
        var barred: [ResourceName] = decisions.map(\.resource).filter { UnitName.resource(ofCopy: $0) == nil }
        for _ in 0..<Self.mostAttempts where barred.contains(where: arrives) {
            var damped: PlacementInput = input
            for hold in holds {
                for unit in barred where input.current[unit]?.node != hold.node {
                    damped.bar(unit, from: hold.node, hold.reason)
                }
            }
            let candidate: PlacementPlan = PlacementPlan(strictlyFor: damped, graph, sequence)
            let changed: [PlacementDecision] = decisions.filter {
                $0.node != nil && candidate.node(of: $0.resource) != $0.node
            }
            let stranded: [ResourceName] = changed.map(\.resource).filter { unit in
                guard let planned: NodeID = node(of: unit), let other: NodeID = candidate.node(of: unit) else {
                    return true
                }
                return ranking?.prefers(planned, to: other, for: unit) == true
            }
            if stranded.isEmpty {
                self = candidate
                avoided = flapping.filter(changed.map(\.node).contains)
                return
            }
            let needed: Set<ResourceName> = Precedence.reached(from: stranded) { unit in
                guard let planned: NodeID = node(of: unit) else { return [] }
                return graph.mandatoryPrimaries(of: unit, on: planned) { node(of: $0) == planned }
            }
            barred.removeAll(where: needed.contains)
        }
    }
}
