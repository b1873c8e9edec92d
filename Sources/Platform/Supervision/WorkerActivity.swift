internal import CLinux
public import Primitives
import Synchronization

/// Lets other threads see whether a worker is stuck in a system call.
public final class WorkerActivity: Sendable {
    private static let running: Mutex<[WorkerActivity]> = Mutex([])

    /// The workers of this process.
    public static var all: [WorkerActivity] { running.withLock { $0 } }

    /// The name of the thread.
    public let name: String
    /// Whether the node cannot be relied on to run resources or serve clients without this worker.
    public let isVital: Bool
    let isIdle: Atomic<Bool> = Atomic(false)
    private let clock: Mutex<clockid_t?> = Mutex(nil)

    init(name: String, isVital: Bool) { (self.name, self.isVital) = (name, isVital) }

    /// The thread's CPU time in nanoseconds; nil while it waits for work.
    ///
    /// It stands still if the thread is blocked, and advances if the thread is only busy or short of CPU time.
    public var progress: Int64? {
        isIdle.load(ordering: .relaxed) ? nil : clock.withLock { $0.map(haven_clock) }
    }

    /// Lists the calling thread while `body` runs.
    func track(_ body: () -> Void) {
        var own: clockid_t = 0
        if pthread_getcpuclockid(pthread_self(), &own) == 0 { clock.withLock { [own] in $0 = own } }
        Self.running.withLock { $0.append(self) }
        body()
        clock.withLock { $0 = nil }
        Self.running.withLock { $0.removeAll { $0 === self } }
    }
}

/// Measures for how long a worker has made no progress.
public struct StallTimer: Sendable {
    /// The most that one sample adds, so that a pause of the whole process is no stall of a worker.
    private static let longestStep: Duration = .milliseconds(500)

    /// The length of the present stall.
    public private(set) var elapsed: Duration = .zero
    private var last: (progress: Int64?, time: Instant) = (nil, .zero)

    /// Starts without a stall.
    public init() {}

    /// Takes a reading of `WorkerActivity.progress`.
    public mutating func sample(_ progress: Int64?, now: Instant) {
        let isStuck: Bool = progress != nil && progress == last.progress
        elapsed = isStuck ? elapsed + min(now - last.time, Self.longestStep) : .zero
        last = (progress, now)
    }
}
