import AdminAPI
import Balancing
import ClusterModel
import LoadBalancerModel
import Primitives
import Recovery
import ReplicatedState

/// Which client connections a change would affect: those to virtual IPs, of listeners, and to servers.
struct ConnectionForecast {
    private typealias Entry = ForecastEffects.Connections

    static let standbyReason: String = "its node enters standby"

    private let before: ClusterState
    private let after: ClusterState
    private let resources: ResourceForecast
    private let lost: Set<NodeID>

    init(from before: ClusterState, to after: ClusterState, _ resources: ResourceForecast, lost: Set<NodeID>) {
        self.before = before
        self.after = after
        self.resources = resources
        self.lost = lost
    }

    /// The virtual IPs that would keep their name and lose their address.
    var addressChanges: [ForecastEffects.AddressChange] {
        before.configuration.resources.compactMap { old in
            guard let address: IPAddress = old.heldAddress,
                let new: Resource = after.configuration.resources.first(where: { $0.name == old.name }),
                new.heldAddress != address
            else { return nil }
            return .init(resource: old.name, from: address, to: new.heldAddress)
        }
    }

    /// Virtual IPs first, then each listener with its servers.
    var entries: [ForecastEffects.Connections] {
        let listeners: [String: Listener] = Dictionary(after.configuration.listeners.map { ($0.name, $0) }) { $1 }
        return before.configuration.units.compactMap(entry(forAddressOf:))
            + before.configuration.listeners.flatMap { entries(of: $0, becoming: listeners[$0.name]) }
    }

    private func entry(forAddressOf unit: Resource) -> Entry? {
        guard let address: IPAddress = unit.heldAddress,
            let holder: NodeID = before.assignments[unit.name]?.node,
            !resources.transition.postponed.contains(unit.name)
        else { return nil }
        let successor: Resource? = after.configuration.resources.first { $0.heldAddress == address }
        let target: NodeID? = successor.flatMap { resources.places[$0.name] }
        var entry: Entry = Entry(.end, address: "\(address)", node: resources.name(holder), reason: "")
        if let target, target != holder {
            entry.reason = "the address moves from \(resources.name(holder)) to \(resources.name(target))"
        } else if target != nil {
            guard successor?.name != unit.name || resources.transition.restarts[unit.name] != nil else { return nil }
            (entry.outcome, entry.reason) = (.stall, "the address is removed and added again")
        } else {
            // In maintenance mode even a deleted resource keeps running.
            guard resources.places[unit.name] != holder || resources.transition.restarts[unit.name] != nil else {
                return nil
            }
            entry.reason = "no node would have the address"
        }
        return entry
    }

    private func entries(of old: Listener, becoming new: Listener?) -> [Entry] {
        guard let new else {
            let idle: String = old.mode == .http && !old.isPool ? ", and idle connections are closed" : ""
            let outcome: Entry.Outcome = old.endsSessionsOfReplacedServers ? .end : .finish
            return [Entry(outcome, listener: old.name, reason: "it is removed\(idle)")]
        }
        let binds: [Entry] = old.places.filter { !new.places.contains($0) }.map { place in
            Entry(.finish, listener: old.name, address: "\(place)", reason: "the bind is removed")
        }
        let successors: [String: Server] = Dictionary(new.servers.map { ($0.name, $0) }) { $1 }
        let returning: Server? = old.servers.first { server in
            guard let successor: Server = successors[server.name] else { return false }
            return successor.endsBackupSessions(
                from: condition(of: server, old, in: before).status,
                to: condition(of: successor, new, in: after)
            )
        }
        let writer: (former: String, next: String)? = writerChange(of: old, becoming: new)
        return binds
            + old.servers.compactMap { server in
                var fate: (Entry.Outcome, String)? = fate(of: server, becoming: successors[server.name], in: new)
                if let returning, fate?.0 != .end, successors[server.name]?.isBackup == true {
                    fate = (.end, "\(returning.name) returns, with on-marked-up shutdown-backup-sessions")
                }
                if let writer, fate?.0 != .end, server.name == writer.former {
                    fate = (.end, "\(writer.next) becomes the active server")
                }
                return fate.map { Entry($0, listener: old.name, server: server.name, reason: $1) }
            }
    }

    /// How a standby or its end changes the active server of a pool with one server and backups.
    private func writerChange(of old: Listener, becoming new: Listener) -> (former: String, next: String)? {
        guard new.isActiveBackup else { return nil }
        var watch: ActiveServerWatch = ActiveServerWatch()
        func update(to listener: Listener, in state: ClusterState) -> [Int] {
            var members: [ActiveServerWatch.Member] = listener.servers.map { server in
                .init(
                    server.name,
                    .init(condition(of: server, listener, in: state), isBackup: server.isBackup),
                    isAwaited: [before, after].contains { condition(of: server, listener, in: $0).node == .standby }
                )
            }
            return watch.update(&members)
        }
        _ = update(to: old, in: before)
        guard let former: String = watch.active, !update(to: new, in: after).isEmpty else { return nil }
        return watch.active.map { (former, $0) }
    }

    private func fate(of old: Server, becoming new: Server?, in listener: Listener) -> (Entry.Outcome, String)? {
        let node: Node? = old.clusterNode(in: before)
        if let node, lost.contains(node.id) { return (.end, "its node is lost") }
        if let unit: ResourceName = interruptedService(of: old, on: node?.id) {
            return (.end, "its resource \(unit) is stopped")
        }
        guard let new, new.place == old.place else {
            let reason: String = new == nil ? "it is removed" : "it gets another address"
            return (listener.endsSessionsOfReplacedServers ? .end : .finish, reason)
        }
        let former: ServerCondition = condition(of: old, listener, in: before)
        var next: ServerCondition = condition(of: new, listener, in: after)
        // A node that has resources to stop is drained first.
        if next.node == .standby, former.node != .standby,
            before.assignments.values.contains(where: { $0.node == node?.id })
        {
            next.node = .draining
        }
        let ends: Bool = former.isUsable && listener.endsSessions(of: new, next)
        guard ends || former.isEligible && !next.isEligible else { return nil }
        let reason: String =
            if next.admin != former.admin {
                "its state becomes \(next.admin.rawValue)"
            } else {
                next.node != former.node ? Self.standbyReason : "its weight becomes 0"
            }
        return (ends ? .end : .finish, reason)
    }

    /// The unit that serves a server now and would stop, move or restart.
    private func interruptedService(of server: Server, on node: NodeID?) -> ResourceName? {
        guard let resource: ResourceName = server.resource else { return nil }
        return before.configuration.unitNames(of: resource).first { unit in
            guard !UnitName.isPromotion(unit), let current: NodeID = before.assignments[unit]?.node,
                node == nil || node == current
            else { return false }
            return resources.places[unit] != current || resources.transition.restarts[unit] != nil
        }
    }

    /// The server is assumed to pass its checks.
    private func condition(of server: Server, _ listener: Listener, in state: ClusterState) -> ServerCondition {
        let isWithdrawn: Bool =
            server.clusterNode(in: state)?.standby == true && !server.ignoresStandby(in: listener, state)
        let node: NodeCondition = isWithdrawn ? .standby : .available
        return ServerCondition(admin: server.state, isHealthy: true, node: node, weight: server.weight)
    }
}
