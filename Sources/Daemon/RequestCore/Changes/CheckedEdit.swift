public import AdminAPI
public import ClusterModel
import ConfigurationSchema
public import Primitives

/// Serves `AdminRequest.checkedEdit` as a series of other requests: the checks, and then the edit.
public struct CheckedEdit: Sendable {
    /// What the shell must do next.
    public enum Step: Equatable, Sendable {
        /// Route this request as the caller's own, and pass its response to `take`.
        case ask(AdminRequest)
        /// Send this response to the caller.
        case respond(AdminResponse)
    }

    /// See `Step`.
    public private(set) var step: Step
    private var checks: ChangeChecks?
    /// Nil in a dry run.
    private let commit: AdminRequest?

    /// Begins with this node's configuration and its version; `listening` is for `ChangeChecks.checkPorts`.
    public init(
        _ edit: ConfigurationEdit,
        expected: ConfigurationVersion?,
        dryRun: Bool,
        from current: ClusterConfiguration,
        version: ConfigurationVersion,
        listening: (Set<IPAddress>) throws -> Set<Endpoint>
    ) {
        commit = dryRun ? nil : .edit(edit, expected: expected)
        let behind: AdminFailure = AdminFailure(
            .refused,
            "this node is still at version \(version)",
            remedy: "try again"
        )
        step = .respond(.failed(expected ?? 0 > version ? behind.unchecked : .conflict(at: version)))
        guard expected == nil || expected == version else { return }
        do {
            var checks: ChangeChecks = try ChangeChecks(edit, of: current)
            try checks.checkPorts(listening: listening)
            proceed(checks)
        } catch {
            step = .respond(.failed(AdminFailure(.refused, "\(error)").unchecked))
        }
    }

    /// Takes the response to the request of `Step.ask`.
    public mutating func take(_ response: AdminResponse) {
        if var checks, checks.nextQuery != nil, checks.take(response) { return proceed(checks) }
        step = .respond(checks?.report.annotating(response) ?? response)
    }

    private mutating func proceed(_ checks: ChangeChecks) {
        self.checks = checks
        if let query: AdminRequest = checks.nextQuery {
            step = .ask(query)
            return
        }
        guard let commit else {
            step = .respond(.checks(checks.report))
            return
        }
        step = checks.report.refusal.map { .respond(.failed($0)) } ?? .ask(commit)
    }
}
