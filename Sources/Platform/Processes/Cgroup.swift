internal import CLinux
public import LinuxIO

/// A directory of the cgroup v2 hierarchy.
public struct Cgroup: Hashable, Sendable {
    /// The directory, which need not exist.
    public let path: String

    /// Where the hierarchy is mounted on unified and on hybrid hosts.
    private static let mountPoints: [String] = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified"]
    /// Enough for the kernel's highest `pid_max`.
    private static let longestList: Int = 32 << 20

    /// Names a cgroup by its directory.
    public init(path: String) { self.path = path }

    /// The cgroup of this process; nil if the hierarchy is not mounted.
    public static var own: Cgroup? {
        let text: String = String(decoding: readFile("/proc/self/cgroup", limit: longestList) ?? [], as: UTF8.self)
        guard let line: Substring = text.split(separator: "\n").first(where: { $0.hasPrefix("0::/") }) else {
            return nil
        }
        // A mount from another cgroup namespace has a different cgroup at this path.
        return mountPoints.map { Cgroup(path: $0 + (line == "0::/" ? "" : line.dropFirst(3))) }
            .first { (try? $0.directMembers())?.contains(getpid()) == true }
    }

    /// The cgroup of that name below this one.
    public func child(_ name: String) -> Cgroup { Cgroup(path: "\(path)/\(name)") }

    /// Creates it unless it exists.
    public func create() throws(SystemError) {
        try SystemError.check("mkdir", path) {
            mkdir(path, 0o755) == 0 || haven_errno() == EEXIST ? 0 : -Int(haven_errno())
        }
    }

    /// Moves this process into it.
    public func enter() throws(SystemError) {
        try Descriptor.open("\(path)/cgroup.procs", O_WRONLY).writeAll(Array("0".utf8))
    }

    /// The processes in it and below it; none if it does not exist.
    public func members() throws(SystemError) -> [Int32] {
        var result: [Int32] = try directMembers()
        for child in try children() { result += try child.members() }
        return result
    }

    /// Removes it with all cgroups below it, unless one of them has a process; returns whether it is gone.
    @discardableResult
    public func remove() -> Bool {
        guard (try? members()) == [] else { return false }
        for child in (try? children()) ?? [] { child.remove() }
        return rmdir(path) == 0 || haven_errno() == ENOENT
    }

    private func directMembers() throws(SystemError) -> [Int32] {
        // A process outside this PID namespace is listed as 0, which kill(2) takes for the caller's process group.
        try KernelFiles.read("\(path)/cgroup.procs", limit: Self.longestList).split(separator: UInt8(ascii: "\n"))
            .compactMap { Int32(String(decoding: $0, as: UTF8.self)) }.filter { $0 > 0 }
    }

    private func children() throws(SystemError) -> [Cgroup] { try KernelFiles.subdirectories(of: path).map(child) }
}
