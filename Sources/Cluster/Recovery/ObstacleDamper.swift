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

    /// The obstacles of the resources whose holder is obstructed.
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

    /// While a holder is obstructed, a node that has just recovered still counts as obstructed too.
    mutating func prolong(in input: inout PlacementInput, _ round: inout Round) {
        let former: [ResourceName: [NodeID: Entry]] = exchange(&entries, with: [:])
        for (resource, reasons) in input.obstacles ?? [:] {
            guard let holder: CurrentPlace = input.current[resource], holder.active, reasons[holder.node] != nil else {
                continue
            }
            entries[resource] = reasons.mapValues { Entry(reason: $0) }
            for (node, entry) in former[resource] ?? [:] where reasons[node] == nil {
                let end: Instant = entry.end ?? round.now + Self.settleTime
                guard round.now < end else { continue }
                round.wake(at: end)
                entries[resource]?[node] = Entry(reason: entry.reason, end: end)
                input.obstacles?[resource]?[node] = entry.reason
            }
        }
    }
}
