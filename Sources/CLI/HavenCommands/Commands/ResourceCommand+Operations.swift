import ArgumentParser
import ClusterConfig
import ClusterModel
import ConfigurationSchema
import Primitives

extension ResourceCommand {
    /// `resource op`.
    struct Op: ParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Manage the operations of resources: RESOURCE OPERATION NAME=VALUE.",
            subcommands: [Change.self, Add.self, Remove.self, Defaults.self],
            defaultSubcommand: Change.self
        )
    }
}

extension ResourceCommand.Op {
    /// The arguments of `set` and `add`.
    struct Arguments: ParsableArguments {
        static let options: OptionHelp = OptionHelp(OperationSettings.options.descriptions, page: "operation-options")

        @Argument(help: "The resource.")
        var name: String

        @Argument(help: "The operation, such as start or monitor.", completion: .list(OperationSettings.operationNames))
        var operation: String

        @Argument(
            help: ArgumentHelp("The operation options.", discussion: options.text, valueName: "name=value"),
            completion: options.settings
        )
        var words: [String]

        /// Changes the operation, and returns the resource's operations before and after.
        @discardableResult
        func apply(_ session: Session) throws(CommandFailure) -> (old: OperationSettings, new: OperationSettings) {
            let present: Resource = try session.configuration().0.primitive(named: name)
            _ = try Words.settings(words, example: "timeout=30s")
            let parts: PcsResourceWords =
                try PcsResourceWords(["op", operation] + words, .update(isCloned: false, isContainer: false))
            let changed: Resource = try parts.updating(present)
            try session.edit(.replaceResource(changed))
            session.note(parts.notes)
            return (present.operations, changed.operations)
        }
    }

