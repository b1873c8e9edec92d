internal import CLinux
import Foundation
import LinuxIO
import Netlink
import Primitives
import Processes

/// Starts the agent of this machine: through systemd where it runs and has our unit, otherwise as a daemon of our own
/// that is started again when it crashes.
public struct AgentService: Sendable {
    private let paths: AgentPaths

    /// How long an agent may take until its socket answers.
    public static let startPatience = Duration.seconds(15)

    /// The unit's name.
    static let unit = "havend.service"

    /// Where a machine without systemd keeps what shall run after a boot, one executable each.
    static let bootDirectory = "/etc/haven/boot.d"

    /// Serves the agent with these files.
    public init(paths: AgentPaths) { self.paths = paths }

    /// Whether an agent holds its lock.
    public var isRunning: Bool {
        // Only root can open the lock.
        guard let file = try? Descriptor.open(paths.lock, O_RDWR) else { return answers }
        return !FileLock.tryLock(file.number)
    }

    private var answers: Bool { (try? StreamSocket.connectUnix(path: paths.socket).number) != nil }

    /// Starts the agent and waits until its socket is there.
    ///
    /// An agent that is leaving finishes that first.
    public func start() throws(SetupError) {
        try wait(Self.stopPatience, "is still shutting down") {
            !isRunning || !FileManager.default.fileExists(atPath: paths.leaving)
        }
        try wait(Self.startPatience, "is running but does not respond") { !isRunning || answers }
        if isRunning { return }
        do {
            if usesSystemd {
                do throws(SetupError) { try systemctl(["start", Self.unit]) } catch {
                    let reason: String? = try? systemctl(["show", "--property=StatusText", "--value", Self.unit])
                    guard let reason, !reason.isEmpty else { throw error }
                    throw SetupError.failed("the agent failed to start: \(reason)")
                }
            } else {
                let logged = Self.logLength
                do throws(SetupError) {
                    try waitForSocket(of: try startDaemon())
                } catch {
                    throw error.adding(Self.refusal(after: logged))
                }
                return
            }
            try waitForSocket(of: nil)
        } catch let error as SetupError {
            throw error
        } catch {
            throw .failed("cannot start the agent: \(error)")
        }
    }

    /// How long an agent may take to hand its work over and end.
    ///
    /// It is below the time that a request on the agent's socket may take.
    public static let stopPatience: Duration = .seconds(600)
    /// How long the proxy, the guard and the supervisor may take to end after the agent has left.
    public static let helperTimeout: Duration = .seconds(15)
    /// How long systemctl may take; a start waits for the network to be online.
    static let systemctlTimeout: Duration = .seconds(180)

    /// Waits until an agent that was asked to leave has ended, and everything that it ran with it.
    public func waitForEnd() throws(SetupError) {
        try wait(Self.stopPatience, "is still running") { !isRunning }
        try stopRemains()
        try wait(Self.helperTimeout, "has exited, but haven-guard is still running") {
            AgentProcesses.find([.leaseGuard], of: paths).isEmpty
        }
    }

    /// Ends what outlives an agent that crashed or is of an older version: a pending restart, and the proxy.
    ///
    /// The guard is left alone, since it may still have resources to end.
    public func stopRemains() throws(SetupError) {
        guard geteuid() == 0 else { return }
        if usesSystemd { try systemctl(["stop", Self.unit], timeout: Self.stopPatience) }
        let supervisors: [ProcessIdentity] = AgentProcesses.find([.supervisor], of: paths)
        for supervisor in supervisors { _ = kill(supervisor.pid, SIGTERM) }
        try wait(Self.stopPatience, "is still running") { !supervisors.contains(where: \.isRunning) }
        if isRunning { return }
        for proxy in AgentProcesses.find([.proxy], of: paths) where !proxy.kill(patience: Self.helperTimeout) {
            throw .failed("cannot kill haven-proxy (process \(proxy.pid))")
        }
    }

    private func wait(_ timeout: Duration, _ problem: String, until isDone: () -> Bool) throws(SetupError) {
        let deadline: Instant = Clock.monotonic() + timeout
        while !isDone() {
            guard Clock.monotonic() < deadline else {
                throw .failed("the agent \(problem) after \(timeout.components.seconds) s; see haven status")
            }
            pause()
        }
    }

    /// Whether this node has a way to start the agent at boot.
    public var canStartAtBoot: Bool { usesSystemd || FileManager.default.fileExists(atPath: Self.bootDirectory) }

    /// Whether the next boot starts the agent.
    public var isEnabled: Bool {
        if usesSystemd { return (try? systemctl(["is-enabled", Self.unit])) == "enabled" }
        return FileManager.default.isExecutableFile(atPath: Self.bootDirectory + "/havend")
    }

    /// Has every boot start the agent; does not start it now.
    public func enable() throws(SetupError) {
        guard canStartAtBoot else {
            throw .failed("found neither systemd with \(Self.unit) nor \(Self.bootDirectory); install the package")
        }
        if usesSystemd {
            try systemctl(["enable", Self.unit])
            return
        }
        do { try enableAtBoot() } catch { throw .failed("cannot enable the agent: \(error)") }
    }

    /// Keeps the next boot from starting the agent; does not stop it now.
    public func disable() throws(SetupError) {
        if usesSystemd { try systemctl(["disable", Self.unit]) }
        do {
            try DurableFile.remove(Self.bootDirectory + "/havend")
        } catch {
            throw .failed("cannot disable the agent: \(error)")
        }
    }

