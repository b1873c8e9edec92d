import ClusterModel
import Consensus
package import Placement
package import Primitives
package import Readiness
import Recovery
package import ReplicatedState

/// What goes into readiness, and what follows from the reports.
extension NodeCore {
    /// The part that this core knows; the shell adds its own.
    package var observations: ReadinessCore.Observations {
        let nodes: [Node] = state.configuration.nodes
        return ReadinessCore.Observations(
            obstructed: Set((reports[id]?.obstacles ?? [:]).keys),
            isIsolated: !consensus.isQuorate && nodes.count(where: { isHeard($0.id) }) * 2 <= nodes.count
        )
    }

    /// By the node's last report; only a leader gets the current reports of its peers.
    package func fitness(of node: NodeID, for unit: ResourceName) -> Fitness {
        let report: NodeReport? = reports[node]
        return Fitness(for: unit, report?.health?.readiness, obstacle: report?.obstacles?[unit], state.configuration)
    }

    /// The condition of a unit on a node; `entry` is that node's report of it.
    package func condition(of unit: ResourceName, on node: NodeID, _ entry: ResourceReport?) -> ResourceCondition {
        ResourceCondition(failCount: state.failures[unit]?[node]?.countAgainstNode ?? 0, entry)
    }

    /// Whether a node accepts resources, and has a network for its own virtual IPs and for at least one.
    func canServe(_ node: NodeID) -> Bool {
        guard state.acceptsResources(node) else { return false }
        guard node == id || consensus.role == .leader, let report: NodeReport = reports[node],
            report.obstacles != nil || report.health?.readiness.networks != nil
        else { return true }
        let addresses: [ResourceName] = state.configuration.resources.lazy.filter(\.isAddress).map(\.name)
        let lost: [ResourceName] = addresses.filter { fitness(of: node, for: $0).isCutOff }
        return lost.isEmpty || lost.count < addresses.count && !lost.contains { state.assignments[$0]?.node == node }
    }

    /// The holds of the leader and of the nodes that concern a unit.
    package func holds(on unit: ResourceName, now: Instant) -> [Hold] {
        let own: [Hold] = (recovery?.holds ?? [:]).map { hold, end in
            Hold(hold.cause, on: hold.node, hold.subject, for: end.map { $0 - now }, wallClock: wallClock)
        }
        let resource: ResourceName = UnitName.configured(unit)
        let subjects: [String?] = [nil, unit, resource] + state.configuration.nodeChecks(of: resource).map(\.name)
        return (own + reports.values.filter { isHeard($0.node) }.flatMap { $0.health?.holds ?? [] })
            .filter { subjects.contains($0.subject) }.sorted { ($0.node, $0.reason) < ($1.node, $1.reason) }
    }

    package func probedHolder(of address: ResourceName, now: Instant) -> ReachabilityCore.Holder {
        guard let node: NodeID = state.assignments[address]?.node, isHeard(node) else { return .absent }
        if node != id { return .peer(node) }
        return notifyState(of: address, now: now) == .master ? .this : .absent
    }
}

extension ClusterState {
    /// Whether a node is neither a witness nor in standby.
    func acceptsResources(_ id: NodeID) -> Bool {
        configuration.node(id).map { $0.role.runsResources && !isInStandby($0) } ?? false
    }
}
