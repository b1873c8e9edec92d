internal import CLinux
internal import LinuxIO
internal import Primitives
internal import Processes

/// systemd as PID 1 of a lab host.
///
/// The host has its own PID, mount, network and cgroup namespaces and a read-only /proc/sys and /sys. Its systemd sees
/// none of the real machine's services or generators: only the targets needed to boot and shut down, the agent's unit,
/// and a unit for each boot program. A reboot ends the PID namespace, which leaves the host powered off.
struct HostSystemd {
    private static let program: String = "/lib/systemd/systemd"
    /// How often a booting host is checked.
    private static let interval: Duration = .milliseconds(20)
    /// The units that are copied from the real machine, without their `.wants` directories.
    private static let stockUnits: [String] =
        [
            "sysinit", "basic", "multi-user", "local-fs", "remote-fs", "sockets", "network", "network-online",
            "shutdown", "umount", "final", "reboot", "poweroff",
        ].map { "\($0).target" } + ["systemd-reboot.service", "systemd-poweroff.service"]

    let specification: LabSpecification
    let paths: LabPaths
    let machine: String

    /// Whether this machine runs systemd; the client never does.
    var isWanted: Bool { specification.systemdUnit != nil && machine != LabSpecification.client }

    /// Replaces the real machine's units with the host's own; call it once the host's file system is mounted.
    func installUnits() throws(LabError) {
        guard LabFiles.exists(Self.program) else { throw .failed("\(Self.program) is not installed") }
        guard let path = specification.systemdUnit, let unit = LabFiles.read(path) else {
            throw .failed("cannot read \(specification.systemdUnit ?? "the agent's unit")")
        }
        try LabTool.run("sh", ["-s"], input: Self.isolationScript)
        let directory: String = "/lib/systemd/system"
        let daemons: String = specification.programDirectories.last ?? ""
        let lines: [String] = unit.split(separator: "\n").map { line in
            guard line.hasPrefix("ExecStart=") else { return String(line) }
            return "ExecStart=\"\(daemons)/havend\"" + line.drop { $0 != " " }
        }
        try LabFiles.write("\(directory)/havend.service", lines.joined(separator: "\n") + "\n", mode: 0o644)
        // There is no journal: output goes to the files that other lab hosts use.
        for (name, log) in [("service", HostInit.bootLog), ("havend.service", "/var/log/haven/havend.log")] {
            try LabFiles.makeDirectory("\(directory)/\(name).d", mode: 0o755)
            let text: String = "[Service]\nStandardOutput=append:\(log)\n"
            try LabFiles.write("\(directory)/\(name).d/lab.conf", text, mode: 0o644)
        }
        let boot: String = """
            [Service]
            Environment="PATH=\(LabHost.environment(specification)["PATH"] ?? "")"
            ExecStart=\(HostInit.bootDirectory)/%i

            """
        try LabFiles.write("\(directory)/lab-boot@.service", boot, mode: 0o644)
    }

    private static let isolationScript: String = """
        set -eu
        umask 022
        if [ ! -e /etc/systemd/haven-lab ]; then
          rm -rf /etc/systemd
          mkdir -p /etc/systemd/system
          : >/etc/systemd/haven-lab
        fi
        mkdir -p /var/log/haven /run/units/multi-user.target.wants
        (cd /lib/systemd/system && cp \(stockUnits.joined(separator: " ")) /run/units)
        for program in \(HostInit.bootDirectory)/*; do
          [ -x "$program" ] || continue
          ln -s ../lab-boot@.service "/run/units/multi-user.target.wants/lab-boot@${program##*/}.service"
        done
        for root in /usr/local/lib /usr/lib /lib; do
          for name in system system.conf.d system-generators system-environment-generators system-shutdown; do
            if [ -d $root/systemd/$name ]; then mount -t tmpfs -o mode=755,size=1m tmpfs $root/systemd/$name; fi
          done
        done
        mount --bind /run/units /lib/systemd/system
        """

    /// Turns the calling process into systemd; returns only by throwing.
    func execute() throws(LabError) {
        let script: String = """
            exec >/dev/null
            exec setpriv --bounding-set=-sys_time,-sys_module,-sys_rawio env -i container=haven-lab \
              \(Self.program) --system --unit=multi-user.target --log-target=null --show-status=no
            """
        let arguments: [String] = ["sh", "-ec", script]
        let copies: [UnsafeMutablePointer<CChar>?] = arguments.map { strdup($0) } + [nil]
        execv("/bin/sh", copies)
        throw .failed("cannot execute /bin/sh (error \(haven_errno()))")
    }

    /// Waits until systemd has started what is enabled.
    func waitForBoot(of first: ProcessIdentity) throws(LabError) {
        let deadline: Instant = Clock.monotonic() + HostPower.timeLimit
        let host: LabHost = LabHost(machine, specification)
        while first.isRunning, Clock.monotonic() < deadline {
            if LabFiles.exists("/proc/\(first.pid)/root/run/systemd/private") {
                let state: String = try host.run(["systemctl", "is-system-running", "--wait"]).output.text
                if state == "running\n" || state == "degraded\n" { return }
            }
            Pause.until(Clock.monotonic() + Self.interval)
        }
        throw .failed("systemd failed to boot on \(machine): \(LabFiles.read(paths.console(machine)) ?? "")")
    }
}
