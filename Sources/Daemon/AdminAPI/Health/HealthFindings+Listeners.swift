import LoadBalancerModel
import Primitives
import ReplicatedState

extension HealthFindings {
    /// Judges the listeners, and the pools that clients can reach through them.
    mutating func addListeners(_ listeners: [ListenerView], resources: [ResourceView]) {
        let disabled: Set<IPAddress> = Set(resources.filter { !$0.enabled }.compactMap(\.address))
        let open: [ListenerView] = listeners.filter { listener in
            listener.localBinds?.isEmpty == false || listener.binds.contains { !disabled.contains($0.address) }
        }
        let reachable: Set<String> = Set(open.flatMap { [$0.name] + ($0.pools ?? []) })
        for listener in listeners where reachable.contains(listener.name) { addListener(listener) }
    }

    private mutating func addListener(_ listener: ListenerView) {
        let title: String = "\(listener.isPool == true ? "pool" : "listener") \(listener.name)"
        if let failure: String = listener.failure {
            return add(.notListening, .critical, listener.name, "\(title) is not listening", cause: failure)
        }
        if listener.isOptional == true { return }
        let servers: [ServerView] = listener.servers
        if servers.isEmpty {
            if listener.pools != nil || listener.respondsItself == true { return }
            return add(.noServers, .critical, listener.name, "\(title) has no servers")
        }
        guard servers.contains(where: \.isServing) else {
            let text: String = "\(title) has no server up (0 of \(servers.count))"
            return add(
                .noServerUp,
                .critical,
                listener.name,
                text,
                cause: Self.causes(servers),
                sharing: Self.hosts(of: servers)
            )
        }
        let down: [ServerView] = servers.filter { $0.health == .down && $0.state == .ready && $0.isWithdrawn != true }
        // The servers of a lost node are part of that problem.
        if down.contains(where: { $0.isNodeLost != true }) {
            let isOnBackup: Bool = !servers.contains { $0.isServing && !$0.isBackup }
            let text: String = "\(title) has \(down.count) of \(servers.count) servers down (\(Self.names(down)))"
            add(
                .serversDown,
                .warning,
                listener.name,
                text + (isOnBackup ? " and uses a backup" : ""),
                cause: Self.causes(down),
                sharing: Self.hosts(of: down)
            )
        } else if case let failing = listener.failingActiveServers, !failing.isEmpty {
            let text: String = "\(title) uses only servers that failed their latest check (\(Self.names(failing)))"
            add(
                .checksFailing,
                .warning,
                listener.name,
                text,
                cause: Self.causes(failing),
                sharing: Self.hosts(of: failing)
            )
        }
        let drained: [ServerView] = servers.filter { $0.state != .ready }
        if !drained.isEmpty { notes.append("\(Self.names(drained)) of \(listener.name) out of rotation") }
    }

    /// The most servers that a message names.
    private static let mostNames: Int = 3

    private static func hosts(of servers: [ServerView]) -> SharedCause {
        .hosts(
            Set(servers.map { $0.path ?? $0.host ?? "\($0.endpoint.address)" }).sorted(),
            results: Set(servers.map(\.reason)).sorted()
        )
    }

    private static func causes(_ servers: [ServerView]) -> String {
        servers.prefix(mostNames).compactMap { server in
            let cause: String =
                server.state != .ready ? server.state.rawValue : server.weight == 0 ? "weight 0" : server.reason
            return cause.isEmpty ? nil : "\(server.name): \(cause)"
        }.joined(separator: "; ")
    }

    private static func names(_ servers: [ServerView]) -> String {
        (servers.prefix(mostNames).map(\.name) + (servers.count > mostNames ? ["..."] : [])).joined(separator: ", ")
    }
}
