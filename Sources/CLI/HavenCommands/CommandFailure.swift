public import AdminAPI
public import AdminIO
import ClusterConfig
import ClusterSetup
public import ConfigurationSchema

/// What a command ends with when it does not succeed: a text for the operator and an exit code for scripts.
public struct CommandFailure: Error, Hashable, Sendable {
    /// The exit codes.
    public enum Code: Int32, Sendable {
        /// Carried out.
        case done = 0
        /// Not carried out.
        case failed = 1
        /// Not understood.
        case usage = 2
        /// Nobody can decide: no quorum, or no agent on this node.
        case unreachable = 3
        /// Carried out in part: the rest was listed, and is for the operator.
        case partial = 4
        /// `plan --detailed-exitcode` found something that would change.
        case changesPending = 5
    }

    /// The exit code.
    public var code: Code
    /// What is wrong, where, and what to do.
    public var message: String
    /// Set for the failures that a caller may handle.
    var cause: Cause?

    enum Cause: Hashable, Sendable {
        /// A named object does not exist.
        case missing
        /// What is to be created exists.
        case existing(ExistingObject)
        /// The configuration has changed since it was read.
        case staleVersion
    }

    /// States a failure.
    public init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }

    /// A failure that the agent reported.
    public init(_ failure: AdminFailure) {
        code = failure.kind == .noQuorum ? .unreachable : .failed
        message = failure.remedy.isEmpty ? failure.message : "\(failure.message); \(failure.remedy)"
        if failure.kind == .conflict { cause = .staleVersion }
    }

    /// No answer from the agent.
    public init(_ error: AdminClientError) {
        switch error {
        case .agentDown(let path):
            let remedy: String =
                BootstrapNotice.explanation()
                ?? "start it with haven cluster start, or create a cluster with haven cluster setup"
            self.init(.unreachable, "the agent on this node is not running (\(path)); \(remedy)")
        case .denied(let path):
            self.init(
                .failed,
                "permission denied for \(path); run as root or as a member of the group \(AdminLimits.group)"
            )
        case .timeout(let seconds):
            let remedy = "check haven status to see whether the request took effect"
            self.init(.failed, "the agent did not respond within \(seconds) seconds; \(remedy)")
        case .disconnected:
            self.init(
                .unreachable,
                "the agent closed the connection; check haven status to see whether the request took effect"
            )
        case .malformed(let text):
            self.init(
                .failed,
                "cannot parse the agent's response; check that haven and havend have the same version (\(text))"
            )
        case .system(let text): self.init(.failed, "cannot reach the agent: \(text)")
        }
    }

    /// Words that are not understood.
    public init(_ problems: WordProblems) { self.init(.usage, "\(problems)") }
}
