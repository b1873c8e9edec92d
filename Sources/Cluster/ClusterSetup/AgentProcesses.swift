internal import CLinux
import LinuxIO
public import Processes

/// Finds the processes that belong to an agent, including those that an earlier agent left running.
public enum AgentProcesses {
    /// One of Haven's long-running programs.
    public enum Program: String, Sendable {
        /// `havend --supervise` and its child.
        case supervisor = "havend"
        /// The load balancer, and its predecessors that still finish connections.
        case proxy = "haven-proxy"
        /// The process that enforces the lease.
        case leaseGuard = "haven-guard"
    }

    /// The most bytes that are read of a name or a command line.
    private static let longestCommandLine: Int = 4096

    /// The running processes of these programs that use the agent's runtime directory.
    ///
    /// Processes in other PID namespaces are left out: a lab host or a container has the same paths.
    public static func find(_ programs: [Program], of paths: AgentPaths) -> [ProcessIdentity] {
        guard let own = namespace(of: "self") else { return [] }
        return listDirectory("/proc").compactMap { entry in
            guard let pid = Int32(entry), let name = fields("/proc/\(pid)/comm", separator: 10).first,
                programs.contains(where: { $0.rawValue == name }), namespace(of: entry) == own
            else { return nil }
            let arguments: [String] = fields("/proc/\(pid)/cmdline", separator: 0)
            let isOurs: Bool = arguments.contains { $0 == paths.run || $0 == paths.lease }
            return isOurs ? ProcessIdentity(runningAs: pid) : nil
        }
    }

    private static func fields(_ path: String, separator: UInt8) -> [String] {
        (readFile(path, limit: longestCommandLine) ?? []).split(separator: separator)
            .map { String(decoding: $0, as: UTF8.self) }
    }

    private static func namespace(of process: String) -> [CChar]? {
        var target: [CChar] = [CChar](repeating: 0, count: 64)
        return readlink("/proc/\(process)/ns/pid", &target, target.count) > 0 ? target : nil
    }
}
