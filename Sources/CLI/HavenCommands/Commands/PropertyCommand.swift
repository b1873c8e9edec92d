import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema

/// `property`.
struct PropertyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "property",
        abstract: "Show or set cluster properties.",
        subcommands: [Set.self, Unset.self, Show.self, Describe.self]
    )

    static let options: OptionHelp = OptionHelp(ClusterProperties.options.descriptions, page: "cluster-properties")

    /// `property set`.
    struct Set: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Set cluster properties; an empty value restores the default.",
            discussion: "haven property set stonith-timeout=90s no-quorum-policy=stop"
        )

        @Argument(
            help: ArgumentHelp("The properties.", discussion: options.text, valueName: "name=value"),
            completion: options.settings
        )
        var words: [String]

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            var given: PcsProperties = PcsProperties()
            for setting in try Words.settings(words, example: "stonith-enabled=false") {
                try given.add(property: setting)
            }
            try given.commit(session)
            let namesArbiter = given.properties.contains { if case .arbiter(_?) = $0 { true } else { false } }
            if namesArbiter, let reason = try session.configuration().0.arbiterIdleness {
                session.print("arbiter currently has no effect: \(reason)")
            }
        }
    }

    /// `property show`.
    struct Show: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Show cluster properties.", aliases: ["config"])

        @Argument(help: "The properties (default: all).", completion: options.names)
        var names: [String] = []

        @Flag(help: "Print JSON.")
        var json = false

        @Flag(help: "Show the timers that this node derives from the profile.")
        var derived = false

        @Flag(help: "Show the built-in defaults instead.")
        var defaults: Bool = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            if derived { return try showDerived(session) }
            var chosen: [String] = try PropertyCommand.choose(names, session)
            var configuration = try session.configuration().0
            let unsafeStop: String = "refuse-unsafe-stop"
            if defaults {
                configuration.properties = ClusterProperties()
            } else if chosen.contains(unsafeStop), configuration.properties.refusesUnsafeStop == nil, !session.isStaged
            {
                // Its default depends on the cluster's past, which only the status shows.
                do throws(CommandFailure) {
                    if try session.status().effectiveRefusesUnsafeStop {
                        configuration.properties.refusesUnsafeStop = true
                    }
                } catch {
                    guard names.isEmpty else { throw error }
                    session.printError("warning: \(unsafeStop) is left out: \(error.message)")
                    chosen.removeAll { $0 == unsafeStop }
                }
            }
            let listed = configuration.properties.listed.filter { chosen.contains($0.name) }
            if json {
                return try session.printJSON(Dictionary(uniqueKeysWithValues: listed.map { ($0.name, $0.value) }))
            }
            for property in listed {
                var remark = property.isDefault ? " (default)" : ""
                if property.name == "arbiter", let reason = configuration.arbiterIdleness {
                    remark = " (no effect: \(reason))"
                }
                session.print("\(property.name)=\(property.value)\(remark)")
            }
        }

        private func showDerived(_ session: Session) throws(CommandFailure) {
            guard names.isEmpty else { throw CommandFailure(.usage, "specify property names or --derived, not both") }
            let view: TimingView = try session.query(.timing)
            if json { return try session.printJSON(view) }
            session.print(TimingText.text(view))
        }
    }
}
