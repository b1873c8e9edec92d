import CLinux
import LinuxIO
import Primitives
import Synchronization

/// Writes the log of `havend`, `haven-proxy` or `haven-guard` to standard error, which the three share.
///
/// A reader or a file system that hangs costs lines, and never blocks the caller.
public final class ProgramLog: Sendable {
    /// Passes the format from `havend` to the programs that it starts.
    private static let formatVariable: String = "HAVEN_LOG_FORMAT"

    private let program: String
    private let format: LogFormat
    private let descriptor: Int32
    /// For anything but a socket.
    private let queue: LogQueue
    private let isJournal: Bool
    private let dropped: Atomic<Int> = Atomic(0)

    /// Logs to standard error, in the format that `havend` was given.
    public convenience init(program: String) {
        self.init(
            program: program,
            format: Self.environment(Self.formatVariable).flatMap(LogFormat.init) ?? .text,
            descriptor: STDERR_FILENO,
            journalStream: Self.environment("JOURNAL_STREAM")
        )
    }

    /// `journalStream` is systemd's `DEVICE:INODE`.
    ///
    /// It is inherited even if standard error has been redirected since.
    init(program: String, format: LogFormat, descriptor: Int32, journalStream: String?) {
        self.program = program
        self.format = format
        self.descriptor = descriptor
        queue = descriptor == STDERR_FILENO ? .standardError : LogQueue(descriptor: descriptor)
        var status: stat = stat()
        isJournal = fstat(descriptor, &status) == 0 && journalStream == "\(status.st_dev):\(status.st_ino)"
        // The first call reads /etc/localtime, which must not wait until the guard reports an expired lease.
        _ = Clock.utcOffset()
    }

    /// Sets the format for this process and its children.
    ///
    /// Call it before any thread starts.
    public static func use(_ format: LogFormat) { setenv(formatVariable, format.rawValue, 1) }

    /// Whether a write to standard error has been waiting for this long.
    public static func isBlocked(for time: Duration) -> Bool {
        LogQueue.standardError.waitingSince.map { Clock.monotonic() >= $0 + time } ?? false
    }

    /// Waits for the queued lines; only an end other than `exit` needs this.
    public func flush(timeout: Duration) { queue.flush(timeout: timeout) }

    /// Writes one line with the current time.
    public func write(_ priority: LogPriority, _ message: String) {
        let missed: Int = dropped.exchange(0, ordering: .relaxed)
        let cause: String = isJournal ? "the journal did not read them" : "the log was blocked"
        if missed > 0, !emit(.warning, "log lines dropped because \(cause): \(missed)") {
            dropped.add(missed + 1, ordering: .relaxed)
        } else if !emit(priority, message) {
            dropped.add(1, ordering: .relaxed)
        }
    }

    /// Returns false if the socket or the queue is full.
    private func emit(_ priority: LogPriority, _ message: String) -> Bool {
        let line: LogLine = LogLine(
            time: Clock.wallMilliseconds(),
            utcOffset: Clock.utcOffset(),
            priority: priority,
            program: program,
            message: message
        )
        let bytes: [UInt8] = Array(line.text(format, forJournal: isJournal).utf8)
        let sent: Int = haven_send(descriptor, bytes, bytes.count, Int32(MSG_DONTWAIT))
        if sent == -Int(ENOTSOCK) { return queue.append(bytes) }
        return sent != -Int(EAGAIN)
    }

    private static func environment(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }
}
