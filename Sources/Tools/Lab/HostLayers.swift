internal import CLinux
internal import Glibc
internal import LinuxIO
internal import Primitives
internal import Processes

/// Keeps a host's writes off the computer's file systems.
///
/// The directories that programs write to are overlays whose changes go to the host's disk. The rest is read-only.
struct HostLayers {
    /// A host must have these, and sees none of the computer's mounts below them.
    static let system: [String] = ["/etc", "/var/lib", "/var/log"]
    /// Each of these stays read-only if it cannot have an overlay.
    private static let others: [String] = ["/home", "/mnt", "/opt", "/root", "/srv", "/tmp", "/usr/local", "/var"]
    /// These are not on a disk, or are replaced at boot.
    static let virtual: [String] = ["/dev", "/proc", "/run", "/sys"]
    /// Marks the lab's overlays in the mount table.
    private static let source: String = "haven-lab"

    let specification: LabSpecification
    /// The directory that holds the host's disk.
    let disk: String

    /// Where the host's changes to one of the directories go.
    func upper(of directory: String) -> String { "\(disk)\(directory)/.upper" }

    /// Mounts the layers in the caller's mount namespace, which must be the host's.
    func mount() throws(LabError) {
        try Self.mount(nil, at: "/", MS_REC | MS_PRIVATE)
        // A mount of a namespace would keep a powered-off neighbour's network stack alive. One call detaches them all;
        // `umount -R` goes one by one, and fails if a namespace is deleted meanwhile.
        while umount2("/run/netns", Int32(MNT_DETACH)) == 0 {}
        // An overlay would keep showing a program that has been replaced while it runs.
        let programs: [String] = specification.programDirectories.filter { path in
            !Self.others.contains(path) && Self.others.contains { AbsolutePath.path(path, isWithin: $0) }
        }
        let shared: [String] = specification.sharedDirectories ?? []
        let direct: [String] = shared + programs
        for path in [disk] + direct { try Self.mount(path, at: path, MS_BIND | MS_REC) }
        try makeReadOnly(except: Self.virtual + shared)
        for directory in Self.system { try overlay(directory, keeping: direct) }
        let mounts: [String] = MountTable(process: "self").entries.map(\.path)
        for directory in Self.others where !shared.contains(where: { AbsolutePath.path(directory, isWithin: $0) }) {
            try overlay(directory, keeping: mounts)
        }
    }

    /// Makes a running host see the files that the computer has added or replaced since it last looked them up.
    ///
    /// The calling process must have one thread, and ends in the root directory.
    static func refresh(hostProcess pid: Int32) throws(LabError) {
        let overlays: [String] = MountTable(process: "\(pid)").entries.filter { $0.source == source }.map(\.path)
        try LabError.wrap { () throws(SystemError) in
            let own: Descriptor = try Descriptor.open("/proc/self/ns/mnt", O_RDONLY)
            let host: Descriptor = try Descriptor.open("/proc/\(pid)/ns/mnt", O_RDONLY)
            guard setns(host.number, CLONE_NEWNS) == 0 else { return }
            // A remount drops the kernel's cache of names.
            for path in overlays where others.contains(path) { try? mount(nil, at: path, MS_REMOUNT) }
            _ = try SystemError.check("setns", "/proc/self/ns/mnt") {
                setns(own.number, CLONE_NEWNS) == 0 ? 0 : -Int(haven_errno())
            }
        }
    }

    private func makeReadOnly(except writable: [String]) throws(LabError) {
        let kept: [Substring: Int] = ["nosuid": MS_NOSUID, "nodev": MS_NODEV, "noexec": MS_NOEXEC]
        for entry in MountTable(process: "self").entries
        where !writable.contains(where: { AbsolutePath.path(entry.path, isWithin: $0) }) {
            let flags: Int = entry.options.reduce(MS_REMOUNT | MS_BIND | MS_RDONLY) { $0 | (kept[$1] ?? 0) }
            do throws(LabError) {
                try Self.mount(nil, at: entry.path, flags)
            } catch {
                // A mount that is covered by another, or closed to root, cannot be written either.
                if entry.path == "/" { throw error }
            }
        }
    }

    /// Mounts an overlay, and on it again those of `mounts` that it covers.
    private func overlay(_ directory: String, keeping mounts: [String]) throws(LabError) {
        var status: stat = stat()
        guard lstat(directory, &status) == 0, status.st_mode & S_IFMT == S_IFDIR else { return }
        let work: String = "\(disk)\(directory)/.work"
        try LabFiles.makeDirectory(work)
        try LabFiles.makeDirectory(upper(of: directory))
        // An overlay takes the mode of its root from the upper directory.
        chmod(upper(of: directory), status.st_mode & ~S_IFMT)
        // Relative paths still lead below the overlay afterwards.
        guard chdir(directory) == 0 else { throw .failed("cannot enter \(directory)") }
        defer { _ = chdir("/") }
        let options: String = "lowerdir=\(directory),upperdir=\(upper(of: directory)),workdir=\(work)"
        do throws(LabError) {
            try Self.mount(Self.source, at: directory, 0, overlay: options)
        } catch {
            if Self.system.contains(directory) { throw error }
            return
        }
        for path in MountTable.outermost(mounts, below: directory) {
            try? Self.mount(".\(path.dropFirst(directory.count))", at: path, MS_BIND | MS_REC)
        }
    }

    private static func mount(_ source: String?, at path: String, _ flags: Int, overlay: String = "") throws(LabError) {
        guard Glibc.mount(source ?? "none", path, "overlay", UInt(flags), overlay) != 0 else { return }
        throw .failed("cannot mount \(path): \(String(cString: strerror(haven_errno())))")
    }
}
