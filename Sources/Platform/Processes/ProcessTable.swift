internal import CLinux
public import LinuxIO

/// The variable by which processes of a resource are known, whatever group they moved to.
public enum ProcessMark {
    /// Set to the resource's name in everything that is started for it, and inherited.
    public static let variable = "HAVEN_RESOURCE"
}

/// What the kernel says of a process (proc_pid_stat(5)).
public struct ProcessFacts: Hashable, Sendable {
    /// Its id.
    public let pid: Int32
    /// Its process group.
    public let group: Int32
    /// When it started, in clock ticks since boot; with the id, this names a process for as long as the machine runs.
    public let startTime: UInt64
    /// Whether it has ended and only waits to be collected.
    public let isDead: Bool
    /// Its parent's id.
    public let parent: Int32
    /// The first 15 bytes of its program's name, or a name that it chose.
    public let name: String
    /// Whether this thread is in the kernel's exit path (`PF_EXITING`).
    public let isExiting: Bool

    /// Reads them; nil when there is no such process.
    public init?(of pid: Int32) {
        guard let facts: ProcessFacts = try? Self.read(pid) else { return nil }
        self = facts
    }

    /// Reads them; nil only if the process is known to be gone.
    public static func read(_ pid: Int32) throws(SystemError) -> ProcessFacts? {
        ProcessFacts(pid: pid, stat: try KernelFiles.read("/proc/\(pid)/stat", limit: 4096))
    }

    private init?(pid: Int32, stat bytes: [UInt8]) {
        // The program's name stands in parentheses and may hold anything, parentheses included.
        guard let end = bytes.lastIndex(of: UInt8(ascii: ")")) else { return nil }
        let fields = bytes[(end + 1)...].split(separator: UInt8(ascii: " "))
        guard fields.count > 19, let state = fields[0].first,
            let parent = Int32(String(decoding: fields[1], as: UTF8.self)),
            let flags = UInt64(String(decoding: fields[6], as: UTF8.self)),
            let threads = Int(String(decoding: fields[17], as: UTF8.self)),
            let group = Int32(String(decoding: fields[2], as: UTF8.self)),
            let startTime = UInt64(String(decoding: fields[19], as: UTF8.self))
        else { return nil }
        self.pid = pid
        self.group = group
        self.startTime = startTime
        self.parent = parent
        name = String(decoding: bytes[..<end].drop { $0 != UInt8(ascii: "(") }.dropFirst(), as: UTF8.self)
        isExiting = flags & 4 != 0
        // A process whose first thread has ended looks like a zombie while its other threads run.
        isDead = state == UInt8(ascii: "Z") && threads <= 1 || state == UInt8(ascii: "X")
    }
}

/// The processes of this machine (of this process's pid namespace).
public enum ProcessTable {
    /// Makes sure that /proc shows the pid namespace in which this process lives: the numbers in it are sent signals.
    public static func check() throws(SystemError) {
        guard linkTarget(of: "/proc/self") == String(getpid()) else {
            throw SystemError(call: "read", subject: "/proc, which belongs to a different PID namespace", code: ESRCH)
        }
    }

    /// Whether a process will run no more of its code; freeing a large one's memory can take seconds after that.
    public static func isExiting(_ pid: Int32) -> Bool {
        let result: Bool? = try? identifiers(in: "/proc/\(pid)/task").allSatisfy {
            try ProcessFacts.read($0)?.isExiting ?? true
        }
        return result == true
    }

    /// Whether root started a process; any user can choose a process's name, also that of a set-user-ID program.
    public static func belongsToRoot(_ pid: Int32) throws(SystemError) -> Bool {
        let status: [UInt8] = try KernelFiles.read("/proc/\(pid)/status", limit: 4096)
        var program: stat = stat()
        return status.split(separator: UInt8(ascii: "\n")).contains { $0.starts(with: "Uid:\t0\t".utf8) }
            && stat("/proc/\(pid)/exe", &program) == 0 && program.st_mode & mode_t(S_ISUID) == 0
    }

    /// The processes of some programs in this network namespace, by program and in the order of their ids.
    ///
    /// Neutron runs its own HAProxy and keepalived in other namespaces. Calls such as `pacemakerd -$`, which resource
    /// agents make, are left out.
    public static func running(_ programs: Set<String>) throws(SystemError) -> [String: [Int32]] {
        func namespace(of pid: Int32) -> UInt64? {
            var facts: stat = stat()
            return stat("/proc/\(pid)/ns/net", &facts) == 0 ? UInt64(facts.st_ino) : nil
        }
        var result: [String: [Int32]] = [:]
        for pid in try identifiers().sorted() {
            let name: String = String(
                decoding: try KernelFiles.read("/proc/\(pid)/comm", limit: 64).dropLast(),
                as: UTF8.self
            )
            guard programs.contains(name), try !OneShotCalls.includes(pid, of: name) else { continue }
            // Checked last: a call that has just exited has no arguments, but no namespace either.
            if namespace(of: pid) == namespace(of: getpid()) { result[name, default: []].append(pid) }
        }
        return result
    }

    static func identifiers(in directory: String = "/proc") throws(SystemError) -> [Int32] {
        try KernelFiles.entries(of: directory).compactMap { Int32($0.name) }
    }
}

/// Reads a small file as a whole; nil when it cannot be read.
public func readFile(_ path: String, limit: Int) -> [UInt8]? {
    guard let file = try? Descriptor.open(path, O_RDONLY) else { return nil }
    return try? KernelFiles.content(of: file, limit: limit)
}

/// As `readFile`, but nil for a FIFO or a device, whose opening can block or have effects.
public func readRegularFile(_ path: String, limit: Int) -> [UInt8]? {
    var status: stat = stat()
    guard stat(path, &status) == 0, status.st_mode & mode_t(S_IFMT) == mode_t(S_IFREG) else { return nil }
    guard let file = try? Descriptor.open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY) else { return nil }
    return try? KernelFiles.content(of: file, limit: limit)
}

/// The names in a directory, without any order and without those that begin with a dot; empty where it cannot be read.
public func listDirectory(_ path: String) -> [String] { listDirectory(path, limit: .max) }

/// Reads only `limit` entries, in no particular order.
public func listDirectory(_ path: String, limit: Int) -> [String] {
    ((try? KernelFiles.entries(of: path, limit: limit)) ?? []).map(\.name).filter { !$0.hasPrefix(".") }
}

/// Where a symbolic link points; nil for anything else.
public func linkTarget(of path: String) -> String? {
    var target: [CChar] = [CChar](repeating: 0, count: Int(PATH_MAX))
    let length: Int = readlink(path, &target, target.count)
    return length > 0 ? String(decoding: target[..<length].map { UInt8(bitPattern: $0) }, as: UTF8.self) : nil
}
