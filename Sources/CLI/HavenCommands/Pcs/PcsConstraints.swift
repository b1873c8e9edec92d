import AdminAPI
import ClusterModel
import Placement
import Primitives

/// Adds constraints, and answers those that are common with Pacemaker but have no meaning in Haven.
struct PcsConstraints {
    private let session: Session
    private let configuration: ClusterConfiguration

    init(_ session: Session) throws(CommandFailure) {
        self.session = session
        configuration = try session.configuration().0
    }

    /// Whether a constraint names a fence device, in which case a note says why it is not stored.
    func skipsFenceDevice(among names: [String]) -> Bool {
        guard let device: String = names.first(where: configuration.isFenceDevice) else { return false }
        session.note([
            "the constraint is not needed and not stored: \(device) is a fence device, which runs on no particular "
                + "node. The leader uses it, and hands over before it is fenced itself, so every voter must be able "
                + "to reach the devices of the other nodes"
        ])
        return true
    }

    /// The two sides of a colocation; an optional one may name the same group twice.
    func colocated(_ dependent: String, with primary: String, score: Score) -> (String, String) {
        let wanted: ColocationConstraint = .init(id: "", resource: dependent, with: primary, score: score)
        guard score != .infinity, let own = configuration.level5SelfColocation(wanted) else {
            return (dependent, primary)
        }
        return (own.resource, own.with)
    }

    /// Adds a location rule; one that turns probes off for a node becomes a constraint on that node.
    func add(_ rule: LocationRule) throws(CommandFailure) {
        guard rule.discovery == .never, rule.role == nil, rule.scoreAttribute == nil,
            case .compares("#uname", .equal, .text(let node), _) = rule.rule
        else { return try session.edit(.addLocationRule(rule)) }
        let id: String? = rule.id.isEmpty ? nil : rule.id
        try session.edit(
            .addLocation(resource: rule.resource, node: node, score: rule.score, id: id, discovery: .never)
        )
    }

    /// Whether an order of two starts is left out because the first resource must run with the second.
    ///
    /// In Haven a mandatory colocation also orders: the dependent starts after its primary.
    ///
    /// - Throws: how to state it, if the order is not optional.
    func skipsOrder(_ first: String, then: String, kind: OrderKind) throws(CommandFailure) -> Bool {
        let (firsts, thens): ([ResourceName], [ResourceName]) =
            (configuration.members(of: first), configuration.members(of: then))
        let opposite: ColocationConstraint? = configuration.colocations.first {
            $0.score == .infinity && $0.role == nil && firsts.contains($0.resource) && thens.contains($0.with)
        }
        guard let opposite, kind != .serialize else { return false }
        if configuration.startsEarly(first, colocatedWith: then) {
            session.note(["the order is not stored: their colocation already starts \(first) before \(then)"])
            return true
        }
        let reason: String = "\(first) must run with \(then), and therefore starts after it"
        let remedy: String =
            isCloned(thens)
            ? Self.cloneRemedy
            : "to start \(first) first, \(Self.reversal(of: opposite.id, "\(then) with \(first)"))"
        guard kind == .optional else {
            throw CommandFailure(.failed, "the order creates a cycle: \(reason); \(remedy)")
        }
        session.note(["the optional order is not stored: \(reason); \(remedy)"])
        return true
    }

    /// Adds a mandatory colocation, in place of the optional order that says the opposite.
    func add(mandatory colocation: ConfigurationEdit, of dependent: String, with primary: String) throws(CommandFailure)
    {
        let (firsts, thens): ([ResourceName], [ResourceName]) =
            (configuration.members(of: dependent), configuration.members(of: primary))
        let opposite: OrderConstraint? = configuration.orders?.first {
            $0.firstAction == .start && $0.thenAction == .start && $0.kind != .serialize
                && firsts.contains($0.first) && thens.contains($0.then)
        }
        guard let opposite else { return try session.edit(colocation) }
        if configuration.startsEarly(dependent, colocatedWith: primary) {
            try session.edit(together: [.deleteConstraint(id: opposite.id), colocation])
            return session.note(["the order \(opposite.id) is deleted: the colocation starts \(dependent) first too"])
        }
        let reason: String = "a resource starts after the one that it must run with"
        guard opposite.kind == .optional else {
            let remedy: String =
                isCloned(thens)
                ? "\(Self.cloneRemedy): haven constraint delete \(opposite.id)"
                : "keep the two together with: haven constraint colocation add \(primary) with \(dependent)"
            throw CommandFailure(
                .failed,
                "the colocation creates a cycle with \(opposite.id), because \(reason); \(remedy)"
            )
        }
        try session.edit(together: [.deleteConstraint(id: opposite.id), colocation])
        session.note(["the optional order \(opposite.id) is deleted, because \(reason): \(dependent) after \(primary)"])
    }

    /// Reversing the colocation would confine a clone to the one node of its primary.
    private static let cloneRemedy: String =
        "the clone runs on other nodes too, so it does not need the order (a service that binds a virtual IP needs "
        + "net.ipv4.ip_nonlocal_bind=1)"

    private func isCloned(_ resources: [ResourceName]) -> Bool {
        resources.contains { configuration.clone(of: $0) != nil }
    }

    private static func reversal(of id: String, _ pair: String) -> String {
        "reverse the colocation: haven constraint delete \(id), then haven constraint colocation add \(pair)"
    }
}

extension Session {
    /// The configuration, with the preferences that moves have left among its location constraints.
    func configurationWithMoves() throws(CommandFailure) -> ClusterConfiguration {
        var result: ClusterConfiguration = try configuration().0
        for unit in isStaged ? [] : (try? status().resources) ?? [] {
            let resource: ResourceName = unit.copy?.resource ?? unit.name
            for order in unit.orders ?? [] {
                guard let score: Score = order.score else { continue }
                let name: ResourceName = order.group ?? resource
                let left: LocationConstraint = .init(
                    id: "cli-prefer-\(name)",
                    resource: name,
                    node: order.node,
                    score: score
                )
                result.locations.append(result.resolving(left))
            }
        }
        return result
    }

    /// Points to the bans and temporary moves, which pcs lists among the location constraints.
    func noteBans() {
        let resources: [ResourceView] = ((try? status().resources) ?? []).filter { $0.orders?.isEmpty == false }
        let names: [ResourceName] = Set(resources.map { $0.copy?.clone ?? $0.group ?? $0.name }).sorted()
        if names.isEmpty { return }
        note([
            "bans or temporary moves also apply to \(names.joined(separator: ", ")); haven status shows them, and "
                + "haven resource clear ends them"
        ])
    }
}
