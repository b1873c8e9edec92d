public import ClusterModel
import LoadBalancerModel
import Primitives
import RuleLanguage

/// An object that a command would create, and that the configuration has already.
public struct ExistingObject: Hashable, Sendable {
    /// Its kind and name.
    public let label: String
    /// What the command would have made different.
    ///
    /// Secrets cannot be compared.
    public let differences: [String]

    /// States both.
    public init(_ label: String, differences: [String] = []) {
        self.label = label
        self.differences = differences
    }

    /// Compares a configuration with the one in which `replace` has put the wanted object.
    public init(_ label: String, in current: ClusterConfiguration, replace: (inout ClusterConfiguration) -> Void) {
        var wanted: ClusterConfiguration = current
        replace(&wanted)
        self.init(label, differences: ConfigurationDifference.between(current, wanted).map(\.description))
    }

    /// Nil if the edit creates something new, or nothing.
    ///
    /// What other commands add to an object afterwards is not compared: operator state, utilization, servers and rules.
    init?(createdBy edit: ConfigurationEdit, in current: ClusterConfiguration) {
        let found: ExistingObject? =
            switch edit {
            case .createResource(let resource): Self.resource(resource, clone: nil, current)
            case .createClone(let resource, let clone): Self.resource(resource, clone: clone, current)
            case .cloneResource(let clone), .replaceResources(_, let clone?): Self.clone(clone, current)
            case .createFenceDevice(let device): Self.device(device, current)
            case .addFencingLevel(let level): Self.level(level, current)
            case .createListener(let listener): Self.listener(listener, current)
            case .addServer(let listener, let server): Self.server(server, of: listener, current)
            case .storeUser(let list, let user): Self.user(user, of: list, current)
            case .addLocation, .addLocationRule, .addColocation, .addColocationSet, .addOrder, .addOrderSet:
                Self.constraint(edit, current)
            default: nil
            }
        guard let found else { return nil }
        self = found
    }

    /// The alert with the same id or, if the new one was not given any, with the same agent and options.
    public init?(_ new: Alert, isNamed: Bool, in current: ClusterConfiguration) {
        let found: Int? = current.alerts?.firstIndex { old in
            isNamed ? old.name == new.name : old.path == new.path && old.settings == new.masked.settings
        }
        guard let index: Int = found, let old: Alert = current.alerts?[index] else { return nil }
        self.init("alert \"\(old.name)\"", in: current) { wanted in
            wanted.alerts?[index].path = new.path
            wanted.alerts?[index].settings = new.masked.settings
        }
    }

    /// The recipient with the same id or, if the new one was not given any, with the same value.
    public init?(_ new: AlertRecipient, isNamed: Bool, of alert: Alert, in current: ClusterConfiguration) {
        guard let owner: Int = current.alerts?.firstIndex(where: { $0.name == alert.name }),
            let index: Int = alert.recipients.firstIndex(where: {
                isNamed ? $0.name == new.name : $0.value == new.value
            })
        else { return nil }
        self.init("recipient \"\(alert.recipients[index].name)\"", in: current) { wanted in
            wanted.alerts?[owner].recipients[index].value = new.value
            wanted.alerts?[owner].recipients[index].settings = new.masked.settings
        }
    }

    private static func resource(_ new: Resource, clone: ResourceClone?, _ current: ClusterConfiguration) -> Self? {
        guard let index: Int = current.resources.firstIndex(where: { $0.name == new.name }) else { return nil }
        let old: Resource = current.resources[index]
        return Self("resource \"\(new.name)\"", in: current) { wanted in
            var resource: Resource = new
            (resource.enabled, resource.managed, resource.staysUnpromoted) = (
                old.enabled, old.managed, old.staysUnpromoted
            )
            resource.utilization = old.utilization
            wanted.resources[index] = resource
            if let clone { wanted.clones = (wanted.clones ?? []).filter { $0.resource != clone.resource } + [clone] }
        }
    }

    private static func clone(_ new: ResourceClone, _ current: ClusterConfiguration) -> Self? {
        current.clones?.firstIndex { $0.resource == new.resource }.map { index in
            Self("the clone of \"\(new.resource)\"", in: current) { $0.clones?[index] = new }
        }
    }

