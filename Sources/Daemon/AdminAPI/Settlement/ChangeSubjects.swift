public import ClusterModel
public import Primitives

/// Finds the resources that a change is about; `--wait` holds them to account even if they were broken before.
public enum ChangeSubjects {
    /// The resources that the requests name, and those that were created, changed or deleted.
    public static func of(
        _ requests: [AdminRequest],
        before: ClusterConfiguration?,
        after: ClusterConfiguration
    ) -> Set<ResourceName> {
        var names: [ResourceName] = requests.map(\.withoutChecks).flatMap(named)
        // Without an edit of its own, a difference is another operator's.
        if let before, requests.contains(where: { if case .edit = $0.withoutChecks { true } else { false } }) {
            let earlier: Set<Resource> = Set(before.resources)
            names += after.resources.filter { !earlier.contains($0) }.map(\.name)
            names += Set(before.resources.map(\.name)).subtracting(after.resources.map(\.name))
            names += (after.clones ?? []).filter { before.clones?.contains($0) != true }.map(\.resource)
        }
        return Set(
            names.flatMap { name -> [ResourceName] in
                let cloned: ResourceName? = after.clones?.first { $0.name == name }?.resource
                return after.members(of: cloned ?? UnitName.resource(ofCopy: name) ?? name)
            }
        )
    }

    private static func named(by request: AdminRequest) -> [ResourceName] {
        switch request {
        case .edit(.setEnabled(let names, _), _), .edit(.setManaged(let names, _), _): names
        case .edit(.replaceResource(let resource), _): [resource.name]
        case .edit(.replaceResources(let resources, _), _): resources.map(\.name)
        case .move(let name, _, _), .ban(let name, _, _), .clear(let name), .clearOnNode(let name, _): [name]
        case .cleanup(let name?, _), .refresh(let name?, _): [name]
        default: []
        }
    }
}
