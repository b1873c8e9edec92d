import ConfigurationSchema
import LoadBalancerModel
import Primitives

extension ClusterConfiguration {
    /// This configuration with one change made; nothing is changed when it cannot be.
    ///
    /// The result has no problem that this configuration does not have, so that one that is bad already can be mended
    /// step by step.
    public func applying(_ edit: ConfigurationEdit) throws(EditError) -> ClusterConfiguration {
        var copy = self
        try copy.make(edit)
        copy.reattach(after: edit, of: self)
        copy.pruneSyncRecord()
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
        case .replaceResource(let resource): try replace(resource, in: \.resources)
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
        case .addLocation(let resource, let node, let score, let id, let discovery):
            try addLocation(resource, node, score, id, discovery)
        case .addLocationRule(let rule): try addLocationRule(rule)
        case .addColocation: if let constraint = ColocationConstraint(edit) { try add(constraint) }
        case .addOrder(let first, let then, let kind, let symmetrical, let id, let action, let thenAction, let all):
            try addOrder((first, action), (then, thenAction), kind, symmetrical: symmetrical, requireAll: all, id)
        case .addOrderSet(let constraint): try addOrderSet(constraint)
        case .addColocationSet(let constraint): try addColocationSet(constraint)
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
        locations.removeAll { $0.resource == name }
        locationRules.orEmpty.removeAll { $0.resource == name }
        colocations.removeAll { $0.resource == name || $0.with == name }
        orders.orEmpty.removeAll { $0.first == name || $0.then == name }
        forgetInSets(name)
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
        for name in names.flatMap(members) {
            let at = try position(of: name, in: resources)
            resources[at].enabled = enabled
            if enabled { resources[at].staysUnpromoted = nil }
        }
    }

    private mutating func setManaged(_ names: [ResourceName], _ managed: Bool) throws(EditError) {
        for name in names.flatMap(members) { resources[try position(of: name, in: resources)].managed = managed }
    }

    /// A group goes where its first member goes.
    private mutating func addLocation(
        _ name: ResourceName,
        _ node: NodeName,
        _ score: Score,
        _ id: String?,
        _ discovery: ResourceDiscovery?
    ) throws(EditError) {
        let resource = firstMember(of: name)
        _ = try position(of: resource, in: resources)
        _ = try position(of: node, in: nodes)
        let id = id ?? "location-\(resource)-\(node)-\(score)"
        var constraint = LocationConstraint(id: id, resource: resource, node: node, score: score)
        constraint.discovery = discovery
        locations.store(constraint) { [$0.resource, $0.node] }
    }

    private mutating func replace(_ changed: [Resource], _ clone: ResourceClone?) throws(EditError) {
        for resource in changed { try replace(resource, in: \.resources) }
        if let clone { try add(clone) }
    }

    /// A group follows with its first member; who follows a group is with its last one, and so comes after all.
    ///
    /// - Parameter wanted: The constraint; without an id it gets one.
    /// - Throws: when it names what does not exist, or there is one about the same two.
    private mutating func add(_ wanted: ColocationConstraint) throws(EditError) {
        var constraint = wanted
        constraint.resource = firstMember(of: wanted.resource)
        constraint.with = members(of: wanted.with).last ?? wanted.with
        _ = try position(of: constraint.resource, in: resources)
        _ = try position(of: constraint.with, in: resources)
        let names = (constraint.followerText, constraint.primaryText)
        if let other = colocations.first(where: { ($0.followerText, $0.primaryText) == names }) {
            throw .constraintExists(id: other.id)
        }
        if wanted.id.isEmpty {
            constraint.id = freeID("colocation-\(constraint.resource)-\(constraint.with)-\(constraint.score)")
        }
        colocations.append(constraint)
    }

    private mutating func deleteConstraint(_ id: String) throws(EditError) {
        let known = constraintIDs
        guard known.contains(id) else { throw .unknown(.constraint, id, known: known) }
        for section in ConfigurationSection.constraints {
            section.store(section.objects(self).filter { $0.name != id }, &self)
        }
    }

    /// The ids of all constraints.
    var constraintIDs: [String] { ConfigurationSection.constraints.flatMap { $0.objects(self).map(\.name) } }

    /// A name for a constraint that an operator gave none.
    func freeID(_ name: String) -> String {
        let taken = Set(constraintIDs)
        var (id, number) = (name, 1)
        while taken.contains(id) {
            number += 1
            id = "\(name)-\(number)"
        }
        return id
    }
}

extension ColocationConstraint {
    /// What an edit adds, without an id where it gives none; nil for any other edit.
    fileprivate init?(_ edit: ConfigurationEdit) {
        guard
            case .addColocation(let resource, let with, let score, let id, let withRole, let influence, let role) = edit
        else { return nil }
        self.init(id: id ?? "", resource: resource, with: with, score: score)
        (self.role, self.withRole, self.influence) = (role, withRole, influence)
    }
}
