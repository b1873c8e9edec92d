public import Primitives

/// Pacemaker's resource-discovery: on which nodes it is not looked for a resource that nobody started there.
///
/// A node that is not asked counts as one that does not run the resource, so it can also not be given it.
public enum ResourceDiscovery: String, Hashable, Codable, Sendable, CaseIterable {
    /// Not on the node of the constraint.
    case never
    /// Only on the nodes of such constraints.
    case exclusive
}

extension ClusterConfiguration {
    /// Whether a node is asked if it runs a resource, and may run it; what holds for the first member of a group holds for
    /// all.
    public func isLookedFor(_ resource: ResourceName, on node: NodeName) -> Bool {
        let names = [resource, firstMember(beside: resource)]
        let constraints = locations.filter { $0.discovery != nil && names.contains($0.resource) }
        if constraints.contains(where: { $0.discovery == .never && $0.node == node }) { return false }
        if let locationRules, locationRules.contains(where: { $0.discovery != nil && names.contains($0.resource) }) {
            return true
        }
        let exclusive = constraints.filter { $0.discovery == .exclusive }
        return exclusive.isEmpty || exclusive.contains { $0.node == node }
    }

    /// The units that can run on a node, without those that it must not be asked about.
    ///
    /// - Parameters:
    ///   - node: The node.
    ///   - known: Whether it has one of them all the same, since the constraint is new.
    /// - Returns: The units, in the order of the resources.
    public func units(on node: NodeID, besides known: (ResourceName) -> Bool) -> [Resource] {
        let units = units(on: node)
        guard locations.contains(where: { $0.discovery != nil }), let name = self.node(node)?.name else { return units }
        return units.filter { isLookedFor($0.copy?.resource ?? $0.name, on: name) || known($0.name) }
    }

    /// Where a resource must not run because no rule fits with which the operator says where it may, with one of those.
    ///
    /// - Parameter fits: Whether a rule fits a node.
    /// - Returns: The nodes, each with the first of the resource's rules.
    public func nodesWithoutRule(
        _ fits: (LocationRule, NodeID) -> Bool
    ) -> [(constraint: LocationRule, node: NodeID)] {
        let rules = Dictionary(grouping: (locationRules ?? []).filter { $0.discovery != nil }, by: \.resource)
        return rules.sorted { $0.key < $1.key }.flatMap { resource, rules in
            let named = Set(locations.filter { $0.discovery == .exclusive && $0.resource == resource }.map(\.node))
            return nodes.filter { node in !named.contains(node.name) && !rules.contains { fits($0, node.id) } }
                .map { (rules[0], $0.id) }
        }
    }

    /// Where a resource must not run because it is not looked for there, with the constraints that say so.
    ///
    /// What `never` is about is forbidden by its score already.
    public var nodesWithoutDiscovery: [(constraint: LocationConstraint, node: NodeName)] {
        var seen: Set<ResourceName> = []
        return locations.filter { $0.discovery == .exclusive && seen.insert($0.resource).inserted }.flatMap {
            constraint in
            nodes.map(\.name).filter { !isLookedFor(constraint.resource, on: $0) }.map { (constraint, $0) }
        }
    }
}
