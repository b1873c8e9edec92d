internal import AdminAPI
import AdminIO
internal import Lab
internal import LinuxIO
internal import Primitives
internal import Processes

/// What a proxy sent to a server around the moment at which the cluster gave up that server's node.
public struct ServerLoss: Hashable, Sendable {
    /// When the last request was sent there, or a connection for one was begun, in milliseconds after that moment.
    public var lastRequest: Double

    /// States it.
    public init(lastRequest: Double) { self.lastRequest = lastRequest }

    /// Whether that was after the loss.
    var isLate: Bool { lastRequest > 0 }

    /// What follows “… sent …”.
    var text: String {
        let side = isLate ? "after" : "before"
        return "its last request \(TourReport.figure(abs(lastRequest))) ms \(side) the node was declared lost"
    }

    /// A server that got nothing for so many milliseconds before the loss was not in use.
    static let disuse: Int64 = 5000

    /// Compares two times in milliseconds since 1970; nil where the server was not in use, for then nothing is known.
    init?(lastAttempt: Int64?, lostAt: Int64) {
        guard let lastAttempt, lastAttempt > lostAt - Self.disuse else { return nil }
        lastRequest = Double(lastAttempt - lostAt)
    }
}

/// Finds out when a host's proxy last turned to a server of another host that is about to be lost.
struct LossWatch {
    /// The host whose proxy it is; it has to lead the cluster, for then its agent speaks for itself.
    let host: LabHost
    /// The listener.
    let listener: String
    /// The server, which has the name of its host.
    let server: String

    /// Between two looks.
    private static let interval = Duration.milliseconds(50)
    /// How long after the loss the proxy is asked, in milliseconds: its suspicion has ended by itself then, and the node is
    /// not back yet.
    private static let afterwards: Int64 = 800

    /// Looks until the loss is over.
    ///
    /// - Parameters:
    ///   - patience: How long the cluster may take to notice.
    ///   - check: Called at every look; what it throws ends the watch.
    /// - Returns: nil where the server got no requests.
    /// - Throws: When the host or its proxy gives no answer, or the node is not given up in time.
    func run(patience: Duration, check: () throws -> Void) throws -> ServerLoss? {
        // Asked directly: starting a program for each question would keep the machine from what is measured.
        guard let process = host.firstProcess else { throw TourError("\(host.name) is off") }
        let client = AdminClient(path: "/proc/\(process.pid)/root\(AdminLimits.socketPath)", timeoutSeconds: 5)
        let deadline = Clock.monotonic() + patience
        var lostAt: Int64?
        while true {
            try check()
            if lostAt == nil { lostAt = try loss(client) }
            if let lostAt, Clock.wallMilliseconds() > lostAt + Self.afterwards {
                return ServerLoss(lastAttempt: try lastAttempt(client), lostAt: lostAt)
            }
            let now = Clock.monotonic()
            guard now < deadline else { throw TourError("\(server) was not declared lost in time") }
            Pause.until(now + Self.interval)
        }
    }

    private func lastAttempt(_ client: AdminClient) throws -> Int64? {
        guard case .exchanges(let view) = try client.send(.exchanges(listener: listener, last: 1)) else {
            throw TourError("unexpected response when querying the proxy of \(host.name)")
        }
        return view.listeners.first { $0.name == listener }?.servers.first { $0.name == server }?.lastAttemptAt
    }

    private func loss(_ client: AdminClient) throws -> Int64? {
        guard case .status(let view) = try client.send(.status) else { return nil }
        return view.nodes.first { $0.name == server }?.lostAt
    }
}
