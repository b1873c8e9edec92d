internal import Processes

/// The monitors and stops of OCF agents that `havend` is running, which the guard spares.
///
/// A node without a lease could otherwise never show that a resource has stopped, and so never rejoin or leave.
enum AgentActions {
    private static let marks: [[UInt8]] = ["monitor", "stop"].map { Array("OCF_RESKEY_CRM_meta_name=\($0)".utf8) }
    private static let deepestNesting: Int = 32
    private static let longestEnvironment: Int = 1 << 20

    /// Whether a process is such an action or descends from one; a daemon that an action leaves behind does not.
    static func includes(_ pid: Int32, of agent: ProcessIdentity?) -> Bool {
        guard let agent, agent.pid > 1 else { return false }
        var current: Int32 = pid
        for _ in 0..<deepestNesting {
            guard let parent: Int32 = ProcessFacts(of: current)?.parent, parent > 1 else { return false }
            if parent == agent.pid {
                let environment: [UInt8] = readFile("/proc/\(current)/environ", limit: longestEnvironment) ?? []
                return agent.isRunning && environment.split(separator: 0).contains { marks.contains(Array($0)) }
            }
            current = parent
        }
        return false
    }
}
