import Glibc
import LinuxIO
import Primitives
import Supervision

/// A closure for a `JobWorker`.
typealias WorkerJob = @Sendable (EventLoop) -> Void

/// A worker that runs closures, one at a time and in order.
typealias JobWorker = Worker<WorkerJob>

extension Worker where Message == WorkerJob {
    /// The nice value of monitoring and reports, which yield to recovery.
    private static var backgroundNice: Int32 { 2 }

    /// Starts the thread; `offer` is refused while `limit` jobs wait.
    convenience init(
        name: String,
        limit: Int = 1,
        isBackground: Bool = false,
        isVital: Bool = false
    ) throws(SystemError) {
        let increment: Int32 = isBackground ? Self.backgroundNice : 0
        try self.init(name: name, limit: limit, isVital: isVital) { loop in
            // On Linux this affects only the calling thread.
            _ = nice(increment)
            return { job in job(loop) }
        }
    }

    /// Queues a job; false if too many wait.
    func offer(_ job: @escaping @Sendable () -> Void) -> Bool { post { _ in job() } }

    /// Queues a job that is never dropped, so the caller must bound their number.
    func run(_ job: @escaping @Sendable () -> Void) { deliver { _ in job() } }

    /// Like `run`, but not before the deadline.
    func run(at deadline: Instant, _ job: @escaping @Sendable () -> Void) {
        deliver { loop in _ = loop.schedule(at: deadline, job) }
    }

    /// Gives the thread to a loop of blocking calls, and ends it when that returns.
    ///
    /// `body` waits with `EventLoop.pass(until:)`.
    func runToEnd(_ body: @escaping WorkerJob) {
        deliver { loop in
            body(loop)
            loop.stop()
        }
    }

    /// Ends the current or next wait of `runToEnd`; several calls may end only one.
    func wake() { _ = offer {} }
}
