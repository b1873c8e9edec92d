import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Synchronization

/// Carries out the agent's drain queries on the control thread: ends keep-alive and has the loops count.
struct DrainControl {
    private var query: DrainQuery = DrainQuery()
    /// The control session that sent `query`, and when the query expires; nil while nothing has to be undone.
    private(set) var owner: (session: UInt64, expiry: Instant)?
    /// The session that waits for the counts.
    private(set) var asker: UInt64?
    private var serial: UInt64 = 0
    private var mark: Int16 = 1
    /// Since when each server of `query.pausing` is paused, by its number.
    private var paused: [Int32: Instant] = [:]

    /// Puts a query in force and asks the loops to count.
    mutating func begin(_ next: DrainQuery, from session: UInt64, _ supervisor: Supervisor, now: Instant) {
        if next.addresses != query.addresses { mark = mark % .max + 1 }
        enforce(next, supervisor)
        owner =
            next.addresses.isEmpty && next.stopping.isEmpty && next.pausing.isEmpty
            ? nil : (session, now + .milliseconds(DrainLimits.queryLifetime))
        let pausing: [Int32] = reportedListeners(supervisor).flatMap { live in
            let names: Set<String> = next.pausing[live.planned.listener.name] ?? []
            return live.servers.filter { names.contains($0.configuration.name) }.map(\.id)
        }
        paused = Dictionary(uniqueKeysWithValues: pausing.map { ($0, paused[$0] ?? now) })
        asker = session
        serial += 1
        let addresses: [ClientAddress] = next.addresses.map { address in
            var storage: sockaddr_storage = SocketAddress(Endpoint(address: address, port: 0)).storage
            return ClientAddress(&storage)
        }
        supervisor.threads.requestCensus(
            Census.Request(
                serial: serial,
                servers: Set(reportedListeners(supervisor).flatMap { $0.servers.map(\.id) }),
                cuts: paused.mapValues { DrainLimits.requiredQuiet(after: (now - $0).milliseconds) },
                addresses: addresses,
                mark: mark,
                closesIdle: next.hold != .nothing
            )
        )
    }

    /// Ends the holds that the agent has left behind, and lets clients keep their connections again.
    mutating func end(_ supervisor: Supervisor) {
        guard owner != nil else { return }
        for socket in supervisor.held.flatMap(supervisor.sockets) { SynFilter.detach(from: socket) }
        enforce(DrainQuery(), supervisor)
        (owner, paused) = (nil, [:])
    }

    /// The answer for the session that asked, once all loops have counted.
    mutating func takeReport(_ supervisor: Supervisor) -> (session: UInt64, report: DrainReport)? {
        guard let session = asker, let counts = supervisor.threads.census(answering: serial) else { return nil }
        asker = nil
        var report: DrainReport = DrainReport()
        for count in counts { report.clients.add(count.clients) }
        for live in reportedListeners(supervisor) {
            for server in live.servers {
                var entry: DrainReport.Server = .init(status: server.condition.status, isStarting: server.isStarting)
                if server.condition.weight == 0 { entry.hasZeroWeight = true }
                for count in counts { entry.load.add(count.servers[server.id] ?? InFlight()) }
                report.servers[live.planned.listener.name, default: [:]][server.configuration.name] = entry
            }
        }
        return (session, report)
    }

    private func reportedListeners(_ supervisor: Supervisor) -> [LiveListener] {
        query.listeners.isEmpty
            ? [] : supervisor.listeners.filter { query.listeners.contains($0.planned.listener.name) }
    }

    private mutating func enforce(_ next: DrainQuery, _ supervisor: Supervisor) {
        query = next
        var modes: [Int32: ListenerDrain] = [:]
        let pausing: Set<String> = Set(next.pausing.keys)
        for live in supervisor.listeners where !next.addresses.isEmpty || !next.pausing.isEmpty {
            let listener: Listener = live.planned.listener
            if live.planned.reaches(anyOf: pausing) {
                modes[live.id] = .paused
            } else if listener.binds.contains(where: { next.addresses.contains(where: $0.receives) }) {
                modes[live.id] = .closing
            }
        }
        guard modes != supervisor.drainingListeners else { return }
        supervisor.drainingListeners = modes
        supervisor.publish()
    }
}

/// What a drain does to a listener.
enum ListenerDrain {
    /// It answers with `Connection: close`.
    case closing
    /// It also leaves new connections in the kernel's queue.
    case paused
}
