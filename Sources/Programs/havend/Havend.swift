public import ArgumentParser
import BuildVersion
import CLinux
import ClusterAgent
import ClusterSetup
import Foundation
import Logging
import Processes
public import ProgramLog

extension LogFormat: ExpressibleByArgument {}

@main
struct Havend: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "havend",
        abstract: "Run the Haven agent on this node; normally started by systemd or haven cluster start.",
        version: BuildVersion.text()
    )

    /// glibc's initial value, in bytes.
    private static let mmapThreshold: Int32 = 128 << 10

    @Option(help: "The directory for the node's persistent state.")
    var state = AgentPaths.standard.state

    @Option(name: .customLong("run"), help: "The directory for sockets and the lease; it must not survive a reboot.")
    var runDirectory = AgentPaths.standard.run

    @Option(name: .customLong("fence-agents"), help: "A directory to search for fence agents first.")
    var fenceAgents: String?

    @Flag(help: "Restart the agent if it crashes (for hosts without systemd).")
    var supervise = false

    @Flag(name: .customLong("no-realtime"), help: "Do not request real-time priority or lock memory.")
    var noRealtime = false

    @Flag(help: "Start no resources but virtual IPs, and let the kernel remove those if the container is killed.")
    var container: Bool = false

    @Option(help: "The format of the log of the agent, the proxy and the guard.")
    var logFormat: LogFormat = .text

    func run() throws {
        // Unless the threshold is set, glibc raises it, and every thread then keeps the largest buffers that it freed.
        mallopt(M_MMAP_THRESHOLD, Self.mmapThreshold)
        ProgramLog.use(logFormat)
        let log: Logger = Logger(label: "havend") { AgentLogHandler(label: $0) }
        if let problem: String = SystemCheck.problem() {
            log.critical("\(problem)")
            ServiceNotifier.takeFromEnvironment().failed(problem)
            throw ExitCode(AgentRefusal.exitCode)
        }
        if supervise {
            try Supervisor(log: log).run(arguments: CommandLine.arguments.dropFirst().filter { $0 != "--supervise" })
            return
        }
        var options = AgentOptions()
        options.paths = AgentPaths(state: state, run: runDirectory)
        options.realtime = !noRealtime
        options.isContainer = container
        if let fenceAgents { options.fenceAgentPath.insert(fenceAgents, at: 0) }
        options.proxyProgram = Self.program(beside: "haven-proxy")
        options.guardProgram = Self.program(beside: "haven-guard")
        options.toolProgram = Self.program(beside: "haven")
        do {
            try Agent.run(options, log: log)
        } catch let error as AgentRefusal {
            log.critical("\(error)")
            throw ExitCode(AgentRefusal.exitCode)
        } catch {
            log.critical("\(error)")
            throw ExitCode(1)
        }
    }

    /// A program of ours: beside this one, else where the system keeps programs.
    private static func program(beside name: String) -> String? {
        let own = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
        let beside = (own as NSString).deletingLastPathComponent + "/" + name
        return FileManager.default.isExecutableFile(atPath: beside) ? beside : Invocation.find(name)
    }
}
