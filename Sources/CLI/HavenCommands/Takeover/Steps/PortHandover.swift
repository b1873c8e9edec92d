import AdminAPI
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Primitives

/// Moves the ports and the run-time state between HAProxy and Haven's proxy.
///
/// The new load balancer listens behind a `PortPin`, checks its servers and gets the state. It sees its first client
/// when the former one closes its listening sockets.
struct PortHandover {
    let context: TakeoverContext

    private var session: Session { context.session }
    private var journal: TakeoverJournal { context.journal }

    /// Waits until every proxy listens, has loaded its certificates and has checked its servers.
    func waitForProxies() throws {
        let configuration: ClusterConfiguration = try session.configuration().0
        try waitForListeners { node, listener in
            let servers: [Server] = configuration.listener(named: listener.name)?.servers ?? []
            let checked: Set<String> = Set(servers.filter { $0.activeCheck != nil && $0.state != .maint }.map(\.name))
            return (listener.failure.map { ["\(node): listener \(listener.name): \($0)"] } ?? [])
                + listener.servers.filter {
                    $0.health == .up && checked.contains($0.name) && ["", "unknown"].contains($0.reason)
                }
                .map { "\(node) has not checked the server \(listener.name)/\($0.name) yet" }
        }
        var faults: [Obstacle] = []
        for node in journal.nodes(running: .haproxy) {
            guard let query: AdminQuery<NodeProgress> = AdminQuery<NodeProgress>.nodeProgress.on(node) else { continue }
            faults += try session.query(query).proxyFaults.map { Obstacle(.failure, at: node, $0) }
        }
        try context.enforce(faults, of: .proxies)
    }

    func toHaven() throws {
        try waitForProxies()
        let configuration: ClusterConfiguration = try session.configuration().0
        let addresses: [NodeName: Set<IPAddress>] = try context.site.addresses()
        let states: [NodeName: HAProxyState] = try haproxyStates()
        let unread: [NodeName] = journal.nodes(running: .haproxy).filter { states[$0] == nil && !journal.hasProxyState }
        try context.enforce(
            unread.map { Obstacle(.loss, at: $0, "HAProxy's server states and stick tables cannot be read") }
        )
        var serving: Set<[String]> = []
        var writers: [String: String] = [:]
        let finder: ServingNode = ServingNode(configuration)
        for listener in configuration.listeners {
            // After an interruption that HAProxy may have stopped, and then Haven's state is the newer one.
            guard let backend: String = journal.sections[listener.name],
                let node: NodeName = finder.node(of: listener, addresses: addresses),
                let state: HAProxyState = states[node]
            else { continue }
            writers[listener.name] = try carry(state, of: backend, to: listener)
            for (member, server) in state.pairs(listener, backend) where member.isUp {
                serving.insert([node, listener.name, server.name])
            }
        }
        try checkHealth(of: serving)
        try waitForListeners { node, listener in
            let writer: ServerView? = listener.servers.first { $0.name == writers[listener.name] }
            guard let writer, writer.isWriter != true, writer.health != .down else { return [] }
            return ["\(node) does not use \(writer.name) as the single writer of \(listener.name)"]
        }
        context.journal.hasProxyState = journal.hasProxyState || !states.isEmpty
        try context.save()
        try context.change(.haproxy, on: journal.nodes.map(\.name)) { .softStopHAProxy(unit: $0) }
        try context.site.change { _ in .unpinPorts(journal.ports) }
    }

    func toHAProxy() throws {
        var configuration: ClusterConfiguration = try session.configuration().0
        if !configuration.listeners.isEmpty {
            let isParked: Bool = configuration.listeners.flatMap(\.binds).contains(where: ParkedBinds.contains)
            if journal.begun.contains(.handOverPorts), !isParked {
                let nodes: [NodeName] = try haproxyNodes(configuration)
                try context.change(.haproxy, on: nodes) { _ in .pinPorts(journal.ports) }
                try context.change(.haproxy, on: nodes) { .startHAProxy(unit: $0) }
                if journal.hasProxyState { try restoreState(of: configuration, on: nodes) }
                configuration.listeners = ParkedBinds.park(configuration.listeners)
                try context.edit(.replaceAll(configuration))
            }
            if journal.begun.contains(.handOverPorts) { _ = try connections(after: TakeoverLimits.firstRequest) }
            (configuration.listeners, configuration.properties.statsSockets) = ([], nil)
            try context.edit(.replaceAll(configuration))
        }
        for line in try connections(after: TakeoverLimits.drain) { context.report(line) }
        try context.change(.haproxy, on: journal.nodes.map(\.name)) { .stopIfExited(unit: $0) }
        try context.site.change { _ in .unpinPorts(journal.ports) }
    }

    /// Waits for the end of the proxies' connections, and describes those that remain.
    private func connections(after limit: Duration) throws -> [String] {
        try Polling.remainder(after: limit) {
            let counts: [NodeName: Int] = try context.site.ask { _ in .proxyConnections(journal.ports) }
            return counts.filter { $1 > 0 }.map { "  \($0): connections that will end when Haven stops: \($1)" }
                .sorted()
        }
    }

