import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Keeps a replica that has missed writes from being promoted before one that has them (`ReplicaRecord`).
extension RecoveryCore {
    /// Records which instances run beside a primary.
    mutating func recordReplicas(_ round: inout Round) {
        guard round.state.protocolLevel >= ReplicaRecord.protocolLevel else { return }
        for clone in round.state.configuration.clones ?? [] where clone.promoted != nil && clone.copiesPerNode == nil {
            guard let update = changedReplicas(of: clone, round.state) ?? caughtUpReplicas(of: clone, round) else {
                continue
            }
            want(.replicas(clone.resource, update), .replicas(clone.resource, update), &round)
        }
    }

    /// What runs now, if a primary does and the record differs.
    private func changedReplicas(of clone: ResourceClone, _ state: ClusterState) -> ReplicaRecord.Update? {
        let primaries: [NodeID] = UnitName.promotions(of: clone.resource, clone.promoted).compactMap { role in
            guard let given: Assignment = state.assignments[role], runs(role, given, state) == true else { return nil }
            return withdrawals.contains(role, given) ? nil : given.node
        }
        guard !primaries.isEmpty else { return nil }
        let record: ReplicaRecord? = state.replicas?[clone.resource]
        var hasRestarts: Bool = false
        let running: [NodeID] = state.configuration.nodes.map(\.id).filter { node in
            let instance: ResourceName = state.configuration.unit(of: clone.resource, on: node)
            guard let given: Assignment = state.assignments[instance] else { return false }
            guard let isRunning: Bool = runs(instance, given, state) else {
                return record?.current.contains(node) == true
            }
            if isRunning, record?.covers(given) != true { hasRestarts = true }
            return isRunning
        }
        let unmonitored: [NodeID] = running.filter {
            !primaries.contains($0) && isHandsOff(state.configuration.unit(of: clone.resource, on: $0), $0, state)
        }
        let update: ReplicaRecord.Update = .init(primaries: primaries, running: running, unmonitored: unmonitored)
        return hasRestarts || record?.latest != update ? update : nil
    }

    /// The record with a crashed standby whose recovery fetches the last writes from the demoted primary.
    private func caughtUpReplicas(of clone: ResourceClone, _ round: Round) -> ReplicaRecord.Update? {
        let configuration: ClusterConfiguration = round.state.configuration
        guard let record: ReplicaRecord = round.state.replicas?[clone.resource], let node = record.primaries.first,
            case .waitsForResource(let instance)? =
                catchUpObstacle(to: configuration.unit(of: clone.resource, on: node), on: node, round)
        else { return nil }
        let running: [NodeID] = configuration.nodes.map(\.id).filter {
            record.current.contains($0) || configuration.unit(of: clone.resource, on: $0) == instance
        }
        return running == record.current ? nil : ReplicaRecord.Update(primaries: record.primaries, running: running)
    }

    /// Bars the promotion of instances while one with newer data has its turn.
    mutating func preferNewerReplicas(in input: inout PlacementInput, _ round: inout Round) {
        defer { promotionTurns.endRound() }
        guard !faults.promoteAnyReplica else { return }
        for (resource, record) in round.state.replicas ?? [:] {
            let state: ClusterState = round.state
            let roles: [ResourceName] = UnitName.promotions(
                of: resource,
                state.configuration.clone(of: resource)?.promoted
            )
            if roles.contains(where: { role in state.assignments[role].map { runs(role, $0, state) == true } ?? false })
            {
                continue
            }
            // A switchover that was planned while the primary ran goes on.
            let targets: [NodeID] =
                hasLostPrimary(resource, record, state) ? [] : roles.compactMap { plan?.node(of: $0) }
            let exempt: [NodeID] = state.promotedNodes(of: resource) + targets
            for node in state.configuration.nodes.map(\.id) where !exempt.contains(node) {
                let hasRestarted: Bool = !runsAsRecorded(resource, on: node, record, round.state)
                var newer: [NodeID] = record.nodes(newerThan: node, hasRestarted: hasRestarted)
                // After a restart of all instances, the primary may have writes that no entry has recorded.
                if hasRestarted, !record.primaries.contains(node) { newer += record.trustedPrimaries }
                let turns: [Bool] = newer.map { hasTurn(resource, on: $0, input, &round) }
                if turns.contains(true) { input.promotionScores[resource, default: [:]][node] = .minusInfinity }
            }
        }
    }

