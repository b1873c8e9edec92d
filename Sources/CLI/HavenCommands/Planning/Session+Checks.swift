import AdminAPI
import ClusterModel
import Primitives

/// The path of a change: the agent checks it, unless it is forced.
extension Session {
    /// Has an edit checked and committed.
    func submit(
        _ edit: ConfigurationEdit,
        expected: ConfigurationVersion?,
        force: Bool
    ) throws(CommandFailure) -> AdminResponse {
        let commit: AdminRequest = .edit(edit, expected: expected)
        if !force, !isStaged { try EditWarnings(edit, self)?.confirm() }
        if force || !edit.needsChecks { return try answer(to: commit) }
        let response: AdminResponse = try answer(to: .checkedEdit(edit, expected: expected, dryRun: false))
        guard case .failed(let failure) = response, failure.kind == .malformed || failure.isUnchecked == true else {
            return response
        }
        let report: CheckReport = try fallbackReport(on: edit, of: try configuration().0)
        if let refusal: AdminFailure = report.refusal { return .failed(refusal) }
        return report.annotating(try answer(to: commit))
    }

    /// Has a whole configuration checked.
    ///
    /// The report holds for a commit that expects the version of `base`.
    func check(
        _ wanted: ClusterConfiguration,
        basedOn base: (ClusterConfiguration, ConfigurationVersion)
    ) throws(CommandFailure) -> CheckReport {
        let request: AdminRequest = .checkedEdit(.replaceAll(wanted), expected: base.1, dryRun: true)
        if case .checks(let report)? = try? send(request), report.coversPorts == true { return report }
        return try fallbackReport(on: .replaceAll(wanted), of: base.0)
    }

    /// Runs the checks query by query.
    func report(of initial: ChangeChecks) throws(CommandFailure) -> CheckReport {
        var checks: ChangeChecks = initial
        while let query: AdminRequest = checks.nextQuery {
            let response: AdminResponse = try answer(to: query)
            if checks.take(response) { continue }
            if case .failed(let failure) = response { throw CommandFailure(failure) }
            throw Self.unexpected
        }
        return checks.report
    }

    /// Drives the agent's checks from here, for an agent that is older or lacks the configuration, as with `-f FILE`.
    private func fallbackReport(
        on edit: ConfigurationEdit,
        of current: ClusterConfiguration
    ) throws(CommandFailure) -> CheckReport {
        // The commit of an invalid edit is refused, with the leader's reason or the lack of quorum.
        guard var checks: ChangeChecks = try? ChangeChecks(edit, of: current) else { return CheckReport() }
        // Ports matter only when a staged file is pushed.
        if !isStaged { checks.checkPorts { _ in Set(TCPSocket.all(on: host).filter(\.isListening).map(\.local)) } }
        return try report(of: checks)
    }
}
