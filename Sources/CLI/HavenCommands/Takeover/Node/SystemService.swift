import ClusterSetup
import Foundation
import Processes

/// Runs the programs of this node.
enum SystemProgram {
    /// The path of this program.
    static var haven: String { RunningProcess(id: getpid()).link("exe") ?? "haven" }

    static func call(_ name: String, _ arguments: [String], input: [UInt8], timeout: Duration) throws -> RunResult {
        guard let path: String = name.hasPrefix("/") ? name : Invocation.find(name) else {
            throw CommandFailure(.failed, "\(name) was not found in \(Invocation.searchPath); install it")
        }
        var invocation: Invocation = Invocation(path, arguments)
        invocation.input = input.isEmpty ? .nothing : .bytes(input)
        invocation.output = .capture(limit: TakeoverLimits.outputBytes)
        return try ChildProcess.run(invocation, timeout: timeout)
    }

    /// Returns the output of a program that must succeed.
    @discardableResult
    static func run(_ name: String, _ arguments: [String], input: String = "") throws -> String {
        let result: RunResult = try call(name, arguments, input: Array(input.utf8), timeout: TakeoverLimits.program)
        if result.isSuccess { return result.output.text }
        let command: String = ([name] + arguments).joined(separator: " ")
        throw CommandFailure(.failed, "\(command): \(RemoteShell.reason(result, timeout: TakeoverLimits.program))")
    }
}

/// A systemd service of this node.
struct SystemService {
    /// The settings with which a stop runs no command and ends no other process.
    static let inertStop: String = "KillMode=process\nExecStop=\nExecStopPost=\n"

    let unit: String

    private var directory: String { "/run/systemd/system/\(unit).d" }
    private var dropIn: String { directory + "/zzzz-haven-takeover.conf" }

    func control(_ arguments: String...) throws { try SystemProgram.run("systemctl", arguments + ["--", unit]) }

    func property(_ name: String) throws -> String {
        let output: String = try SystemProgram.run("systemctl", ["show", "--value", "--property=\(name)", "--", unit])
        return String(output.prefix { !$0.isNewline })
    }

    func units(_ properties: String...) throws -> [String] {
        Set(try properties.flatMap { try property($0).split(separator: " ").map(String.init) }).sorted()
    }

    /// What `systemctl is-system-running` prints.
    static func systemState() throws -> String {
        String(try SystemProgram.run("systemctl", ["show", "--value", "--property=SystemState"]).dropLast())
    }

    /// Whether it is active without a process.
    var hasExited: Bool { get throws { try property("SubState") == "exited" } }

    /// Whether its present stop is a part of a restart.
    var isRestarting: Bool {
        get throws {
            let job: String = try SystemProgram.run("systemctl", ["list-jobs", "--no-legend", "--full", "--", unit])
            return job.split(whereSeparator: \.isWhitespace).contains("restart")
        }
    }

    /// Its commands without those of a takeover's drop-ins.
    func commands(of program: FormerProgram) throws -> UnitCommands {
        let paths: [String] =
            try [property("FragmentPath")] + property("DropInPaths").split(separator: " ").map(String.init)
        let texts: [String] = paths.filter { $0 != dropIn && !$0.hasSuffix(RetiredUnit.dropInName) }.map {
            String(decoding: readRegularFile($0, limit: TakeoverLimits.outputBytes) ?? [], as: UTF8.self)
        }
        return UnitCommands(texts, of: program)
    }

    /// Keeps the unit active when its process ends, so that systemd neither restarts it nor stops its dependents.
    ///
    /// It holds until the next boot. Notifications are ignored too: after `STOPPING=1`, systemd would kill the process
    /// at `TimeoutStopSec`.
    func forbidRestart(adding settings: String = "") throws {
        let type: String = try property("Type") == "forking" ? "" : "Type=simple\n"
        try override("Restart=no\nRemainAfterExit=yes\nNotifyAccess=none\n" + type + settings)
    }

    func allowRestart() throws {
        guard unlink(dropIn) == 0 else { return }
        rmdir(directory)
        try SystemProgram.run("systemctl", ["daemon-reload"])
    }

    /// Starts the program, also in a unit that is active without it.
    func start() throws {
        if try hasExited {
            // There is nothing to clean up, and the daemons that keepalived's scripts have started must stay.
            try override(Self.inertStop + "RuntimeDirectoryPreserve=yes\n")
            try controlAlone("restart")
        }
        try allowRestart()
        try control("start")
    }

    func stopIfExited() throws {
        guard try hasExited else { return }
        try override(Self.inertStop)
        try controlAlone("stop")
        try allowRestart()
    }

    /// Stops or restarts it, but not the units that require it.
    func controlAlone(_ verb: String) throws { try control(verb, "--job-mode=ignore-requirements") }

    private func override(_ settings: String) throws {
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try ("[Service]\n" + settings).write(toFile: dropIn, atomically: true, encoding: .utf8)
        try SystemProgram.run("systemctl", ["daemon-reload"])
    }
}
