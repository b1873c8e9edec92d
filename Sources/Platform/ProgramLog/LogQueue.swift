import CLinux
import Glibc
import LinuxIO
import Primitives
import Synchronization

/// Writes log lines to a pipe, terminal or file on its own thread, because any of them can block without a limit.
final class LogQueue: Sendable {
    private struct State {
        var lines: [[UInt8]] = []
        /// The size of the lines that wait or are being written.
        var bytes: Int = 0
        var lastProgress: Instant = .zero
        var hasThread: Bool = false
    }

    /// The most bytes that wait.
    static let capacity: Int = 256 << 10
    private static let exitTimeout: Duration = .seconds(1)

    static let standardError: LogQueue = {
        atexit { LogQueue.standardError.flush(timeout: LogQueue.exitTimeout) }
        return LogQueue(descriptor: STDERR_FILENO)
    }()

    private let descriptor: Int32
    private let state: Mutex<State> = Mutex(State())
    // SAFETY: only sem_post and sem_wait touch it. Unlike an eventfd, it works in a process that is out of descriptors.
    nonisolated(unsafe) private let wakeUp: UnsafeMutablePointer<sem_t> = .allocate(capacity: 1)

    init(descriptor: Int32) {
        self.descriptor = descriptor
        sem_init(wakeUp, 0, 0)
    }

    deinit { wakeUp.deallocate() }

    /// Since when the present write is waiting; nil if every line is written.
    var waitingSince: Instant? { state.withLock { $0.bytes > 0 ? $0.lastProgress : nil } }

    /// Returns false if the line was dropped.
    func append(_ line: [UInt8]) -> Bool {
        state.withLock { state in
            if !state.hasThread {
                state.hasThread = (try? DetachedThread.start(name: "log") { [self] in run() }) != nil
            }
            guard state.bytes + line.count <= Self.capacity else { return false }
            if state.bytes == 0 { state.lastProgress = Clock.monotonic() }
            if state.lines.isEmpty { sem_post(wakeUp) }
            state.lines.append(line)
            state.bytes += line.count
            return true
        }
    }

    /// Waits until all lines are written; the time for which a write has already hung counts towards the timeout.
    func flush(timeout: Duration) {
        guard let since: Instant = waitingSince else { return }
        while waitingSince != nil, Clock.monotonic() < since + timeout {
            Pause.until(Clock.monotonic() + .milliseconds(1))
        }
    }

    private func run() {
        while true {
            sem_wait(wakeUp)
            for line in state.withLock({ exchange(&$0.lines, with: []) }) {
                // One write for each line, because other processes share the descriptor.
                while haven_write(descriptor, line, line.count) == -Int(EAGAIN) {
                    _ = haven_poll_one(descriptor, Int16(POLLOUT), -1)
                }
                state.withLock { ($0.bytes, $0.lastProgress) = ($0.bytes - line.count, Clock.monotonic()) }
            }
        }
    }
}
