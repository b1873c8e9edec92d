import ClusterModel
import Placement
import Primitives
import ReplicatedState
import Timing

/// Keeps virtual IPs in place during network faults that are shared by all nodes, or shorter than a move.
struct ObstacleDamper: Sendable {
    /// The holds that begin when an obstacle of the last round has ended.
    private var pending: [Hold] = []
    /// The ends of the timed holds, which are kept while their cause lasts.
    private var ends: [Hold: Instant] = [:]
    /// Whether the leader is obstructed for something that it runs.
    private var isLeaderObstructed: Bool = false

    /// The holds with their ends; nil for one that a report ends.
    mutating func holds(
        _ input: PlacementInput,
        _ graph: ColocationGraph,
        leader: NodeID,
        _ nodes: inout NodeMap<NodeView>,
        now: Instant
    ) -> [Hold: Instant?] {
        let earlier: [Hold: Instant] = exchange(&ends, with: [:])
        // A node that has just recovered gets nothing while the resource's holder may be about to recover.
        for hold in pending + earlier.keys where hold.cause == .carrierReturned {
            guard let unit: ResourceName = hold.subject, input.obstacles?[unit]?[hold.node] == nil else { continue }
            ends[hold] = Self.wait(for: unit, input).map { earlier[hold] ?? now + $0 }
        }
        pending = (input.obstacles ?? [:]).filter { Self.wait(for: $0.key, input) != nil }
            .flatMap { unit, reasons in reasons.keys.map { Hold(.carrierReturned, on: $0, unit) } }
        for (node, readiness) in input.readiness ?? [:] {
            for address in readiness.networks?.failed ?? [] where input.current[address]?.node == node {
                let roles: [ResourceName] = input.current.filter { $1.node == node }.keys.filter(UnitName.isPromotion)
                guard roles.contains(where: { graph.groups.areColocated($0, address) }) else { continue }
                let hold: Hold = Hold(.demotion, on: node, address)
                ends[hold] = earlier[hold] ?? now + CoreTimes.demotionDelay
            }
        }
        var holds: [Hold: Instant?] = ends.filter { now < $1 }
        // The leader's own obstacles wait until another node has reported. The same fault may have cut the leader off,
        // which could then stop its resources, but start them nowhere.
        let held: [ResourceName] = (input.obstacles ?? [:]).filter {
            $0.value[leader] != nil && input.current[$0.key] == CurrentPlace(node: leader, active: true)
        }.map(\.key)
        let wasObstructed: Bool = exchange(&isLeaderObstructed, with: !held.isEmpty)
        guard isLeaderObstructed else { return holds }
        let peers: [NodeID] = nodes.keys.filter { $0 != leader && nodes[$0]?.present != nil }
        for peer in peers where !wasObstructed { nodes[peer]?.requestReport(now: now) }
        guard !peers.isEmpty, peers.allSatisfy({ nodes[$0]?.owesReport == true }) else { return holds }
        for unit in held { holds.updateValue(nil, forKey: Hold(.unconfirmed, on: leader, unit)) }
        return holds
    }

    private static func wait(for resource: ResourceName, _ input: PlacementInput) -> Duration? {
        if let holder: CurrentPlace = input.current[resource], holder.active {
            return input.obstacles?[resource]?[holder.node] == nil ? nil : CoreTimes.obstacleSettleTime
        }
        // The lost peer may hold it on another branch.
        return input.configuration.pair?.continuesAlone == true && input.nodes.values.contains(.unavailable(.lost))
            ? CoreTimes.reconnectTime : nil
    }
}