    /// Returns the single writer, if the listener has one.
    private func carry(_ state: HAProxyState, of backend: String, to listener: Listener) throws -> String? {
        for server in state.changedServers(listener, backend) {
            try context.edit(.replaceServer(listener: listener.name, server))
        }
        let entries: [StickEntryView] = state.entries(listener, backend, now: Clock.wallMilliseconds())
        for start in stride(from: 0, to: entries.count, by: TakeoverLimits.stickBatch) {
            let batch: [StickEntryView] = Array(entries[start...].prefix(TakeoverLimits.stickBatch))
            _ = try session.perform(.storeSticks(listener: listener.name, entries: batch))
        }
        return listener.sticksTogether ? entries.last?.server : nil
    }

    /// A server that is up for HAProxy must be up for Haven.
    ///
    /// Each element is a node, a listener and a server.
    private func checkHealth(of serving: Set<[String]>) throws {
        let down: [String] = try Polling.remainder(after: TakeoverLimits.reaction) {
            try problems { node, listener in
                listener.servers.filter { $0.health == .down && serving.contains([node, listener.name, $0.name]) }
                    .map { "server \(listener.name)/\($0.name) is up for HAProxy on \(node), but down: \($0.reason)" }
            }
        }
        try context.enforce(down.map { Obstacle(.failure, at: "Haven", $0) }, of: .servers)
    }

    /// Where HAProxy ran; but one that Pacemaker ran beside a virtual IP has to follow that address.
    private func haproxyNodes(_ configuration: ClusterConfiguration) throws -> [NodeName] {
        let former: [NodeName] = journal.nodes(running: .haproxy)
        let binds: Set<IPAddress> = Set(journal.ports.map(\.endpoint.address))
        let bound: Set<IPAddress> = configuration.virtualAddresses.intersection(binds)
        let virtual: Set<IPAddress> = bound.isEmpty ? configuration.virtualAddresses : bound
        let holders: [NodeName] = try context.site.addresses().filter { !$1.isDisjoint(with: virtual) }.map(\.key)
        guard former.count == 1 else { return Set(former + holders).sorted() }
        return holders.contains(former[0]) ? former : holders.min().map { [$0] } ?? former
    }

    private func restoreState(of configuration: ClusterConfiguration, on nodes: [NodeName]) throws {
        var states: [NodeName: HAProxyState] = [:]
        try Polling.wait(TakeoverLimits.firstChecks) {
            states = try haproxyStates()
            return nodes.filter { states[$0]?.members.values.joined().contains(where: \.awaitsFirstCheck) ?? true }
                .map { "HAProxy on \($0) has not checked all servers yet, or has no usable stats socket" }
        }
        var commands: [NodeName: [String]] = [:]
        let finder: ServingNode = ServingNode(configuration)
        for listener in configuration.listeners {
            guard let backend: String = journal.sections[listener.name] else { continue }
            let hasTable: Bool = listener.stick != nil && states.values.contains { $0.sticks[backend] != nil }
            var entries: [StickEntryView] =
                hasTable ? try session.query(.stickTable(listener: listener.name, last: StickCommand.most)).entries : []
            // Of other keys than addresses, Haven has only digests.
            if !listener.sticksTogether { entries.removeAll { $0.client == nil } }
            let destinations: [IPAddress] = finder.destinations(of: listener)
            for (node, state) in states {
                commands[node, default: []] +=
                    state.commands(restoring: listener, backend, entries: entries, destinations: destinations)
            }
        }
        var losses: [Obstacle] = []
        for node in states.filter({ !$1.canSetServers }).keys.sorted() {
            let refused: [String] = commands[node, default: []].filter { $0.hasPrefix("set server ") }
            losses += refused.map { Obstacle(.loss, at: node, "\"\($0)\" needs a stats socket with level admin") }
            commands[node]?.removeAll(where: Set(refused).contains)
        }
        try context.enforce(losses)
        try context.site.change { commands[$0].map { .sendToHAProxy($0, sockets: journal.statsSockets) } }
    }

    private func haproxyStates() throws -> [NodeName: HAProxyState] {
        let states: [NodeName: HAProxyState?] = try context.site.ask { _ in .haproxyState(sockets: journal.statsSockets)
        }
        return states.compactMapValues(\.self)
    }

    private func waitForListeners(_ pending: (NodeName, ListenerView) -> [String]) throws {
        try Polling.wait(TakeoverLimits.firstChecks) { try problems(pending) }
    }

    private func problems(_ find: (NodeName, ListenerView) -> [String]) throws -> [String] {
        let report: LoadBalancerReport = try session.query(.loadBalancerStatus(listener: nil, everyNode: true))
        return report.silent.map { "the agent of \($0) does not respond" }
            + report.nodes.flatMap { view -> [String] in
                guard view.proxyRuns || view.listeners.isEmpty else {
                    return ["the proxy of \(view.node) does not run"]
                }
                return view.listeners.flatMap { find(view.node, $0) }
            }
    }
}