    private static func device(_ new: FenceDevice, _ current: ClusterConfiguration) -> Self? {
        current.fenceDevices.firstIndex { $0.name == new.name }.map { index in
            Self("fence device \"\(new.name)\"", in: current) { wanted in
                wanted.fenceDevices[index] = new.masked
                wanted.fenceDevices[index].disabled = current.fenceDevices[index].disabled
            }
        }
    }

    private static func level(_ new: FencingLevel, _ current: ClusterConfiguration) -> Self? {
        current.fencingLevels?.firstIndex { $0.node == new.node && $0.number == new.number }.map { index in
            Self("fencing level \(new.number) of \"\(new.node)\"", in: current) { $0.fencingLevels?[index] = new }
        }
    }

    private static func listener(_ new: Listener, _ current: ClusterConfiguration) -> Self? {
        current.listeners.firstIndex { $0.name == new.name && $0.isPool == new.isPool }.map { index in
            Self("\(new.kindName) \"\(new.name)\"", in: current) { wanted in
                wanted.listeners[index] = new
                wanted.listeners[index].servers = current.listeners[index].servers
                wanted.listeners[index].rules = new.rules ?? current.listeners[index].rules
            }
        }
    }

    private static func server(_ new: Server, of name: String, _ current: ClusterConfiguration) -> Self? {
        guard let listener: Int = current.listeners.firstIndex(where: { $0.name == name }),
            let index: Int = current.listeners[listener].servers.firstIndex(where: { $0.name == new.name })
        else { return nil }
        let old: Server = current.listeners[listener].servers[index]
        return Self("server \"\(name)/\(new.name)\"", in: current) { wanted in
            var server: Server = new
            (server.state, server.drain) = (old.state, old.drain)
            wanted.listeners[listener].servers[index] = server
        }
    }

    private static func user(_ new: UserList.User, of name: String, _ current: ClusterConfiguration) -> Self? {
        guard let list: Int = current.userLists?.firstIndex(where: { $0.name == name }),
            let index: Int = current.userLists?[list].users.firstIndex(where: { $0.name == new.name })
        else { return nil }
        return Self("user \"\(name)/\(new.name)\"", in: current) { $0.userLists?[list].users[index] = new.masked }
    }

    /// Makes the edit on a configuration without constraints, which resolves groups and clones as a real one does.
    private static func constraint(_ edit: ConfigurationEdit, _ current: ClusterConfiguration) -> Self? {
        var bare: ClusterConfiguration = current
        for section in ConfigurationSection.constraints { section.store([], &bare) }
        guard let made: ClusterConfiguration = try? bare.applying(edit) else { return nil }
        func find<Constraint: ResourceConstraint>(
            _ list: WritableKeyPath<ClusterConfiguration, [Constraint]>,
            key: (Constraint) -> some Equatable
        ) -> Self? {
            guard var new: Constraint = made[keyPath: list].first else { return nil }
            let known: [Constraint] = current[keyPath: list]
            let named: Int? = identifies(edit) ? known.firstIndex { $0.id == new.id } : nil
            guard let index: Int = named ?? current.index(repeatedBy: new, in: known, key: key) else { return nil }
            new.id = known[index].id
            return Self("constraint \"\(new.id)\"", in: current) { $0[keyPath: list][index] = new }
        }
        let found: [Self?] = [
            find(\.locations) { [$0.resource, $0.node] },
            find(\.locationRules.orEmpty) { [$0.resource, "\($0.rule)", $0.role?.rawValue] },
            find(\.colocations) { $0.pair },
            find(\.colocationSets.orEmpty) { $0.sets.map(\.resources) },
            find(\.orders.orEmpty) { $0.steps },
            find(\.orderSets.orEmpty) { $0.sets.map { [$0.action.rawValue] + $0.resources } },
        ]
        return found.compactMap { $0 }.first
    }

    /// Whether the id of an edit's constraint identifies it; a generated id is only made unique by a number.
    private static func identifies(_ edit: ConfigurationEdit) -> Bool {
        switch edit {
        case .addLocationRule(let rule): !rule.id.isEmpty
        case .addColocationSet(let constraint): !constraint.id.isEmpty
        case .addOrderSet(let constraint): !constraint.id.isEmpty
        case .addColocation(_, _, _, let id, _, _, _), .addLocation(_, _, _, let id, _),
            .addOrder(_, _, _, _, let id, _, _, _):
            id != nil
        default: false
        }
    }
}
