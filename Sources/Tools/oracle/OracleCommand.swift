import ArgumentParser

/// Judges and measures Haven's scheduler.
@main
struct OracleCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "oracle",
        abstract: "Haven's scheduler beside Pacemaker's crm_simulate.",
        subcommands: [
            CasesCommand.self, CompareCommand.self, ShowCommand.self, TimeCommand.self, TransitionsCommand.self,
        ]
    )
}