    /// The absent node that a promotion on `target` waits for, because it has newer data; nil for none.
    func absentReplica(
        newerThan target: NodeID,
        for unit: ResourceName,
        _ plan: PlacementPlan,
        _ state: ClusterState
    )
        -> NodeID?
    {
        guard state.replicas != nil, UnitName.isPromotion(unit), !faults.promoteAnyReplica else { return nil }
        let resource: ResourceName = UnitName.configured(unit)
        guard let record: ReplicaRecord = state.replicas?[resource], record.awaitsAbsentNodes,
            hasLostPrimary(resource, record, state),
            !state.promotedNodes(of: resource).contains(target)
        else { return nil }
        let hasRestarted: Bool = !runsAsRecorded(resource, on: target, record, state)
        return record.nodes(newerThan: target, hasRestarted: hasRestarted).first { node in
            switch plan.input.nodes[node] {
            // A site without fencing has chosen to continue without a lost node.
            case .unavailable(.lost)?: state.configuration.properties.stonithEnabled || !state.mayRun(node)
            case .unavailable(.fencing)?, .unavailable(.leaving)?: true
            default: false
            }
        }
    }

    /// Reports the node that agents wait for while they offer no instance, so that the status gives the way out.
    func noteAwaitedPrimaries(_ round: inout Round) {
        let state: ClusterState = round.state
        guard state.recorded?.cluster.isEmpty == false else { return }
        for clone in state.configuration.clones ?? [] where clone.promoted != nil {
            let role: ResourceName = UnitName.promoted(of: clone.resource)
            guard state.promotedNodes(of: clone.resource).isEmpty, plan?.node(of: role) == nil,
                state.configuration.resource(named: role)?.enabled == true,
                state.promotionScores(of: clone.resource).isEmpty,
                state.configuration.unitNames(of: clone.resource).contains(where: {
                    plan?.node(of: $0) != nil || state.failures[$0] != nil
                }),
                let node: NodeID = state.configuration.nodes.map(\.id).first(where: state.isAwaitedByAgents)
            else { continue }
            round.conditions.append(.blocked(role, .mayBeStale(node)))
        }
    }

    /// Whether no instance that was promoted still runs.
    private func hasLostPrimary(_ resource: ResourceName, _ record: ReplicaRecord, _ state: ClusterState) -> Bool {
        !record.primaries.contains { runsAsRecorded(resource, on: $0, record, state) }
    }

    private func runsAsRecorded(
        _ resource: ResourceName,
        on node: NodeID,
        _ record: ReplicaRecord,
        _ state: ClusterState
    )
        -> Bool
    {
        let instance: ResourceName = state.configuration.unit(of: resource, on: node)
        return state.assignments[instance].map { record.covers($0) && runs(instance, $0, state) == true } ?? false
    }

    /// Whether the instance on a node is on its way to being promoted; `plan` is still that of the last round.
    private mutating func hasTurn(
        _ resource: ResourceName,
        on node: NodeID,
        _ input: PlacementInput,
        _ round: inout Round
    )
        -> Bool
    {
        let configuration: ClusterConfiguration = round.state.configuration
        let instance: ResourceName = configuration.unit(of: resource, on: node)
        let given: Assignment? = round.state.assignments[instance]
        switch input.nodes[node] {
        case .unavailable(.lost)?, .unavailable(.fencing)?, .unavailable(.leaving)?, .unavailable(.witness)?:
            return false
        default: break
        }
        if let given, runs(instance, given, round.state) == true {
            let roles: [ResourceName] = UnitName.promotions(of: resource, configuration.clone(of: resource)?.promoted)
            let isOffered: Bool = round.state.promotionScore(of: resource, on: node).map { $0 >= Score(0) } ?? false
            return promotionTurns.lasts(instance, in: isOffered ? .offered : .running, &round)
                || roles.contains { plan?.node(of: $0) == node }
        }
        if let given, report(of: instance, on: node).map({ $0.epoch == given.epoch && $0.state == .starting }) == true,
            round.state.failures[instance]?[node] == nil
        {
            return true
        }
        // The last plan shows whether the node gets an instance, unless the node was not ready for it.
        let isJoining: Bool =
            (input.nodes[node] != .available || plan?.input.nodes[node] != .available)
            && !configuration.isInMaintenance(node)
        return (isJoining || plan?.node(of: instance) == node) && promotionTurns.lasts(instance, in: .pending, &round)
    }

    /// Whether a unit runs under its assignment; nil while its node's agent has not told this leader.
    private func runs(_ unit: ResourceName, _ given: Assignment, _ state: ClusterState) -> Bool? {
        if nodes[given.node]?.isLost == true { return false }
        guard isHeard(given.node, state), present(given.node)?.incarnation == given.incarnation,
            report(of: given.node) != nil
        else { return nil }
        return runState(of: unit, given) == .running
    }
}
