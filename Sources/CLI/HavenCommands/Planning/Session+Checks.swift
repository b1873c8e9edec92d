import AdminAPI
import ClusterModel

extension Session {
    /// Runs the checks query by query, where the agent cannot run them with `AdminRequest.checkedEdit`.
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

    /// Prints the warnings, and fails if there is an error.
    func enforce(_ check: DefinitionCheck) throws(CommandFailure) {
        for warning in check.warnings { print("Warning: \(warning)") }
        try stop(at: check.errors, see: check.help)
    }
}
