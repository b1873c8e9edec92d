import ClusterModel
import ConfigurationSchema
public import Primitives

/// A drain of load-balanced servers that precedes the planned stop of an assignment.
public struct AssignmentDrain: Hashable, Codable, Sendable {
    /// Which servers leave rotation.
    public enum Scope: String, Codable, Sendable {
        /// Those that name the resource as their service.
        case resource
        /// All that belong to the node.
        case node
    }

    /// Higher than the id of every earlier drain.
    public var id: UInt64
    /// Which servers leave rotation.
    public var scope: Scope

    /// Creates a drain.
    public init(id: UInt64, scope: Scope) {
        self.id = id
        self.scope = scope
    }
}

/// The planned stops that `--now` applies to.
public enum DrainTarget: Hashable, Codable, Sendable {
    /// Those on one node.
    case node(NodeID)
    /// Those of a resource, a group or a clone.
    case resource(ResourceName)
    /// All of them.
    case all
}

/// The log entries of protocol level 3 that change assignments without moving them.
extension ClusterState {
    /// The only node that has this address; nil if none or several have it.
    public func owner(of address: IPAddress) -> NodeID? {
        let owners: [Node] = configuration.nodes.filter { node in
            node.addresses.contains(address) || addresses?[node.id]?.contains(address) == true
        }
        return owners.count == 1 ? owners[0].id : nil
    }

    mutating func setAddresses(_ own: [IPAddress], of node: NodeID) {
        guard configuration.node(node) != nil else { return }
        var all: [NodeID: [IPAddress]] = addresses ?? [:]
        all[node] = Array(own.prefix(ConfigurationLimits.nodeAddresses))
        addresses = all
    }

    mutating func setDrain(_ scope: AssignmentDrain.Scope?, of resource: ResourceName, epoch: Epoch) {
        guard let current = assignments[resource], current.epoch == epoch, current.drain?.scope != scope else { return }
        guard let scope else {
            assignments[resource]?.drain = nil
            return
        }
        let id: UInt64 = (lastDrain ?? 0) + 1
        lastDrain = id
        assignments[resource]?.drain = AssignmentDrain(id: id, scope: scope)
    }

    mutating func requestRestart(of resource: ResourceName, on node: NodeID?) -> RequestAnswer {
        let group: ResourceGroup? = configuration.group(named: resource)
        let members: [ResourceName] = group?.ordered == false ? configuration.members(of: resource) : [resource]
        let units: [ResourceName] = members.flatMap(configuration.unitNames).filter { unit in
            !UnitName.isPromotion(unit) && assignments[unit].map { node == nil || $0.node == node } == true
        }
        guard !units.isEmpty else {
            let location: String = node.flatMap(configuration.node).map { " on \($0.name)" } ?? ""
            return .refused("resource \"\(resource)\" is not running\(location)")
        }
        for unit in units { assignments[unit]?.restart = true }
        return .applied(version)
    }

    /// Passes running resources on to a later incarnation of the same node.
    ///
    /// No resource changes its node.
    mutating func adopt(
        _ units: [RunOrder],
        by node: NodeID,
        _ incarnation: Incarnation,
        at decided: ConfigurationVersion
    ) {
        guard decided == version, incarnations[node] == incarnation, !isProvenDead(node, incarnation) else { return }
        if let fence = fences[node], !fence.isOver { return }
        // All or none: a dependent must not be adopted without its primary.
        let isCurrent: Bool = units.allSatisfy { unit in
            assignments[unit.resource].map { $0.node == node && $0.epoch == unit.epoch && $0.incarnation < incarnation }
                ?? false
        }
        guard isCurrent else { return }
        for unit in units {
            lastEpoch += 1
            assignments[unit.resource]?.incarnation = incarnation
            assignments[unit.resource]?.epoch = lastEpoch
            assignments[unit.resource]?.adopted = true
        }
    }

    /// Clears the failures of resources whose definition differs from the former configuration's.
    mutating func noteRedefinitions(since former: ClusterConfiguration) {
        guard protocolLevel >= 3, former.resources != configuration.resources else { return }
        let before: [ResourceName: Resource] = Dictionary(former.resources.map { ($0.name, $0) }) { first, _ in first }
        for resource in configuration.resources {
            let isSameKind: Bool = before[resource.name]?.kind == resource.kind
            if isSameKind, before[resource.name]?.operations == resource.operations { continue }
            for unit in configuration.unitNames(of: resource.name) {
                if !isSameKind { assignments[unit]?.redefined = true }
                // After a failed stop the old definition may still be running.
                let kept: [NodeID: FailureRecord]? = failures[unit]?.filter { $0.value.stopFailed }
                failures[unit] = kept?.isEmpty == false ? kept : nil
            }
        }
    }
}
