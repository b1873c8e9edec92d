import AdminAPI
import ClusterModel
import ConfigurationSchema
import NodeCore
import Placement
import Primitives
import Recovery
import ReplicatedState

/// Moves, bans, restarts and cleanups.
extension ChangePlanner {
    func move(_ name: ResourceName, to nodeName: NodeName?, for end: OrderEnd?) throws(Refusal) -> Plan {
        try check(end)
        if core.isInSafeMode { throw Refusal(AdminFailure.safeMode.message, remedy: "see haven status") }
        let resource: ResourceName = state.configuration.movable(name)
        guard state.configuration.resource(named: resource) != nil else {
            let names: String = state.configuration.resources.map(\.name).joined(separator: ", ")
            throw Refusal("there is no resource \"\(resource)\"; resources: \(names)")
        }
        if let clone: ResourceClone = state.configuration.clone(of: resource) {
            let remedy: String = "keep it off a node: haven constraint location add \(resource) NODE -INFINITY"
            throw Refusal("\(clone.name) is a clone and cannot be moved to a single node", remedy: remedy)
        }
        let current: NodeID? = state.assignments[resource]?.node
        guard state.configuration.isManaged(resource, on: current) else {
            throw Refusal("\(resource) is unmanaged or in maintenance")
        }
        // A request that is repeated to a new leader continues its move.
        let chosen: NodeID? = try nodeName.map(node) ?? state.moves[resource]
        guard let target: NodeID = chosen ?? ForecastAnswer(core: core).destination(of: resource) else {
            throw Refusal("no other node could run \(resource)", remedy: "see haven why \(name)")
        }
        guard let node: Node = state.configuration.node(target), !node.standby, node.role.runsResources,
            core.isOnline(target)
        else {
            throw Refusal("\(core.nodeName(target)) cannot run \(resource): it is in standby, a witness, or not online")
        }
        if state.barsPromotion(of: UnitName.configured(resource), on: target) {
            throw Refusal("the replica on \(node.name) has missed writes", remedy: "wait until it is in sync")
        }
        if let text: String = ForecastAnswer(core: core).objection(toMoving: resource, to: target) {
            throw Refusal(text, remedy: "repair that first, or ban \(name) from the other nodes")
        }
        if end == .nodeIsBack, current == nil || current == target {
            let text: String = current == nil ? "\(resource) is not running" : "\(resource) is already there"
            throw Refusal("\(text), so there is no previous node to wait for", remedy: "specify a duration: --for 1h")
        }
        let watch: MoveWatch = MoveWatch(of: name, to: target, state)
        if end == nil, case .success? = watch.outcome(core) { return Plan([], note: "\(resource) is already there") }
        var plan: Plan = Plan([.move(resource: group(name) ?? resource, to: target, for: end)])
        plan.move = watch
        return plan
    }

    func ban(_ name: ResourceName, from nodeName: NodeName?, for end: OrderEnd?) throws(Refusal) -> Plan {
        try check(end)
        let resource: ResourceName = state.configuration.bannable(name)
        guard state.configuration.resource(named: resource) != nil else { throw unknown(name) }
        let current: NodeID? = state.assignments[resource]?.node
        guard let target: NodeID = try nodeName.map(node) ?? current else {
            throw Refusal("\(name) is not running", remedy: "specify the node: haven resource ban \(name) NODE")
        }
        let term: String =
            switch end {
            case .time(let time): "for \(time); haven resource clear \(name) ends it sooner"
            case .nodeIsBack: "until that node has left and is back; haven resource clear \(name) ends it sooner"
            case nil: "until you run: haven resource clear \(name)"
            }
        var notes: [String] = ["\(name) is banned from \(core.nodeName(target)) \(term)"]
        if current == target, !core.isInSafeMode {
            let new: StandingOrder = StandingOrder(resource: resource, node: target, kind: .ban, begun: 0)
            let plan: PlacementPlan = ForecastAnswer(core: core)
                .plan(state.configuration, without: [], orders: (state.standingOrders ?? []) + [new])
            if plan.node(of: resource) == nil { notes.append("no other node can run it now, so it stops") }
        }
        return Plan([.ban(resource: group(name) ?? resource, node: target, for: end)], notes: notes)
    }

