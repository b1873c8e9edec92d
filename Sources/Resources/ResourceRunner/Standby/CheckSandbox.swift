internal import CLinux
internal import Glibc
internal import LinuxIO
internal import Primitives
internal import Processes
internal import Synchronization

/// Runs a program on a throwaway view of this host, without a network, other processes or the cluster's mounts and links.
///
/// A holder and a standby look alike in it, and what the program writes is discarded.
struct CheckSandbox {
    private final class Outcome: Sendable {
        let value: Mutex<Result<RunResult, SystemError>?> = Mutex(nil)
    }

    /// The new root is built on this directory, which it gets a new mount of anyway.
    private static let stage: String = "/sys"
    private static let root: String = stage + "/root"
    /// CLONE_NEWUTS, CLONE_NEWIPC and CLONE_NEWPID too.
    private static let namespaces: Int32 = CLONE_NEWNS | CLONE_NEWNET | 0x0400_0000 | 0x0800_0000 | 0x2000_0000
    /// These need an overlay, because the sockets of the host's services still accept connections in a read-only mount.
    private static let essential: Set<String> = ["/", "/run"]
    private static let logs: String = "/var/log"
    private static let mostLogDirectories: Int = 256
    private static let mostLogEntries: Int = 1024
    private static let memory: String = "size=64m"
    /// A host with containers has hundreds, all of them deeper than its own.
    private static let mostMounts: Int = 48
    private static let setUpTime: Duration = .seconds(5)
    /// The exit code if the program was not reached.
    private static let unreached: Int32 = 125

    /// The mount points and links that the cluster provides.
    let clusterPaths: [String]

    /// Blocks until the program has ended; throws if it could not be isolated, and so has not run.
    func run(_ invocation: Invocation, timeout: Duration) throws(SystemError) -> RunResult {
        let mounts: LocalMounts = LocalMounts(clusterPaths: clusterPaths)
        if let disk: String = mounts.endangeredDisk { throw SystemError(call: "unshare", subject: disk, code: EBUSY) }
        var inner: Invocation = invocation
        // Only a process in the new PID namespace can mount its /proc.
        let script: String = "mount -nt proc -o ro proc /proc || exit \(Self.unreached); exec \"$@\""
        (inner.executable, inner.arguments) = (
            "/bin/sh", ["-c", script, "sh", invocation.executable] + invocation.arguments
        )
        var ends: [Int32] = [-1, -1]
        try SystemError.check("pipe") { haven_pipe(&ends, 0) }
        let finished: Descriptor = Descriptor(owning: ends[0])
        let outcome: Outcome = Outcome()
        let local: [(path: String, isWritable: Bool)] = mounts.local.prefix(Self.mostMounts).map {
            ($0.path, $0.options.contains("rw"))
        }
        do throws(SystemError) {
            // Namespaces belong to a thread, and end with it.
            try DetachedThread.start(name: "check-sandbox") { [self, inner, writer = ends[1]] in
                let result: Result<RunResult, SystemError> = Result { () throws(SystemError) in
                    try enter(local)
                    return try ChildProcess.run(inner, timeout: timeout)
                }
                outcome.value.withLock { $0 = result }
                _ = haven_close(writer)
            }
        } catch {
            _ = haven_close(ends[1])
            throw error
        }
        _ = haven_wait_readable(finished.number, Int32((timeout + Self.setUpTime).milliseconds))
        guard let result: RunResult = try outcome.value.withLock({ $0 })?.get() else {
            throw SystemError(call: "mount", code: ETIMEDOUT)
        }
        if result.exit == .exited(code: Self.unreached) {
            throw SystemError(call: "mount", subject: "/proc", code: EPERM)
        }
        // The program has opened a file that is too large for a copy.
        if !result.isSuccess, result.errors.text.contains("No space left on device") {
            throw SystemError(call: "copy", code: ENOSPC)
        }
        return result
    }

