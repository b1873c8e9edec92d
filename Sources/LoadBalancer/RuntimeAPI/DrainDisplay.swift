import Balancing
public import LoadBalancerModel
public import Statistics

/// Makes `show stat` safe for scripts that drain a server on every node and wait for `DRAIN` with `scur` 0.
///
/// Such scripts assume independent balancers, but here the first `disable server` acts on all nodes. So a draining
/// server shows the sessions of all nodes, and still mentions the drain if another node's script has disabled it.
public struct DrainDisplay: Sendable {
    /// For how many seconds of maintenance the drain is mentioned; scripts poll every few seconds.
    public static let mentionSeconds: Int64 = 300
    /// The most drains that are remembered.
    private static let capacity: Int = 32_768

    /// The servers whose last state from this node's socket was `drain`.
    private var drained: Set<TrackedServer> = []

    /// A display without drains.
    public init() {}

    /// Records a state that was set through this node's socket.
    public mutating func note(_ state: ServerAdminState, of server: TrackedServer) {
        if state != .drain {
            drained.remove(server)
        } else if drained.count < Self.capacity {
            drained.insert(server)
        }
    }

    /// Forgets the drains that have ended by other means.
    public mutating func follow(_ snapshot: ProxyStatistics) {
        guard !drained.isEmpty else { return }
        var lasting: Set<TrackedServer> = []
        for listener in snapshot.listeners {
            for row in listener.servers where row.details?.configuredState != .ready {
                if row.details?.configuredState == .maint, row[.lastChange] ?? 0 > Self.mentionSeconds { continue }
                lasting.insert(TrackedServer(listener: listener.name, server: row.name))
            }
        }
        drained.formIntersection(lasting)
    }

    /// Whether `adjusted` needs the sessions of the other nodes.
    public func hasDrains(in snapshot: ProxyStatistics) -> Bool {
        snapshot.listeners.contains { listener in listener.servers.contains { isDraining($0, of: listener.name) } }
    }

    /// The snapshot as `show stat` prints it.
    ///
    /// `elsewhere` has the sessions of the other nodes. If it is nil, a draining server shows at least one session, so
    /// that scripts go on waiting.
    public func adjusted(_ snapshot: ProxyStatistics, elsewhere: [TrackedServer: Int64]?) -> ProxyStatistics {
        var result: ProxyStatistics = snapshot
        for (position, listener) in snapshot.listeners.enumerated() {
            for (index, var row) in listener.servers.enumerated() where isDraining(row, of: listener.name) {
                let server: TrackedServer = TrackedServer(listener: listener.name, server: row.name)
                let sessions: Int64 = (row[.currentSessions] ?? 0) &+ (elsewhere?[server] ?? 0)
                row[.currentSessions] = elsewhere == nil ? max(1, sessions) : sessions
                if row.state == .maint, drained.contains(server) {
                    row[text: .status] = row[text: .status].map { $0 + " (after DRAIN)" }
                }
                result.listeners[position].servers[index] = row
            }
        }
        return result
    }

    private func isDraining(_ row: StatisticsRow, of listener: String) -> Bool {
        row.details?.configuredState == .drain || drained.contains(TrackedServer(listener: listener, server: row.name))
    }
}

extension ProxyStatistics {
    /// The current sessions of each server that has any.
    public var serverSessions: [TrackedServer: Int64] {
        var sessions: [TrackedServer: Int64] = [:]
        for listener in listeners {
            for row in listener.servers where row[.currentSessions] ?? 0 > 0 {
                sessions[TrackedServer(listener: listener.name, server: row.name)] = row[.currentSessions]
            }
        }
        return sessions
    }
}
