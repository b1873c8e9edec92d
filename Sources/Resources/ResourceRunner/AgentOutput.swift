internal import ClusterModel
internal import LinuxIO
internal import OCF
internal import Primitives
internal import Processes
internal import Supervision

/// Passes what OCF agents write to standard error on to the log.
final class AgentOutput {
    private let log: @Sendable (ResourceName, OCFAction, AgentLogLine) -> Void
    private var filter: AgentLogFilter = AgentLogFilter()

    /// The bytes of an agent in which its interpreter is looked for.
    private static let longestInterpreterLine: Int = 128

    init(log: @escaping @Sendable (ResourceName, OCFAction, AgentLogLine) -> Void) { self.log = log }

    /// The variables that make an agent log to standard error.
    ///
    /// Shell agents do that by default, but `ocf.py` does not.
    static func variables(for program: String) -> [String: String] {
        let head: [UInt8] = readFile(program, limit: longestInterpreterLine) ?? []
        let isPython: Bool = head.prefix { $0 != UInt8(ascii: "\n") }.firstRange(of: "python".utf8) != nil
        return isPython ? ["HA_LOGFILE": "/dev/stderr"] : [:]
    }

    /// Logs the lines of a finished call, and returns the ones that explain it if it failed.
    func take(_ outcome: ProgramOutcome, of resource: Resource, _ action: OCFAction) -> String? {
        let errors: CapturedOutput
        switch outcome {
        case .ended(_, _, let captured), .timedOut(_, let captured): errors = captured
        case .cancelled, .notStarted: return nil
        }
        guard case .ocf(let agent) = resource.kind else { return nil }
        let lines: [AgentLogLine] = AgentLogLine.lines(in: errors.bytes, isTruncated: errors.dropped > 0, of: agent)
        for line in filter.admit(lines, of: resource.instance, action: action, now: Clock.monotonic()) {
            log(resource.instance, action, line)
        }
        return AgentLogLine.explanation(in: lines)
    }
}
