import AdminAPI
import ArgumentParser
import ClusterModel
import ConfigurationSchema
import Primitives
import ReplicatedState

extension ResourceCommand {
    /// `resource move`.
    struct Move: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Move a resource or group to another node, and wait until it runs there.",
            discussion: """
                haven resource move Shop controller2
                haven resource move Shop controller2 --for 1h
                haven resource move Shop --until-back

                The command fails if the resource falls back. If a preference would pull it back, the move leaves a \
                constraint, which lasts until haven resource clear or until the resource has to leave the node.

                With --for or --until-back, the move stays in effect until then: the resource is kept on the node as \
                long as the node can run it, and returns there if it had to leave. Afterwards only its constraints and \
                stickiness apply.
                """
        )

        @Argument(help: "The resource name.")
        var name: String

        @Argument(help: "The destination (default: any other node).")
        var node: NodeName?

        @Flag(help: "Move the promoted role of a clone, and fail if it has none.")
        var promoted: Bool = false

        @OptionGroup var end: OrderEndOptions
        @OptionGroup var drain: DrainOption

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            let end: OrderEnd? = try end.read()
            if promoted { _ = try session.promotableClone(name) }
            try session.move(name, to: node, for: end, skippingDrain: drain.now, within: script.wait ?? .usual)
        }
    }

    /// `resource ban`.
    struct Ban: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Ban a resource from a node, temporarily or until haven resource clear.",
            discussion: """
                haven resource ban Shop controller1 --for 1h
                haven resource ban Shop controller1 --until-back
                haven resource ban Redis controller1 --promoted

                haven status and haven why show active bans. A ban is not a constraint in the configuration.
                """
        )

        @Argument(help: "The resource name.")
        var name: String

        @Argument(help: "The node (default: the one where the resource runs).")
        var node: NodeName?

        @Flag(help: "Ban only the promoted role of the clone.")
        var promoted = false

        @OptionGroup var end: OrderEndOptions
        @OptionGroup var drain: DrainOption

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            let resource = promoted ? UnitName.promoted(of: name) : name
            let end: OrderEnd? = try end.read()
            drain.apply(to: .resources([name]), session)
            try session.carryOut(.ban(resource: resource, node: node, for: end))
        }
    }

    /// `resource clear`.
    struct Clear: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Clear the bans and temporary moves of a resource."
        )

        @Argument(help: "The resource name.")
        var name: String

        @Argument(help: "Clear only those on this node.")
        var node: NodeName?

        @Flag(help: "Clear only those of the promoted role of a clone.")
        var promoted: Bool = false

        @OptionGroup var script: ActionOptions

        func run(_ session: Session) throws(CommandFailure) {
            let resource: ResourceName =
                promoted ? UnitName.promoted(of: try session.promotableClone(name).resource) : name
            try session.carryOut(node.map { .clearOnNode(resource: resource, node: $0) } ?? .clear(resource: resource))
        }
    }

    /// `resource failcount`.
    struct FailCount: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "failcount",
            abstract: "Show or reset fail counts.",
            subcommands: [Show.self, Reset.self],
            defaultSubcommand: Show.self
        )

        /// `resource failcount show`.
        struct Show: AgentCommand {
            static let configuration = CommandConfiguration(abstract: "Show the fail counts of resources by node.")

            @Argument(help: "The resource (default: all).")
            var name: String?

            @Option(help: "The node (default: all).")
            var node: NodeName?

            @Flag(help: "Print JSON.")
            var json = false

            func run(_ session: Session) throws(CommandFailure) {
                let view = try session.status()
                if let node, !view.nodes.contains(where: { $0.name == node }) {
                    let unknown = EditError.unknown(.node, node, known: view.nodes.map(\.name))
                    throw CommandFailure(.failed, "\(unknown)")
                }
                let chosen: [ResourceView] = try view.resources(named: name)
                var counts: [String: [String: Int]] = [:]
                for resource in chosen {
                    for failure in resource.failures where node == nil || failure.node == node {
                        counts[resource.name, default: [:]][failure.node] = failure.count
                    }
                }
                if json { return try session.printJSON(counts) }
                if counts.isEmpty { return session.print("No failcounts\(name.map { " for resource '\($0)'" } ?? "")") }
                for (resource, nodes) in counts.sorted(by: { $0.key < $1.key }) {
                    session.print("Failcounts for resource '\(resource)'")
                    for (node, count) in nodes.sorted(by: { $0.key < $1.key }) { session.print("  \(node): \(count)") }
                }
            }
        }

        /// `resource failcount reset`.
        struct Reset: AgentCommand {
            static let configuration = CommandConfiguration(
                abstract: "Reset fail counts, like haven resource cleanup."
            )

            @Argument(help: "The resource (default: all).")
            var name: String?

            @Option(help: "The node (default: all).")
            var node: NodeName?

            @OptionGroup var script: ActionOptions

            func run(_ session: Session) throws(CommandFailure) {
                try session.carryOut(.cleanup(resource: name, node: node))
            }
        }
    }

    /// `resource relations`.
    struct Relations: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the group, colocation and order relations of a resource as a tree."
        )

        @Argument(help: "The resource, group or clone.")
        var name: String

        @Flag(help: "Print JSON.")
        var json: Bool = false

        @OptionGroup var script: ShowOptions

        func run(_ session: Session) throws(CommandFailure) {
            let configuration = try session.configuration().0
            _ = try configuration.resources(named: [self.name])
            let name: String = configuration.clone(addressedBy: self.name)?.resource ?? self.name
            if json { return try session.printJSON(RelationsJSON(of: name, in: configuration)) }
            session.print(RelationTree(of: name, in: configuration.asWritten).text)
        }
    }
}

/// Until when an order about a resource's place holds.
struct OrderEndOptions: ParsableArguments {
    @Option(name: .customLong("for"), help: ArgumentHelp("How long it lasts, such as 1h.", valueName: "time"))
    var text: String?

    @Flag(help: "It lasts until the node that the resource leaves has gone offline and come back.")
    var untilBack = false

    func read() throws(CommandFailure) -> OrderEnd? {
        guard let text else { return untilBack ? .nodeIsBack : nil }
        if untilBack { throw CommandFailure(.usage, "specify --for or --until-back, not both") }
        let option: TimeOption = TimeOption("--for", ConfigurationLimits.orderTime, "a time from 1s to 30d, such as 1h")
        return .time(try option.read(text))
    }
}
