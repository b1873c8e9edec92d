import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema

/// What differs between the commands for node checks and those for notify scripts.
protocol CommandLineAttachment: ResourceAttachment {
    static var commandName: String { get }
    static var abstract: String { get }
    static var examples: String { get }
    static var help: OptionHelp { get }
    static func edit(_ edit: AttachmentEdit<Self>) -> ConfigurationEdit
}

extension CommandLineAttachment {
    /// The name and the arguments that create it.
    var line: String {
        "\(name): " + settings.map { "\($0.name)=\(CommandWords.quoted($0.value))" }.joined(separator: " ")
    }
}

extension NodeCheck: CommandLineAttachment {
    static let commandName: String = "check"
    static let help: OptionHelp = OptionHelp(options.descriptions, page: "node-check-options")
    static let abstract: String = "Keep resources on nodes that pass a command, TCP, HTTP or ping check."
    static let examples: String = """
        haven node check create proxysql resources=VIP tcp=127.0.0.1:6032
        haven node check create uplink resources=VIP ping=192.168.0.1 weight=500
        """

    static func edit(_ edit: AttachmentEdit<NodeCheck>) -> ConfigurationEdit { .nodeCheck(edit) }
}

extension NotifyScript: CommandLineAttachment {
    static let commandName: String = "notify"
    static let help: OptionHelp = OptionHelp(options.descriptions, page: "node-check-options")
    static let abstract: String = "Run commands on a node when it gains or loses a resource, as keepalived does."
    static let examples: String = "haven resource notify create VI_1 resources=VIP command=/etc/haven/notify.sh"

    static func edit(_ edit: AttachmentEdit<NotifyScript>) -> ConfigurationEdit { .notifyScript(edit) }
}

/// `node check` and `resource notify`.
struct AttachmentCommand<Attachment: CommandLineAttachment>: ParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: Attachment.commandName,
            abstract: Attachment.abstract,
            subcommands: [Create.self, Update.self, Delete.self, Config.self],
            defaultSubcommand: Config.self
        )
    }

    private static var noun: String { Attachment.noun.rawValue }

    private static func choose(
        _ names: [String],
        in configuration: ClusterConfiguration
    ) throws(CommandFailure) -> [Attachment] {
        try Selection.choose(names, configuration[keyPath: Attachment.list] ?? [], noun: Attachment.noun, \.name)
    }

    struct Create: AgentCommand {
        static var configuration: CommandConfiguration {
            CommandConfiguration(
                commandName: "create",
                abstract: "Create a \(noun).",
                discussion: "\(Attachment.examples)\n\n\(Attachment.help.text)"
            )
        }

        @Argument(help: "Its name.")
        var name: String

        @Argument(help: "Options as NAME=VALUE.", completion: Attachment.help.settings)
        var options: [String]

        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            let new: Attachment = try Words.reading { () throws(WordProblems) in
                try Attachment(name: name, resources: []).applying(options)
            }
            try session.revise { configuration throws(CommandFailure) in
                guard let index: Int = configuration[keyPath: Attachment.list]?.firstIndex(where: { $0.name == name })
                else { return Attachment.edit(.store(new)) }
                let existing: ExistingObject = ExistingObject(new.label, in: configuration) {
                    $0[keyPath: Attachment.list]?[index] = new
                }
                throw CommandFailure.existing(existing.label, differences: existing.differences)
            }
        }
    }

    struct Update: AgentCommand {
        static var configuration: CommandConfiguration {
            CommandConfiguration(commandName: "update", abstract: "Change a \(noun); an empty value removes an option.")
        }

        @Argument(help: "Its name.")
        var name: String

        @Argument(help: "Options as NAME=VALUE.", completion: Attachment.help.settings)
        var options: [String]

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.revise { configuration throws(CommandFailure) in
                let old: Attachment = try choose([name], in: configuration)[0]
                return Attachment.edit(
                    .store(try Words.reading { () throws(WordProblems) in try old.applying(options) })
                )
            }
        }
    }

    struct Delete: AgentCommand {
        static var configuration: CommandConfiguration {
            CommandConfiguration(commandName: "delete", abstract: "Delete a \(noun).", aliases: ["remove"])
        }

        @Argument(help: "Its name.")
        var name: String

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) { try session.edit(Attachment.edit(.delete(name))) }
    }

    struct Config: AgentCommand {
        static var configuration: CommandConfiguration {
            CommandConfiguration(commandName: "config", abstract: "Show the \(noun)s.", aliases: ["show", "list"])
        }

        @Argument(help: "Their names (default: all).")
        var names: [String] = []

        @Flag(help: "Print JSON.")
        var json: Bool = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            let chosen: [Attachment] = try choose(names, in: try session.configuration().0)
            if json { return try session.printJSON(chosen) }
            session.print(chosen.isEmpty ? "No \(noun)s are configured." : chosen.map(\.line).joined(separator: "\n"))
        }
    }
}