    /// Forgets the cluster: every file of the agent goes, and what keeps virtual IPs silent on this machine.
    ///
    /// Refused while the agent runs.
    public func destroy() throws(SetupError) {
        guard !isRunning else { throw .failed("the agent is still running; stop it first: haven cluster stop") }
        do {
            for path in [paths.state, paths.run] where FileManager.default.fileExists(atPath: path) {
                try FileManager.default.removeItem(atPath: path)
            }
        } catch {
            throw .failed("\(error.localizedDescription)")
        }
        // Where there is no nf_tables there are no tables either.
        try? AddressLease.removeTables()
    }

    private var usesSystemd: Bool {
        FileManager.default.fileExists(atPath: "/run/systemd/system")
            && ["/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"].contains {
                FileManager.default.fileExists(atPath: "\($0)/systemd/system/\(Self.unit)")
            }
    }

    /// Returns the first line of its output.
    @discardableResult
    private func systemctl(_ words: [String], timeout: Duration = systemctlTimeout) throws(SetupError) -> String {
        guard let program = Invocation.find("systemctl") else { throw .failed("systemctl was not found") }
        let result: RunResult
        do throws(SystemError) {
            result = try ChildProcess.run(Invocation(program, ["--no-ask-password"] + words), timeout: timeout)
        } catch { throw .failed("\(error)") }
        guard result.isSuccess else {
            let errors: String = result.errors.text.split(separator: "\n").joined(separator: " ")
            let reason: String = result.timedOut ? "timed out after \(timeout); see systemctl list-jobs" : errors
            throw .failed("systemctl \(words.joined(separator: " ")): \(reason)")
        }
        return String(result.output.text.prefix { !$0.isNewline })
    }

    /// The agent's program: beside this one or under its prefix, else where the system keeps programs.
    private func program() throws(SetupError) -> String {
        let own = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
        let directory: String = (own as NSString).deletingLastPathComponent
        let prefix: String = (directory as NSString).deletingLastPathComponent
        let near: [String] = [directory + "/havend", prefix + "/sbin/havend"]
        if let found: String = near.first(where: FileManager.default.isExecutableFile) { return found }
        if let found = Invocation.find("havend") { return found }
        throw .failed("havend was not found next to haven or in \(Invocation.searchPath)")
    }

    private func startDaemon() throws(SetupError) -> ChildProcess {
        do {
            try FileManager.default.createDirectory(atPath: "/var/log/haven", withIntermediateDirectories: true)
            var invocation = Invocation("/bin/sh", ["-c", try startScript()])
            invocation.directory = "/"
            invocation.newSession = true
            invocation.output = .append(path: Self.log)
            invocation.errors = .append(path: Self.log)
            return try ChildProcess(invocation)
        } catch let error as SetupError {
            throw error
        } catch { throw .failed("\(error)") }
    }

    private static let log = "/var/log/haven/havend.log"

    /// Where an operator gives the agent options: HAVEND_OPTIONS="--no-realtime"; the unit reads it too.
    static let settings = "/etc/default/havend"

    /// What starts the agent where systemd does not.
    private func startScript() throws -> String {
        """
        HAVEND_OPTIONS=
        [ ! -r \(Self.settings) ] || . \(Self.settings)
        exec '\(try program())' --supervise --state '\(paths.state)' --run '\(paths.run)' $HAVEND_OPTIONS

        """
    }

    private static var logLength: UInt64 {
        ((try? FileManager.default.attributesOfItem(atPath: log))?[.size] as? NSNumber)?.uint64Value ?? 0
    }

    /// What an agent that does not run said last about why, in the part of the log that it wrote.
    private static func refusal(after offset: UInt64) -> String? {
        guard let file = FileHandle(forReadingAtPath: log), (try? file.seek(toOffset: offset)) != nil,
            let data = try? file.read(upToCount: 65_536)
        else { return nil }
        return String(decoding: data, as: UTF8.self).split(separator: "\n").compactMap(criticalMessage).last
    }

    /// The message of a critical line of the agent, in either log format.
    static func criticalMessage(in line: Substring) -> String? {
        if let fields = try? JSONDecoder().decode([String: String].self, from: Data(line.utf8)) {
            return fields["level"] == "critical" && fields["program"] == "havend" ? fields["message"] : nil
        }
        return line.firstRange(of: " critical havend: ").map { String(line[$0.upperBound...]) }
    }

    /// Where the machine runs a directory of programs at boot, the agent is one of them.
    private func enableAtBoot() throws {
        // The script appends to the log, and a node may boot before its agent has ever run.
        try FileManager.default.createDirectory(atPath: "/var/log/haven", withIntermediateDirectories: true)
        let script = "#!/bin/sh\nexec >>\(Self.log) 2>&1\n" + (try startScript())
        try DurableFile.replace(Self.bootDirectory + "/havend", content: Array(script.utf8), mode: 0o755)
    }

    /// Waits until the agent answers; a daemon that ends before would never.
    private func waitForSocket(of daemon: ChildProcess?) throws(SetupError) {
        let deadline = Clock.monotonic() + Self.startPatience
        while Clock.monotonic() < deadline {
            if answers {
                daemon?.detach()
                return
            }
            daemon?.progress()
            if daemon?.exit != nil { throw .failed("the agent failed to start; see \(Self.log)") }
            pause()
        }
        daemon?.detach()
        throw .failed(
            "the agent did not open \(paths.socket) within \(Self.startPatience.components.seconds) s; "
                + "see \(Self.log) or: journalctl -u havend"
        )
    }

    /// The time between two looks at something that another process does.
    private func pause() { Pause.until(Clock.monotonic() + .milliseconds(50)) }
}
