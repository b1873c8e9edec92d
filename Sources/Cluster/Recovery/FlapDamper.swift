import ClusterModel
import Placement
import Primitives
import Timing

/// Keeps resources from returning to a node that fails and recovers repeatedly, until it is steady.
struct FlapDamper: Sendable {
    private struct Record {
        var faults: Int = 0
        var isImpaired: Bool = false
        var recoveredAt: Instant?
        var steadyAt: Instant?
        var watchedUntil: Instant?
    }

    /// How many further plans one decision may cost.
    private static let mostAttempts: Int = 2
    private static let reason: String = "the node is flapping, and has not been steady for 30s yet"

    /// The flapping nodes that the last plan keeps resources away from.
    private(set) var avoided: [NodeID] = []
    private var flapping: [NodeID] = []
    private var records: [NodeID: Record] = [:]

    /// Takes the number of resources that a node cannot run; `Int.max` while it is lost.
    mutating func observe(_ node: NodeID, faults: Int, now: Instant) {
        var record: Record = records[node] ?? Record()
        guard faults != record.faults else { return }
        if record.isImpaired, faults < record.faults {
            if let last: Instant = record.recoveredAt, now - last < CoreTimes.flapWindow {
                record.steadyAt = now + CoreTimes.flapSteadyTime
            }
            (record.recoveredAt, record.watchedUntil) = (now, now + CoreTimes.flapSteadyTime)
        }
        (record.isImpaired, record.faults) = (faults > record.faults, faults)
        records[node] = record
    }

    /// An operator has chosen the node.
    mutating func trust(_ node: NodeID) {
        records[node]?.steadyAt = nil
        records[node]?.watchedUntil = nil
    }

    /// When every node that has recovered will have been steady.
    var watchedUntil: Instant? { records.values.compactMap(\.watchedUntil).max() }

    /// Updates `flapping`, and returns whether it changed.
    mutating func refresh(_ round: inout Round) -> Bool {
        var nodes: [NodeID] = []
        for (node, record) in records {
            guard let end: Instant = record.steadyAt, round.now < end else { continue }
            round.wake(at: end)
            nodes.append(node)
        }
        nodes.sort()
        defer { flapping = nodes }
        return nodes != flapping
    }

    /// The plan, changed to bring to flapping nodes only what can run nowhere else.
    mutating func damp(_ plan: PlacementPlan, _ graph: ColocationGraph, _ sequence: StartSequence?) -> PlacementPlan {
        let damped: PlacementPlan? = alternative(to: plan, graph, sequence)
        avoided = flapping.filter { node in
            damped != nil && plan.decisions.contains { $0.node == node && damped?.node(of: $0.resource) != node }
        }
        return damped ?? plan
    }

    private func alternative(
        to plan: PlacementPlan,
        _ graph: ColocationGraph,
        _ sequence: StartSequence?
    ) -> PlacementPlan? {
        guard !flapping.isEmpty else { return nil }
        let input: PlacementInput = plan.input
        let ranking: ReadinessRanking? = ReadinessRanking(input)
        func arrives(_ unit: ResourceName) -> Bool {
            plan.node(of: unit).map { flapping.contains($0) && input.current[unit]?.node != $0 } ?? false
        }
        // Clone instances have no other node, and resource agents choose the promoted one.
        var barred: [ResourceName] = plan.decisions.map(\.resource).filter { UnitName.resource(ofCopy: $0) == nil }
        for _ in 0..<Self.mostAttempts where barred.contains(where: arrives) {
            var damped: PlacementInput = input
            var obstacles: [ResourceName: [NodeID: String]] = input.obstacles ?? [:]
            for unit in barred {
                for node in flapping where input.current[unit]?.node != node && obstacles[unit]?[node] == nil {
                    obstacles[unit, default: [:]][node] = Self.reason
                }
            }
            damped.obstacles = obstacles
            let candidate: PlacementPlan = PlacementPlan(for: damped, graph, sequence)
            let stranded: [ResourceName] = plan.decisions.filter {
                guard let planned: NodeID = $0.node else { return false }
                guard let other: NodeID = candidate.node(of: $0.resource) else { return true }
                return ranking?.prefers(planned, to: other, for: $0.resource) == true
            }
            .map(\.resource)
            if stranded.isEmpty { return candidate }
            let needed: Set<ResourceName> = Precedence.reached(from: stranded) { unit in
                guard let node: NodeID = plan.node(of: unit) else { return [] }
                return graph.mandatoryPrimaries(of: unit, on: node) { plan.node(of: $0) == node }
            }
            barred.removeAll(where: needed.contains)
        }
        return nil
    }
}
