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
    /// Which processes to wait for.
    struct Request {
        let resource: ResourceName?
        var group: Int32?
        /// SIGKILL is sent in every pass; another signal only in the first, so that it spares the commands of a shutdown.
        var signal: Int32?
        var timeout: Duration
        /// Exempts a process and its descendants.
        var spares: (ProcessFacts) -> Bool = { _ in false }
    }

    private struct Progress {
        let request: Request
        /// Set by the first pass.
        var deadline: Instant?
        /// The start times of those found so far; one that was found by its parent may be an orphan now.
        var found: [Int32: UInt64] = [:]
        let completion: (String?) -> Void
    }

    private let loop: EventLoop
    private let cgroups: ResourceCgroups
    /// At most one for each operation in progress.
    private var pending: [Progress] = []
    private var earliestPass: Instant = .zero

    init(loop: EventLoop, cgroups: ResourceCgroups) { (self.loop, self.cgroups) = (loop, cgroups) }

    /// Kills the processes of a resource and of a process group; succeeds when none is left.
    func kill(_ resource: ResourceName?, group: Int32?, completion: @escaping (OperationOutcome) -> Void) {
        run(Request(resource: resource, group: group, signal: SIGKILL, timeout: RunnerLimits.goneAfterKill)) { left in
            completion(left.map { .failed("processes survived SIGKILL: \($0)") } ?? .succeeded)
        }
    }

    /// Completes with nil once no process is left, or with a list of some at the timeout.
    func run(_ request: Request, completion: @escaping (_ left: String?) -> Void) {
        add(Progress(request: request, completion: completion))
    }

    /// The first few of some process IDs; nil for none.
    static func list(_ pids: Set<Int32>) -> String? {
        pids.isEmpty ? nil : pids.sorted().prefix(5).map(String.init).joined(separator: ", ")
    }

    private func add(_ progress: Progress) {
        if pending.isEmpty { loop.schedule(at: max(earliestPass, Clock.monotonic())) { [self] in sweep() } }
        pending.append(progress)
    }

    private func sweep() {
        var due: [Progress] = exchange(&pending, with: [])
        let began: Instant = Clock.monotonic()
        var remains: [String?]
        do throws(SystemError) {
            let table = try ResourceProcesses(of: Set(due.compactMap(\.request.resource)), cgroups: cgroups)
            remains = due.indices.map { Self.list(Self.signal(&due[$0], in: table)) }
        } catch {
            remains = due.map { _ in "unknown (\(error))" }
        }
        let now: Instant = Clock.monotonic()
        // Leaves at least half of the thread's time to other work.
        earliestPass = now + max(RunnerLimits.goneInterval, now - began)
        for (var progress, left) in zip(due, remains) {
            let deadline: Instant = progress.deadline ?? now + progress.request.timeout
            if left == nil || began >= deadline {
                if let resource: ResourceName = progress.request.resource { cgroups.release(resource) }
                progress.completion(left)
            } else {
                progress.deadline = deadline
                add(progress)
            }
        }
    }

    /// Returns the processes that are left.
    private static func signal(_ progress: inout Progress, in table: ResourceProcesses) -> Set<Int32> {
        let request: Request = progress.request
        let known: Set<Int32> = Set(progress.found.filter { table[$0.key]?.startTime == $0.value }.keys)
        var left: Set<Int32> = table.members(of: request.resource, group: request.group).union(known)
        left.subtract(table.withDescendants(left.filter { table[$0].map(request.spares) == true }))
        progress.found = [:]
        for pid in left { progress.found[pid] = table[pid]?.startTime }
        if let signal: Int32 = request.signal, signal == SIGKILL || progress.deadline == nil {
            for pid in left { _ = haven_kill(pid, signal) }
        }
        return left
    }
}