    /// Ends the temporary moves and bans of a resource, or of a group and all its members.
    func clear(_ name: ResourceName, on node: NodeID?) throws(Refusal) -> Plan {
        let members: [ResourceName] = state.configuration.members(of: name).flatMap { member in
            // Those of a clone's promoted role belong to the clone.
            [member] + UnitName.promotions(of: member, state.configuration.clone(of: member)?.promoted)
        }
        guard members.contains(where: { state.configuration.resource(named: $0) != nil }) else { throw unknown(name) }
        func hasOrders(_ subject: ResourceName) -> Bool {
            let orders: [StandingOrder] = (state.standingOrders ?? []).filter { $0.resource == subject }
            return node == nil ? state.moves[subject] != nil || !orders.isEmpty : orders.contains { $0.node == node }
        }
        var ordered: [ResourceName] = (members + [group(name)].compactMap(\.self)).filter(hasOrders)
        // The status lists a group's orders with its first member, so scripts clear them by that name too.
        if ordered.isEmpty, state.configuration.firstMember(beside: name) == name {
            ordered = [state.configuration.group(with: name)?.name].compactMap(\.self).filter(hasOrders)
        }
        if ordered.isEmpty {
            return Plan([], note: "\(name) has no temporary move or ban\(node == nil ? "" : " on that node")")
        }
        return Plan(ordered.prefix(NodeCore.mostRequests / 2).map { .clear(resource: $0, node: node) })
    }

    func cleanup(_ resource: ResourceName?, on nodeName: NodeName?) throws(Refusal) -> Plan {
        let target: NodeID? = try nodeName.map(node)
        let members: [ResourceName]? = resource.map(state.configuration.members)
        if let resource, members?.contains(where: { state.configuration.resource(named: $0) != nil }) != true {
            throw Refusal("there is no resource \"\(resource)\"")
        }
        let names: [ResourceName] = members?.flatMap(state.configuration.unitNames) ?? state.failures.keys.sorted()
        let failed: [ResourceName] = names.filter { state.failures[$0] != nil }
        if failed.isEmpty { return Plan([], note: "there were no failures") }
        // As in Pacemaker, a probe then decides about a failed stop: the operator may have finished it by hand.
        let inDoubt: [ResourceName] = failed.filter { unit in
            state.probesDecide && state.failures[unit]?.contains { $1.stopFailed && $0 == target ?? $0 } == true
        }
        let probes: [Change] = inDoubt.isEmpty ? [] : [.refresh(inDoubt.map(UnitName.configured))]
        return Plan(probes + failed.prefix(NodeCore.mostRequests / 2).map { .cleanup(resource: $0, node: target) })
    }

    func restart(_ name: ResourceName, on nodeName: NodeName?) throws(Refusal) -> Plan {
        let configuration: ClusterConfiguration = state.configuration
        let resource: ResourceName = configuration.firstMember(of: name)
        guard configuration.resources.contains(where: { $0.name == resource }) else { throw unknown(name) }
        guard state.protocolLevel >= RequestDeclaration.drainLevel else {
            let text: String = "a restart requires protocol level \(RequestDeclaration.drainLevel)"
            throw Refusal(text, remedy: "upgrade every node, or disable and enable \(name)")
        }
        let target: NodeID? = try nodeName.map(node)
        let running: [(unit: ResourceName, node: NodeID)] = configuration.unitNames(of: resource).compactMap { unit in
            state.assignments[unit].flatMap { target == nil || $0.node == target ? (unit, $0.node) : nil }
        }
        guard !running.isEmpty, configuration.resource(named: resource)?.enabled == true else {
            throw Refusal("\(name) is not running\(nodeName.map { " on \($0)" } ?? "")", remedy: "see haven status")
        }
        if let cause: UnmanagedCause = running.compactMap({ UnmanagedCause($0.unit, on: $0.node, configuration) }).first
        {
            throw Refusal("\(name) is unmanaged or in maintenance", remedy: cause.remedy)
        }
        let unordered: Bool = configuration.group(named: name)?.ordered == false
        return Plan([.restart(resource: unordered ? name : resource, node: target)])
    }

    /// What `--now` applies to; nil for unknown names, which the main request refuses.
    ///
    /// The core keeps one target and skips the drains of all that stops with it, so several names stand for `.all`.
    static func target(of scope: DrainScope, _ configuration: ClusterConfiguration) -> DrainTarget? {
        let targets: [DrainTarget] =
            switch scope {
            case .cluster: [.all]
            case .nodes(let names): configuration.nodes.filter { names.contains($0.name) }.map { .node($0.id) }
            case .resources(let names):
                names.filter { configuration.resource(named: configuration.firstMember(of: $0)) != nil }
                    .map { .resource($0) }
            }
        return targets.count > 1 ? .all : targets.first
    }

    /// The group that a name stands for, if the log may name it.
    private func group(_ name: ResourceName) -> ResourceName? {
        state.protocolLevel >= ResourceGroup.objectLevel ? state.configuration.group(named: name)?.name : nil
    }

    private func check(_ end: OrderEnd?) throws(Refusal) {
        let range: ClosedRange<Milliseconds> = ConfigurationLimits.orderTime
        guard case .time(let time) = end, !range.contains(time) else { return }
        throw Refusal("a temporary move or ban must last \(range.lowerBound) to \(range.upperBound), not \(time)")
    }

    private func unknown(_ name: ResourceName) -> Refusal {
        let names: [String] = state.configuration.resources.map(\.name) + (state.configuration.groups ?? []).map(\.name)
        return Refusal("\(EditError.unknown(.resource, name, known: names))")
    }
}
