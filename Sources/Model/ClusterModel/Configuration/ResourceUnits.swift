public import Primitives

/// What the cluster starts and stops one by one: its units.
///
/// They are the resources, and in the place of a cloned one a copy of it for each node that runs resources. A copy is a
/// resource like any other which can run on one node alone, so that all that is promised about resources holds for it.
/// Where copies differ (`globally-unique`) there are as many as are wanted, and each is one that may run on any node.
/// Of a cloned group each member is cloned, and its copy on a node belongs with the copies of the others there.
///
/// Of a clone that can be promoted the promoted role is one unit more, which runs on one node at a time where a copy runs.
/// So there are never two copies promoted, for the same reasons for which no other resource runs twice. Where several may be,
/// there are as many such roles, each on another node.
extension ClusterConfiguration {
    /// All units, in the order of the resources.
    public var units: [Resource] {
        guard clones != nil else { return resources }
        return resources.flatMap { units(of: $0) ?? [$0] }
    }

    /// The units that can run on a node.
    public func units(on node: NodeID) -> [Resource] {
        guard clones != nil else { return resources }
        return units.filter { $0.copy?.node == nil || $0.copy?.node == node }
    }

    /// The clone that copies a resource, by itself or with its group; nil for one that is not cloned.
    public func clone(of resource: ResourceName) -> ResourceClone? {
        guard let clones else { return nil }
        if let own = clones.first(where: { $0.resource == resource }) { return own }
        guard let group = group(with: resource)?.name else { return nil }
        return clones.first { $0.resource == group }
    }

    /// The resources that a clone copies: all members of a group.
    public func copiedResources(of clone: ResourceClone) -> [ResourceName] {
        groups?.first { $0.name == clone.resource }?.resources ?? [clone.resource]
    }

    /// The virtual IPs that run on several nodes at once.
    public var clonedAddresses: [ResourceName] {
        clones == nil ? [] : resources.filter { $0.isAddress && clone(of: $0.name) != nil }.map(\.name)
    }

    /// The units that are virtual IPs.
    public var addressUnits: [Resource] { resources.filter(\.isAddress).flatMap { units(of: $0) ?? [$0] } }

    /// The resources whose agents are told what is done to other copies of them.
    public var notifiedResources: [ResourceName] {
        guard let clones, clones.contains(where: { $0.notify == true }) else { return [] }
        return resources.filter { resource in clone(of: resource.name)?.notifies(resource) == true }.map(\.name)
    }

    /// What stands for a resource on a node: the copy there of one that is cloned, itself of any other; the first one of
    /// copies that differ.
    public func unit(of resource: ResourceName, on node: NodeID) -> ResourceName {
        guard let clone = clone(of: resource), let node = self.node(node) else { return resource }
        return clone.copiesPerNode == nil
            ? UnitName.copy(of: resource, on: node.name) : UnitName.copy(of: resource, number: 0)
    }

    /// The names of all units that stand for a resource.
    public func unitNames(of resource: ResourceName) -> [ResourceName] {
        guard let clone = clone(of: resource) else { return [resource] }
        return copyNames(of: resource, clone) + UnitName.promotions(of: resource, clone.promoted)
    }

    /// Those of some names that are units of enabled resources.
    package func enabledUnits(among names: Set<ResourceName>) -> Set<ResourceName> {
        let meant = Set(names.map { UnitName.resource(ofCopy: $0) ?? $0 })
        let enabled = resources.indices.filter { resources[$0].enabled && meant.contains(resources[$0].name) }
        return names.intersection(enabled.flatMap { unitNames(of: resources[$0].name) })
    }

    /// The names of the copies of a cloned resource.
    func copyNames(of resource: ResourceName, _ clone: ResourceClone) -> [ResourceName] {
        let places = nodes.indices.filter { nodes[$0].role.runsResources }
        guard clone.copiesPerNode != nil else { return places.map { UnitName.copy(of: resource, on: nodes[$0].name) } }
        return (0..<(clone.maximum ?? places.count)).map { UnitName.copy(of: resource, number: $0) }
    }

