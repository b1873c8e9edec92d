import Primitives

extension ClusterConfiguration {
    /// Clones a resource or a group, or changes how it is cloned.
    ///
    /// - Parameters:
    ///   - clone: The clone.
    ///   - isNew: Whether the resource is new too, so that nothing runs under its name yet.
    /// - Throws: when there is nothing of that name, or its copies would begin to differ.
    mutating func add(_ clone: ResourceClone, isNew: Bool = false) throws(EditError) {
        let known = clones?.first { $0.resource == clone.resource }
        // Creating a virtual IP again would not help; the validation has the remedy.
        if !isNew, resource(named: clone.resource)?.isAddress != true, (clone.unique == true) != (known?.unique == true)
        {
            throw .copiesDiffer(clone.resource)
        }
        if known == nil, groups?.contains(where: { $0.name == clone.resource }) != true {
            _ = try position(of: clone.resource, in: resources)
        }
        clones.orEmpty.store(clone, by: \.resource)
    }

    /// Ends a clone; the resource or the group goes on running on one node.
    mutating func removeClone(_ name: ResourceName) throws(EditError) {
        let list = clones ?? []
        guard let clone = list.first(where: { $0.resource == name || $0.name == name }) else {
            throw .unknown(.clone, name, known: list.map(\.name))
        }
        if clone.unique == true { throw .copiesDiffer(clone.resource) }
        forgetClone(of: clone.resource)
    }

    /// Refuses another configuration in which what runs now would be known by other names: an agent that starts meanwhile would
    /// not find it.
    func checkCopies(of other: ClusterConfiguration) throws(EditError) {
        let (before, after) = (uniquelyCloned, other.uniquelyCloned)
        let names = Set(resources.map(\.name)).intersection(other.resources.map(\.name))
        if let name = before.symmetricDifference(after).intersection(names).min() { throw .copiesDiffer(name) }
    }

    private var uniquelyCloned: Set<ResourceName> {
        Set((clones ?? []).filter { $0.unique == true }.map(\.resource))
    }

    /// Takes the clone of a resource or a group that is deleted away.
    mutating func forgetClone(of resource: ResourceName) {
        clones.orEmpty.removeAll { $0.resource == resource }
    }
}
