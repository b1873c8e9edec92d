import Balancing
import ClusterModel
import LoadBalancerModel
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore

extension DrainDemands {
    /// An assignment that is about to stop.
    private struct Stop {
        var node: NodeID
        var drain: AssignmentDrain?
        /// Its resource and the later members of its group.
        var resources: ArraySlice<ResourceName>
        var isClone: Bool
    }

    /// Finds the servers to withdraw.
    ///
    /// - Parameters:
    ///   - state: Has the leader's drains.
    ///   - listeners: The listeners with the conditions of their servers' nodes.
    ///   - own: This node, where servers at Unix sockets run.
    init(_ state: ClusterState, _ listeners: [PlannedListener], on own: NodeID) {
        let stops: [Stop] = Self.stops(in: state)
        self.init(
            newest: stops.compactMap(\.drain?.id).max() ?? 0,
            timeout: state.configuration.properties.effectiveDrainTimeout.duration
        )
        // A standby stops hundreds of resources, which must not be searched for each server.
        var (byNode, byResource): ([NodeID: Stop], [ResourceName: [Stop]]) = ([:], [:])
        for stop in stops {
            for resource in stop.resources { byResource[resource, default: []].append(stop) }
            guard let drain: AssignmentDrain = stop.drain, drain.scope == .node else { continue }
            if drain.id < byNode[stop.node]?.drain?.id ?? .max { byNode[stop.node] = stop }
        }
        for planned in listeners where !stops.isEmpty || planned.listener.hasSingleWriter {
            let listener: Listener = planned.listener
            let hasAvailable: Bool = listener.servers.contains { planned.node(of: $0.name) == .available }
            for server in listener.servers where !planned.node(of: server.name).isGone {
                if server.ignoresStandby(in: listener, state) { continue }
                let node: NodeID? = server.clusterNode(in: state)?.id
                var causes: [Stop] = server.resource.flatMap { byResource[$0] } ?? []
                causes.removeAll { !Self.isAffected(server, on: node, by: $0, own: own) }
                let stopsService: Bool = !causes.isEmpty
                if let oldest: Stop = node.flatMap({ byNode[$0] }) { causes.append(oldest) }
                let isOnStandby: Bool = planned.node(of: server.name) == .standby
                guard !causes.isEmpty || (isOnStandby && hasAvailable && listener.hasSingleWriter) else { continue }
                servers[ServerKey(listener: listener.name, server: server.name)] = Demand(
                    drain: causes.compactMap(\.drain?.id).min(),
                    cuts: listener.cutsOnWithdrawal(server),
                    needsReplacement: !stopsService
                )
            }
        }
    }

    /// Assignments that the leader drains, and those of disabled resources, which stop with or without a drain.
    private static func stops(in state: ClusterState) -> [Stop] {
        let configuration: ClusterConfiguration = state.configuration
        let disabled: Set<ResourceName> = Set(configuration.resources.lazy.filter { !$0.enabled }.map(\.name))
        return state.assignments.compactMap { unit, assignment in
            guard assignment.drain != nil || !disabled.isEmpty else { return nil }
            let resource: ResourceName = UnitName.resource(ofCopy: unit) ?? unit
            let isDisabled: Bool = disabled.contains(resource) && configuration.isManaged(unit, on: assignment.node)
            guard assignment.drain != nil || isDisabled else { return nil }
            let members: [ResourceName] = configuration.stack(with: resource)
            return Stop(
                node: assignment.node,
                drain: assignment.drain,
                resources: members.drop { $0 != resource },
                isClone: resource != unit
            )
        }
    }

    /// Whether a stop of the server's resource is that of its instance.
    private static func isAffected(_ server: Server, on node: NodeID?, by stop: Stop, own: NodeID) -> Bool {
        guard let place = server.path == nil ? node : own else { return !stop.isClone }
        return place == stop.node
    }
}
