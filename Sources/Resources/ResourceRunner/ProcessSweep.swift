internal import CLinux
internal import LinuxIO
internal import Primitives
internal import Processes
internal import Recovery
internal import Supervision

/// Kills whatever is left of resources, and checks until it is gone.
///
/// Concurrent stops share each pass over `/proc`, which blocks the thread that also moves virtual IPs.
final class ProcessSweep {
    private struct Request {
        let resource: ResourceName?
        let group: Int32?
        /// Set with the first signal.
        var deadline: Instant?
        let completion: (OperationOutcome) -> Void
    }

    private let loop: EventLoop
    /// At most one for each operation in progress.
    private var requests: [Request] = []
    private var earliestPass: Instant = .zero

    init(loop: EventLoop) { self.loop = loop }

    /// Kills the processes of a group and those that carry the resource's mark; succeeds when none is left.
    ///
    /// Without a resource only the group is looked at.
    func kill(_ resource: ResourceName?, group: Int32?, completion: @escaping (OperationOutcome) -> Void) {
        add(Request(resource: resource, group: group, completion: completion))
    }

    private func add(_ request: Request) {
        if requests.isEmpty { loop.schedule(at: max(earliestPass, Clock.monotonic())) { [self] in sweep() } }
        requests.append(request)
    }

    private func sweep() {
        let (due, began): ([Request], Instant) = (exchange(&requests, with: []), Clock.monotonic())
        let members: [[Int32]] = ProcessTable.members(ofEach: due.map { ($0.resource, $0.group) })
        for pid in members.joined() { _ = haven_kill(pid, SIGKILL) }
        let now: Instant = Clock.monotonic()
        // Leaves at least half of the thread's time to other work.
        earliestPass = now + max(RunnerLimits.goneInterval, now - began)
        for (var request, left) in zip(due, members) {
            if left.isEmpty {
                request.completion(.succeeded)
            } else if let deadline: Instant = request.deadline, began >= deadline {
                let pids: String = left.prefix(5).map(String.init).joined(separator: ", ")
                request.completion(.failed("processes survived SIGKILL: \(pids)"))
            } else {
                request.deadline = request.deadline ?? now + RunnerLimits.goneAfterKill
                add(request)
            }
        }
    }
}
