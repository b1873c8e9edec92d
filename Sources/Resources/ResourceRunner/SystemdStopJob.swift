internal import ClusterModel
internal import LinuxIO
internal import Primitives
internal import Processes
internal import Supervision

/// Watches the stop job of a unit, and releases it if it is queued behind the stop of the agent itself.
///
/// Removing the drop-in ends only the direct ordering. At shutdown a mount or a socket also waits for a target that
/// waits for the agent, and a service waits for any other resource that has `After=` on it.
final class SystemdStopJob {
    /// How often the job queue is read while a stop has not finished.
    private static let interval: Duration = .seconds(1)

    private let loop: EventLoop
    private let program: String
    private let unit: SystemdUnit
    private let halfTime: Instant
    private let timeout: Duration
    private var timer: EventLoop.Token?
    private var isCancelled: Bool = false

    init(loop: EventLoop, program: String, unit: SystemdUnit, timeout: Duration) {
        self.loop = loop
        self.program = program
        self.unit = unit
        halfTime = Clock.monotonic() + timeout / 2
        self.timeout = timeout
        schedule()
    }

    /// Whether a unit's stop must go ahead regardless of systemd's ordering.
    ///
    /// - Parameters:
    ///   - unit: The unit's full name.
    ///   - jobs: The output of `systemctl list-jobs`: number, unit, type and state on each line.
    ///   - isLate: Whether half of the timeout has passed. Until then, any running job may be the one it waits for.
    /// - Returns: `true` if the job waits while systemd stops the agent and nothing else can release it in time.
    static func isBlocked(_ unit: String, jobs: String, isLate: Bool) -> Bool {
        let rows: [[Substring]] = jobs.split(separator: "\n").map { $0.split(separator: " ") }.filter { $0.count >= 4 }
        let agent: String = SystemdDropIn.agentUnit
        guard rows.contains(where: { $0[1] == agent && ($0[2] == "stop" || $0[2] == "restart") }),
            rows.contains(where: { $0[1] == unit && $0[2] == "stop" && $0[3] == "waiting" })
        else { return false }
        return isLate || !rows.contains { $0[1] != agent && $0[3] == "running" }
    }

    /// Stops watching.
    func cancel() {
        isCancelled = true
        loop.remove(timer)
    }

    private func schedule() {
        timer = loop.schedule(at: Clock.monotonic() + Self.interval) { [self] in
            call(["list-jobs", "--no-legend", "--full"]) { [self] jobs in
                guard Self.isBlocked(unit.name, jobs: jobs, isLate: Clock.monotonic() >= halfTime) else {
                    return schedule()
                }
                call(["stop", "--no-block", "--job-mode=ignore-dependencies", unit.name]) { [self] _ in schedule() }
            }
        }
    }

    private func call(_ arguments: [String], then next: @escaping (_ output: String) -> Void) {
        let deadline: Instant = Clock.monotonic() + timeout
        ProgramRun.start(SystemdCall.invocation(program, arguments), on: loop, deadline: deadline) { [self] outcome in
            if isCancelled { return }
            guard case .ended(_, let output, _) = outcome else { return schedule() }
            next(output.text)
        }
    }
}
