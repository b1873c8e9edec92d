import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import Synchronization

/// The loops' end of a `LogSink`: plain data that the sink owns.
struct LogQueue {
    struct Signals: ~Copyable {
        /// Whether the writer waits for `wakeUp` and not for its next batch.
        let isAsleep: Atomic<Bool> = Atomic(false)
        /// When a ring was last found full, in milliseconds of the monotonic clock; 0 for never.
        let lastOverflow: Atomic<Int64> = Atomic(0)
    }

    /// By thread; the last is the control thread's.
    let rings: UnsafePointer<LineRing>
    let signals: UnsafeMutablePointer<Signals>
    let wakeUp: Int32

    /// Called after a line was appended.
    ///
    /// Under load the writer never sleeps, so this makes no system call.
    @inline(__always)
    func notify() {
        guard signals.pointee.isAsleep.load(ordering: .sequentiallyConsistent),
            signals.pointee.isAsleep.exchange(false, ordering: .sequentiallyConsistent)
        else { return }
        var one: UInt64 = 1
        _ = haven_write(wakeUp, &one, 8)
    }
}

/// One destination of log lines, with a queue from each loop and a thread that alone may block on it.
///
/// SAFETY: `queue` never changes and leads to atomics; all other mutable state is behind the mutex.
final class LogSink: @unchecked Sendable {
    private struct State {
        var isClosed: Bool = false
        /// A file from the agent that the writer has not taken yet.
        var file: Int32?
        /// Why the agent could not open the file.
        var openFailure: String?
        var lastFailure: (text: String, at: Instant)?
    }

    let destination: LogDestination
    let queue: LogQueue
    let rings: LineRings
    let memory: LogMemory
    private let wakeUp: WakeUp
    private let ended: WakeUp
    private let state: Mutex<State> = Mutex(State())

    init(_ destination: LogDestination, memory: LogMemory) throws(SystemError) {
        let rings: LineRings = try LineRings(threads: memory.recent.all.count + 1)
        let wakeUp: WakeUp = try WakeUp()
        let ended: WakeUp = try WakeUp()
        let signals: UnsafeMutablePointer<LogQueue.Signals> = .allocate(capacity: 1)
        signals.initialize(to: LogQueue.Signals())
        queue = LogQueue(rings: rings.first, signals: signals, wakeUp: wakeUp.descriptor.number)
        self.destination = destination
        self.memory = memory
        self.rings = rings
        self.wakeUp = wakeUp
        self.ended = ended
    }

    deinit {
        if let file: Int32 = state.withLock({ $0.file }) { _ = haven_close(file) }
        queue.signals.deinitialize(count: 1).deallocate()
    }

    // MARK: For the control thread

    func start() throws(SystemError) {
        let context: Unmanaged<LogSink> = Unmanaged.passRetained(self)
        let result: Int = haven_thread_start_detached(
            { argument in
                guard let argument else { return nil }
                let sink: LogSink = Unmanaged<LogSink>.fromOpaque(argument).takeRetainedValue()
                haven_thread_become_worker("haven-log")
                LogWriter(sink).run()
                sink.ended.ring()
                return nil
            },
            context.toOpaque()
        )
        guard result < 0 else { return }
        context.release()
        throw SystemError(call: "pthread_create", code: Int32(-result))
    }

    /// Takes over the descriptor of a file that was opened or rotated, or notes why there is none.
    func offer(file: Int32?, failure: String?) {
        let unused: Int32? = state.withLock { (state: inout State) in
            state.openFailure = failure
            return file == nil ? nil : exchange(&state.file, with: file)
        }
        if let unused { _ = haven_close(unused) }
        wakeUp.ring()
    }

    /// Queues a line of the control thread; false if there is no space.
    func enqueue(_ record: LineRing.Record, limit: Int, write: (BytePointer) -> Int) -> Bool {
        defer { queue.notify() }
        return rings.all[rings.all.count - 1].enqueue(record, limit: limit, write: write)
    }

    /// Lets the writer deliver what it can and end; no loop may use the queue any more.
    func close() {
        state.withLock { $0.isClosed = true }
        wakeUp.ring()
    }

    func waitForEnd(until deadline: Instant) {
        let left: Int64 = max(0, (deadline - Clock.monotonic()).milliseconds)
        _ = haven_wait_readable(ended.descriptor.number, Int32(left))
    }

    /// Why it loses lines, if it has done so lately.
    func fault(now: Instant) -> String? {
        let failure: String? = state.withLock { (state: inout State) in
            state.openFailure ?? state.lastFailure.flatMap { now < $0.at + LogLimits.faultMemory ? $0.text : nil }
        }
        let overflow: Int64 = queue.signals.pointee.lastOverflow.load(ordering: .relaxed)
        let isBehind: Bool = overflow > 0 && now.nanoseconds / 1_000_000 < overflow + LogLimits.faultMemory.milliseconds
        return (failure ?? (isBehind ? "it does not keep up" : nil)).map { "log target \(destination): \($0)" }
    }

    // MARK: For the writer

    /// What the control thread has changed; the caller owns `file`.
    func takeUpdates() -> (isClosed: Bool, file: Int32?, cannotOpen: Bool) {
        state.withLock { ($0.isClosed, $0.file.take(), $0.openFailure != nil) }
    }

    /// Nil once the destination works again.
    func note(failure: String?) { state.withLock { $0.lastFailure = failure.map { ($0, Clock.monotonic()) } } }

    /// Waits up to `milliseconds`, with -1 without limit, for a loop or the control thread.
    func wait(_ milliseconds: Int32) {
        if haven_wait_readable(wakeUp.descriptor.number, milliseconds) > 0 { wakeUp.clear() }
    }
}
