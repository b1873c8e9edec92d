import AdminAPI
import ClusterSetup
import LinuxIO
import Logging
import Supervision

/// The HAProxy-compatible stats socket, as the core thread sees it.
///
/// A thread of its own serves it. Queries go straight to the proxy, and changes are ordinary admin requests.
final class StatsSocketServer {
    private enum Message: Sendable {
        case serve(extraPaths: [String])
        case countSessions(AdminReply)
    }

    private let worker: Worker<Message>
    /// What the socket's thread reports to `haven status`.
    private let faults: Locked<[String]> = Locked([])
    private var extraPaths: [String] = []

    init(paths: AgentPaths, inbox: Mailbox<AgentNews>, log: Logger) throws(SystemError) {
        let responses: Mailbox<StatsCommandRunner.Response> = try Mailbox(limit: StatsSocketLimits.connections)
        worker = try Worker(name: "stats-socket", limit: StatsSocketLimits.messages) { [faults] loop in
            let runner: StatsCommandRunner = StatsCommandRunner(
                proxySocket: paths.proxySocket,
                inbox: inbox,
                responses: responses,
                loop: loop
            )
            let connections: StatsConnections = StatsConnections(runner: runner, loop: loop)
            let files: StatsSocketFiles = StatsSocketFiles(paths: paths, loop: loop, log: log, faults: faults) {
                connections.accept(from: $0)
            }
            files.serve(extraPaths: [])
            return { message in
                switch message {
                case .serve(let extraPaths): files.serve(extraPaths: extraPaths)
                case .countSessions(let reply): reply(runner.ownSessions())
                }
            }
        }
    }

    /// The paths that are not served, each with the reason.
    var warnings: [String] { faults.withLock { $0 } }

    /// Follows the property `stats-socket`.
    func follow(extraPaths paths: [String]) {
        if paths != extraPaths, worker.post(.serve(extraPaths: paths)) { extraPaths = paths }
    }

    /// Replies with this node's sessions, unless the thread is overloaded; the peer then asks again.
    func countSessions(reply: @escaping AdminReply) { _ = worker.post(.countSessions(reply)) }
}

/// Every bound of the stats socket.
enum StatsSocketLimits {
    /// Connections at once; further ones get an error and are closed.
    static let connections: Int = 64
    /// Changes of the property and queries of peers that may wait for the thread.
    static let messages: Int = 64
    /// How long a connection may be idle, unless it sets another time.
    static let idleTimeout: Duration = .seconds(120)
    /// How long the proxy has for a request; it withholds statistics for up to 3 s in a handover.
    static let proxyTimeout: Duration = .seconds(5)
    /// How long a reply waits for this node's proxy to show a committed change.
    static let visibilityTimeout: Duration = .seconds(5)
    /// The time between the dots of `commit ssl cert`; well below the half second that `socat` waits.
    static let progressInterval: Duration = .milliseconds(100)
    /// Attempts of a change of weight or checks that other changes of the configuration overtake.
    static let conflictAttempts: Int = 16
    /// How often the configured paths are checked for having been freed, replaced or removed.
    static let fileCheckInterval: Duration = .seconds(1)
    /// The pause after `accept` has failed for lack of descriptors or memory.
    static let acceptPause: Duration = .milliseconds(100)
}
