internal import FoundationEssentials
internal import Glibc

/// What a host keeps when its power goes: the files that it has written to its `HostLayers`.
struct HostDisk {
    let specification: LabSpecification
    let paths: LabPaths
    let machine: String

    var layers: HostLayers { HostLayers(specification: specification, disk: paths.disk(machine)) }

    /// Present until the first boot has made the directories that must not show the machine's own.
    var freshMark: String { "\(paths.disk(machine))/fresh" }

    /// Makes it unless it is there.
    ///
    /// - Parameter secrets: Files below /etc/haven-lab, by name.
    /// - Throws: what could not be written.
    func create(secrets: [String: String]) throws(LabError) {
        guard !LabFiles.exists(paths.disk(machine)) else { return }
        let etc: String = layers.upper(of: "/etc")
        try LabFiles.makeDirectory(etc)
        try LabFiles.write("\(etc)/hosts", specification.hostsFile, mode: 0o644)
        try LabFiles.write("\(etc)/hostname", machine + "\n", mode: 0o644)
        try LabFiles.makeDirectory("\(etc)/haven-lab")
        for (name, text) in secrets { try LabFiles.write("\(etc)/haven-lab/\(name)", text) }
        try LabFiles.makeDirectory("\(etc)/ssh/ssh_config.d", mode: 0o755)
        try LabFiles.write("\(etc)/\(HostShell.clientFile)", HostShell.clientConfiguration, mode: 0o644)
        try LabFiles.write(freshMark, "")
    }

    /// The shell script by which PID 1 completes its view of the file system, once `layers` are mounted.
    ///
    /// The lab's directory goes out of sight with the last lines, so everything that comes from it is mounted before.
    var mountScript: String {
        let agents =
            specification.fenceAgents == nil
            ? [] : ["mount -t overlay overlay -o ro,lowerdir=\(paths.fenceAgents):/usr/sbin /usr/sbin"]
        return
            (["set -eu", "umask 022", Self.mountProc, Self.mountDevices] + agents
            + [firstBoot, Self.mountRun(machine)])
            .joined(separator: "\n")
    }

    /// The pid space's own /proc, without what reaches the whole machine: SysRq, and settings other than the network's.
    private static let mountProc = """
        mount -t proc -o nosuid,nodev,noexec proc /proc
        mount --bind /proc/sys /proc/sys
        mount -o remount,bind,ro /proc/sys
        mount --bind /proc/sys/net /proc/sys/net
        mount -o remount,bind,rw /proc/sys/net
        mount -t sysfs -o ro,nosuid,nodev,noexec sysfs /sys
        """

    /// The host's own /dev, without the computer's disks, consoles and watchdogs. It is put together on /dev/shm.
    private static let mountDevices: String = """
        mount -t tmpfs -o mode=755,nosuid,size=16m tmpfs /dev/shm
        cd /dev/shm
        mkdir net pts shm
        for device in null zero full random urandom tty ptmx fuse loop-control net/tun; do
          [ ! -e /dev/$device ] || cp -a /dev/$device $device || { : >$device && mount --bind /dev/$device $device; }
        done
        for link in console:null kmsg:null fd:/proc/self/fd stdin:fd/0 stdout:fd/1 stderr:fd/2; do
          ln -s "${link#*:}" "${link%:*}"
        done
        mount --bind /dev/pts pts
        mount -t tmpfs -o mode=1777,nosuid,nodev,size=256m tmpfs shm
        cd /
        mount --rbind /dev/shm /dev
        """

    /// The kernel creates the node of a new loop device only in the computer's /dev, so a host gets them in advance.
    static func addLoopDevices() {
        let setting: String? = try? String(contentsOfFile: "/sys/module/loop/parameters/max_part", encoding: .utf8)
        let minorsPerDevice: Int = 1 + (setting.flatMap { Int($0.prefix(while: \.isNumber)) } ?? 0)
        for number in 0..<loopDevices {
            let minor: Int = number * minorsPerDevice
            _ = mknod("/dev/loop\(number)", S_IFBLK | 0o660, dev_t(loopMajor << 8 | minor & 0xFF | (minor >> 8) << 20))
        }
    }

    private static let loopDevices: Int = 256
    private static let loopMajor: Int = 7

    /// The machine's own cluster, if it has one, must not show through.
    private var firstBoot: String {
        """
        if [ -e \(freshMark) ]; then
          rm -rf /etc/haven /var/lib/haven /var/log/haven
          mkdir -p /etc/haven/boot.d
          if [ -e \(HostShell.bootProgram) ] && [ \(machine) != \(LabSpecification.client) ]; then
            install -m 755 \(HostShell.bootProgram) /etc/haven/boot.d/sshd
          fi
          rm \(freshMark)
        fi
        """
    }

    private static func mountRun(_ machine: String) -> String {
        """
        mount -t tmpfs -o mode=755,nosuid,nodev,size=256m tmpfs /run
        mkdir -p /run/lock /run/haproxy /run/sshd
        mkdir -m 1755 /run/resource-agents /run/fence-agents
        chmod 1777 /run/lock
        if id haproxy >/dev/null 2>&1; then chown haproxy:haproxy /run/haproxy; fi
        if [ -e /proc/sysrq-trigger ]; then
          (umask 077; : > /run/sysrq-trigger)
          mount --bind /run/sysrq-trigger /proc/sysrq-trigger
        fi
        hostname \(machine)
        """
    }
}
