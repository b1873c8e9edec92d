import AdminAPI
import Balancing
import ClusterModel
import LinuxIO
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState
import RequestCore

/// Replicates the stick tables to the peers, and shows and clears them for operators.
final class StickReplicator {
    /// The lowest protocol level of a session that can carry stick tables.
    static let protocolLevel: UInt8 = 2

    /// Shared with the thread that talks to the proxy.
    let tables: StickDesk
    /// When `send` has to repeat what is not acknowledged; nil if everything is.
    private(set) var nextDeadline: Instant?
    private let links: PeerLinks
    private let proxy: ProxySupervisor

    init(tables: StickDesk, links: PeerLinks, proxy: ProxySupervisor) {
        self.tables = tables
        self.links = links
        self.proxy = proxy
    }

    /// Sends each peer the entries that it lacks.
    func send(core: NodeCore) {
        let now: Instant = Clock.monotonic()
        nextDeadline = nil
        for peer in core.reachablePeers(atLevel: Self.protocolLevel) {
            let (batches, isBehind): ([StickBatch], Bool) = tables.batches(for: peer, now: now)
            for batch in batches { links.send(.sticks(batch), to: peer, now: now) }
            if isBehind { nextDeadline = now + StickMirror.patience }
        }
    }

    /// Sends all entries to a peer with a new session.
    func resynchronize(_ peer: NodeID, core: NodeCore) {
        tables.restart(peer)
        send(core: core)
    }

    /// Stores and acknowledges a peer's entries.
    func receive(_ batch: StickBatch, from peer: NodeID) {
        let now: Instant = Clock.monotonic()
        guard tables.take(batch, now: now) else { return }
        links.send(.sticksTaken(batch.listener, upTo: batch.upTo), to: peer, now: now)
        proxy.wake()
    }

    /// Takes a peer's acknowledgement, and sends the next batch.
    func acknowledge(_ listener: String, upTo: UInt64, by peer: NodeID, core: NodeCore) {
        tables.taken(listener, upTo: upTo, by: peer)
        send(core: core)
    }

    /// The `last` newest entries of a listener's table.
    func table(of name: String, last: Int, core: NodeCore) -> AdminResponse {
        let configuration: ClusterConfiguration = core.state.configuration
        guard let listener = configuration.listener(named: name) else { return .failed(.noListener(name, core)) }
        guard let stick = listener.stick else { return .failed(Self.noTable(name)) }
        let now: Int64 = Clock.wallMilliseconds()
        var servers: [UInt64: String] = [:]
        for server in listener.servers { servers[StickServer.number(of: server.name)] = server.name }
        let records: [StickRecord] = tables.entries(of: name)
        let entries: [StickEntryView] = records.prefix(max(0, last)).map { record in
            StickEntryView(client: record.key.address, server: servers[record.server], usedAt: now - Int64(record.age))
        }
        let node: NodeName = configuration.node(core.id)?.name ?? ""
        return .stickTable(
            StickTableView(node: node, listener: name, settings: stick, count: records.count, entries: entries)
        )
    }

    /// Clears the entry of one client, or all entries, on every node.
    func clear(_ name: String, client: IPAddress?, core: NodeCore) -> AdminResponse {
        guard let listener = core.state.configuration.listener(named: name) else {
            return .failed(.noListener(name, core))
        }
        switch listener.stick?.key {
        case nil: return .failed(Self.noTable(name))
        case .destination:
            let text: String = "all clients of \(name) use one server; clearing the table could split them between two"
            let remedy: String =
                "to move all of them, run haven lb server maint \(name) SERVER, then set the server ready"
            return .failed(AdminFailure(.refused, text, remedy: remedy))
        case .source, .rules:
            let count: Int = tables.clear(name, client.map { StickKey($0) })
            if count == 0, let client {
                return .failed(AdminFailure(.refused, "\(client) is not in the stick table of \(name)"))
            }
            proxy.wake()
            return .done(version: core.state.version, notes: ["\(count) \(count == 1 ? "entry" : "entries") cleared"])
        }
    }

    /// Stores entries that another load balancer has made, on every node.
    func store(_ entries: [StickEntryView], in name: String, core: NodeCore) -> AdminResponse {
        guard let listener = core.state.configuration.listener(named: name) else {
            return .failed(.noListener(name, core))
        }
        guard listener.stick != nil else { return .failed(Self.noTable(name)) }
        let known: Set<String> = Set(listener.servers.map(\.name))
        var servers: [StickKey: UInt64] = [:]
        for entry in entries {
            guard let server: String = entry.server, known.contains(server),
                (entry.client == nil) == listener.sticksTogether
            else { return .failed(AdminFailure(.refused, "an entry does not fit the stick table of \(name)")) }
            servers[entry.client.map { StickKey($0) } ?? .everybody] = StickServer.number(of: server)
        }
        guard tables.store(servers, in: name) else {
            return .failed(AdminFailure(.refused, "the proxy has not loaded \(name) yet", remedy: "try again"))
        }
        proxy.wake()
        return .done(version: core.state.version, notes: [])
    }

    private static func noTable(_ name: String) -> AdminFailure {
        AdminFailure(.refused, "listener \(name) has no stick table; stick='on src' creates one")
    }
}
