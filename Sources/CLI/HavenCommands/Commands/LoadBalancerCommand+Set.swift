import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import LoadBalancerModel

extension ListenerCommand {
    /// `lb listener set`.
    struct Set: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Change listener options; other options, servers and connections are kept.",
            discussion: """
                haven lb listener set horizon timeout-client=300s balance=leastconn
                haven lb listener set glance redis-check= --unset httpchk
                """,
            aliases: ["update"]
        )

        @Argument(help: "The listener name.")
        var name: String

        @Argument(
            help: ArgumentHelp("Options, as for create.", discussion: options.text, valueName: "name=value"),
            completion: options.settings
        )
        var words: [String] = []

        @Option(help: ArgumentHelp("Reset this option to its default; can be repeated."), completion: options.names)
        var unset: [String] = []

        @OptionGroup var checks: PortCheckOption

        @OptionGroup var script: EditOptions

        func validate() throws {
            if words.isEmpty, unset.isEmpty {
                throw ValidationError("nothing to change; specify NAME=VALUE or --unset NAME")
            }
        }

        func run(_ session: Session) throws(CommandFailure) {
            try session.changeListener(name, force: checks.force) { listener, context throws(WordProblems) in
                try ListenerWords.change(listener, words: words, unset: unset, context: context)
            }
        }
    }
}

extension ServerCommand {
    /// `lb server set`.
    struct Set: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Change server options; other options, health state and connections are kept.",
            discussion: """
                haven lb server set horizon controller1 weight=5
                haven lb server set horizon controller1 192.168.0.20:80 inter 2s maxconn 200 --unset slowstart

                Changing the address resets the health state: the server counts as up until its checks fail.
                """,
            aliases: ["update"]
        )

        @OptionGroup var server: Which

        @Argument(
            help: ArgumentHelp(
                "Options as for add, with or without an address; also weight=N and state=ready|drain|maint.",
                discussion: options.text,
                valueName: "option"
            ),
            completion: options.settings
        )
        var words: [String] = []

        @Option(help: ArgumentHelp("Remove this option; can be repeated."), completion: options.names)
        var unset: [String] = []

        @OptionGroup var script: EditOptions

        func validate() throws {
            if words.isEmpty, unset.isEmpty {
                throw ValidationError("nothing to change; specify an option or --unset NAME")
            }
        }

        func run(_ session: Session) throws(CommandFailure) {
            let change = try Words.reading { () throws(WordProblems) in try ServerChange(words: words, unset: unset) }
            let (listener, name) = (server.listener, server.name)
            if change.isPlain {
                let edit = ConfigurationEdit.setServer(
                    listener: listener,
                    server: name,
                    weight: change.weight,
                    state: change.state
                )
                return try session.edit(edit)
            }
            try session.revise { configuration throws(CommandFailure) in
                let owner = try Selection.choose([listener], configuration.listeners, noun: .listener, \.name)[0]
                let present = try Selection.choose([name], owner.servers, noun: .server, \.name)[0]
                let changed = try Words.reading { () throws(WordProblems) in
                    try change.applied(to: present, defaults: ServerDefaults(of: owner))
                }
                return .replaceServer(listener: listener, changed)
            }
        }
    }
}
