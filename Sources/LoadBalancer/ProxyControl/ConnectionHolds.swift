import CLinux
import LinuxIO
import LoadBalancerModel
public import Primitives

/// The listening sockets that the agent has borrowed for a drain, and the filters on them.
///
/// The agent attaches the filters because newer kernels demand `CAP_NET_ADMIN` for that on TCP sockets. The proxy only
/// removes them, when the agent fails to.
struct ConnectionHolds: ~Copyable {
    private var sockets: [Endpoint: [Int32]] = [:]
    private var held: [Endpoint: Set<IPAddress>] = [:]
    /// Why the last filter could not be attached.
    private(set) var failure: String?
    /// When the last query that the proxy has answered was sent.
    private var queriedAt: Instant?

    deinit {
        for socket in sockets.values.joined() {
            SynFilter.detach(from: socket)
            _ = haven_close(socket)
        }
    }

    /// Sets the filters that a query asks for; sockets are borrowed when the drain begins, so that a hold is quick.
    mutating func enforce(
        _ query: DrainQuery,
        on listeners: [PlannedListener],
        borrowingFrom channel: inout ControlChannel,
        deadline: Instant
    ) throws(ProxyControlError) {
        let affected: Set<IPAddress> = query.addresses.union(query.stopping)
        var used: Set<Endpoint> = []
        for listener in listeners.lazy.map(\.listener) where !affected.isEmpty {
            let holds: Bool = query.hold == .all || (query.hold == .http && listener.mode == .http)
            for bind in listener.binds where affected.contains(where: bind.receives) {
                used.insert(bind)
                if sockets[bind] == nil {
                    sockets[bind] = try channel.borrowSockets(of: .network(bind), deadline: deadline)
                }
                hold((holds ? affected : query.stopping).filter(bind.receives), at: bind)
            }
        }
        keep(only: used)
    }

    /// The proxy has answered a query: restores the filters if it may have removed them because that came late.
    mutating func noteAnswer(toQuerySentAt sent: Instant) {
        defer { queriedAt = sent }
        guard let queriedAt, (Clock.monotonic() - queriedAt).milliseconds >= DrainLimits.queryLifetime else { return }
        for (bind, addresses) in held {
            held[bind] = nil
            hold(addresses, at: bind)
        }
    }

    private mutating func hold(_ addresses: Set<IPAddress>, at bind: Endpoint) {
        guard addresses != held[bind] ?? [] else { return }
        held[bind] = addresses
        do throws(SystemError) {
            for socket in sockets[bind] ?? [] {
                if addresses.isEmpty {
                    SynFilter.detach(from: socket)
                } else {
                    try SynFilter.attach(to: socket, holding: addresses)
                }
            }
        } catch { failure = "\(bind): \(error)" }
    }

    /// Removes the filters from all other sockets and closes them.
    mutating func keep(only binds: Set<Endpoint>) {
        for (bind, numbers) in sockets where !binds.contains(bind) {
            hold([], at: bind)
            (sockets[bind], held[bind]) = (nil, nil)
            for socket in numbers { _ = haven_close(socket) }
        }
    }
}

extension Endpoint {
    /// Whether a socket bound here gets connections to that address.
    public func receives(_ destination: IPAddress) -> Bool {
        address == destination || address.isUnspecified
    }
}
