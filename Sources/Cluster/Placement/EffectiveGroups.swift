import ClusterModel
public import Primitives

/// The single-instance units that act as one service: groups, and the constraints that spell a group out.
///
/// Two units are joined by a mandatory order if mandatory colocations also keep them on one node. A colocation alone does
/// not join them, because it may attach a minor service to an address that has other clients.
public struct EffectiveGroups: Sendable {
    /// A union-find structure; a name without a parent is the root of its set.
    private struct Partition: Sendable {
        private var parents: [ResourceName: ResourceName] = [:]
        private var sizes: [ResourceName: Int] = [:]

        var isEmpty: Bool { parents.isEmpty }

        func root(of name: ResourceName) -> ResourceName {
            var current: ResourceName = name
            while let parent: ResourceName = parents[current] { current = parent }
            return current
        }

        mutating func join(_ one: ResourceName, _ other: ResourceName) {
            var (small, large): (ResourceName, ResourceName) = (root(of: one), root(of: other))
            if small == large { return }
            if sizes[small, default: 1] > sizes[large, default: 1] { swap(&small, &large) }
            parents[small] = large
            sizes[large] = sizes[large, default: 1] + sizes[small, default: 1]
        }
    }

    private var colocated: Partition = Partition()
    private var groups: Partition = Partition()
    /// The virtual IPs that leave a lost node only with the rest of their group, which requires fencing.
    ///
    /// Moving one earlier would serve no client, and would restart the group if the node returned.
    public private(set) var waitingAddresses: Set<ResourceName> = []
    private var addresses: Set<ResourceName> = []
    private var pinned: [ResourceName] = []

    init() {}

    init(_ configuration: ClusterConfiguration, _ graph: ColocationGraph) {
        addresses = Set(configuration.resources.lazy.filter(\.isAddress).map(\.name))
        pinned = configuration.resources.lazy.filter { $0.isPinned == true }.map(\.name)
        for edge in graph.primaries.joined() where graph.joinsSingleInstances(edge) {
            colocated.join(graph.names[edge.resource], graph.names[edge.with])
        }
        if colocated.isEmpty { return }
        for chain in (configuration.groups ?? []).map(configuration.chain)
            + configuration.mandatoryStartOrders.map(\.pair)
        {
            for (first, then) in zip(chain, chain.dropFirst()) where areColocated(first, then) {
                groups.join(first, then)
            }
        }
        if !groups.isEmpty { findWaitingAddresses(configuration, graph) }
    }

    /// Whether a unit is a virtual IP that does not wait for the rest of a group.
    public func isIndependentAddress(_ unit: ResourceName) -> Bool {
        addresses.contains(unit) && !waitingAddresses.contains(unit)
    }

    /// Whether a unit is pinned to its node on purpose, or must run with one that is.
    public func isPinned(_ unit: ResourceName) -> Bool {
        pinned.contains { $0 == UnitName.configured(unit) || areColocated($0, unit) }
    }

    /// Whether two units are in the same group.
    public func areGrouped(_ one: ResourceName, _ other: ResourceName) -> Bool {
        groups.root(of: one) == groups.root(of: other)
    }

    /// Whether mandatory colocations, in any direction, keep two single-instance units on one node.
    public func areColocated(_ one: ResourceName, _ other: ResourceName) -> Bool {
        colocated.root(of: one) == colocated.root(of: other)
    }

    private mutating func findWaitingAddresses(_ configuration: ClusterConfiguration, _ graph: ColocationGraph) {
        let services: [Resource] = configuration.units.filter {
            $0.enabled && !$0.isAddress && graph.effectiveRequirement(of: $0.name) == .fencing
        }
        let fenced: Set<ResourceName> = Set(services.map { groups.root(of: $0.name) })
        // An explicit `requires=lease` asks for the fast failover.
        let members: [Resource] = configuration.resources.filter {
            $0.isAddress && $0.requires ?? .fencing == .fencing && fenced.contains(groups.root(of: $0.name))
        }
        waitingAddresses = Precedence.reached(from: members.map(\.name)) { graph.mandatoryFollowers(of: $0) }
            .intersection(addresses)
    }
}
