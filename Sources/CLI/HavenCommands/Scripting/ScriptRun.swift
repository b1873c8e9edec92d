import ArgumentParser

/// Runs a command with what its script options ask for, by giving it a session that wraps the real one.
struct ScriptRun {
    private let command: any AgentCommand
    private var settings: ScriptSettings

    /// `file` is the value of a `-f` that came before a subcommand.
    init(_ command: any AgentCommand, file: String?) throws(CommandFailure) {
        self.command = command
        settings = ScriptSettings(of: command)
        if file != nil, settings.file != nil { throw CommandFailure(.usage, "-f is specified twice") }
        settings.file = settings.file ?? file
        if Self.readsWithoutOption(command) { settings.staging = .reads }
    }

    /// The commands that only read, and so take a leading `-f` from scripts that put it before every command.
    private static func readsWithoutOption(_ command: any AgentCommand) -> Bool {
        switch command {
        case let status as StatusCommand: !status.check && !status.watch
        case is ResourceCommand.List, is ResourceCommand.Describe, is ResourceCommand.Standards,
            is ResourceCommand.Providers, is ResourceCommand.Agents, is StonithCommand.List, is StonithCommand.Describe,
            is PropertyCommand.Describe:
            true
        default: false
        }
    }

    func run(_ given: Session) throws(CommandFailure) {
        (command as? any TimeArguments)?.warnOfUnitlessTimes(given)
        if let file: String = settings.file { return try stage(in: file, given) }
        let session: Session = command is SyncCommand || command is TakeoverCommand ? given : SyncedEdits.warning(given)
        guard let limit: Duration = settings.wait else { return try runRepeatably(session) }
        let wait: SettlementWait = try SettlementWait(limit: limit, command: command, session)
        try runRepeatably(wait.recording)
        try wait.finish()
    }

    private func stage(in file: String, _ session: Session) throws(CommandFailure) {
        guard settings.staging != .refused, (command as? NodeCommand.Address)?.local != true else {
            throw CommandFailure(.usage, StagedCluster.refusal)
        }
        guard settings.wait == nil else {
            let remedy: String = "use it with haven cluster cib-push \(file)"
            throw CommandFailure(.usage, "--wait cannot be combined with -f, which leaves the cluster alone; \(remedy)")
        }
        let staged: StagedCluster = try StagedCluster(path: file, mayChange: settings.staging == .changes, session)
        try runRepeatably(staged.session)
        try staged.save()
    }

    private func runRepeatably(_ session: Session) throws(CommandFailure) {
        guard settings.skipsExisting || settings.skipsMissing else { return try command.run(session) }
        try RepeatableRun(skipsExisting: settings.skipsExisting, session: session).run(command)
    }
}
