import ClusterModel
import Primitives
import ReplicatedState

/// Changes the virtual IPs, groups and location constraints that stand for one node's VRRP instances.
struct AddressSetEditor {
    private(set) var configuration: ClusterConfiguration
    let node: NodeName
    /// The nodes on which keepalived ran.
    let peers: [NodeName]

    /// Whether the addresses form one group or resource that has no others.
    func hasOnly(_ set: AddressSet) -> Bool {
        let targets: [ResourceName] = configuration.placementTargets(of: set.addresses)
        return targets.count == 1 && configuration.members(of: targets[0]).count == set.members.count
    }

    /// As in VRRP, the other nodes serve an instance until their files lack it too.
    mutating func withdraw(_ set: AddressSet) throws(EditError) {
        for target in configuration.placementTargets(of: set.addresses) {
            setScore(.minusInfinity, of: target, tiedAt: set.score)
            let banned: [NodeName] = locations(of: target).filter { $0.score == .minusInfinity }.map(\.node)
            guard peers.allSatisfy({ banned.contains($0) || configuration.node(named: $0) == nil }) else { continue }
            for member in configuration.members(of: target) { try edit(.deleteResource(member)) }
        }
    }

    /// `former` is nil for an instance that this node did not have.
    mutating func update(from former: AddressSet?, to set: AddressSet) throws(EditError) {
        guard former != set else { return }
        let known: Set<IPAddress> = former?.addresses ?? []
        let isNew: Bool = configuration.resources(at: known.union(set.addresses)).isEmpty
        var dropped: [Resource] = configuration.resources(at: known.subtracting(set.addresses))
        for member in set.members where member.virtualIP != former?.virtualIP(at: member.virtualAddress) {
            guard var virtual: VirtualIP = member.virtualIP else { continue }
            let siblings: [Resource] = configuration.resources(at: known.union(set.addresses))
            // As in the import, an interface that differs between the nodes is left out; each then uses the subnet.
            if siblings.first?.virtualIP.map({ $0.interface == nil }) == true { virtual.interface = nil }
            var existing: Resource? = siblings.first { $0.virtualAddress == virtual.address }
            if let shared: VirtualIP = existing?.virtualIP, shared.interface != virtual.interface {
                virtual.interface = nil
            }
            if existing == nil, known.count == 1 { existing = dropped.popLast() }
            if var existing {
                existing.kind = .virtualIP(virtual)
                try edit(.replaceResource(existing))
                continue
            }
            var added: Resource = member
            (added.name, added.kind) = (freeName(member.name), .virtualIP(virtual))
            if let last: Resource = siblings.last { added.stickiness = last.stickiness }
            try edit(.createResource(added))
            if let sibling: Resource = siblings.first { try join(added.name, to: sibling.name, as: set.name) }
        }
        for resource in dropped { try edit(.deleteResource(resource.name)) }
        guard var target: ResourceName = configuration.placementTargets(of: set.addresses).first else { return }
        if let group: ResourceGroup = configuration.group(named: target), group.resources.count == 1 {
            let member: Resource? = configuration.resource(named: group.resources[0])
            try edit(.removeFromGroup(group: target, resources: []))
            // The address stands for the instance now, so it keeps what it has inherited.
            if let member { try edit(.replaceResource(member)) }
            target = group.resources[0]
        }
        if isNew {
            for other in configuration.nodes where other.role.runsResources {
                store(other.name == node ? set.score : .minusInfinity, of: target, on: other.name)
            }
        } else if former?.score != set.score {
            setScore(set.score, of: target, tiedAt: former?.score ?? set.score)
        }
        if former?.stickiness != set.stickiness { setStickiness(of: target, like: set) }
    }

    private mutating func edit(_ edit: ConfigurationEdit) throws(EditError) {
        configuration = try configuration.applying(edit)
    }

    private mutating func join(_ added: ResourceName, to sibling: ResourceName, as name: String) throws(EditError) {
        if let group: ResourceGroup = configuration.group(with: sibling) {
            return try edit(.addToGroup(group: group.name, resources: [added], place: .end))
        }
        var group: ResourceGroup = ResourceGroup(name: freeName(name), resources: [sibling, added])
        group.ordered = false
        configuration.groups = (configuration.groups ?? []) + [group]
        // They must outlast the first address.
        for index in configuration.locations.indices where configuration.locations[index].resource == sibling {
            configuration.locations[index].group = group.name
        }
        func follow<Attachment: ResourceAttachment>(_ list: inout [Attachment]?) {
            list = list?.map { original in
                var attachment: Attachment = original
                attachment.resources = original.resources.map { $0 == sibling ? group.name : $0 }
                return attachment
            }
        }
        follow(&configuration.checks)
        follow(&configuration.notifyScripts)
    }

    private func locations(of target: ResourceName) -> [LocationConstraint] {
        configuration.locations.filter { $0.resource == configuration.firstMember(of: target) }
    }

    /// Equal priorities have no constraints, so the other nodes first get theirs.
    private mutating func setScore(_ score: Score, of target: ResourceName, tiedAt tie: Score) {
        let present: [LocationConstraint] = locations(of: target)
        if present.allSatisfy({ $0.score == .minusInfinity }) {
            for peer in peers where configuration.node(named: peer) != nil && !present.map(\.node).contains(peer) {
                store(tie, of: target, on: peer)
            }
        }
        store(score, of: target, on: node)
    }

    private mutating func store(_ score: Score, of target: ResourceName, on node: NodeName) {
        let first: ResourceName = configuration.firstMember(of: target)
        if let index: Int = configuration.locations.firstIndex(where: { $0.resource == first && $0.node == node }) {
            configuration.locations[index].score = score
            return
        }
        var location: LocationConstraint =
            LocationConstraint(id: "location-\(first)-\(node)", resource: first, node: node, score: score)
        location.group = first == target ? nil : target
        configuration.locations.append(location)
    }

    /// The node with the highest priority decides about preemption.
    private mutating func setStickiness(of target: ResourceName, like set: AddressSet) {
        guard locations(of: target).allSatisfy({ $0.score <= set.score }) else { return }
        for index in configuration.resources.indices {
            let address: IPAddress? = configuration.resources[index].virtualAddress
            guard let member: Resource = set.members.first(where: { $0.virtualAddress == address }) else { continue }
            configuration.resources[index].stickiness = member.stickiness
        }
    }

    private func freeName(_ stem: String) -> String {
        let taken: [String] = configuration.resources.map(\.name) + (configuration.groups ?? []).map(\.name)
        var (name, counter): (String, Int) = (stem, 1)
        while taken.contains(name) {
            counter += 1
            name = "\(stem)-\(counter)"
        }
        return name
    }
}
