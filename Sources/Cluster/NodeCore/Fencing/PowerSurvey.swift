import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Reads the power of several nodes together, with a back-off, because BMCs lock accounts after failed logins.
struct PowerSurvey: Sendable {
    private var sentAt: Instant?
    private var rounds: Int = 0
    /// The nodes of the latest round; nil once its readings are void.
    private var asked: [NodeID]?
    private var off: Set<NodeID> = []

    /// Whether the latest round has read exactly these nodes as off.
    ///
    /// A change of the nodes voids the round, because a node that read off may have been powered on since.
    mutating func takeResult(for nodes: [NodeID]) -> Bool {
        if asked != nodes { asked = nil }
        return nodes.isEmpty || asked != nil && off.isSuperset(of: nodes)
    }

    mutating func take(_ query: PowerQuery, isOff: Bool?) {
        if query.sentAt == sentAt, isOff == true { off.insert(query.node) }
    }

    /// Begins a round if one is due.
    mutating func poll(_ nodes: [NodeID], state: ClusterState, now: Instant, into effects: inout [NodeEffect]) {
        let pause: Duration = RecoveryLimits.pause(
            CoreTimes.retryPause,
            longest: CoreTimes.longestRetryPause,
            repetition: rounds - 1
        )
        if let sentAt, now < sentAt + pause { return }
        (sentAt, rounds, asked, off) = (now, rounds + 1, nodes, [])
        let plans: [FencingPlan] = nodes.map(state.usableLevels)
        if plans.contains(where: \.isEmpty) { return }
        for (node, plan) in zip(nodes, plans) { effects.append(.readPower(PowerQuery(node: node, sentAt: now), plan)) }
    }
}
