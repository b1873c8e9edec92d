import ClusterSetup
import Glibc
import LinuxIO
import Logging
import Primitives
import Processes

/// Tracks this node's way out of the cluster: leaving, left, and the exit of its proxy and guard.
final class ShutdownSequence {
    /// How often a shutdown in progress, here or on another node, is polled.
    static let pollInterval: Duration = .milliseconds(20)

    /// Whether the node was asked to leave.
    private(set) var isLeaving: Bool = false
    /// Whether nothing runs here any more.
    private(set) var hasLeft: Bool = false
    private var isAwaited: Bool = false
    private var windDown: WindDown?
    /// The proxy and the guard while they run; nil until the proxy's supervisor has ended and can start no more.
    private var children: [ProcessIdentity]?
    private let notifier: ServiceNotifier
    private let paths: AgentPaths
    private let log: Logger

    init(notifier: ServiceNotifier, paths: AgentPaths, log: Logger) throws {
        self.notifier = notifier
        self.paths = paths
        self.log = log
        try DurableFile.remove(paths.leaving)
    }

    /// Whether `advance` has to be polled.
    var isWindingDown: Bool { windDown != nil }

    /// Makes `haven cluster start` and `systemctl start` wait for the exit of this agent.
    func beginLeaving() {
        if isLeaving { return }
        isLeaving = true
        notifier.stopping()
        _ = try? Descriptor.open(paths.leaving, O_WRONLY | O_CREAT, mode: 0o600)
    }

    /// Records that another node waits for the departure of this one.
    func markAwaited() { isAwaited = true }

    func markLeft() { hasLeft = true }

    /// Starts waiting for the proxy and the guard, which have been asked to exit.
    func beginWindDown(heartbeatInterval: Duration) {
        children = nil
        windDown = WindDown(
            isAwaited: isAwaited,
            heartbeatInterval: heartbeatInterval,
            timeout: AgentService.helperTimeout,
            now: Clock.monotonic()
        )
    }

    /// Returns whether the agent may exit.
    ///
    /// Kills a proxy that has not exited in time.
    func advance(supervisorHasEnded: @autoclosure () -> Bool, now: Instant) -> Bool {
        guard let windDown else { return false }
        if children == nil, supervisorHasEnded() { children = AgentProcesses.find([.proxy, .leaseGuard], of: paths) }
        children?.removeAll { !$0.isRunning }
        if windDown.step(childrenHaveExited: children?.isEmpty == true, now: now) == .kill {
            log.error("haven-proxy or haven-guard has not exited after \(AgentService.helperTimeout)")
            for stuck in AgentProcesses.find([.proxy], of: paths) { _ = stuck.kill(patience: Self.pollInterval) }
            children = []
        }
        return windDown.step(childrenHaveExited: children?.isEmpty == true, now: now) == .exit
    }
}