    /// `resource op [set]`.
    struct Change: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "set",
            abstract: "Change an operation of a resource; other options are kept.",
            discussion: """
                haven resource op App monitor interval=5s timeout=20s on-fail=standby
                haven resource op Redis monitor role=Promoted interval=2s on-fail=demote
                haven resource op Data stop on-fail=block

                monitor role=Promoted selects the promoted monitor, which applies to promoted instances.
                monitor role=Stopped runs on the nodes where the resource is stopped.
                """
        )

        @OptionGroup var arguments: Arguments
        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) { try arguments.apply(session) }
    }

    /// `resource op add`.
    struct Add: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Configure an operation; a resource has one monitor per role, which this replaces."
        )

        @OptionGroup var arguments: Arguments
        @OptionGroup var script: CreateOptions

        func run(_ session: Session) throws(CommandFailure) {
            let (old, new): (OperationSettings, OperationSettings) = try arguments.apply(session)
            guard old.monitorInterval != 0, old.monitorInterval != new.monitorInterval else { return }
            session.note(["a resource has one monitor per role, so this replaces the one every \(old.monitorInterval)"])
        }
    }

    /// `resource op remove`.
    struct Remove: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Disable a monitor, or restore the defaults of another operation.",
            discussion: """
                haven resource op remove App monitor
                haven resource op remove Redis monitor role=Promoted
                haven resource op remove App-stop-interval-0s

                Without its promoted monitor, a promoted instance has the ordinary one.
                """,
            aliases: ["delete"]
        )

        @Argument(
            help: ArgumentHelp("RESOURCE OPERATION [NAME=VALUE …], or an id as pcs forms it.", valueName: "argument")
        )
        var words: [String]

        @OptionGroup var script: DeleteOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration: ClusterConfiguration = try session.configuration().0
            let words: [String] = words.count == 1 ? try Self.words(ofID: words[0]) : words
            var resource: Resource = try configuration.primitive(named: words[0])
            var operation: PcsOperation = PcsOperation(name: words[1])
            operation.settings = try Words.settings(Array(words.dropFirst(2)), example: "interval=30s")
            let usual: OperationSettings = configuration.properties.defaultOperations(of: resource.kind)
            if operation.name == "monitor" {
                try Self.remove(monitor: operation, of: &resource, usual)
            } else {
                try Self.reset(operation.name, in: &resource.operations, usual)
            }
            try session.edit(.replaceResource(resource))
        }

        /// `App-monitor-interval-30s` as `App monitor interval=30s`.
        private static func words(ofID id: String) throws(CommandFailure) -> [String] {
            for operation in OperationSettings.operationNames {
                let parts: [Substring] = id.split(separator: "-\(operation)-interval-")
                if parts.count == 2 { return [String(parts[0]), operation, "interval=\(parts[1])"] }
            }
            throw CommandFailure(.usage, "expected RESOURCE OPERATION, such as App monitor")
        }

        private static func remove(
            monitor: PcsOperation,
            of resource: inout Resource,
            _ usual: OperationSettings
        ) throws(CommandFailure) {
            let operations: OperationSettings = resource.operations
            let interval: Milliseconds? = monitor["interval"].flatMap { Milliseconds($0, bare: .seconds) }
            let hasInterval: Bool = monitor["interval"] != nil
            let removesOrdinary: Bool =
                !monitor.isForPromotedRole && !monitor.isForStoppedRole && operations.monitorInterval != 0
                && (!hasInterval || interval == operations.monitorInterval)
            let removesPromoted: Bool =
                operations.promotedMonitor != nil && (monitor.isForPromotedRole || monitor["role"] == nil)
                && (!hasInterval || interval == operations.promotedMonitor?.interval)
            let removesStopped: Bool =
                operations.stoppedMonitor != nil && (monitor.isForStoppedRole || monitor["role"] == nil)
                && (!hasInterval || interval == operations.stoppedMonitor?.interval)
            guard removesOrdinary || removesPromoted || removesStopped else {
                throw CommandFailure.missing(
                    "\(resource.name) has no such monitor; see haven resource config \(resource.name)"
                )
            }
            if removesStopped { resource.operations.stoppedMonitor = nil }
            if removesPromoted { resource.operations.promotedMonitor = nil }
            guard removesOrdinary else { return }
            resource.operations.monitorInterval = 0
            resource.operations.monitorTimeout = usual.monitorTimeout
            (resource.operations.onFail, resource.operations.checkLevel) = (nil, nil)
        }

        private static func reset(
            _ operation: String,
            in operations: inout OperationSettings,
            _ usual: OperationSettings
        ) throws(CommandFailure) {
            switch operation {
            case "start": operations.startTimeout = usual.startTimeout
            case "stop": operations.stopTimeout = usual.stopTimeout
            case "promote": operations.promoteTimeout = nil
            case "demote": operations.demoteTimeout = nil
            case "notify": operations.notifyTimeout = nil
            default:
                let known: String = OperationSettings.operationNames.joined(separator: ", ")
                throw CommandFailure.missing("there is no operation \"\(operation)\"; operations: \(known)")
            }
            operations.setFailurePolicy(nil, of: operation)
        }
    }

    /// `resource op defaults`.
    struct Defaults: AgentCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Show or set operation defaults.",
            discussion: """
                haven resource op defaults timeout=240s

                timeout is the property default-action-timeout, and on-fail the property on-fail. An empty value \
                restores the built-in default.
                """
        )

        @Argument(help: ArgumentHelp("timeout=TIME or on-fail=ACTION; omit to show both.", valueName: "name=value"))
        var words: [String] = []

        @Flag(help: "Print JSON.")
        var json: Bool = false

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            let given: [String] = words.first == "update" ? Array(words.dropFirst()) : words
            if given.isEmpty { return try show(session) }
            var defaults: PcsProperties = PcsProperties()
            for setting in try Words.settings(given, example: "timeout=240s") {
                try defaults.add(operationDefault: setting)
            }
            try defaults.commit(session)
        }

        private func show(_ session: Session) throws(CommandFailure) {
            let properties: ClusterProperties = try session.configuration().0.properties
            let timeout: String = properties.actionTimeout.map { "\($0)" } ?? ""
            let onFail: String = (properties.onFail ?? .restart).rawValue
            if json { return try session.printJSON(["timeout": timeout, "on-fail": onFail]) }
            session.print("on-fail=\(onFail)\(properties.onFail == nil ? " (default)" : "")")
            session.print("timeout=\(timeout)\(timeout.isEmpty ? " (default: depends on the resource class)" : "")")
        }
    }
}
