import AdminAPI
import ArgumentParser
import ClusterModel

extension ResourceCommand {
    /// `resource move`.
    struct Move: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Moves a resource; the move ends by itself and leaves no constraint behind.",
            discussion: """
                haven resource move Shop controller2
                haven resource move Shop controller2 --for 1h
                haven resource move Shop --until-back

                With --for or --until-back it is kept there until then, as long as the node can take it, and goes back there \
                if it had to leave. After that only its constraints and its stickiness count.
                """
        )

        @Argument(help: "Its name.")
        var name: String

        @Argument(help: "Where to; any other node where none is named.")
        var node: NodeName?

        @OptionGroup var end: OrderEndOptions
        @OptionGroup var drain: DrainOption

        func run(_ session: Session) throws(CommandFailure) {
            let end: OrderEnd? = try end.read()
            drain.apply(to: .resources([name]), session)
            try session.carryOut(.move(resource: name, to: node, for: end))
        }
    }

    /// `resource ban`.
    struct Ban: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Keeps a resource from a node, for a time, until that was away, or until haven resource clear.",
            discussion: """
                haven resource ban Shop controller1 --for 1h
                haven resource ban Shop controller1 --until-back
                haven resource ban Redis controller1 --promoted

                haven status and haven why show it while it holds. It is no constraint of the configuration.
                """
        )

        @Argument(help: "Its name.")
        var name: String

        @Argument(help: "The node; the one where it runs where none is named.")
        var node: NodeName?

        @Flag(help: "Only the promoted role of its clone is kept from the node.")
        var promoted = false

        @OptionGroup var end: OrderEndOptions
        @OptionGroup var drain: DrainOption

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
            abstract: "Ends bans of a resource, and moves that hold for longer."
        )

        @Argument(help: "Its name.")
        var name: String

        func run(_ session: Session) throws(CommandFailure) { try session.carryOut(.clear(resource: name)) }
    }

    /// `resource failcount`.
    struct FailCount: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "failcount",
            abstract: "How often resources have failed, by node.",
            subcommands: [Show.self, Reset.self],
            defaultSubcommand: Show.self
        )

        /// `resource failcount show`.
        struct Show: AgentCommand {
            static let configuration = CommandConfiguration(abstract: "Shows failures that are not forgotten.")

            @Argument(help: "The resource; all where none is named.")
            var name: String?

            @Option(help: "The node; all where none is named.")
            var node: NodeName?

            @Flag(help: "Write JSON.")
            var json = false

            func run(_ session: Session) throws(CommandFailure) {
                let view = try session.status()
                if let node, !view.nodes.contains(where: { $0.name == node }) {
                    let unknown = EditError.unknown(.node, node, known: view.nodes.map(\.name))
                    throw CommandFailure(.failed, "\(unknown)")
                }
                let chosen = try Selection.choose(name.map { [$0] } ?? [], view.resources, noun: .resource, \.name)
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
                abstract: "Forgets failures, as haven resource cleanup does."
            )

            @Argument(help: "The resource; all where none is named.")
            var name: String?

            @Option(help: "The node; all where none is named.")
            var node: NodeName?

            func run(_ session: Session) throws(CommandFailure) {
                try session.carryOut(.cleanup(resource: name, node: node))
            }
        }
    }

    /// `resource relations`.
    struct Relations: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Shows what a resource runs with, after and apart from, and what these do, as a tree."
        )

        @Argument(help: "The resource, or a group.")
        var name: String

        func run(_ session: Session) throws(CommandFailure) {
            let configuration = try session.configuration().0
            let known = configuration.resources.map(\.name) + (configuration.groups ?? []).map(\.name)
            _ = try Selection.choose([name], known, noun: .resource, \.self)
            session.print(RelationTree(of: name, in: configuration).text)
        }
    }
}

/// Until when an order about a resource's place holds.
struct OrderEndOptions: ParsableArguments {
    @Option(name: .customLong("for"), help: ArgumentHelp("How long it holds, such as 1h.", valueName: "time"))
    var text: String?

    @Flag(help: "It holds until the node that the resource leaves was away, and is back.")
    var untilBack = false

    func read() throws(CommandFailure) -> OrderEnd? {
        guard let text else { return untilBack ? .nodeIsBack : nil }
        if untilBack { throw CommandFailure(.usage, "give --for or --until-back, and not both") }
        guard let time = Milliseconds(text, bare: .seconds), ConfigurationLimits.orderTime.contains(time) else {
            throw CommandFailure(.usage, "--for cannot be \"\(text)\"; give a time from 1s to 30d, such as 1h")
        }
        return .time(time)
    }
}