    private func enter(_ mounts: [(path: String, isWritable: Bool)]) throws(SystemError) {
        try SystemError.check("unshare") { haven_unshare(Self.namespaces) }
        // From here on no mount reaches the host.
        try Self.mount("none", at: "/", flags: MS_REC | MS_SLAVE)
        // A service may bind to a virtual IP.
        for family in ["ipv4", "ipv6"] {
            try? Descriptor.open("/proc/sys/net/\(family)/ip_nonlocal_bind", O_WRONLY).writeAll(Array("1".utf8))
        }
        try Self.mount("tmpfs", at: Self.stage, type: "tmpfs", options: Self.memory)
        mkdir(Self.root, 0o755)
        for (index, entry) in mounts.enumerated() {
            do throws(SystemError) {
                try Self.show(entry.path, layer: entry.isWritable ? "\(Self.stage)/\(index)" : nil)
            } catch {
                if Self.essential.contains(entry.path) { throw error }
            }
        }
        try Self.show("/dev", layer: nil)
        try? Self.mount("tmpfs", at: Self.root + "/dev/shm", type: "tmpfs", options: Self.memory)
        try? Self.mount("sysfs", at: Self.root + "/sys", type: "sysfs", flags: MS_RDONLY)
        try Self.check("chdir", Self.root, chdir(Self.root))
        try SystemError.check("pivot_root") { haven_pivot_root(".", ".") }
        try Self.check("umount", "/", umount2(".", Int32(MNT_DETACH)))
        try Self.check("chdir", "/", chdir("/"))
        Self.emptyLogs()
        var status: stat = stat()
        for path in clusterPaths where lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFLNK { unlink(path) }
    }

    /// A server opens its logs for writing, and an overlay would copy them whole.
    private static func emptyLogs() {
        var directories: [(path: String, status: stat)] = []
        var pending: ArraySlice<String> = [logs]
        while directories.count < mostLogDirectories, let path: String = pending.popFirst() {
            var status: stat = stat()
            guard lstat(path, &status) == 0, status.st_mode & S_IFMT == S_IFDIR else { continue }
            directories.append((path, status))
            pending += listDirectory(path, limit: mostLogEntries).map { "\(path)/\($0)" }
        }
        guard !directories.isEmpty, (try? mount("tmpfs", at: logs, type: "tmpfs", options: memory)) != nil else {
            return
        }
        for (path, status) in directories { makeDirectory(path, like: status) }
    }

    private static func makeDirectory(_ path: String, like status: stat) {
        mkdir(path, 0o700)
        chown(path, status.st_uid, status.st_gid)
        chmod(path, status.st_mode & ~S_IFMT)
    }

    /// Mounts one of the host's file systems in the new root: below a layer for its changes, or else read-only.
    private static func show(_ path: String, layer: String?) throws(SystemError) {
        var status: stat = stat()
        if let layer, chdir(path) == 0, stat(".", &status) == 0 {
            // An overlay's root has the permissions of its upper directory.
            for directory in [layer, layer + "/upper", layer + "/work"] { makeDirectory(directory, like: status) }
            let options: String = "lowerdir=.,upperdir=\(layer)/upper,workdir=\(layer)/work"
            do throws(SystemError) {
                return try mount("overlay", at: root + path, type: "overlay", options: options)
            } catch {
                if essential.contains(path) { throw error }
            }
        }
        try mount(path, at: root + path, flags: MS_BIND)
        do throws(SystemError) {
            try mount("none", at: root + path, flags: MS_REMOUNT | MS_BIND | MS_RDONLY)
        } catch {
            umount2(root + path, Int32(MNT_DETACH))
            throw error
        }
    }

    private static func mount(
        _ source: String,
        at path: String,
        type: String = "",
        flags: Int = 0,
        options: String = ""
    ) throws(SystemError) {
        try check("mount", path, Glibc.mount(source, path, type, UInt(flags), options))
    }

    private static func check(_ call: String, _ subject: String, _ result: Int32) throws(SystemError) {
        if result != 0 { throw SystemError(call: call, subject: subject, code: haven_errno()) }
    }
}
