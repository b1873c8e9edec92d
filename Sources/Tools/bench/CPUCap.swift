import CLinux
import FoundationEssentials
import Lab
import LinuxIO
import Processes

/// A cgroup that limits a proxy to a share of one processor, so that the proxy is the bottleneck and not its peers.
final class CPUCap {
    private static let quotaMicroseconds: Int = 5000
    private static let periodMicroseconds: Int = 20_000
    /// How far the measured share may be from the cap; the kernel enforces a quota only at timer ticks.
    private static let tolerance: Double = 0.15

    private let group: String

    init() throws {
        let (root, isUnified): (String, Bool) = try Self.hierarchy()
        let group: String = "\(root)/haven-bench-\(getpid())"
        try SystemError.check("mkdir", group) { haven_mkdir(group, 0o755) }
        self.group = group
        if isUnified {
            try write("\(Self.quotaMicroseconds) \(Self.periodMicroseconds)", to: "cpu.max")
        } else {
            try write("\(Self.periodMicroseconds)", to: "cpu.cfs_period_us")
            try write("\(Self.quotaMicroseconds)", to: "cpu.cfs_quota_us")
        }
    }

    /// Its processes must have ended.
    deinit { rmdir(group) }

    /// Moves a process into the cgroup, with all its threads.
    func add(_ pid: Int32) throws { try write("\(pid)", to: "cgroup.procs") }

    /// Fails unless the proxy used its whole share and no more; otherwise the turn measured something else.
    func verify(_ sample: Sample) throws {
        let cap: Double = Double(Self.quotaMicroseconds) / Double(Self.periodMicroseconds)
        let used: Double = sample.cpuMicroseconds * sample.perSecond / 1_000_000
        guard abs(used / cap - 1) > Self.tolerance else { return }
        throw BenchmarkError(
            "the proxy used \(Report.fixed(used, 2)) of a processor under a cap of \(Report.fixed(cap, 2)); "
                + "repeat on an idle host"
        )
    }

    private func write(_ text: String, to name: String) throws {
        try Descriptor.open("\(group)/\(name)", O_WRONLY).writeAll(Array(text.utf8))
    }

    /// Where the CPU controller is mounted, and whether that is cgroup v2.
    private static func hierarchy() throws -> (root: String, isUnified: Bool) {
        for mount in MountTable(process: "self").entries {
            if mount.type == "cgroup", mount.superOptions.contains("cpu") { return (mount.path, false) }
            guard mount.type == "cgroup2" else { continue }
            let enabled: String = try String(contentsOfFile: "\(mount.path)/cgroup.subtree_control", encoding: .utf8)
            if enabled.split(whereSeparator: \.isWhitespace).contains("cpu") { return (mount.path, true) }
        }
        throw BenchmarkError("the capped workloads need the cpu controller of cgroups; enable it or set WORKLOADS")
    }
}
