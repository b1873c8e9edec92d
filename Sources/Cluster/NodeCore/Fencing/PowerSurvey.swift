import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Reads the power of several nodes together, with a back-off, because BMCs lock accounts after failed logins.
struct PowerSurvey: Sendable {
    private var sentAt: Instant?
    private var pause: Duration = CoreTimes.retryPause / 2
    private var off: Set<NodeID> = []

    /// Whether the latest round has read all of these nodes as off.
    func areOff(_ nodes: [NodeID]) -> Bool { off.isSuperset(of: nodes) }

    mutating func take(_ query: PowerQuery, isOff: Bool?) {
        if query.sentAt == sentAt, isOff == true { off.insert(query.node) }
    }

    /// Begins a round if one is due.
    mutating func poll(_ nodes: [NodeID], state: ClusterState, now: Instant, into effects: inout [NodeEffect]) {
        if let sentAt, now < sentAt + pause { return }
        (sentAt, pause, off) = (now, min(pause * 2, CoreTimes.longestRetryPause), [])
        let plans: [FencingPlan] = nodes.map(state.usableLevels)
        if plans.contains(where: \.isEmpty) { return }
        for (node, plan) in zip(nodes, plans) { effects.append(.readPower(PowerQuery(node: node, sentAt: now), plan)) }
    }
}
