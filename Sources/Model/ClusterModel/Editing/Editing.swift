import ConfigurationSchema
import LoadBalancerModel
import Primitives

extension ClusterConfiguration {
    /// This configuration with one change made; nothing is changed when it cannot be.
    ///
    /// The result has no problem that this configuration does not have, so that one that is bad already can be mended
    /// step by step.
    public func applying(_ edit: ConfigurationEdit) throws(EditError) -> ClusterConfiguration {
        guard let repeated: RepeatedConstraint = RepeatedConstraint(edit, in: self) else {
            return try applyingAsNew(edit)
        }
        return (try? validating(repeated.configuration)) ?? self
    }

    func applyingAsNew(_ edit: ConfigurationEdit) throws(EditError) -> ClusterConfiguration {
        let changed: ClusterConfiguration = try edited(by: edit)
        do throws(EditError) {
            return try validating(changed)
        } catch {
            guard let result: ClusterConfiguration = applyingWithPinnedConstraints(edit, changed) else { throw error }
            return result
        }
    }

    /// A constraint that cannot follow its group stays on its member, as when its other resource joins the group.
    private func applyingWithPinnedConstraints(
        _ edit: ConfigurationEdit,
        _ changed: ClusterConfiguration
    ) -> ClusterConfiguration? {
        if case .replaceAll = edit { return nil }
        let groups: Set<ResourceName> = ReferenceResolver(self).groups(differingIn: ReferenceResolver(changed))
        var pinned: Set<String> = Set(constraints.filter { !groups.isDisjoint(with: $0.subjects) }.map(\.id))
        func attempt(_ ids: Set<String>) -> ClusterConfiguration? {
            try? validating(pinningConstraints(ids).edited(by: edit))
        }
        guard !pinned.isEmpty, var result: ClusterConfiguration = attempt(pinned) else { return nil }
        for id in pinned.sorted() {
            guard let better: ClusterConfiguration = attempt(pinned.subtracting([id])) else { continue }
            pinned.remove(id)
            result = better
        }
        return result
    }

    /// Edits see the constraints as they were written, so those of a group outlast its members.
    private func edited(by edit: ConfigurationEdit) throws(EditError) -> ClusterConfiguration {
        var copy: ClusterConfiguration = asWritten
        try copy.make(edit)
        copy.resolveMembers()
        copy.pruneGroupMeta()
        copy.reattach(after: edit, of: self)
        copy.pruneSyncRecord()
        return copy
    }

    private func validating(_ copy: ClusterConfiguration) throws(EditError) -> ClusterConfiguration {
        let alike = listenersAlike(in: copy)
        let after = copy.validate(sparing: alike.there, RuleValidation(copy, comparedWith: self, awaitsFiles: false))
        if after.isEmpty { return copy }
        let before = validate(sparing: alike.here, RuleValidation(self, comparedWith: nil, awaitsFiles: false))
        // By text, because an element's index changes when an earlier one is deleted.
        let known: Set<String> = Set(before.map(\.description))
        let added = after.filter { !known.contains($0.description) }
        if !added.isEmpty { throw .invalid(added) }
        return copy
    }

    /// Where listeners stand that are the same in another configuration, and where they do there: they are as good or as bad
    /// in both.
    private func listenersAlike(in other: ClusterConfiguration) -> (here: Set<Int>, there: Set<Int>) {
        let places = Dictionary(listeners.enumerated().map { ($1.name, $0) }, uniquingKeysWith: { first, _ in first })
        var (here, there): (Set<Int>, Set<Int>) = ([], [])
        for (index, listener) in other.listeners.enumerated() {
            guard let place = places[listener.name], listeners[place] == listener else { continue }
            here.insert(place)
            there.insert(index)
        }
        return (here, there)
    }