    /// The copies that leave no room for one more on a node, where copies differ.
    ///
    /// - Parameters:
    ///   - unit: The copy that would go there.
    ///   - isThere: Whether another copy is on that node.
    /// - Returns: All that are there; none where there is room.
    public func copiesInTheWay(of unit: ResourceName, where isThere: (ResourceName) -> Bool) -> [ResourceName] {
        guard clones != nil, let resource = UnitName.resource(ofCopy: unit),
            let limit = clone(of: resource)?.copiesPerNode
        else { return [] }
        let others = unitNames(of: resource).filter { $0 != unit && isThere($0) }
        return others.count < limit ? [] : others
    }

    /// What `resource move` moves: the first member of a group, and of a clone the promoted role if there is exactly one.
    public func movable(_ name: ResourceName) -> ResourceName {
        let resource = firstMember(of: name)
        return clone(of: resource)?.promoted == 1 ? UnitName.promoted(of: resource) : resource
    }

    /// What `resource ban` is about: the first member of a group, of a copy all of them, and the promoted role by its name.
    public func bannable(_ name: ResourceName) -> ResourceName {
        guard let copied = UnitName.resource(ofCopy: name) else { return firstMember(of: name) }
        let resource = firstMember(of: copied)
        return UnitName.isPromotion(name) ? UnitName.promoted(of: resource) : resource
    }

    /// Whether something of that name is started and stopped: a cloned resource is not, its copies are.
    public func isUnit(_ name: ResourceName) -> Bool { place(of: name) != nil && clone(of: name) == nil }

    /// The units of a cloned resource; nil for one that is not cloned.
    private func units(of resource: Resource) -> [Resource]? {
        guard let clone = clone(of: resource.name) else { return nil }
        if let limit = clone.copiesPerNode { return copies(of: resource, clone, perNode: limit) }
        let places = nodes.filter(\.role.runsResources)
        let copies = places.enumerated().map { unit(of: resource, clone, count: places.count, $0, on: $1) }
        return copies + (0..<(clone.promoted ?? 0)).map { unit(of: resource, clone, count: places.count, $0, on: nil) }
    }

    /// Copies that differ: each is as any other resource.
    private func copies(of resource: Resource, _ clone: ResourceClone, perNode: Int) -> [Resource] {
        let names = copyNames(of: resource.name, clone)
        return names.enumerated().map { number, name in
            var unit = resource
            unit.name = name
            unit.copy = ResourceCopy(resource: resource.name, node: nil, number: number, count: names.count)
            unit.copy?.perNode = perNode
            return unit
        }
    }

    /// A copy by its number and node, or (without a node) a promoted role.
    private func unit(
        of resource: Resource,
        _ clone: ResourceClone,
        count: Int,
        _ number: Int,
        on node: Node?
    ) -> Resource {
        var unit = resource
        unit.copy = ResourceCopy(
            resource: resource.name,
            node: node?.id,
            number: number,
            count: min(clone.maximum ?? count, count),
            promoted: clone.promoted
        )
        unit.copy?.notify = clone.notifies(resource)
        guard let node else {
            unit.name = UnitName.promotions(of: resource.name, clone.promoted)[number]
            // The copy needs its room, whatever its role.
            unit.utilization = nil
            unit.operations = resource.operations.whilePromoted
            unit.operations.startTimeout = resource.operations.promoteTimeout ?? resource.operations.startTimeout
            unit.operations.stopTimeout = resource.operations.demoteTimeout ?? resource.operations.stopTimeout
            return unit
        }
        unit.name = UnitName.copy(of: resource.name, on: node.name)
        // Others run beside it anyway; where one is promoted, that is what has to wait.
        unit.requires = clone.promoted == nil ? resource.requires ?? .nothing : .nothing
        return unit
    }

    /// The unit of that name of a cloned resource.
    func copy(named name: ResourceName) -> Resource? {
        guard let place = place(ofCopy: name) else { return nil }
        let resource = resources[place]
        if let clone = clone(of: resource.name), clone.copiesPerNode == nil {
            let places = nodes.indices.filter { nodes[$0].role.runsResources }
            if let number = places.firstIndex(where: { UnitName.copy(of: resource.name, on: nodes[$0].name) == name }) {
                return unit(of: resource, clone, count: places.count, number, on: nodes[places[number]])
            }
        }
        return units(of: resource)?.first { $0.name == name }
    }

