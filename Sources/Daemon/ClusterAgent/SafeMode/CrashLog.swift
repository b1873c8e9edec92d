import CLinux
import LinuxIO
import Primitives
import Processes
import Synchronization

/// One crash of this node's agent.
struct Crash: Equatable, CustomStringConvertible {
    let time: Instant
    let signal: Int32
    let thread: String

    var description: String { "signal \(signal) in thread \(thread)" }
}

/// Records crashes for the next agent of this boot.
///
/// Only a signal handler writes records, so SIGKILL, a restart or an error exit never counts as a crash.
enum CrashLog {
    /// The monotonic time, the signal and the thread's name take 8, 8 and 16 bytes.
    private static let recordSize: Int = 32
    private static let mostRecords: Int = 16
    /// How long a crash counts.
    private static let memory: Duration = .seconds(3600)
    private static let stackSize: Int = 64 << 10

    private static let file: Atomic<Int32> = Atomic(-1)
    private static let owner: Atomic<Int32> = Atomic(0)
    private static let isCrashing: Atomic<Bool> = Atomic(false)
    // SAFETY: only the first thread that crashes uses it.
    nonisolated(unsafe) private static let record: UnsafeMutableRawPointer = .allocate(
        byteCount: recordSize,
        alignment: 8
    )

    /// Returns the recent crashes, oldest first, and records that of this process from now on.
    static func open(_ path: String) throws(SystemError) -> [Crash] {
        let stored: [UInt8] = readRegularFile(path, limit: 2 * mostRecords * recordSize) ?? []
        let kept: [UInt8] = stored.dropLast(stored.count % recordSize).suffix(mostRecords * recordSize)
        let opened: Descriptor = try Descriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o600)
        try opened.writeAll(kept)
        file.store(opened.release(), ordering: .relaxed)
        owner.store(getpid(), ordering: .relaxed)
        memset(record, 0, recordSize)
        installHandler()
        return crashes(in: kept, now: Clock.monotonic())
    }

    static func crashes(in bytes: [UInt8], now: Instant) -> [Crash] {
        bytes.withUnsafeBytes { raw in
            stride(from: 0, through: raw.count - recordSize, by: recordSize).map { start in
                Crash(
                    time: Instant(nanoseconds: raw.loadUnaligned(fromByteOffset: start, as: Int64.self)),
                    signal: Int32(clamping: raw.loadUnaligned(fromByteOffset: start + 8, as: Int64.self)),
                    thread: String(decoding: raw[(start + 16)...].prefix(16).prefix { $0 >= 0x20 }, as: UTF8.self)
                )
            }
        }
        .filter { $0.time <= now && $0.time > now - memory }
    }

    /// This replaces Swift's backtracer, which can suspend the process for long enough to get the node fenced.
    private static func installHandler() {
        // A stack overflow leaves the handler no other space.
        var stack: stack_t = stack_t(ss_sp: malloc(stackSize), ss_flags: 0, ss_size: stackSize)
        sigaltstack(&stack, nil)
        var action: sigaction = sigaction()
        action.sa_flags = SA_ONSTACK
        action.__sigaction_handler.sa_handler = { CrashLog.handle($0) }
        for number in DetachedThread.crashSignals { sigaction(number, &action, nil) }
    }

    /// Must not allocate or lock.
    private static func handle(_ number: Int32) {
        // The child of a planning trial leaves neither a record nor a core dump.
        if getpid() != owner.load(ordering: .relaxed) { _exit(PlanningTrial.signalBase + number) }
        if !isCrashing.exchange(true, ordering: .relaxed) {
            let path: StaticString = "/proc/thread-self/comm"
            let name: Int = haven_open(
                UnsafeRawPointer(path.utf8Start).assumingMemoryBound(to: CChar.self),
                O_RDONLY,
                0
            )
            record.storeBytes(of: Clock.monotonic().nanoseconds, as: Int64.self)
            record.storeBytes(of: Int64(number), toByteOffset: 8, as: Int64.self)
            _ = haven_read(Int32(name), record + 16, 16)
            _ = haven_write(file.load(ordering: .relaxed), record, recordSize)
        }
        signal(number, nil)
        raise(number)
    }
}
