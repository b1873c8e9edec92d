import ClusterModel
import Consensus
package import Primitives
package import Readiness
import ReplicatedState

/// The facts for `ReadinessCore` and `ReachabilityCore`.
extension NodeCore {
    /// The part that this core knows; the shell adds its own.
    package var observations: ReadinessCore.Observations {
        let nodes: [Node] = state.configuration.nodes
        return ReadinessCore.Observations(
            obstructed: Set((reports[id]?.obstacles ?? [:]).keys),
            isIsolated: !consensus.isQuorate && nodes.count(where: { isHeard($0.id) }) * 2 <= nodes.count
        )
    }

    package func probedHolder(of address: ResourceName, now: Instant) -> ReachabilityCore.Holder {
        guard let node: NodeID = state.assignments[address]?.node, isHeard(node) else { return .absent }
        if node != id { return .peer(node) }
        return notifyState(of: address, now: now) == .master ? .this : .absent
    }
}
