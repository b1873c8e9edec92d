import AdminAPI
import Balancing
import ClusterModel
import LinuxIO
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState

/// Stick tables between nodes, and for operators.
extension AgentLoop {
    /// The lowest level of a session in which stick tables can be sent.
    static let stickLevel: UInt8 = 2

    /// Tells the other nodes what they do not know yet.
    func sendSticks() {
        let now = Clock.monotonic()
        nextStickLook = nil
        for node in core.state.configuration.nodes.map(\.id)
        where node != core.id && (core.level(with: node) ?? 0) >= Self.stickLevel && core.isHeard(node) {
            let (batches, isBehind) = sticks.batches(for: node, now: now)
            for batch in batches { links.send(.sticks(batch), to: node, now: now) }
            if isBehind { nextStickLook = now + StickMirror.patience }
        }
    }

    /// Sends again what was not taken in time.
    func tickSticks(now: Instant) {
        if let nextStickLook, now >= nextStickLook { sendSticks() }
    }

    /// Another node tells of its clients.
    func take(_ batch: StickBatch, from node: NodeID) {
        let now = Clock.monotonic()
        guard sticks.take(batch, now: now) else { return }
        links.send(.sticksTaken(batch.listener, upTo: batch.upTo), to: node, now: now)
        proxy.wake()
    }

    /// Answers who stays with which server.
    func stickTable(_ name: String, last: Int) -> AdminResponse {
        let configuration = core.state.configuration
        guard let listener = configuration.listener(named: name) else { return .failed(noListener(name)) }
        guard let stick = listener.stick else { return .failed(Self.noStickTable(name)) }
        let now = Clock.wallMilliseconds()
        var servers: [UInt64: String] = [:]
        for server in listener.servers { servers[StickServer.number(of: server.name)] = server.name }
        let records = sticks.entries(of: name)
        let entries = records.prefix(max(0, last)).map { record in
            StickEntryView(
                client: record.key.address,
                server: servers[record.server],
                usedAt: now - Int64(record.age)
            )
        }
        let node = configuration.node(core.id)?.name ?? ""
        return .stickTable(
            StickTableView(node: node, listener: name, settings: stick, count: records.count, entries: Array(entries))
        )
    }

    /// Has all nodes forget where a client, or all, went.
    func clearSticks(_ name: String, client: IPAddress?) -> AdminResponse {
        guard let listener = core.state.configuration.listener(named: name) else { return .failed(noListener(name)) }
        switch listener.stick?.key {
        case nil: return .failed(Self.noStickTable(name))
        case .destination:
            let what = "all clients of \(name) go to one server; some would stay there and others go elsewhere"
            let remedy = "move all of them: haven lb server maint \(name) SERVER, and then ready"
            return .failed(AdminFailure(.refused, what, remedy: remedy))
        case .source:
            let count = sticks.clear(name, client.map { StickKey($0) })
            if count == 0, let client {
                return .failed(AdminFailure(.refused, "\(client) is not in the stick table of \(name)"))
            }
            proxy.wake()
            return .done(version: core.state.version, notes: ["\(count) \(count == 1 ? "entry" : "entries") cleared"])
        }
    }

    private static func noStickTable(_ name: String) -> AdminFailure {
        AdminFailure(.refused, "listener \(name) has no stick table; stick='on src' makes one")
    }
}
