import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Resources that run where nobody ordered them to: noticed, written down once, and dealt with as `multiple-active` says.
extension RecoveryCore {
    /// A node on which a resource runs, or may run, without being assigned to it.
    func stray(of resource: ResourceName, _ state: ClusterState) -> NodeID? {
        strays(of: resource, state).min()
    }

    private func strays(of resource: ResourceName, _ state: ClusterState) -> [NodeID] {
        let assigned = state.assignments[resource]?.node
        return nodes.keys.filter { node in
            guard node != assigned, let known = report(of: resource, on: node), !known.state.isDown else {
                return false
            }
            // A removed node is never declared lost, so its last report would count for ever.
            return isHeard(node, state) && state.configuration.node(node) != nil
        }
    }

    /// Records what nodes found running and do not adopt.
    ///
    /// Before anything is assigned in the same round, so that in the log too it stands before what follows from it.
    mutating func noteStrays(_ round: inout Round) {
        for node in nodes.keys {
            guard let report = report(of: node) else { continue }
            for found in report.resources where found.found == true {
                let resource = found.resource
                // An address that a restarted agent finds has been silent since its lease ended.
                guard round.state.configuration.isUnit(resource), !isAddress(resource, round.state.configuration),
                    isStray(found, on: node, round)
                else { continue }
                let other = otherPlace(of: resource, than: node, round.state)
                let record: StrayRecord? = round.state.strays?[resource]
                let isNewDouble: Bool =
                    round.state.probesDecide && found.isFoundRunning && other != nil && record?.double == nil
                guard record?.seen[node] ?? 0 < report.incarnation || isNewDouble else { continue }
                let change = Change.found(
                    resource: resource,
                    node: node,
                    incarnation: report.incarnation,
                    besides: other
                )
                want(.found(resource, node), change, &round)
            }
        }
    }

    /// Whether something that was found running will not be adopted.
    private func isStray(_ found: ResourceReport, on node: NodeID, _ round: Round) -> Bool {
        let unit: ResourceName = found.resource
        if round.state.probesDecide, found.isFoundRunning {
            return round.unwanted[node]?.contains(unit) == true
                || survey.obstacle(to: unit) == nil && left(on: node, round.state).contains(unit)
        }
        let given: Assignment? = round.state.assignments[unit]
        return given?.node != node || given?.adopted != true && !round.adoptable.contains(unit)
    }

    /// Where a resource is active besides a node on which it was found.
    private func otherPlace(of resource: ResourceName, than node: NodeID, _ state: ClusterState) -> NodeID? {
        if isOneOfSeveral(resource, state) { return nil }
        if let assigned = state.assignments[resource]?.node, assigned != node { return assigned }
        return strays(of: resource, state).filter { $0 != node }.min()
    }

    /// Whether it is one of several promoted roles: nobody can tell which of them is found somewhere, so none is twice.
    func isOneOfSeveral(_ resource: ResourceName, _ state: ClusterState) -> Bool {
        guard UnitName.isPromotion(resource), let copied = UnitName.resource(ofCopy: resource) else { return false }
        return state.configuration.clone(of: copied)?.promoted ?? 0 > 1
    }

    func policy(of resource: ResourceName, _ state: ClusterState) -> MultipleActive {
        guard let policy = state.configuration.multipleActive(of: resource) else { return .stopStart }
        return policy == .block && isAddress(resource, state.configuration) ? .stopUnexpected : policy
    }

    /// Whether an assignment is to be ended, although it is where it should be: its resource was active twice under it.
    func mustStop(_ resource: ResourceName, _ assignment: Assignment, _ state: ClusterState) -> Bool {
        guard let double = state.strays?[resource]?.double, double.epoch >= assignment.epoch else { return false }
        return [.stopStart, .stopOnly].contains(policy(of: resource, state))
    }

    /// Whether nothing is done to a resource because it is active twice and an operator is to look.
    func isBlockedAsDouble(_ resource: ResourceName, _ state: ClusterState) -> Bool {
        policy(of: resource, state) == .block && state.assignments[resource] != nil
            && !isOneOfSeveral(resource, state) && stray(of: resource, state) != nil
    }

    /// What a node is to leave alone of what it found.
    func left(on node: NodeID, _ state: ClusterState) -> [ResourceName] {
        guard let resources = report(of: node)?.resources, resources.contains(where: { $0.found == true }) else {
            return []
        }
        return resources.filter { found in
            found.found == true && !found.state.isDown && policy(of: found.resource, state) == .block
                && otherPlace(of: found.resource, than: node, state) != nil
        }.map(\.resource).sorted()
    }
}
