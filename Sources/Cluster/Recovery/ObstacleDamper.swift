import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Timing

/// Keeps virtual IPs in place during network faults that are shared by all nodes, or shorter than a move.
struct ObstacleDamper: Sendable {
    private struct Entry {
        let reason: String
        /// Nil while the node reports the obstacle.
        var end: Instant?
    }

    /// The obstacles that would be prolonged if they ended, and those that are.
    private var entries: [ResourceName: [NodeID: Entry]] = [:]
    /// Whether the leader is obstructed for something that it runs.
    private var isLeaderObstructed: Bool = false
    /// Since when the holders of addresses that are tied to a promoted instance have been cut off.
    private var cutOffSince: [ResourceName: Instant] = [:]

    mutating func damp(
        _ input: inout PlacementInput,
        _ graph: ColocationGraph?,
        leader: NodeID,
        _ nodes: inout NodeMap<NodeView>,
        _ round: inout Round
    ) {
        prolong(in: &input, &round)
        confirm(in: &input, leader: leader, &nodes, now: round.now)
        if let graph { delayDemotions(in: &input, graph, &round) }
    }

    /// Counts a holder that is cut off as merely uncertain, for `demotionDelay`, if a promoted role would move too.
    private mutating func delayDemotions(in input: inout PlacementInput, _ graph: ColocationGraph, _ round: inout Round)
    {
        let former: [ResourceName: Instant] = exchange(&cutOffSince, with: [:])
        for (node, readiness) in input.readiness ?? [:] {
            for address in readiness.networks?.failed ?? [] where input.current[address]?.node == node {
                guard Self.movesPromotedRole(address, on: node, graph, round.state) else { continue }
                let since: Instant = former[address] ?? round.now
                cutOffSince[address] = since
                guard round.now < since + CoreTimes.demotionDelay else { continue }
                round.wake(at: since + CoreTimes.demotionDelay)
                input.readiness?[node]?.networks?.failed.remove(address)
                input.readiness?[node]?.networks?.uncertain.insert(address)
            }
        }
    }

    private static func movesPromotedRole(
        _ address: ResourceName,
        on node: NodeID,
        _ graph: ColocationGraph,
        _ state: ClusterState
    ) -> Bool {
        let moving: Set<ResourceName> = Precedence.reached(from: [address]) { unit in
            (graph.mandatoryPrimaries(of: unit, on: node, in: state) + graph.mandatoryFollowers(of: unit, on: node))
                .filter { state.assignments[$0]?.node == node }
                // A clone instance stays on its node.
                .filter(UnitName.isMovable)
        }
        return moving.contains(where: UnitName.isPromotion)
    }

    /// Disregards the leader's obstacles until another node has reported after they began.
    ///
    /// The same fault may have cut the leader off. It could then stop its resources, but start them nowhere.
    private mutating func confirm(
        in input: inout PlacementInput,
        leader: NodeID,
        _ nodes: inout NodeMap<NodeView>,
        now: Instant
    ) {
        let held: [ResourceName] = (input.obstacles ?? [:]).filter {
            $0.value[leader] != nil && input.current[$0.key] == CurrentPlace(node: leader, active: true)
        }.map(\.key)
        let wasObstructed: Bool = exchange(&isLeaderObstructed, with: !held.isEmpty)
        guard isLeaderObstructed else { return }
        let peers: [NodeID] = nodes.keys.filter { $0 != leader && nodes[$0]?.present != nil }
        for peer in peers where !wasObstructed { nodes[peer]?.requestReport(now: now) }
        guard !peers.isEmpty, peers.allSatisfy({ nodes[$0]?.owesReport == true }) else { return }
        for resource in held { input.obstacles?[resource]?[leader] = nil }
    }

    /// Counts a node that has just recovered as still obstructed, while the resource's holder may be about to recover.
    private mutating func prolong(in input: inout PlacementInput, _ round: inout Round) {
        let former: [ResourceName: [NodeID: Entry]] = exchange(&entries, with: [:])
        var obstacles: [ResourceName: [NodeID: String]] = input.obstacles ?? [:]
        for resource in Set(obstacles.keys).union(former.keys) {
            let reasons: [NodeID: String] = obstacles[resource] ?? [:]
            guard let wait: Duration = Self.wait(for: resource, input) else { continue }
            for (node, reason) in reasons { entries[resource, default: [:]][node] = Entry(reason: reason) }
            for (node, entry) in former[resource] ?? [:] where reasons[node] == nil {
                let end: Instant = entry.end ?? round.now + wait
                guard round.now < end else { continue }
                round.wake(at: end)
                entries[resource, default: [:]][node] = Entry(reason: entry.reason, end: end)
                obstacles[resource, default: [:]][node] = entry.reason
            }
        }
        input.obstacles = obstacles.isEmpty ? nil : obstacles
    }

    private static func wait(for resource: ResourceName, _ input: PlacementInput) -> Duration? {
        if let holder: CurrentPlace = input.current[resource], holder.active {
            return input.obstacles?[resource]?[holder.node] == nil ? nil : CoreTimes.obstacleSettleTime
        }
        // The lost peer may hold it on another branch.
        return input.configuration.mayContinueAlone && input.nodes.values.contains(.unavailable(.lost))
            ? CoreTimes.reconnectTime : nil
    }
}
