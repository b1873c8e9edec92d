internal import CLinux
public import LinuxIO

/// The cgroups of a node's resources, one for each.
///
/// No controller is enabled in them, so the agent can stay in the cgroup above and be restarted there.
public struct ResourceCgroups: Sendable {
    /// New processes go below the first; the others are left by agents that ran in another cgroup.
    private var parents: [Cgroup] = []

    /// Keeps a resource's name apart from the kernel's files, such as `cpu.stat`.
    private static let suffix: String = ".resource"
    private static let longestRecord: Int = 1 << 20

    /// No cgroups: processes are found only by their mark.
    public init() {}

    /// Those that an agent has recorded in a file, which has one directory on each line.
    public init(record: String) {
        parents = (readFile(record, limit: Self.longestRecord) ?? []).split(separator: UInt8(ascii: "\n"))
            .map { Cgroup(path: String(decoding: $0, as: UTF8.self)) }
    }

    /// Puts new processes below a cgroup from now on, and records that for the guard and the next agent.
    public mutating func establish(in home: Cgroup, record: String) throws(SystemError) {
        let parent: Cgroup = home.child("haven-resources")
        try parent.create()
        parent.remove()
        parents = [parent] + parents.filter { $0 != parent && !$0.remove() }
        try DurableFile.replace(record, content: parents.flatMap { "\($0.path)\n".utf8 }, mode: 0o600)
    }

    /// Creates the cgroup for a resource's next process; nil if that is not possible.
    public func prepare(_ resource: String) -> Cgroup? {
        guard let parent: Cgroup = parents.first, (try? parent.create()) != nil else { return nil }
        let cgroup: Cgroup = parent.child(resource + Self.suffix)
        return (try? cgroup.create()) == nil ? nil : cgroup
    }

    /// Removes a resource's cgroup if it is empty; returns whether it is gone.
    @discardableResult
    public func release(_ resource: String) -> Bool {
        defer { for parent in parents { rmdir(parent.path) } }
        return parents.filter { !$0.child(resource + Self.suffix).remove() }.isEmpty
    }

    /// The processes in the cgroups of some resources, by resource.
    func members(of resources: Set<String>) throws(SystemError) -> [String: [Int32]] {
        var result: [String: [Int32]] = [:]
        for parent in parents {
            for name in try KernelFiles.subdirectories(of: parent.path) {
                let resource: String = String(name.dropLast(Self.suffix.count))
                if resources.contains(resource) { result[resource, default: []] += try parent.child(name).members() }
            }
        }
        return result
    }
}
