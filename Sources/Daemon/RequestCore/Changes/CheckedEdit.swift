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

    /// Begins with this node's configuration and its version.
    public init(
        _ edit: ConfigurationEdit,
        expected: ConfigurationVersion?,
        dryRun: Bool,
        from current: ClusterConfiguration,
        version: ConfigurationVersion
    ) {
        commit = dryRun ? nil : .edit(edit, expected: expected)
        let behind: AdminFailure = AdminFailure(
            .refused,
            "this node is still at version \(version)",
            remedy: "try again"
        )
        step = .respond(.failed(expected ?? 0 > version ? behind : .conflict(at: version)))
        guard expected == nil || expected == version else { return }
        do throws(EditError) {
            // Only the leader can number a new node, and a node has no definition to check.
            let wanted: ClusterConfiguration = if case .addNode = edit { current } else { try current.applying(edit) }
            let owners: [String] = ForecastEffects.changedSecrets(from: current, to: wanted).map(\.owner)
            proceed(ChangeChecks(from: current, to: wanted, newSecrets: Set(owners)))
        } catch {
            step = .respond(.failed(AdminFailure(.refused, "\(error)")))
        }
    }

    /// Takes the response to the request of `Step.ask`.
    public mutating func take(_ response: AdminResponse) {
        if var checks, checks.nextQuery != nil, checks.take(response) { return proceed(checks) }
        guard case .done(let version, let notes) = response else {
            step = .respond(response)
            return
        }
        let warnings: [String] = (checks?.report.warnings ?? []).map { "warning: \($0)" }
        step = .respond(.done(version: version, notes: warnings + notes))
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
        let errors: String = checks.report.errors.map(\.description).joined(separator: "\n")
        step = errors.isEmpty ? .ask(commit) : .respond(.failed(AdminFailure(.refused, errors)))
    }
}
