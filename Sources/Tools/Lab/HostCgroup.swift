internal import CLinux
internal import LinuxIO
internal import Primitives
internal import Processes

/// The cgroup of a lab host, which the host sees as the root of the hierarchy.
struct HostCgroup {
    /// How often an emptying cgroup is checked.
    private static let interval: Duration = .milliseconds(20)
    /// `CLONE_NEWCGROUP`.
    private static let namespace: Int32 = 0x0200_0000

    let paths: LabPaths
    let machine: String

    /// Nil while the host is off, or if it runs without a cgroup.
    var current: Cgroup? { LabFiles.read(paths.controlGroup(machine)).flatMap { $0.isEmpty ? nil : Cgroup(path: $0) } }

    /// Moves the calling process, the host's PID 1, into a new cgroup and its namespace; call it before /sys is replaced.
    ///
    /// - Returns: False if the computer has no writable cgroup v2 hierarchy.
    func enter(outerPid: String) throws(LabError) -> Bool {
        guard let root: String = MountTable(process: "self").entries.first(where: { $0.type == "cgroup2" })?.path
        else { return false }
        let cgroup: Cgroup = Cgroup(path: root).child("\(paths.namespace(machine)).\(outerPid)")
        try LabFiles.write(paths.controlGroup(machine), cgroup.path)
        guard (try? cgroup.create()) != nil, (try? cgroup.enter()) != nil else {
            cgroup.remove()
            LabFiles.remove(paths.controlGroup(machine))
            return false
        }
        guard haven_unshare(Self.namespace) == 0 else { throw .failed("cannot create a cgroup namespace") }
        return true
    }

    /// Mounts the host's part of the hierarchy; call it once /sys is replaced.
    func mount() throws(LabError) { try LabTool.run("mount", ["-t", "cgroup2", "cgroup2", "/sys/fs/cgroup"]) }

    /// Removes the cgroup of a host whose processes were killed; does nothing if it has none.
    func remove() throws(LabError) {
        guard let cgroup: Cgroup = current else { return }
        let deadline: Instant = Clock.monotonic() + HostPower.timeLimit
        // A cgroup stays busy until the kernel has ended its last process.
        while !cgroup.remove() {
            guard Clock.monotonic() < deadline else { throw .failed("cannot remove the cgroup \(cgroup.path)") }
            Pause.until(Clock.monotonic() + Self.interval)
        }
        LabFiles.remove(paths.controlGroup(machine))
    }
}
