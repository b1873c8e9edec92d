import CLinux
import Foundation
import LinuxIO
import Primitives

/// A program file as it was when it was looked at.
struct ProgramFile: Equatable {
    private let identity: FileIdentity
    private let size: Int64
    /// When it or its rights were changed, in nanoseconds since 1970.
    private let changed: Int64

    /// Looks at a file; nil for one that is not there or cannot be run.
    init?(path: String) {
        var facts = stat()
        guard stat(path, &facts) == 0, facts.st_mode & S_IFMT == S_IFREG, facts.st_mode & 0o111 != 0
        else { return nil }
        identity = FileIdentity(facts)
        size = Int64(facts.st_size)
        changed = Int64(facts.st_ctim.tv_sec) * 1_000_000_000 + Int64(facts.st_ctim.tv_nsec)
    }

    /// Whether it is the same file; the number of one that was deleted is not used again while a process runs it.
    func isSame(as other: ProgramFile) -> Bool { identity == other.identity }
}

/// Notices that the file of a program is another one than a process was started from.
struct ProgramWatch {
    /// How often it is looked; a file has to be unchanged for so long before it is started.
    static let interval = Duration.seconds(1)
    /// The pauses before the further attempts with a file that did not take over.
    static let retryPauses: [Duration] = [5, 20, 80, 320, 1280].map { .seconds($0) }

    /// A file that did not take over.
    private struct Refusal {
        let file: ProgramFile
        let reason: String
        let attempts: Int
        /// When it is tried again; nil for not before it changes.
        let retry: Instant?
    }

    private let program: String
    private var seen: ProgramFile?
    private var refused: Refusal?
    private var nextLook = Instant.zero

    init(program: String) { self.program = program }

    /// Why the program's file did not take over.
    var fault: String? { refused?.reason }
    var willRetry: Bool { refused?.retry != nil }

    /// The program's file when it is another one than the process runs, and whole; nil otherwise, and between two looks.
    ///
    /// `orSame` is for a process that must be replaced in any case.
    mutating func newer(than process: Int32, orSame: Bool = false, now: Instant = Clock.monotonic()) -> ProgramFile? {
        guard now >= nextLook else { return nil }
        nextLook = now + Self.interval
        let file = ProgramFile(path: program)
        defer { seen = file }
        guard let file, file == seen else { return nil }
        // Reading the link needs CAP_SYS_PTRACE, which a container lacks.
        guard let isRunning: Bool = orSame ? false : ProgramFile(path: "/proc/\(process)/exe")?.isSame(as: file)
        else { return nil }
        if file != refused?.file || isRunning { refused = nil }
        guard let refused else { return isRunning ? nil : file }
        return refused.retry.flatMap { now >= $0 ? file : nil }
    }

    /// Leaves a file alone for the next of `retryPauses`; after the last, or without `mayRetry`, until it changes.
    mutating func refuse(_ file: ProgramFile, reason: String, mayRetry: Bool, now: Instant = Clock.monotonic()) {
        let earlier: Int = refused.flatMap { $0.file == file ? $0.attempts : nil } ?? 0
        let pause: Duration? = mayRetry ? Self.retryPauses.dropFirst(earlier).first : nil
        refused = Refusal(file: file, reason: reason, attempts: earlier + 1, retry: pause.map { now + $0 })
    }

    mutating func clearRefusal() { refused = nil }
}
