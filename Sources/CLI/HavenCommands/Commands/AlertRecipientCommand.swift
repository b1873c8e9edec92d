import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

/// `alert recipient`.
struct AlertRecipientCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "recipient",
        abstract: "Manage the recipients of an alert agent, which runs once for each.",
        subcommands: [Add.self, Update.self, Delete.self]
    )

    /// `alert recipient add`.
    struct Add: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Add a recipient to an alert.",
            discussion: """
                haven alert recipient add mail value=oncall@example.com meta severity=critical

                Its options and meta attributes override those of the alert. A value that is a URL is a secret: use \
                value=@/PATH.
                """
        )

        @Argument(help: "The alert.")
        var alert: String

        @Argument(
            help: "value=VALUE [id=ID] [description=TEXT] [options NAME=VALUE…] [meta NAME=VALUE…]",
            completion: AlertCommand.metaHelp.settings
        )
        var arguments: [String]

        @Flag(help: "Allow a value that another recipient of the alert has.")
        var force: Bool = false

        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.revise(force: force) { configuration throws(CommandFailure) in
                let owner: Alert = try Selection.choose([alert], configuration.alerts ?? [], noun: .alert, \.name)[0]
                if script.ifNotExists { try skipExisting(in: owner, configuration) }
                return try edit(nil, of: owner, arguments, session)
            }
        }

        private func skipExisting(in owner: Alert, _ configuration: ClusterConfiguration) throws(CommandFailure) {
            let (_, recipient): (AlertDraft, AlertRecipient) = try Words.reading { () throws(WordProblems) in
                try AlertWords.recipient(nil, of: Alert(name: owner.name, path: owner.path), arguments)
            }
            let isNamed: Bool = AlertWords.namesID(arguments)
            guard isNamed || recipient.value != nil else {
                throw CommandFailure(.usage, "--if-not-exists requires id=ID here, because secrets cannot be compared")
            }
            guard let existing = ExistingObject(recipient, isNamed: isNamed, of: owner, in: configuration) else {
                return
            }
            throw CommandFailure.existing(existing.label, differences: existing.differences)
        }
    }

    /// `alert recipient update`.
    struct Update: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Change a recipient; an empty value removes an option."
        )

        @Argument(help: "The recipient's id.")
        var id: String

        @Argument(help: "As for haven alert recipient add, without id.", completion: AlertCommand.metaHelp.settings)
        var arguments: [String]

        @Flag(help: "Allow a value that another recipient of the alert has.")
        var force: Bool = false

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.revise(force: force) { configuration throws(CommandFailure) in
                let known: [(name: String, alert: Alert)] = (configuration.alerts ?? []).flatMap { alert in
                    alert.recipients.map { ($0.name, alert) }
                }
                let owner: Alert = try Selection.choose([id], known, noun: .recipient, \.name)[0].alert
                return try edit(id, of: owner, arguments, session)
            }
        }
    }

    /// `alert recipient delete`.
    struct Delete: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Delete recipients.",
            aliases: ["remove"]
        )

        @Argument(help: "The recipients' ids.")
        var ids: [String]

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) { try session.edit(.deleteAlerts([], recipients: ids)) }
    }

    private static func edit(
        _ name: String?,
        of alert: Alert,
        _ arguments: [String],
        _ session: Session
    ) throws(CommandFailure) -> ConfigurationEdit {
        let (draft, _): (AlertDraft, AlertRecipient) = try Words.reading { () throws(WordProblems) in
            try AlertWords.recipient(name, of: alert, arguments)
        }
        return .storeAlert(try draft.resolved(session.readSecret))
    }
}
