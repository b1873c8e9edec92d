import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// Chooses the node that is most likely to reach the fence devices of one target.
struct FencerRanking: Sendable {
    /// What a node's periodic checks say about the devices.
    private enum Reach: Comparable {
        case likely
        case unknown
        case unlikely
    }

    private var failures: [NodeID: Int] = [:]
    private var doubtedFrom: [NodeID: Instant] = [:]

    mutating func failed(_ node: NodeID) { failures[node, default: 0] += 1 }

    mutating func queried(_ node: NodeID, now: Instant) { doubtedFrom[node] = now + CoreTimes.powerQueryTimeout }

    mutating func answered(_ node: NodeID) { doubtedFrom[node] = nil }

    /// The best node that is not excluded; nil if all the others have worse checks than an excluded one.
    ///
    /// Equal nodes take turns after failures, and this node goes first, because it needs no messages.
    func best(for target: NodeID, excluding excluded: Set<NodeID> = [], _ context: FenceContext) -> NodeID? {
        let devices: Set<String> = Set(context.state.fencingPlan(for: target, at: 0).devices.map(\.name))
        func isWitness(_ node: NodeID) -> Bool { context.state.configuration.node(node)?.role.runsResources == false }
        var reach: [NodeID: Reach] = [:]
        for (node, report) in context.candidates where node != target {
            let checks: [DeviceCheck] = report.checks.filter { devices.contains($0.device) }
            if !checks.isEmpty, report.fenceable.contains(target) {
                reach[node] = .likely
            } else if checks.contains(where: { $0.failure != nil }) {
                reach[node] = .unlikely
            } else {
                reach[node] = node == context.own && !isWitness(node) ? .likely : .unknown
            }
        }
        func rank(_ node: NodeID) -> (Int, Int, Int, NodeID) {
            let isDoubted: Bool = doubtedFrom[node].map { $0 <= context.now } ?? false
            let preference: Int = isWitness(node) && reach[node] != .likely ? 2 : node == context.own ? 0 : 1
            return (failures[node] ?? 0, isDoubted ? 1 : 0, preference, node)
        }
        let top: Reach? = reach.values.min()
        return reach.keys.filter { reach[$0] == top && !excluded.contains($0) }.min { rank($0) < rank($1) }
    }
}