    private mutating func make(_ edit: ConfigurationEdit) throws(EditError) {
        switch edit {
        case .setProperty(let property): set(try property.checked())
        case .setStandby(let names, let standby): try setStandby(names, standby)
        case .setMaintenance(let names, let maintenance): try setMaintenance(names, maintenance)
        case .addNode(let node): try add(node)
        case .removeNode(let name): try removeNode(name)
        case .setRole(let name, let role): nodes[try position(of: name, in: nodes)].role = role
        case .setAddresses(let addresses): try setAddresses(addresses)
        case .setAttributes(let name, let values): try setAttributes(of: name, values)
        case .setNodeUtilization(let name, let values): try setUtilization(ofNode: name, values)
        case .createResource(let resource): try create(resource, in: \.resources)
        case .replaceResource(let resource): try replace([resource], nil)
        case .replaceResources(let changed, let clone): try replace(changed, clone)
        case .deleteResource(let name): for member in members(of: name) { try deleteResource(member) }
        case .setEnabled(let names, let enabled): try setEnabled(names, enabled)
        case .setManaged(let names, let managed): try setManaged(names, managed)
        case .setResourceUtilization(let name, let values): try setUtilization(ofResource: name, values)
        case .addToGroup(let group, let resources, let place): try addToGroup(group, resources, place)
        case .removeFromGroup(let group, let resources): try removeFromGroup(group, resources)
        case .cloneResource(let clone): try add(clone)
        case .createClone(let resource, let clone):
            try create(resource, in: \.resources)
            try add(clone, isNew: true)
        case .uncloneResource(let name): try removeClone(name)
        case .addLocation, .addLocationRule, .addColocation, .addOrder, .addOrderSet, .addColocationSet:
            try addConstraint(edit)
        case .deleteConstraint(let id): try deleteConstraint(id)
        case .nodeCheck(let edit): try change(edit)
        case .notifyScript(let edit): try change(edit)
        case .createFenceDevice(let device): try create(try unmasking(device), in: \.fenceDevices)
        case .replaceFenceDevice(let device): try replace(try unmasking(device), in: \.fenceDevices)
        case .deleteFenceDevice(let name): fenceDevices.remove(at: try position(of: name, in: fenceDevices))
        case .setFenceDevices(let names, let enabled): try setFenceDevices(names, enabled)
        case .addFencingLevel(let level): try addFencingLevel(level)
        case .removeFencingLevels(let node, let number): try removeFencingLevels(of: node, number)
        case .createListener(let listener): try createListener(listener)
        case .replaceListener(let listener): try replace(keepingDrains(keepingKey(listener)), in: \.listeners)
        case .deleteListener(let name): try deleteListener(name)
        case .storeListener(let listener, let files): try storeListener(listener, files: files)
        case .storeRuleFiles(let files): storeFiles(files)
        case .removeRuleFile(let path): try removeFile(path)
        case .storeUser(let list, let user): try storeUser(user, in: list)
        case .removeUser(let list, let user): try removeUser(user, from: list)
        case .storeAlert(let alert): try storeAlert(alert)
        case .deleteAlerts(let names, let recipients): try deleteAlerts(names, recipients: recipients)
        case .addServer(let name, let server):
            let at = try position(of: name, in: listeners)
            try listeners[at].add(server)
        case .replaceServer(let name, let server):
            let at = try position(of: name, in: listeners)
            listeners[at].servers[try listeners[at].position(ofServer: server.name)] = server
        case .removeServer(let name, let server):
            let at = try position(of: name, in: listeners)
            listeners[at].servers.remove(at: try listeners[at].position(ofServer: server))
        case .setServer(let name, let server, let weight, let state):
            let at = try position(of: name, in: listeners)
            try listeners[at].set(server, weight: weight, state: state)
        case .drainServer(let name, let server, let drain): try drainServer(server, of: name, drain)
        case .drainServers(let name, let listeners, let order): try drain(name, in: listeners, order)
        case .undrainServers(let name, let listeners): try undrain(name, in: listeners)
        case .replaceAll(let configuration): self = try merging(configuration)
        }
    }

    private mutating func drainServer(_ server: String, of listener: String, _ drain: ServerDrain) throws(EditError) {
        let at: Int = try position(of: listener, in: listeners)
        let index: Int = try listeners[at].position(ofServer: server)
        listeners[at].servers[index].state = .drain
        listeners[at].servers[index].drain = drain
    }

    private mutating func setStandby(_ names: [NodeName], _ standby: Bool) throws(EditError) {
        for name in names { nodes[try position(of: name, in: nodes)].standby = standby }
    }

    private mutating func setMaintenance(_ names: [NodeName], _ maintenance: Bool) throws(EditError) {
        for name in names { nodes[try position(of: name, in: nodes)].maintenance = maintenance }
    }

    private mutating func setAddresses(_ addresses: [NodeName: [IPAddress]]) throws(EditError) {
        for (name, list) in addresses.sorted(by: { $0.key < $1.key }) {
            nodes[try position(of: name, in: nodes)].addresses = list
        }
    }

    private mutating func add(_ node: Node) throws(EditError) {
        try create(node, in: \.nodes)
        nodes.sort { $0.id < $1.id }
    }

    private mutating func removeNode(_ name: NodeName) throws(EditError) {
        let at = try position(of: name, in: nodes)
        if nodes.count == 1 { throw .lastNode(name) }
        nodes.remove(at: at)
        locations.removeAll { $0.node == name }
        // An empty host list would turn the device into one that is asked for its nodes.
        fenceDevices.removeAll { $0.isOnlyFor(name) }
        for index in fenceDevices.indices { fenceDevices[index].targets[name] = nil }
        fencingLevels.orEmpty.removeAll { $0.node == name }
        forgetServerNode(name)
    }

    private mutating func deleteResource(_ name: ResourceName) throws(EditError) {
        resources.remove(at: try position(of: name, in: resources))
        deleteConstraints(naming: name)
        forgetMember(name)
        forgetClone(of: name)
        forgetService(name)
    }

    /// Servers go on without the resource that was theirs.
    private mutating func forgetService(_ name: ResourceName) {
        for listener in listeners.indices {
            for server in listeners[listener].servers.indices where listeners[listener].servers[server].resource == name
            {
                listeners[listener].servers[server].resource = nil
            }
        }
    }

    private mutating func setEnabled(_ names: [ResourceName], _ enabled: Bool) throws(EditError) {
        for name in names {
            for member in members(of: name) { _ = try position(of: member, in: resources) }
            if group(named: name) != nil {
                setMeta(GroupMeta.targetRole, to: enabled ? nil : GroupMeta.stopped, ofGroup: name)
                continue
            }
            let index: Int = try position(of: firstMember(of: name), in: resources)
            resources[index].enabled = enabled
            if enabled { resources[index].staysUnpromoted = nil }
            claimMeta(GroupMeta.targetRole, for: resources[index].name)
        }
    }

    /// As in pcs, this sets the attribute on each member, and only ends a group's own.
    private mutating func setManaged(_ names: [ResourceName], _ managed: Bool) throws(EditError) {
        for name in names {
            if managed, group(named: name) != nil { setMeta(GroupMeta.isManaged, to: nil, ofGroup: name) }
            for member in members(of: name) {
                resources[try position(of: member, in: resources)].managed = managed
                claimMeta(GroupMeta.isManaged, for: member)
            }
        }
    }

    private mutating func replace(_ changed: [Resource], _ clone: ResourceClone?) throws(EditError) {
        for resource in changed {
            let former: Resource = resources[try position(of: resource.name, in: resources)]
            try replace(resource, in: \.resources)
            claimChangedMeta(since: former)
        }
        if let clone { try add(clone) }
    }
}
