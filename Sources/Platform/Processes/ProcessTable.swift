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

    /// Reads them; nil when there is no such process.
    public init?(of pid: Int32) {
        // The program's name stands in parentheses and may hold anything, parentheses included.
        guard let bytes = readFile("/proc/\(pid)/stat", limit: 4096), let end = bytes.lastIndex(of: UInt8(ascii: ")"))
        else { return nil }
        let fields = bytes[(end + 1)...].split(separator: UInt8(ascii: " "))
        guard fields.count > 19, let state = fields[0].first,
            let group = Int32(String(decoding: fields[2], as: UTF8.self)),
            let startTime = UInt64(String(decoding: fields[19], as: UTF8.self))
        else { return nil }
        self.pid = pid
        self.group = group
        self.startTime = startTime
        isDead = state == UInt8(ascii: "Z") || state == UInt8(ascii: "X")
    }
}

/// The processes of this machine (of this process's pid namespace).
public enum ProcessTable {
    /// The longest environment that is searched for the mark.
    private static let longestEnvironment = 1 << 20

    /// Makes sure that /proc shows the pid namespace in which this process lives: the numbers in it are sent signals.
    public static func check() throws(SystemError) {
        var target = [CChar](repeating: 0, count: 16)
        let length = readlink("/proc/self", &target, target.count - 1)
        let shown = length > 0 ? String(decoding: target[..<length].map { UInt8(bitPattern: $0) }, as: UTF8.self) : ""
        guard shown == String(getpid()) else {
            throw SystemError(call: "read", subject: "/proc, which belongs to a different PID namespace", code: ESRCH)
        }
    }

    /// The living processes that belong to a resource: by their group, or by the mark in their environment.
    ///
    /// - Parameters:
    ///   - resource: The resource's name; nil looks at groups only.
    ///   - group: The process group that was made for it; nil when that is not known.
    /// - Returns: Their ids, without any order.
    public static func members(of resource: String?, group: Int32?) -> [Int32] {
        members(ofEach: [(resource, group)])[0]
    }

    /// `members(of:group:)` for several resources, from one pass over the processes.
    public static func members(ofEach wanted: [(resource: String?, group: Int32?)]) -> [[Int32]] {
        var byGroup: [Int32?: [Int32]] = [:]
        var byMark: [[UInt8]?: [Int32]] = [:]
        let needsMarks: Bool = wanted.contains { $0.resource != nil }
        for process in living() {
            byGroup[process.group, default: []].append(process.pid)
            for mark in needsMarks ? marks(of: process.pid) : [] { byMark[mark, default: []].append(process.pid) }
        }
        return wanted.map { Array(Set(byGroup[$0.group] ?? []).union(byMark[$0.resource.map(mark)] ?? [])) }
    }

    /// The living processes that carry the mark of any of these resources, without any order.
    public static func marked(with resources: Set<String>) -> [Int32] {
        if resources.isEmpty { return [] }
        let wanted: Set<[UInt8]> = Set(resources.map(mark))
        return living().map(\.pid).filter { !wanted.isDisjoint(with: marks(of: $0)) }
    }

    /// The processes of some programs in this network namespace, by program and in the order of their ids.
    ///
    /// Neutron runs its own HAProxy and keepalived in other namespaces.
    public static func running(_ programs: Set<String>) -> [String: [Int32]] {
        func namespace(of pid: Int32) -> UInt64? {
            var facts: stat = stat()
            return stat("/proc/\(pid)/ns/net", &facts) == 0 ? UInt64(facts.st_ino) : nil
        }
        var result: [String: [Int32]] = [:]
        for pid in listDirectory("/proc").compactMap({ Int32($0) }).sorted() {
            let name: String = String(
                decoding: readFile("/proc/\(pid)/comm", limit: 64)?.dropLast() ?? [],
                as: UTF8.self
            )
            if programs.contains(name), namespace(of: pid) == namespace(of: getpid()) {
                result[name, default: []].append(pid)
            }
        }
        return result
    }

    private static func mark(_ resource: String) -> [UInt8] { Array("\(ProcessMark.variable)=\(resource)".utf8) }

    private static func living() -> [ProcessFacts] {
        let others: [Int32] = listDirectory("/proc").compactMap { Int32($0) }.filter { $0 != getpid() }
        return others.compactMap { ProcessFacts(of: $0) }.filter { !$0.isDead }
    }

    private static func marks(of pid: Int32) -> [[UInt8]] {
        guard let bytes = readFile("/proc/\(pid)/environ", limit: longestEnvironment) else { return [] }
        let start = Array("\(ProcessMark.variable)=".utf8)
        return bytes.split(separator: 0).filter { $0.starts(with: start) }.map { Array($0) }
    }
}

/// Reads a small file as a whole; nil when it cannot be read.
public func readFile(_ path: String, limit: Int) -> [UInt8]? {
    guard let file = try? Descriptor.open(path, O_RDONLY) else { return nil }
    var bytes: [UInt8] = []
    while bytes.count < limit {
        guard let more = try? file.read(upTo: min(65_536, limit - bytes.count)) else { return nil }
        if more.isEmpty { break }
        bytes += more
    }
    return bytes
}

/// The names in a directory, without any order and without those that begin with a dot; empty where it cannot be read.
public func listDirectory(_ path: String) -> [String] {
    guard let directory = opendir(path) else { return [] }
    defer { closedir(directory) }
    var names: [String] = []
    while let entry = readdir(directory) {
        let name = withUnsafePointer(to: &entry.pointee.d_name) { tuple in
            tuple.withMemoryRebound(to: CChar.self, capacity: Int(NAME_MAX) + 1) { String(cString: $0) }
        }
        if !name.hasPrefix(".") { names.append(name) }
    }
    return names
}
