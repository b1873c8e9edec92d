import LinuxIO
import LoadBalancerModel
import Netlink
import Primitives
import ProxyControl
import Synchronization

/// The drains of this node, shared by the core thread and the thread that talks to the proxy.
final class DrainCoordinator: Sendable {
    private let state: Mutex<DrainSchedule> = Mutex(DrainSchedule())
    private let holdFailure: Mutex<String?> = Mutex(nil)
    /// Called when `finishedThrough` or `drained` has changed.
    private let notify: @Sendable () -> Void

    init(notify: @escaping @Sendable () -> Void = {}) { self.notify = notify }

    // MARK: The core thread

    /// All of the leader's drains up to this one are finished.
    var finishedThrough: UInt64 { state.withLock { $0.servers.finishedThrough } }

    /// The addresses that may stop.
    var drained: Set<IPAddress> { state.withLock { $0.stopping } }

    /// What an operator should know.
    var warnings: [String] {
        holdFailure.withLock { $0 }.map { ["a drain could not hold new connections at \($0)"] } ?? []
    }

    /// Begins to drain a virtual IP.
    func begin(_ address: IPAddress, timeout: Duration, now: Instant) {
        state.withLock { $0.addresses.add(address, timeout: timeout, now: now) }
    }

    /// Cuts the drain of an address short; it is being stopped.
    func skip(_ address: IPAddress) {
        state.withLock { state in
            state.addresses.remove(address)
            state.stopping.insert(address)
        }
    }

    /// The address has stopped: nothing is held for it any more.
    func end(_ address: IPAddress) { state.withLock { _ = $0.stopping.remove(address) } }

    // MARK: The proxy's thread

    /// Takes the demands of the view that the proxy is about to get.
    func follow(_ demands: DrainDemands, now: Instant) { update { $0.servers.follow(demands, now: now) } }

    /// The servers that are out of rotation.
    var withdrawn: Set<ServerKey> { state.withLock { $0.servers.withdrawn } }

    /// When the proxy is to be queried next; nil while nothing drains.
    var nextQuery: Instant? { state.withLock { $0.nextQuery(now: Clock.monotonic()) } }

    /// Whether the thread is to do nothing but `advance`.
    var isExclusive: Bool { state.withLock { $0.isExclusive(now: Clock.monotonic()) } }

    /// Queries the proxy and its predecessors if that is due, and advances all drains; they must have applied `withdrawn`.
    func advance(_ client: ProxyClient, leaving: [ProxyClient]) throws(ProxyControlError) {
        guard let due = nextQuery, due <= Clock.monotonic() else { return }
        var deadline: Instant { Clock.monotonic() + ProxySupervisor.patience }
        let query: DrainQuery = state.withLock { $0.query(now: Clock.monotonic()) }
        // Before the query, so that the proxy counts a connection that opens in between.
        let isOpening: Bool = query.hold == .all && Self.hasHandshakes(at: query.addresses)
        var report: DrainReport = try client.drain(query, deadline: deadline)
        if isOpening { report.clients.add(InFlight(sessionQuiet: 0, isBusy: true)) }
        // The hand-over ends a predecessor that does not answer.
        for former in leaving { report.add((try? former.drain(query, deadline: deadline)) ?? DrainReport()) }
        holdFailure.withLock { $0 = client.holdFailure }
        update { $0.take(report, for: query, now: Clock.monotonic()) }
    }

    /// Whether a client has had a SYN-ACK and is not connected yet, which the proxy cannot know.
    private static func hasHandshakes(at addresses: Set<IPAddress>) -> Bool {
        guard var sockets: TCPSockets = try? TCPSockets() else { return false }
        return (try? sockets.handshakes(at: addresses))?.isEmpty == false
    }

    private func update(_ change: (inout DrainSchedule) -> Void) {
        let hasProgressed: Bool = state.withLock { state in
            let before: (UInt64, Set<IPAddress>) = (state.servers.finishedThrough, state.stopping)
            change(&state)
            return before != (state.servers.finishedThrough, state.stopping)
        }
        if hasProgressed { notify() }
    }
}

extension [PlannedListener] {
    /// These listeners with some servers out of rotation.
    func withdrawing(_ servers: Set<ServerKey>) -> [PlannedListener] {
        if servers.isEmpty { return self }
        let byListener: [String: [ServerKey]] = Dictionary(grouping: servers, by: \.listener)
        return map { planned in
            var planned: PlannedListener = planned
            for key in byListener[planned.listener.name] ?? [] { planned.withdraw(key.server) }
            return planned
        }
    }
}
