internal import Processes

/// The monitors and stops of OCF agents that `havend` is running, which the guard spares.
///
/// A node without a lease could otherwise never show that a resource has stopped, and so never rejoin or leave.
enum AgentActions {
    private static let marks: [[UInt8]] = ["monitor", "stop"].map { Array("OCF_RESKEY_CRM_meta_name=\($0)".utf8) }
    private static let deepestNesting: Int = 32
    private static let longestFile: Int = 1 << 20

    /// Whether a process is such an action or descends from one; a daemon that an action leaves behind does not.
    static func includes(_ pid: Int32, of agent: ProcessIdentity?) -> Bool {
        guard let agent, agent.pid > 1 else { return false }
        var current: Int32 = pid
        for _ in 0..<deepestNesting {
            guard let parent: Int32 = ProcessFacts(of: current)?.parent, parent > 1 else { return false }
            if parent == agent.pid {
                // The child may complete its exec between any two of these reads.
                return agent.isRunning
                    && (isMarked(current) || current == pid && isLoading(pid, of: agent) || isMarked(current))
            }
            current = parent
        }
        return false
    }

    private static func isMarked(_ pid: Int32) -> Bool {
        read("environ", of: pid)?.split(separator: 0).contains { marks.contains(Array($0)) } == true
    }

    /// Whether a child of the agent has run no program yet, so that a later pass must tell what it is.
    private static func isLoading(_ pid: Int32, of agent: ProcessIdentity) -> Bool {
        guard let arguments: [UInt8] = read("cmdline", of: pid) else { return false }
        // The arguments are empty during an exec, but also once the first of several threads has ended.
        return arguments.isEmpty
            ? ProcessFacts(of: pid)?.isExiting == false : arguments == read("cmdline", of: agent.pid)
    }

    private static func read(_ file: String, of pid: Int32) -> [UInt8]? {
        readFile("/proc/\(pid)/\(file)", limit: longestFile)
    }
}
