import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// The return of a node that the majority has continued without (RULE 4.2-f).
extension RecoveryCore {
    /// Releases promotions once the node's instances have started, so that their agents can compare their data.
    mutating func endBypasses(_ round: inout Round) {
        for node in round.state.bypassed ?? [] {
            guard isHeard(node, round.state), nodes[node]?.holdsLease == true, report(of: node)?.hasProbedAll == true,
                plan?.input.nodes[node] != .unavailable(.starting),
                !round.state.configuration.units.contains(where: { isStartAwaited(of: $0, on: node, round) })
            else { continue }
            want(.bypassEnded(node), .bypassEnded(node), &round)
        }
    }

    private func isStartAwaited(of unit: Resource, on node: NodeID, _ round: Round) -> Bool {
        guard unit.isPromotableInstance, let copy: ResourceCopy = unit.copy else { return false }
        // Also for a disabled clone, whose agents will need them later.
        if round.state.nodeWithNewerData(for: unit.name) != nil { return true }
        if let given: Assignment = round.state.assignments[unit.name] {
            return given.node == node && runState(of: unit.name, given) != .running
        }
        // An instance that has failed or is held back still has the data.
        let isInactive: Bool =
            round.state.configuration.node(node).map { $0.id == copy.node && ($0.standby || $0.maintenance) } == true
        let isKeptDown: Bool = unit.enabled && (isInactive || round.state.failures[unit.name]?[node] != nil)
        guard isKeptDown || plan?.node(of: unit.name) == node else { return false }
        // An instance that needs another clone's promotion must not hold that up.
        let needed: Set<ResourceName> = Precedence.reached(from: [unit.name]) { next in
            let primaries: [ResourceName] = graph?.mandatoryPrimaries(of: next, on: node, in: round.state) ?? []
            let orders = sequence?.orders(before: next).filter { $0.kind == .mandatory } ?? []
            return primaries + orders.flatMap(\.firsts)
        }
        return !needed.contains(where: UnitName.isPromotion)
    }
}
