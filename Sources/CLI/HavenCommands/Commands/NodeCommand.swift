import AdminAPI
public import ArgumentParser
import ClusterConfig
public import ClusterModel
import ClusterSetup
import Primitives

extension NodeRole: ExpressibleByArgument {}

/// `node`.
struct NodeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "node",
        abstract: "Manage nodes.",
        subcommands: [
            Add.self, Remove.self, Role.self, Standby.self, Unstandby.self, Maintenance.self, Unmaintenance.self,
            Attribute.self, Utilization.self, Health.self, Address.self, Status.self, Replace.self,
            AttachmentCommand<NodeCheck>.self,
        ]
    )

    /// `node add`.
    struct Add: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Add a node to the running cluster.",
            discussion: """
                haven node add controller4=192.168.0.14 --start
                haven node add arbiter=192.168.0.20 --role witness --start

                The host is reached through a remote shell: ssh, or the command after --rsh. If there is none, use \
                --token and pass the token to haven cluster join on that host:
                haven node add controller4=192.168.0.14 --token
                """
        )

        @Argument(help: ArgumentHelp("NODE[=ADDRESS[,ADDRESS]]", valueName: "node"))
        var word: String

        @Option(help: "A member votes and runs resources, a witness only votes, a satellite only runs resources.")
        var role = NodeRole.member

        @Flag(help: "Start its agent afterwards, and wait until the node votes; warn if it does not.")
        var start = false

        @Flag(help: "Print a token for haven cluster join instead of contacting the host.")
        var token = false

        @Option(parsing: .remaining, help: "The remote shell and its options (default: ssh). Must come last.")
        var rsh: [String] = []

        @OptionGroup var script: ActionOptions

        @Flag(help: CreateOptions.help)
        var ifNotExists: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            if ifNotExists, let existing: ExistingObject = try existing(session) { return session.report(existing) }
            let membership = NodeMembership(session: session, shell: ClusterMembership.shell(rsh))
            try membership.add(word, role: role, arrival: token ? .token : .join(starts: start))
        }

        private func existing(_ session: Session) throws(CommandFailure) -> ExistingObject? {
            let current: ClusterConfiguration = try session.configuration().0
            let name: NodeName = String(word.prefix { $0 != "=" })
            guard let index: Int = current.nodes.firstIndex(where: { $0.name == name }) else { return nil }
            return ExistingObject("node \"\(name)\"", in: current) { wanted in
                wanted.nodes[index].role = role
                guard word.contains("="), let planned = try? PlannedNode(parsing: word) else { return }
                wanted.nodes[index].addresses = planned.addresses
            }
        }
    }

    /// `node remove`.
    struct Remove: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Move all resources off another node, stop it and remove it from the cluster.",
            discussion: """
                A lost node must be fenced first: haven stonith fence NODE, or haven stonith confirm NODE.
                Its location constraints, its fencing levels and the fence devices that control no other node are \
                deleted, and listed. To keep them for a new host, use haven node replace.
                """
        )

        @Argument(help: "The node.")
        var node: NodeName

        @Option(parsing: .remaining, help: "The remote shell and its options (default: ssh). Must come last.")
        var rsh: [String] = []

        @OptionGroup var script: ActionOptions

        @Flag(help: DeleteOptions.help)
        var ifExists: Bool = false

        @Flag(help: ArgumentHelp(ServiceLoss.forceHelp))
        var force: Bool = false

        func run(_ session: Session) throws(CommandFailure) {
            if ifExists { try session.awaitPendingChanges() }
            if ifExists, try session.configuration().0.node(named: node) == nil {
                return session.reportMissing("there is no node \"\(node)\"")
            }
            try NodeMembership(session: session, shell: ClusterMembership.shell(rsh)).remove(node, force: force)
        }
    }

    /// `node role`.
    struct Role: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Set whether a node votes, runs resources, or both."
        )

        @Argument(help: "The node.")
        var node: NodeName

        @Argument(help: "A member votes and runs resources, a witness only votes, a satellite only runs resources.")
        var role: NodeRole

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) { try session.edit(.setRole(node: node, role)) }
    }

    /// `node standby`.
    struct Standby: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Put nodes into standby: move all resources off them."
        )

        @OptionGroup var nodes: Nodes
        @OptionGroup var drain: DrainOption

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            let names: [NodeName] = try nodes.named(session)
            PoolWarnings.announce(Supposition(standby: names), session)
            drain.apply(to: .nodes(names), session)
            try session.edit(.setStandby(nodes: names, standby: true))
        }
    }

    /// `node unstandby`.
    struct Unstandby: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Take nodes out of standby.")

        @OptionGroup var nodes: Nodes

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.edit(.setStandby(nodes: try nodes.named(session), standby: false))
        }
    }

    /// `node maintenance`.
    struct Maintenance: AgentCommand {
        static let configuration = CommandConfiguration(
            abstract: "Put nodes into maintenance mode: nothing is started, stopped or monitored there."
        )

        @OptionGroup var nodes: Nodes

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.edit(.setMaintenance(nodes: try nodes.named(session), maintenance: true))
        }
    }

    /// `node unmaintenance`.
    struct Unmaintenance: AgentCommand {
        static let configuration = CommandConfiguration(abstract: "Take nodes out of maintenance mode.")

        @OptionGroup var nodes: Nodes

        @OptionGroup var script: EditOptions

        func run(_ session: Session) throws(CommandFailure) {
            try session.edit(.setMaintenance(nodes: try nodes.named(session), maintenance: false))
        }
    }

    /// Which nodes.
    struct Nodes: ParsableArguments {
        @Argument(help: "The nodes (default: this node).")
        var names: [NodeName] = []

        @Flag(help: "All nodes.")
        var all = false

        func named(_ session: Session) throws(CommandFailure) -> [NodeName] {
            if all, !names.isEmpty { throw CommandFailure(.usage, "specify node names or --all, not both") }
            if !all, !names.isEmpty { return names }
            let view = try session.status()
            return all ? view.nodes.map(\.name) : [view.localNode]
        }
    }
}