    /// Where in `resources` a unit's resource is if it has a property, which few have: that is quicker to see than whether there
    /// is such a copy.
    func place(of unit: ResourceName, where hasProperty: (Resource) -> Bool) -> Int? {
        let name = clones == nil ? unit : UnitName.resource(ofCopy: unit) ?? unit
        guard let index = resources.firstIndex(where: { $0.name == name }), hasProperty(resources[index]) else {
            return nil
        }
        return name == unit ? index : place(ofCopy: unit)
    }

    /// Where in `resources` the cloned resource is that a unit belongs to.
    func place(ofCopy name: ResourceName) -> Int? {
        guard clones != nil, let resource = UnitName.resource(ofCopy: name), let clone = clone(of: resource) else {
            return nil
        }
        let node = String(name.utf8.dropFirst(resource.utf8.count + 1))
        let isKnown =
            clone.copiesPerNode == nil
            ? nodes.contains { $0.role.runsResources && $0.name == node }
            : copyNames(of: resource, clone).contains(name)
        guard isKnown || UnitName.promotions(of: resource, clone.promoted).contains(name) else { return nil }
        return resources.firstIndex { $0.name == resource }
    }
}

/// Names of copies: a resource, a colon and a node, or a number where copies differ; no configured name holds a colon.
public enum UnitName {
    /// The name of a resource's copy for a node.
    public static func copy(of resource: ResourceName, on node: NodeName) -> ResourceName { resource + ":" + node }

    /// The name of one of a resource's copies that differ.
    static func copy(of resource: ResourceName, number: Int) -> ResourceName { "\(resource):\(number)" }

    /// The name of the promoted role of a resource; of several the first.
    public static func promoted(of resource: ResourceName) -> ResourceName { copy(of: resource, on: rolePlace) }

    /// What a constraint is about that names a role: the first promoted role of a resource, or itself.
    static func part(of resource: ResourceName, _ role: ConstraintRole?) -> ResourceName {
        role == nil ? resource : promoted(of: resource)
    }

    /// What reasons call a resource in a role: "Redis:promoted".
    public static func text(_ resource: ResourceName, as role: FollowedRole?) -> String {
        role.map { "\(resource):\($0.rawValue.lowercased())" } ?? resource
    }

    /// The names of all promoted roles of a resource, of which there are so many; nil for none.
    public static func promotions(of resource: ResourceName, _ count: Int?) -> [ResourceName] {
        let first = promoted(of: resource)
        return (0..<(count ?? 0)).map { $0 == 0 ? first : "\(first):\($0 + 1)" }
    }

    /// Whether a name is that of a promoted role.
    public static func isPromotion(_ name: ResourceName) -> Bool {
        let place = name.utf8.drop { $0 != separator }.dropFirst().prefix { $0 != separator }
        return place.elementsEqual(rolePlace.utf8)
    }

    private static let separator = UInt8(ascii: ":")

    /// What stands in the place of the node; no node has that name where there is such a role.
    static let rolePlace = "promoted"

    /// The resource that a copy, or the promoted role, is of; nil for any other name.
    public static func resource(ofCopy name: ResourceName) -> ResourceName? {
        guard let colon = name.utf8.firstIndex(of: separator) else { return nil }
        return String(name[..<colon])
    }

    /// The name of the configured resource that a unit belongs to.
    public static func configured(_ unit: ResourceName) -> ResourceName { resource(ofCopy: unit) ?? unit }

    /// Whether a name is that of a copy of a resource, or of its promoted role.
    public static func isCopy(_ name: ResourceName, of resource: ResourceName) -> Bool {
        name.utf8.count > resource.utf8.count && name.utf8.starts(with: resource.utf8)
            && Self.resource(ofCopy: name) == resource
    }

    /// The resources of which copies are among some units, each with one of these.
    ///
    /// For a while after a resource was cloned, or after that was taken back, it still runs as it did before.
    public static func copied(in names: some Sequence<ResourceName>) -> [ResourceName: ResourceName] {
        var result: [ResourceName: ResourceName] = [:]
        for name in names { if let resource = resource(ofCopy: name) { result[resource] = name } }
        return result
    }
}
