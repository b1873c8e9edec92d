import ClusterModel
import Placement
import Primitives

/// Keeps addresses in place when a switch takes all carriers away, and restores them one after the other.
struct ObstacleDamper: Sendable {
    /// How long the holder gets to recover after another node has.
    private static let settleTime: Duration = .milliseconds(500)

    private struct Entry {
        let reason: String
        /// Nil while the node reports the obstacle.
        var end: Instant?
    }

    /// The obstacles that would be prolonged if they ended, and those that are.
    private var entries: [ResourceName: [NodeID: Entry]] = [:]
    /// Whether the leader is obstructed for something that it runs.
    private var isLeaderObstructed: Bool = false

    /// Disregards the leader's obstacles until another node has reported after they began.
    ///
    /// The same fault may have cut the leader off. It could then stop its resources, but start them nowhere.
    mutating func confirm(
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
    mutating func prolong(in input: inout PlacementInput, _ round: inout Round) {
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
            return input.obstacles?[resource]?[holder.node] == nil ? nil : settleTime
        }
        // The lost peer may hold it on another branch.
        return input.configuration.isPairWithoutFencing && input.nodes.values.contains(.unavailable(.lost))
            ? RecoveryLimits.reconnectTime : nil
    }
}
