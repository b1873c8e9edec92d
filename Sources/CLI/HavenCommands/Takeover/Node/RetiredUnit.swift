import Foundation
import LinuxIO

/// The unit of a former program, whose meaning a drop-in changes from the takeover until its undo.
///
/// A mask would not do: it cannot cover a unit file in /etc, and makes the restart in a package's script fail.
struct RetiredUnit {
    /// It sorts after the site's drop-ins, and after that of `SystemService.forbidRestart`.
    static let dropInName: String = "zzzzz-haven.conf"
    private static let scriptDirectory: String = "/etc/haven"
    private static let script: String = scriptDirectory + "/haproxy-sync.sh"
    private static let followerPath: String = "/etc/systemd/system/\(KeepalivedStandIn.followerUnit)"

    /// The unit stays active, so its dependents keep running, and it keeps its own dependencies.
    ///
    /// An HAProxy that still finishes its connections remains the main process. Haven's stats socket may be in the
    /// runtime directory.
    private static let standInSettings: String = """
        StartLimitIntervalSec=0

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        Restart=no
        NotifyAccess=none
        WatchdogSec=0
        PIDFile=
        RuntimeDirectoryPreserve=yes
        TimeoutStartSec=5min
        """

    private let former: FormerService
    private let service: SystemService

    private var directory: String { "/etc/systemd/system/\(service.unit).d" }
    private var dropIn: String { "\(directory)/\(Self.dropInName)" }

    init(_ former: FormerService) { (self.former, service) = (former, SystemService(unit: former.unit)) }

    /// Writes the script, and records this node's files as synced, so that they do not undo a later change.
    static func prepare(_ sync: StoredUnit<SyncScript>, serial: UInt64, _ session: Session) throws {
        try write(sync.value.text(program: SystemProgram.haven), to: script, in: scriptDirectory, mode: 0o600)
        guard let files: SyncFiles = files(of: sync.value, session.host) else { return }
        try SyncReceipt(files, serial: serial).write(session)
    }

    /// The sync that HAProxy's unit runs on this node; nil if there is none.
    static func installedSync(_ host: HostAccess) throws -> SyncScript? {
        host.isFile(script) ? SyncScript(text: String(decoding: try host.read(script), as: UTF8.self)) : nil
    }

    /// Enters HAProxy's directory; nil if the files cannot be read, as on a node where it did not run.
    static func files(of sync: SyncScript, _ host: HostAccess, target: ImportTarget = ImportTarget()) -> SyncFiles? {
        var own: HostAccess = host
        own.environment = sync.environment
        return chdir(sync.directory) == 0 ? try? SyncFiles(sync.paths, host: own, target: target) : nil
    }

    func retire() throws {
        switch former.program {
        case .haproxy: try replaceHAProxy()
        // There is no record if keepalived ran nowhere, or if an earlier release loaded the configuration.
        case .keepalived where access(KeepalivedRecord.path, F_OK) == 0: try replaceKeepalived()
        case .keepalived, .pacemaker, .corosync:
            try service.stopIfExited()
            let description: String = "\(former.program.rawValue) (replaced by Haven; see haven takeover --undo)"
            try install("[Unit]\nDescription=\(description)\nConditionPathExists=!\(Self.escaped(dropIn))")
        }
    }

    /// A stand-in stays active until `SystemService.start` runs the program in it.
    func restore() throws {
        let hasStandIn: Bool = former.program == .haproxy || former.program == .keepalived
        if hasStandIn, access(dropIn, F_OK) == 0, try service.property("LoadState") == "loaded" {
            try service.control("disable")
            // This fails if systemd has unloaded the unit already.
            try? service.control("reset-failed")
        }
        if former.program == .keepalived, access(Self.followerPath, F_OK) == 0 {
            try SystemService(unit: KeepalivedStandIn.followerUnit).control("disable", "--now")
            try DurableFile.remove(Self.followerPath)
        }
        if access(dropIn, F_OK) == 0 { try DurableFile.remove(dropIn) }
        rmdir(directory)
        try SystemProgram.run("systemctl", ["daemon-reload"])
        if former.program == .keepalived {
            if !former.wasRunning { try service.stopIfExited() }
            unlink(KeepalivedRecord.path)
        } else if former.program == .haproxy {
            if unlink(Self.script) == 0 { rmdir(Self.scriptDirectory) }
            unlink(SyncScript.formerRecordPath)
        }
    }

    private func replaceHAProxy() throws {
        // There is no script if HAProxy ran nowhere, or if an earlier release loaded the configuration.
        guard access(Self.script, F_OK) == 0 else { return }
        try installStandIn("Haven load balancer from HAProxy's files", command: "/bin/sh \(Self.script)")
        // systemd reloads only an active unit, and this one may have no [Install] section.
        try service.control("add-wants", "multi-user.target")
        try DurableFile.replace(SyncScript.activationMark, content: [], mode: 0o600)
        defer { unlink(SyncScript.activationMark) }
        try service.control("start")
    }

    private func replaceKeepalived() throws {
        let command: String = "\"\(Self.escaped(SystemProgram.haven))\" takeover --keepalived"
        let follower: String = """
            # Written by haven takeover; haven takeover --undo removes it.
            [Unit]
            Description=Report the state of keepalived's unit to Haven
            After=havend.service \(Self.escaped(service.unit))
            PartOf=havend.service
            StartLimitIntervalSec=0

            [Service]
            ExecStart=\(command) follow
            RestartForceExitStatus=\(CommandFailure.Code.unreachable.rawValue)

            [Install]
            WantedBy=havend.service

            """
        try DurableFile.replace(Self.followerPath, content: Array(follower.utf8), mode: 0o644)
        let stopping: [String] = ["KillMode=process", "TimeoutStopSec=5min"]
        try installStandIn("Haven virtual IPs from keepalived's files", command: command, adding: stopping)
        try service.allowRestart()
        try SystemService(unit: KeepalivedStandIn.followerUnit).control("enable")
        if former.wasEnabled { try service.control("enable") }
        if former.wasRunning { try service.control("start") }
    }

    /// The `+` lifts the unit's user and sandbox.
    ///
    /// Unlike `ExecStop`, `ExecStopPost` also runs after a failed start.
    private func installStandIn(_ description: String, command: String, adding more: [String] = []) throws {
        let commands: [String] = try service.commands(of: former.program).settings(
            start: "+\(command) start",
            reload: "+\(command) reload",
            stop: "+\(command) stop",
            keepsCommands: former.wasRunning
        )
        try install(
            (["[Unit]", "Description=\(description)", Self.standInSettings] + more + commands).joined(separator: "\n")
        )
    }

    private static func escaped(_ text: String) -> String { text.replacing("%", with: "%%") }

    private func install(_ settings: String) throws {
        let text: String = "# Written by haven takeover; haven takeover --undo removes it.\n\(settings)\n"
        try Self.write(text, to: dropIn, in: directory, mode: 0o644)
        try SystemProgram.run("systemctl", ["daemon-reload"])
    }

    private static func write(_ text: String, to path: String, in directory: String, mode: mode_t) throws {
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try DurableFile.replace(path, content: Array(text.utf8), mode: mode)
    }
}
