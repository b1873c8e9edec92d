internal import CLinux
public import LinuxIO

/// The processes of some resources, from one pass over /proc and their cgroups.
///
/// A process belongs to a resource by its cgroup, by its `ProcessMark` or by its parent. No one of them is enough:
/// nginx overwrites its environment, and `runuser --login` clears it and moves to the cgroup of a login session.
public struct ResourceProcesses {
    private var living: [Int32: ProcessFacts] = [:]
    private var byResource: [String: [Int32]] = [:]
    private var byGroup: [Int32: [Int32]] = [:]
    private var byParent: [Int32: [Int32]] = [:]

    /// The longest environment that is searched for the mark.
    private static let longestEnvironment: Int = 1 << 20

    /// Reads the tables, and throws rather than return a part of them.
    public init(of resources: Set<String>, cgroups: ResourceCgroups) throws(SystemError) {
        let (own, prefix): (Int32, [UInt8]) = (getpid(), Array("\(ProcessMark.variable)=".utf8))
        for pid in try ProcessTable.identifiers() where pid != own {
            guard let facts: ProcessFacts = try ProcessFacts.read(pid), !facts.isDead else { continue }
            living[pid] = facts
            byGroup[facts.group, default: []].append(pid)
            byParent[facts.parent, default: []].append(pid)
            if resources.isEmpty { continue }
            let environment: [UInt8] = try KernelFiles.read("/proc/\(pid)/environ", limit: Self.longestEnvironment)
            for entry in environment.split(separator: 0) where entry.starts(with: prefix) {
                byResource[String(decoding: entry.dropFirst(prefix.count), as: UTF8.self), default: []].append(pid)
            }
        }
        // Read last, so that it includes what was forked during the pass.
        for (resource, pids) in try cgroups.members(of: resources) {
            byResource[resource, default: []] += pids.filter { $0 != own }
        }
    }

    /// The facts of a process; nil if it had ended or had not begun.
    public subscript(pid: Int32) -> ProcessFacts? { living[pid] }

    /// The processes of a resource and those of a process group.
    public func members(of resource: String?, group: Int32? = nil) -> Set<Int32> {
        withDescendants(resource.flatMap { byResource[$0] } ?? []).union(group.flatMap { byGroup[$0] } ?? [])
    }

    /// Some processes and all their descendants.
    public func withDescendants(_ roots: [Int32]) -> Set<Int32> {
        var (result, pending): (Set<Int32>, [Int32]) = ([], roots)
        while let pid: Int32 = pending.popLast() {
            if result.insert(pid).inserted { pending += byParent[pid] ?? [] }
        }
        return result
    }
}
