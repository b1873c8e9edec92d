import AdminAPI
import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives
import ReplicatedState

/// `resource`.
struct ResourceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resource",
        abstract: "Manage resources.",
        subcommands: [
            Create.self, Update.self, Meta.self, Op.self, Utilization.self, Defaults.self, Delete.self, Config.self,
            Enable.self, Disable.self, Manage.self, Unmanage.self, Move.self, Ban.self, Clear.self, Cleanup.self,
            FailCount.self, Relations.self, Group.self, Clone.self, Promotable.self, Unclone.self, List.self,
            Describe.self, DebugStart.self, Restart.self, Status.self, Master.self, Relocate.self, Standards.self,
            Providers.self, Agents.self, Refresh.self, AttachmentCommand<NotifyScript>.self,
        ]
    )

    /// `resource delete`.
    struct Delete: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Stop and delete resources, and delete the constraints that refer to them.",
            discussion: "A resource with is-managed=false is deleted and keeps running.",
            aliases: ["remove"]
        )

        @Argument(help: "The resources, groups or clones.")
        var names: [String]

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration: ClusterConfiguration = try session.configuration().0
            // A mistyped name must not leave the command half done.
            if !script.ifExists, names.count > 1 {
                _ = try configuration.resources(named: names.filter { !configuration.isFenceDevice($0) })
            }
            var deleted: Set<ResourceName> = []
            for name in names {
                let members: [ResourceName] = configuration.members(of: name)
                if !members.isEmpty, deleted.isSuperset(of: members) { continue }
                try session.edit(configuration.isFenceDevice(name) ? .deleteFenceDevice(name) : .deleteResource(name))
                deleted.formUnion(members)
            }
            session.note(PcsGroupConstraints.notes(on: names.map { .deleteResource($0) }, of: configuration))
        }
    }

    /// `resource config`.
    struct Config: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Show the configuration of resources.")

        @Argument(help: "The resources, groups or clones (default: all).")
        var names: [String] = []

        @Flag(help: "Print JSON.")
        var json = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration = try session.configuration().0
            let chosen: [Resource] = try configuration.resources(named: names)
            if json { return try session.printJSON(ResourceJSON.all(chosen, in: configuration)) }
            for resource in configuration.inGroupOrder(chosen) {
                let group: ResourceGroup? = configuration.group(with: resource.name)
                session.print(ConfigurationText.text(resource, configuration.clone(of: resource.name), group: group))
            }
        }
    }

    /// `resource enable`.
    struct Enable: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Allow resources to start.")

        @Argument(help: "The resources.")
        var names: [String]

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.setEnabled(names, true, in: try session.configuration().0)
        }
    }

    /// `resource manage`.
    struct Manage: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Return resources to cluster management.")

        @Argument(help: "The resources.")
        var names: [String]

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.edit(.setManaged(resources: names, managed: true))
        }
    }

    /// `resource unmanage`.
    struct Unmanage: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Make resources unmanaged: the cluster does not start, stop or monitor them."
        )

        @Argument(help: "The resources.")
        var names: [String]

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.edit(.setManaged(resources: names, managed: false))
        }
    }

    /// `resource cleanup`.
    struct Cleanup: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Clear failures, so that resources can run again where they failed."
        )

        @OptionGroup var scope: CleanupScope
        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) { try scope.run(AdminRequest.cleanup, session) }
    }

    /// `resource refresh`.
    struct Refresh: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Clear failures, and probe resources again on every node.",
            discussion: "What is found running is adopted; multiple-active applies to a second instance."
        )

        @OptionGroup var scope: CleanupScope
        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            do {
                try scope.run(AdminRequest.refresh, session)
            } catch {
                guard let status: StatusView = try? session.status(), status.level ?? 1 < ProbeLedger.protocolLevel
                else { throw error }
                try scope.run(AdminRequest.cleanup, session)
                session.note(["nothing is probed again until every node is upgraded"])
            }
        }
    }

    /// The arguments of `resource cleanup` and `resource refresh`.
    struct CleanupScope: ParsableArguments {
        @Argument(help: "The resource (default: all).")
        var name: String?

        @Argument(help: ArgumentHelp("node=NAME: clear only the failures on that node.", valueName: "argument"))
        var words: [String] = []

        @Option(help: "The node (default: all).")
        var node: NodeName?

        func run(_ request: (ResourceName?, NodeName?) -> AdminRequest, _ session: Session) throws(CommandFailure) {
            var (resource, node) = (name, node)
            var rest = words
            // "cleanup node=ctl1" names no resource.
            if let word = name, Setting(word)?.name == "node" {
                resource = nil
                rest.insert(word, at: 0)
            }
            for setting in try Words.settings(rest, example: "node=controller1") {
                guard setting.name == "node" else {
                    throw CommandFailure(.usage, "unknown cleanup option \"\(setting.name)\"; expected node=NAME")
                }
                node = setting.value
            }
            if let resource, try session.configuration().0.isFenceDevice(resource) {
                return session.note([
                    "\(resource) is a fence device; haven stonith check \(resource) clears its failures"
                ])
            }
            try session.carryOut(request(resource, node))
        }
    }
}

/// Chooses elements of the configuration by name.
enum Selection {
    static func choose<Element>(
        _ names: [String],
        _ known: [Element],
        noun: EditError.Noun,
        _ name: (Element) -> String
    ) throws(CommandFailure) -> [Element] {
        for wanted in names where !known.contains(where: { name($0) == wanted }) {
            throw CommandFailure.missing("\(EditError.unknown(noun, wanted, known: known.map(name)))")
        }
        return known.filter { names.isEmpty || names.contains(name($0)) }
    }
}
