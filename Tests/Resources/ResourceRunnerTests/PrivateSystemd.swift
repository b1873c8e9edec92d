import CLinux
import LinuxIO
import Processes
import TestSupport

@testable import ResourceRunner

/// A systemd of a test's own, with no units but those that the test writes; the machine's own is not touched.
///
/// It is the first process of a pid namespace, with its own mounts, network and control groups.
final class PrivateSystemd {
    /// What talks to it.
    let systemctl: String
    /// Where it is told about units.
    let directory: String
    private let process: ChildProcess
    private let group: String

    static let isPossible =
        getuid() == 0 && access("/lib/systemd/systemd", X_OK) == 0 && access("/usr/bin/nsenter", X_OK) == 0
        && groups != nil

    /// Where the machine has its control groups of the second version.
    private static let groups = findGroups()

    private static func findGroups() -> String? {
        let mounts = String(decoding: readFile("/proc/mounts", limit: 1 << 20) ?? [], as: UTF8.self)
        for line in mounts.split(separator: "\n") {
            let words = line.split(separator: " ")
            if words.count > 2, words[2] == "cgroup2" { return String(words[1]) }
        }
        return nil
    }

    /// Boots it with these units, by name.
    init(_ scratch: TemporaryDirectory, units: [String: String]) throws {
        directory = "\(scratch.path)/run/systemd/system"
        systemctl = "\(scratch.path)/systemctl"
        group = "\(Self.groups ?? "")/haven-\(scratch.path.suffix(24))"
        try Directories.make("\(scratch.path)/run/units", mode: 0o755)
        for (name, text) in units { try scratch.write("run/units/\(name)", text) }
        try scratch.write("run/units/test.target", "[Unit]\nDefaultDependencies=no\n")
        try scratch.write("boot", Self.boot, mode: 0o755)
        var invocation = Invocation("/bin/sh", ["\(scratch.path)/boot", group, "\(scratch.path)/run"])
        invocation.output = .append(path: "\(scratch.path)/console")
        invocation.errors = invocation.output
        process = try ChildProcess(invocation)
        let enter = """
            #!/bin/sh
            read first </proc/\(process.pid)/task/\(process.pid)/children
            exec nsenter -t $first -p -m -n -u -i -C /usr/bin/systemctl "$@"

            """
        try scratch.write("systemctl", enter, mode: 0o755)
    }

    deinit {
        process.signalGroup(SIGKILL)
        // The kernel ends the namespace first; groups go from the leaves up when nobody is in them.
        let remove =
            "for n in $(seq 100); do find \"$0\" -depth -type d -exec rmdir {} + 2>/dev/null; "
            + "[ -d \"$0\" ] || exit 0; sleep 0.05; done; exit 1"
        _ = try? ChildProcess.run(Invocation("/bin/sh", ["-c", remove, group]), timeout: .seconds(10))
    }

    /// Runs systemctl and returns what it printed; nothing where it could not even start.
    @discardableResult
    func run(_ words: String...) -> String {
        (try? ChildProcess.run(Invocation(systemctl, words), timeout: .seconds(10)).output.text) ?? ""
    }

    private static let boot = """
        set -e
        mkdir "$1"
        echo $$ >"$1/cgroup.procs"
        exec unshare --pid --fork --kill-child --mount --net --uts --ipc --cgroup --propagation private sh -ec '
          mount -t proc proc /proc
          mount --bind "$0" /run
          mount -t tmpfs tmpfs /tmp
          umount -l /sys/fs/cgroup
          mount -t cgroup2 cgroup2 /sys/fs/cgroup
          mkdir /run/none /run/settings
          mount --bind /run/settings /etc/systemd/system
          mount --bind /run/none /lib/systemd/system-generators
          exec env -i container=haven SYSTEMD_UNIT_PATH=/etc/systemd/system:/run/systemd/system:/run/units \\
            PATH=/usr/sbin:/usr/bin:/sbin:/bin /lib/systemd/systemd --system --unit=test.target --log-target=console --show-status=no
        ' "$2"

        """
}
