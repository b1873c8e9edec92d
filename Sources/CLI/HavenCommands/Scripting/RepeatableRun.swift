import AdminAPI
import AdminIO
import ClusterConfig
import ClusterModel
import Primitives

/// Runs a command with `--if-not-exists` or `--if-exists`: edits that have nothing left to do are not sent.
struct RepeatableRun {
    /// True for `--if-not-exists`, false for `--if-exists`.
    let skipsExisting: Bool
    let session: Session

    func run(_ command: any AgentCommand) throws(CommandFailure) {
        try session.awaitPendingChanges()
        var wrapped: Session = session
        wrapped.skipsExisting = skipsExisting
        wrapped.send = { request throws(AdminClientError) in try send(request) }
        do throws(CommandFailure) {
            try command.run(wrapped)
        } catch {
            switch error.cause {
            case .existing(let object) where skipsExisting: session.report(object)
            case .missing where !skipsExisting: session.reportMissing(String(error.message.prefix { $0 != ";" }))
            default: throw error
            }
        }
    }

    private func send(_ request: AdminRequest) throws(AdminClientError) -> AdminResponse {
        guard case .edit = request.withoutChecks else { return try session.send(request) }
        let response: AdminResponse = try sendRemainder(of: request)
        // The same script may be running on another node, and may have been faster.
        guard case .failed(let failure) = response, failure.kind == .refused else { return response }
        // The leader also refuses because of a change that it has not applied yet.
        _ = try? session.awaitPendingChanges()
        return try sendRemainder(of: request, unlessWhole: response)
    }

    /// With `unlessWhole`, an edit of which nothing can be skipped is not sent and gets that response.
    private func sendRemainder(
        of request: AdminRequest,
        unlessWhole earlier: AdminResponse? = nil
    ) throws(AdminClientError) -> AdminResponse {
        guard case .edit(let edit, let expected) = request.withoutChecks else { return try session.send(request) }
        let reply: AdminResponse = try session.send(.configuration)
        guard case .configuration(let current, let version) = reply else { return earlier ?? reply }
        let remainder: EditRemainder =
            skipsExisting ? EditRemainder(creating: edit, in: current) : EditRemainder(deleting: edit, in: current)
        if let earlier, remainder.edit != nil { return earlier }
        for object in remainder.existing { session.report(object) }
        for text in remainder.missing { session.reportMissing(text) }
        guard let rest: ConfigurationEdit = remainder.edit else { return .done(version: version, notes: []) }
        if case .checkedEdit = request {
            return try session.send(.checkedEdit(rest, expected: expected, dryRun: false))
        }
        return try session.send(.edit(rest, expected: expected))
    }
}

extension Session {
    func report(_ object: ExistingObject) {
        guard !object.differences.isEmpty else { return print("\(object.label) already exists; nothing to do") }
        let title: String = "Warning: \(object.label) already exists and is kept, but the command differs from it:"
        printError(([title] + object.differences.map { "  \($0)" }).joined(separator: "\n"))
    }

    func reportMissing(_ text: String) { print("\(text); nothing to do") }
}

extension CommandFailure {
    /// What the command is to delete does not exist; `--if-exists` makes that a success.
    ///
    /// Only the text before the first semicolon is shown then.
    static func missing(_ message: String) -> CommandFailure {
        var failure: CommandFailure = CommandFailure(.failed, message)
        failure.cause = .missing
        return failure
    }

    /// What the command is to create exists; `--if-not-exists` makes that a success.
    static func existing(_ label: String, differences: [String] = []) -> CommandFailure {
        var failure: CommandFailure = CommandFailure(.failed, "\(label) already exists")
        failure.cause = .existing(ExistingObject(label, differences: differences))
        return failure
    }
}
